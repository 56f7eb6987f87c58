/** Inputs and effects of the consensus core. The core is pure: `step(input, moment)` returns effects in order, and `engine/replica/`
 *  performs or forwards them. The core sees only headers and asks the replica to check bodies.
 *
 *  Certificates: a QC (prepare votes) certifies a block, a CC (commit votes) finalizes it, and a TC (timeouts) skips a view. With fast
 *  finality, an FC (fast votes) is both QC and CC, and a KC (keep votes) ends a view with a block that is not final yet.
 *
 *  The *closing block* is an epoch's last one, and empty *tail blocks* above it only help to finalize it. A *remote signer* holds a
 *  validator's keys in another process, and signs for whichever of that validator's nodes holds its lease. */

import type { BlsBackend, VerifyEd25519 } from "../types/backends.ts";
import type { BlockHeader, Justification, Proposal, ProposalContents } from "../types/blocks/block.ts";
import type { BlockHash, Epoch, Height, Moment, StateRoot, TimestampMs, ValidatorIndex, View } from "../types/ids.ts";
import type { ProtocolRules } from "../types/protocol_rules.ts";
import type { Changes } from "../types/revisions.ts";
import type { PeerKey, PenaltyReason, Sender } from "../types/sender.ts";
import type { Evidence } from "../types/votes/evidence.ts";
import type { HeldSignatures } from "../types/votes/held_signatures.ts";
import type { NoFcProof } from "../types/votes/no_fc_proof.ts";
import type { SafetyRecord } from "../types/votes/safety_record.ts";
import type { SigningDomain } from "../types/votes/signing.ts";
import type { SigningStop, StopChange } from "../types/votes/signing_stop.ts";
import type { ValidatorSetContext } from "../types/votes/validator_set.ts";
import type { Certificate, SignedVote, VoteKind, VotePayload } from "../types/votes/vote.ts";
import type { EpochStart } from "./epoch_start.ts";
import type { TimeFloor } from "./time_floor.ts";

/** view: the deadline of the current view. propose: the leader's heartbeat or pacing, and other short waits. resend: repeats messages while
 *  there is no progress. proof: the postponed check of commit votes. Setting a timer replaces the one of the same name (R5, SP14). */
export type ConsensusTimer = "view" | "propose" | "resend" | "proof";

export type ConsensusInput =
  /** The first input. It enters the recovered view, and resends what the safety records contain. */
  | { readonly type: "start" }
  | { readonly type: "proposal"; readonly from: Sender; readonly proposal: Proposal }
  | { readonly type: "vote"; readonly from: Sender; readonly vote: SignedVote }
  | { readonly type: "certificate"; readonly from: Sender; readonly certificate: Certificate }
  /** A validator's report of the signatures of ours that it holds; undefined if its release has no such report (R16). */
  | { readonly type: "signatures"; readonly from: Sender; readonly held: HeldSignatures }
  /** A validator wants to know what we hold of its signatures, or has just been linked with us (R16). */
  | { readonly type: "signaturesRequest"; readonly by: ValidatorIndex }
  /** Response to `fetchBlock`: a certified or final block of any view. It never causes a vote in a view that we have left. */
  | { readonly type: "fetchedBlock"; readonly from: Sender; readonly proposal: Proposal }
  /** Answer to `fetchVotedBlock`. It is checked like a proposal. */
  | { readonly type: "votedBlock"; readonly from: Sender; readonly proposal: Proposal }
  /** A block that our validator voted for before this core took over, restored from the remote signer (RS19). */
  | { readonly type: "inheritedBlock"; readonly proposal: Proposal }
  /** The replica's validation result for a body it was asked to check with `checkBody`: held, well-formed, root correct. */
  | { readonly type: "bodyChecked"; readonly blockHash: BlockHash; readonly isValid: boolean }
  /** The body has too much gas. It gets no vote of ours and no penalty, and we follow if others certify it (FE13). */
  | { readonly type: "bodyRefused"; readonly blockHash: BlockHash }
  /** Requests a verified CC for this final height now or, without a height, for all final blocks (SP14). */
  | { readonly type: "prove"; readonly height?: Height }
  /** Whether there is anything to order. With work a leader proposes at once, and otherwise at the heartbeat. */
  | { readonly type: "work"; readonly isAvailable: boolean }
  /** Answer to `build`. Without a header the build failed, and the leader times out at once (R5). */
  | ({ readonly type: "built"; readonly view: View; readonly header: BlockHeader | undefined } & ProposalContents)
  | { readonly type: "timer"; readonly timer: ConsensusTimer }
  /** Catch-up fetched the ancestors of a certified block, ascending from a child of a held block. They are hash-linked to it, so a quorum
   *  has validated them, whatever justification came with them. */
  | { readonly type: "ancestors"; readonly proposals: readonly Proposal[] }
  /** Catch-up fetched final headers, ascending. `certificate` is verified and proves the last one, whose body `bodyChecked` reports later.
   *  With `tail`, the last header closes the epoch, and the certificate is for this tail block above it (E6). */
  | {
      readonly type: "synced";
      readonly headers: readonly BlockHeader[];
      readonly certificate: Certificate;
      readonly tail?: BlockHeader | undefined;
    };

