/** Inputs and effects of the consensus core. The core is pure: `step(input, moment)` returns effects in order, and `engine/replica/`
 *  performs or forwards them. The core sees only headers and asks the replica to check bodies. */

import type { BlsBackend, VerifyEd25519 } from "../types/backends.ts";
import type { BlockHeader, Justification, Proposal, ProposalContents } from "../types/blocks/block.ts";
import type { BlockHash, Epoch, Height, Moment, StateRoot, TimestampMs, ValidatorIndex, View } from "../types/ids.ts";
import type { ProtocolRules } from "../types/protocol_rules.ts";
import type { Changes } from "../types/revisions.ts";
import type { PenaltyReason, Sender } from "../types/sender.ts";
import type { Evidence } from "../types/votes/evidence.ts";
import type { HeldSignatures } from "../types/votes/held_signatures.ts";
import type { NoFcProof } from "../types/votes/no_fc_proof.ts";
import type { SafetyRecord } from "../types/votes/safety_record.ts";
import type { SigningDomain } from "../types/votes/signing.ts";
import type { SigningStop, StopChange } from "../types/votes/signing_stop.ts";
import type { ValidatorSetContext } from "../types/votes/validator_set.ts";
import type { Certificate, SignedVote, VoteKind, VotePayload } from "../types/votes/vote.ts";
import type { EpochStart } from "./epoch_start.ts";

/** view: R5's timers of the current view (proposal and view deadline share it). propose: leader's heartbeat or pacing.
 *  resend: repetition while stuck. proof: the postponed check of commit votes (SP14). Setting a timer replaces the one of the same name. */
export type ConsensusTimer = "view" | "propose" | "resend" | "proof";

export type ConsensusInput =
  /** Once, first: re-sends what the records say and enters the recovered view. */
  | { readonly type: "start" }
  | { readonly type: "proposal"; readonly from: Sender; readonly proposal: Proposal }
  | { readonly type: "vote"; readonly from: Sender; readonly vote: SignedVote }
  | { readonly type: "certificate"; readonly from: Sender; readonly certificate: Certificate }
  /** R16: a validator's report of the signatures of ours that it holds; undefined if its release has no such report. */
  | { readonly type: "signatures"; readonly from: Sender; readonly held: HeldSignatures | undefined }
  /** R16: a validator wants to know what we hold of its signatures, or has just been linked with us. */
  | { readonly type: "signaturesRequest"; readonly by: ValidatorIndex }
  /** A certified or final block's header that we had asked for with `fetchBlock`, at any view; never makes us vote for a view we left. */
  | { readonly type: "fetchedBlock"; readonly from: Sender; readonly proposal: Proposal }
  /** Answer to `fetchVotedBlock`. It is checked like a proposal. */
  | { readonly type: "votedBlock"; readonly from: Sender; readonly proposal: Proposal }
  /** RS19: a block that our validator has voted for on another node, or under another core. It is checked like a proposal. */
  | { readonly type: "inheritedBlock"; readonly proposal: Proposal }
  /** The replica's validation result for a body it was asked to check with `checkBody`: held, well-formed, root correct. */
  | { readonly type: "bodyChecked"; readonly blockHash: BlockHash; readonly isValid: boolean }
  /** The body gets no vote of ours, but we follow if others certify it (FE13). */
  | { readonly type: "bodyRefused"; readonly blockHash: BlockHash }
  /** SP14: somebody needs a checked CC for this final height now. Left out: for all final blocks. */
  | { readonly type: "prove"; readonly height?: Height }
  /** Is there anything to order? The pacemaker proposes at once, or waits for the heartbeat. */
  | { readonly type: "work"; readonly isAvailable: boolean }
  /** Answer to `build`. `header` undefined: the build failed (R5 at once). */
  | ({ readonly type: "built"; readonly view: View; readonly header: BlockHeader | undefined } & ProposalContents)
  | { readonly type: "timer"; readonly timer: ConsensusTimer }
  /** Catch-up fetched the ancestors of a certified block, ascending from a child of a held block. They are hash-linked to it, so a quorum
   *  has validated them, whatever justification came with them. */
  | { readonly type: "ancestors"; readonly proposals: readonly Proposal[] }
  /** Catch-up found what is final outside of the tree: headers ascending, the last proven by `certificate` (already verified). `bodyChecked` says when
   *  the body of the last is held. `tail`: the last is a closing block, and the certificate is of this tail block above it (E6). */
  | {
      readonly type: "synced";
      readonly headers: readonly BlockHeader[];
      readonly certificate: Certificate;
      readonly tail?: BlockHeader | undefined;
    };