export type ConsensusEffect =
  /** Every `persist…` effect must be durable before a later effect of its step is performed (R9). */
  | { readonly type: "persistRecord"; readonly record: SafetyRecord }
  | { readonly type: "persistEvidence"; readonly evidence: Evidence }
  /** Proves that the block of our fast vote cannot get an FC, which entitles us to keep another block (FF6). */
  | { readonly type: "persistNoFcProof"; readonly proof: NoFcProof }
  /** Signing has stopped or resumed (R17). */
  | { readonly type: "persistStop"; readonly change: StopChange }
  /** Ask all validators what they hold of our signatures (R16). */
  | { readonly type: "broadcastSignaturesRequest" }
  | { readonly type: "sendSignatures"; readonly to: ValidatorIndex; readonly held: HeldSignatures }
  /** Sign with the BLS key, send to all validators, feed back as `vote` from self. `isResend`: a repetition. */
  | { readonly type: "castVote"; readonly ballot: VotePayload; readonly isResend: boolean }
  /** Sign with the Ed25519 key, send to all validators, feed back as `proposal` from self. */
  | ({
      readonly type: "castProposal";
      readonly header: BlockHeader;
      readonly blockHash: BlockHash;
      readonly justification: Justification;
    } & ProposalContents)
  /** Forward a certificate, once, to all peers but the validators in `except` (R3). */
  | { readonly type: "broadcastCertificate"; readonly certificate: Certificate; readonly except?: ReadonlySet<ValidatorIndex> }
  /** Send a certificate to a validator that was left out, and may lack it (R3). */
  | { readonly type: "sendCertificate"; readonly to: ValidatorIndex; readonly certificate: Certificate }
  /** Build a block on `parentHash` for `view`, and answer with `built` in the same or a later step. */
  | {
      readonly type: "build";
      readonly view: View;
      readonly height: Height;
      readonly parentHash: BlockHash;
      readonly parentView: View;
      readonly timeMs: TimestampMs;
      readonly rules: ProtocolRules;
    }
  /** Hold and validate the body of a proposal; answer with `bodyChecked`, now or when its parts have arrived. */
  | { readonly type: "checkBody"; readonly blockHash: BlockHash; readonly proposal: Proposal; readonly from: Sender }
  /** A certificate names a block that we lack. */
  | { readonly type: "fetchBlock"; readonly blockHash: BlockHash; readonly view: View }
  /** A fast vote names a block that we lack or have not validated, so ask `from` for it. No quorum vouches for its transactions (FF7). */
  | { readonly type: "fetchVotedBlock"; readonly blockHash: BlockHash; readonly from: Sender }
  | { readonly type: "fetchTimeoutCertificates"; readonly fromView: View; readonly toView: View }
  /** These blocks, ascending, are final by `certificate`, each exactly once. When the last is a closing block, the core has ended with its
   *  epoch. With `tail`, the certificate is for this tail block above it (R7, E6). */
  | {
      readonly type: "finalize";
      readonly blocks: readonly { readonly blockHash: BlockHash; readonly header: BlockHeader }[];
      readonly certificate: Certificate;
      readonly tail?: BlockHeader | undefined;
    }
  /** This child of the last final block is final, and may be executed. `finalize` names it too, once there is a checked CC (SP14). */
  | { readonly type: "committed"; readonly blockHash: BlockHash; readonly header: BlockHeader }
  /** A certificate names a block whose ancestors we lack: catch up to at least this height. A QC triggers this only when it is repeated,
   *  since its CC usually follows. */
  | { readonly type: "behind"; readonly certificate: Certificate }
  /** These blocks are on a dead fork. Their bodies may be dropped, and their transactions return to the pool. */
  | { readonly type: "abandon"; readonly blockHashes: readonly BlockHash[] }
  | { readonly type: "certified"; readonly blockHash: BlockHash; readonly view: View }
  | { readonly type: "enteredView"; readonly view: View; readonly by: "start" | "QC" | "TC" | "CC" | "KC"; readonly leader: ValidatorIndex }
  | { readonly type: "penalize"; readonly sender: Sender; readonly reason: PenaltyReason }
  | { readonly type: "setTimer"; readonly timer: ConsensusTimer; readonly afterMs: number }
  | { readonly type: "cancelTimer"; readonly timer: ConsensusTimer };

/** Limits and intervals, from genesis parameters and node configuration. */
export interface ConsensusConfig {
  readonly deltaMsMin: number;
  readonly deltaMsMax: number;
  /** The round trip between validators that timeouts allow for. A driver may change it at any time. Default: 0 (LT6). */
  readonly roundTripMs?: number | undefined;
  readonly heartbeatMs: number;
  /** A leader waits this long after entering a view before it proposes, so that blocks fill under load; 0 proposes at once. Read when a view
   *  begins: a driver may change it from view to view. */
  readonly proposeDelayMs: number;
  /** Commit votes are checked when no further block has become final for this long, which must be less than `resendMs`. Read for each
   *  block. Undefined: they are checked before the block is final (SP14). */
  readonly proofDelayMs?: number | undefined;
  /** Interval between resends while there is no progress. */
  readonly resendMs: number;
  /** From this height on we propose and vote for blocks that raise the rules to 2; undefined: we leave them as they are (R15). */
  readonly newRulesFromHeight?: Height | undefined;
  /** The operator declares that a hostile node held our remote signer when the chain halted in this view. The fast votes that it had signed
   *  then bind us less strictly (FF19). */
  readonly disownedView?: number | undefined;
  /** The distance between the heights at which every node takes a snapshot (E26). */
  readonly commonHeightsApart: number;
}

/** The state that storage returned at the start. `proposals` are the stored blocks above the final head, in any order (R9). */
export interface RecoveredConsensus {
  readonly records: readonly SafetyRecord[];
  /** A remote signer's records. They restrict our signing like our own. A faulty node may have caused them, so they do not prove that the
   *  chain reached their view (RS10). */
  readonly inherited?: readonly SafetyRecord[];
  readonly finalHead: FinalHead;
  /** CC or FC of the final head; undefined at genesis. */
  readonly finalCertificate: Certificate | undefined;
  readonly proposals: readonly Proposal[];
  /** Final headers of the schedule window up to the head, ascending (leaders' activity is computed from them). */
  readonly recentFinalHeaders: readonly BlockHeader[];
  /** Set if signing was stopped before this start (R17). */
  readonly stop?: SigningStop | undefined;
}