export type ConsensusEffect =
  /** R9: record before any later effect of this step is performed. */
  | { readonly type: "persistRecord"; readonly record: SafetyRecord }
  | { readonly type: "persistEvidence"; readonly evidence: Evidence }
  /** FF6: before any later effect of this step. */
  | { readonly type: "persistBeaten"; readonly proof: NoFcProof }
  /** R17: before any later effect of this step. */
  | { readonly type: "persistStop"; readonly change: StopChange }
  /** R16: ask all validators what they hold of our signatures. */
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
  /** R3: forward a certificate, once, to all peers but the validators in `except`. */
  | { readonly type: "broadcastCertificate"; readonly certificate: Certificate; readonly except?: ReadonlySet<ValidatorIndex> }
  /** R3: send a certificate to a validator that was left out, and may lack it. */
  | { readonly type: "sendCertificate"; readonly to: ValidatorIndex; readonly certificate: Certificate }
  /** Build a block on `parentHash` for `view`; answer with `built` (in the same or a later step). `timeMsMin` is R14's bound. */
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
  /** FF7: a fast vote names a block that we lack or have no validation result for; ask `from`. No quorum vouches for its transactions. */
  | { readonly type: "fetchVotedBlock"; readonly blockHash: BlockHash; readonly from: Sender }
  | { readonly type: "fetchTimeoutCertificates"; readonly fromView: View; readonly toView: View }
  /** R7: these blocks, ascending, are final by `certificate`, each exactly once. When the last is a closing block, the core has ended with its epoch (E6);
   *  `tail`: the certificate is of this tail block above it. */
  | {
      readonly type: "finalize";
      readonly blocks: readonly { readonly blockHash: BlockHash; readonly header: BlockHeader }[];
      readonly certificate: Certificate;
      readonly tail?: BlockHeader | undefined;
    }
  /** SP14: this child of the last final block is final, and may be executed. `finalize` names it too, once there is a checked CC. */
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

/** Bounds and paces, from genesis parameters and node configuration. Times in ms. */
export interface ConsensusConfig {
  readonly deltaMsMin: number;
  readonly deltaMsMax: number;
  /** LT6: the longest round trip between two validators, as our operator states it. Default: 0. */
  readonly roundTripMs?: number | undefined;
  readonly heartbeatMs: number;
  /** A leader waits this long after entering a view before it proposes, so that blocks fill under load; 0 proposes at once. Read when a view
   *  begins: a driver may change it from view to view. */
  readonly proposeDelayMs: number;
  /** SP14: commit votes are checked when no further block has become final for this long, which must be less than `resendMs`. Read for
   *  each block. Undefined: they are checked before the block is final. */
  readonly proofDelayMs?: number | undefined;
  /** Interval between resends while there is no progress. */
  readonly resendMs: number;
  /** R15: from this height on we propose and vote for blocks that raise the rules to 2; undefined: we leave them as they are. */
  readonly newRulesFromHeight?: Height | undefined;
  /** FF19: the operator says that a hostile node had our remote signer when the chain halted in this view. */
  readonly disownedView?: number | undefined;
  /** E26: the distance between the heights at which every node takes a snapshot. */
  readonly commonHeightsApart: number;
}

/** What storage gave back (R9). `headers` are the stored blocks above the final head, any order. */
export interface RecoveredConsensus {
  readonly records: readonly SafetyRecord[];
  /** RS10: a remote signer's records. They bind us like our own, but a faulty node may have made them, so they prove no view. */
  readonly inherited?: readonly SafetyRecord[];
  readonly finalHead: FinalHead;
  /** CC or FC of the final head; undefined at genesis. */
  readonly finalCertificate: Certificate | undefined;
  readonly proposals: readonly Proposal[];
  /** Final headers of the schedule window up to the head, ascending (leaders' activity is computed from them). */
  readonly recentFinalHeaders: readonly BlockHeader[];
  /** R17: we had stopped signing. */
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
  /** R17: the operator confirms that no other process uses our key, and asks to resume signing. */
  readonly resumesSigning?: boolean | undefined;
  /** RS21: true beside a signer that stores no blocks. */
  readonly hasOlderSigner?: (() => boolean) | undefined;
  /** Left out: the epoch begins with genesis. */
  readonly start?: EpochStart | undefined;
  /** FF15: the executed height from which blocks may be fast, once we have executed it. Left out: never. */
  readonly fastFromHeight?: (() => Height | undefined) | undefined;
  /** RV3: the changes in force at a height that we have executed, such as a header's `executedHeight`. Left out: revision 0. */
  readonly changesAt?: ((height: Height) => Changes) | undefined;
  readonly harness?: ConsensusHarness;
}