/** What a core has verified, for a core that replaces it within the epoch. It holds nothing that was signed. */
export interface KnownChain extends Pick<RecoveredConsensus, "finalHead" | "finalCertificate" | "recentFinalHeaders"> {
  /** The TCs above the final head, and the certificate by which the current view was entered. */
  readonly entries: readonly Certificate[];
  /** QCs, KCs, CCs and FCs. */
  readonly certificates: readonly Certificate[];
  readonly blocks: readonly { readonly blockHash: BlockHash; readonly proposal: Proposal; readonly isValid: boolean }[];
}

/** The root of the block tree: genesis or the last final block. */
export interface FinalHead {
  readonly blockHash: BlockHash;
  readonly height: Height;
  readonly view: View;
  readonly timeMs: TimestampMs;
  readonly executedHeight: Height;
  readonly executedRoot: StateRoot;
  readonly rules: ProtocolRules;
}

export interface ConsensusOptions {
  readonly domain: SigningDomain;
  readonly validators: ValidatorSetContext;
  /** Our own index; undefined for an observer, which follows and never signs. */
  readonly self: ValidatorIndex | undefined;
  readonly bls: BlsBackend;
  readonly verifyEd25519: VerifyEd25519;
  readonly config: ConsensusConfig;
  readonly recovered: RecoveredConsensus;
  /** The operator confirms that no other process uses our key, and asks to resume signing (R17). */
  readonly resumesSigning?: boolean | undefined;
  /** Undefined if the epoch begins with genesis. */
  readonly start?: EpochStart | undefined;
  /** Returns the height at which fast finality is activated, once we have executed it. Without this option no block is fast (FF15). */
  readonly fastFromHeight?: (() => Height | undefined) | undefined;
  /** Returns the rule changes in force at an executed height. Without this option the chain is at revision 0 (RV3). */
  readonly changesAt?: ((height: Height) => Changes) | undefined;
  /** Shared by the cores that follow each other in one process, so that a new epoch or lease does not forget the observed time (R14). */
  readonly timeFloor?: TimeFloor | undefined;
  readonly harness?: ConsensusHarness;
}

/** Overrides for test harnesses (simulator/twins). A node sets none of them. */
export interface ConsensusHarness {
  /** Names the leader of a view whatever the chain says; undefined: the schedule decides. The same for all validators of a run. */
  readonly leaderOf?: (view: View) => ValidatorIndex | undefined;
  /** Another instance signs with our key on purpose, so its signatures do not stop our signing (R17). */
  readonly isKeyShared?: boolean;
  /** Skips the startup double-sign check (R16), because no peer could answer it. */
  readonly skipsDoubleSignCheck?: boolean;
  /** Block time has no lower bound (R14), because the harness delivers blocks at arbitrary times. */
  readonly acceptsOldBlocks?: boolean;
}

/** A certificate that is still incomplete, and who has voted for it. */
export interface AwaitedVotes {
  readonly kind: VoteKind;
  readonly view: View;
  readonly from: readonly ValidatorIndex[];
  /** The validators that reject the view's fast block as invalid. Omitted if there are none (FF16). */
  readonly rejecters?: readonly ValidatorIndex[];
  /** Set if this node waits for timeouts although it received the leader's proposal. */
  readonly hasProposal?: true;
}

/** What this node has measured of a validator as leader. */
export interface LeaderStatus {
  readonly validator: ValidatorIndex;
  /** The smoothed time from when its proposal is due to the QC. Undefined until one of its views was measured (LT1). */
  readonly delayMs: number | undefined;
  /** The leader has recently used up its time budget, and loses turns (LT3). */
  readonly isSlow: boolean;
  /** This node has stored evidence against it, in this epoch and since its start (R12). */
  readonly hasEquivocated?: true;
  /** The first such evidence. */
  readonly evidence?: Evidence;
}