/** Overrides for test harnesses (simulator/twins). A node sets none of them. */
export interface ConsensusHarness {
  /** Names the leader of a view whatever the chain says; undefined: the schedule decides. The same for all validators of a run. */
  readonly leaderOf?: (view: View) => ValidatorIndex | undefined;
  /** Another instance signs with our key on purpose, so what it signed does not stop us (failure 10). */
  readonly isKeyShared?: boolean;
  /** Skips the startup double-sign check (R16), because no peer could answer it. */
  readonly skipsDoubleSignCheck?: boolean;
}

/** A certificate that is still incomplete, and who has voted for it. */
export interface AwaitedVotes {
  readonly kind: VoteKind;
  readonly view: View;
  readonly from: readonly ValidatorIndex[];
  /** FF16: who rejects the view's fast block. Left out while nobody does. */
  readonly rejecters?: readonly ValidatorIndex[];
  /** With timeouts: this node has got the leader's proposal. Left out if it has not. */
  readonly hasProposal?: true;
}

/** What this node has measured of a validator as leader. */
export interface LeaderStatus {
  readonly validator: ValidatorIndex;
  /** LT1: the smoothed time from when its proposal is due to the QC. Undefined until one of its views was measured. */
  readonly delayMs: number | undefined;
  /** LT3: it has used up its time budget lately, and loses turns. */
  readonly isSlow: boolean;
  /** R12: this node has stored evidence against it, in this epoch and since its start. */
  readonly hasEquivocated?: true;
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
  /** LT4: how long the current view's leader has for its proposal, once that is due. */
  readonly proposalWaitMs: number;
  readonly leaders: readonly LeaderStatus[];
  readonly consecutiveTimeouts: number;
  /** Validators whose vote, commit vote or timeout we hold for recent views. */
  readonly heardFrom: readonly ValidatorIndex[];
  /** Votes, commit votes and timeouts that are kept, our own among them (R10). */
  readonly votesHeld: number;
  /** Our key signed something that our records do not know: another node uses it, or our store was rolled back. Nothing
   *  more is signed until an operator has looked (R17, failure 10). */
  readonly hasStoppedSigning: boolean;
  /** idle: nothing to order. start: not started, or R16 is not done. stopped: see `hasStoppedSigning`. Other values name the missing piece. */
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
  /** What a certificate lacks, where it waits for `votes` or `timeouts`. */
  readonly awaitedVotes: AwaitedVotes | undefined;
  /** R14: what our clock has not reached, where it waits for `genesisTime` or `blockTime`. */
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
  /** LT3: U, about one round trip. Unlike Δ it contains no deviations, so the fetches of LT5 are timed by it. */
  readonly usualDelayMs: number;
  /** LT8: the views of this leader take longer than the usual by more than a round trip between close validators. */
  readonly isDistant: (leader: ValidatorIndex) => boolean;
  /** SP14: commit votes wait for their check. If not, a block that is still unproven had a wrong signature. */
  readonly hasPostponedCheck: boolean;
  /** E6: the closing block is final, and the core takes no more input. */
  readonly hasEnded: boolean;
  /** The CC or FC of the last proven block; undefined at the start of an epoch. */
  readonly finalCertificate: Certificate | undefined;
  /** The certificate by which we entered this view, if we did and it is not final. For a CC its QC, if held, since a child needs that. */
  admittedTo(view: View): Certificate | undefined;
  knownChain(): KnownChain;
  /** Who would lead `view` if it came next, as we see it now. */
  leaderOf(view: View): ValidatorIndex;
  /** TCs held for views in [fromView, toView], ascending, at most `countMax` (serves sync requests). */
  timeoutCertificates(range: { readonly fromView: View; readonly toView: View; readonly countMax: number }): readonly Certificate[];
}