/** The state of consensus for operators and the RPC, with what it waits for when there is no progress. */
export interface ConsensusStatus {
  readonly epoch: Epoch;
  readonly view: View;
  readonly leader: ValidatorIndex;
  readonly finalHeight: Height;
  readonly finalView: View;
  readonly highestCertifiedView: View;
  readonly deltaMs: number;
  /** How long the current view's leader has for its proposal, once that is due (LT4). */
  readonly proposalWaitMs: number;
  readonly leaders: readonly LeaderStatus[];
  readonly consecutiveTimeouts: number;
  /** Validators whose vote, commit vote or timeout we hold for recent views. */
  readonly heardFrom: readonly ValidatorIndex[];
  /** Votes, commit votes and timeouts that are kept, our own among them (R10). */
  readonly votesHeld: number;
  /** Our key signed something that our records lack: another node uses the key, or our store was rolled back. Nothing more is signed until
   *  an operator asks to resume (R17). */
  readonly hasStoppedSigning: boolean;
  /** idle: nothing to order. start: not started, or still in the startup double-sign check. stopped: see `hasStoppedSigning`. Other values
   *  name what is missing. */
  readonly waitingFor:
    | "idle"
    | "proposal"
    | "body"
    | "votes"
    | "timeouts"
    | "certificates"
    | "start"
    | "stopped"
    | "genesisTime"
    | "blockTime";
  /** The incomplete certificate, if `waitingFor` is `votes` or `timeouts`. */
  readonly awaitedVotes: AwaitedVotes | undefined;
  /** The time that our clock has yet to reach, if `waitingFor` is `genesisTime` or `blockTime` (R14). */
  readonly awaitedTimeMs: TimestampMs | undefined;
  readonly stop: SigningStop | undefined;
  /** Signing resumes when the chain is final beyond this view. Undefined if nobody asked to resume, or too few validators have reported. */
  readonly resumesAbove: View | undefined;
  /** An operator asked to resume signing, and no conflict has been seen. */
  readonly isResuming: boolean;
}

export interface Consensus {
  step(input: ConsensusInput, moment: Moment): readonly ConsensusEffect[];
  readonly status: ConsensusStatus;
  /** The current view, cheaper than the full status. */
  readonly view: View;
  readonly deltaMs: number;
  /** The usual delay of a view, about one round trip. Unlike Δ it includes no deviations, so it is used to time fetches (LT3, LT5). */
  readonly usualDelayMs: number;
  /** True if the leader's mean delay > `usualDelayMs` + 25 ms (LT8). */
  readonly isDistant: (leader: ValidatorIndex) => boolean;
  /** The peers whose own fast votes name this block, without its proposer, in order of arrival (FF7). */
  readonly fastVotersOf: (blockHash: BlockHash, header: BlockHeader) => readonly PeerKey[];
  /** True while commit votes await their signature check. If it is false and a final block still has no CC, a signature was wrong
   *  (SP14). */
  readonly hasPostponedCheck: boolean;
  /** The closing block is final, and the core takes no more input (E6). */
  readonly hasEnded: boolean;
  /** The highest block that is final here, or has our commit vote or fast vote. Undefined while we may not sign, since our records may
   *  then lack a vote (CL75). */
  readonly finalizingHeight: Height | undefined;
  /** The CC or FC of the last proven block; undefined at the start of an epoch. */
  readonly finalCertificate: Certificate | undefined;
  /** The certificate by which we entered `view`, unless that view is final. A CC is replaced by its QC if we hold that, since a child block
   *  needs the QC. */
  entryCertificateOf(view: View): Certificate | undefined;
  knownChain(): KnownChain;
  /** Who would lead `view` if it came next, as we see it now. */
  leaderOf(view: View): ValidatorIndex;
  /** TCs held for views in [fromView, toView], ascending, at most `countMax` (serves sync requests). */
  timeoutCertificates(range: { readonly fromView: View; readonly toView: View; readonly countMax: number }): readonly Certificate[];
}
