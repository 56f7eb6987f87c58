/** What goes into the consensus core and what comes out. The core is pure: `step(input, moment)` returns effects in order;
 *  `engine/replica/` performs or forwards them. Bodies of blocks are the replica's business: the core sees headers and asks. */

import type { BlockHeader, Justification, Proposal, ProposalContents } from "../types/blocks/block.ts";
import type { BlockHash, Epoch, Height, Moment, StateRoot, TimestampMs, ValidatorIndex, View } from "../types/ids.ts";
import type { ProtocolRules } from "../types/protocol_rules.ts";
import type { PenaltyReason, Sender } from "../types/sender.ts";
import type { BlsSuite, VerifyEd25519 } from "../types/suites.ts";
import type { Evidence } from "../types/votes/evidence.ts";
import type { HeldSignatures } from "../types/votes/held_signatures.ts";
import type { SafetyRecord } from "../types/votes/safety_record.ts";
import type { SigningDomain } from "../types/votes/signing.ts";
import type { SigningStop, StopChange } from "../types/votes/signing_stop.ts";
import type { ValidatorSetContext } from "../types/votes/validator_set.ts";
import type { Ballot, Certificate, SignedVote, VoteKind } from "../types/votes/vote.ts";
import type { EpochStart } from "./epoch_start.ts";

/** view: R5's timers of the current view (proposal and view deadline share it). propose: leader's heartbeat or pacing.
 *  resend: repetition while stuck. Setting a timer replaces the one of the same name. */
export type ConsensusTimer = "view" | "propose" | "resend";

export type ConsensusInput =
  /** Once, first: re-sends what the records say and enters the recovered view. */
  | { readonly type: "start" }
  | { readonly type: "proposal"; readonly from: Sender; readonly proposal: Proposal }
  | { readonly type: "vote"; readonly from: Sender; readonly vote: SignedVote }
  | { readonly type: "certificate"; readonly from: Sender; readonly certificate: Certificate }
  /** R16: what a validator holds of our signatures; undefined: its release cannot tell. */
  | { readonly type: "signatures"; readonly from: Sender; readonly held: HeldSignatures | undefined }
  /** R16: a validator wants to know what we hold of its signatures, or has just been linked with us. */
  | { readonly type: "signaturesAsked"; readonly by: ValidatorIndex }
  /** A certified or final block's header that we had asked for with `fetchBlock`, at any view; never makes us vote for a view we left. */
  | { readonly type: "fetchedBlock"; readonly from: Sender; readonly proposal: Proposal }
  /** The replica's verdict on a body it was asked to check with `checkBody`: held, well-formed, root correct. */
  | { readonly type: "bodyChecked"; readonly blockHash: BlockHash; readonly isValid: boolean }
  /** Is there anything to order? The pacemaker proposes at once, or waits for the heartbeat. */
  | { readonly type: "work"; readonly isAvailable: boolean }
  /** Answer to `build`. `header` undefined: the build failed (R5 at once). */
  | ({ readonly type: "built"; readonly view: View; readonly header: BlockHeader | undefined } & ProposalContents)
  | { readonly type: "timer"; readonly timer: ConsensusTimer }
  /** Catch-up found the ancestors of a certified block, ascending from a child of one that is held. Their hashes lead to it, so a quorum has
   *  checked them, whatever stands beside their headers. */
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
  /** R17: before any later effect of this step. */
  | { readonly type: "persistStop"; readonly change: StopChange }
  /** R16: ask all validators what they hold of our signatures. */
  | { readonly type: "askSignatures" }
  | { readonly type: "tellSignatures"; readonly to: ValidatorIndex; readonly held: HeldSignatures }
  /** Sign with the BLS key, send to all validators, feed back as `vote` from self. `isResend`: a repetition. */
  | { readonly type: "castVote"; readonly ballot: Ballot; readonly isResend: boolean }
  /** Sign with the Ed25519 key, send to all validators, feed back as `proposal` from self. */
  | ({
      readonly type: "castProposal";
      readonly header: BlockHeader;
      readonly blockHash: BlockHash;
      readonly justification: Justification;
    } & ProposalContents)
  /** R3: forward a certificate, once, to all validators. */
  | { readonly type: "forwardCertificate"; readonly certificate: Certificate }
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
  | { readonly type: "fetchTimeoutCertificates"; readonly fromView: View; readonly toView: View }
  /** R7: these blocks, ascending, are final by `certificate`, each exactly once. When the last is a closing block, the core has ended with its epoch (E6);
   *  `tail`: the certificate is of this tail block above it. */
  | {
      readonly type: "finalize";
      readonly blocks: readonly { readonly blockHash: BlockHash; readonly header: BlockHeader }[];
      readonly certificate: Certificate;
      readonly tail?: BlockHeader | undefined;
    }
  /** A certificate is of a block whose ancestry we lack: catch up, at least to this height. A QC is named when it is repeated: mostly its CC comes. */
  | { readonly type: "behind"; readonly certificate: Certificate }
  /** These blocks lost: no descendant of theirs can become final. Bodies may be dropped, transactions return to the pool. */
  | { readonly type: "abandon"; readonly blockHashes: readonly BlockHash[] }
  | { readonly type: "certified"; readonly blockHash: BlockHash; readonly view: View }
  | { readonly type: "enteredView"; readonly view: View; readonly by: "start" | "QC" | "TC" | "CC"; readonly leader: ValidatorIndex }
  | { readonly type: "penalize"; readonly sender: Sender; readonly reason: PenaltyReason }
  | { readonly type: "setTimer"; readonly timer: ConsensusTimer; readonly afterMs: number }
  | { readonly type: "cancelTimer"; readonly timer: ConsensusTimer };

/** Bounds and paces, from genesis parameters and node configuration. Times in ms. */
export interface ConsensusConfig {
  readonly deltaMsMin: number;
  readonly deltaMsMax: number;
  readonly heartbeatMs: number;
  /** A leader waits this long after entering a view before it proposes, so that blocks fill under load; 0 proposes at once. Read when a view
   *  begins: a driver may change it from view to view. */
  readonly proposeDelayMs: number;
  /** Interval of repetition while stuck. */
  readonly resendMs: number;
  /** R15: from this height on we propose and vote for blocks that raise the rules to 2; undefined: we leave them as they are. */
  readonly newRulesFromHeight?: Height | undefined;
  /** E26: how far common heights are apart. */
  readonly commonHeightsApart: number;
}

/** What storage gave back (R9). `headers` are the stored blocks above the final head, any order. */
export interface RecoveredConsensus {
  readonly records: readonly SafetyRecord[];
  readonly finalHead: FinalHead;
  /** CC of the final head; undefined at genesis. */
  readonly finalCertificate: Certificate | undefined;
  readonly proposals: readonly Proposal[];
  /** Final headers of the schedule window up to the head, ascending (leaders' activity is computed from them). */
  readonly recentFinalHeaders: readonly BlockHeader[];
  /** R17: we had stopped signing. */
  readonly stop?: SigningStop | undefined;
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
  readonly bls: BlsSuite;
  readonly verifyEd25519: VerifyEd25519;
  readonly config: ConsensusConfig;
  readonly recovered: RecoveredConsensus;
  /** R17: an operator vouches that nobody else uses our key now, and wants it to sign again. */
  readonly resumesSigning?: boolean | undefined;
  /** Left out: the epoch begins with genesis. */
  readonly start?: EpochStart | undefined;
  readonly harness?: ConsensusHarness;
}

/** What a test harness may take into its own hands (simulator/twins). A node sets none of it. */
export interface ConsensusHarness {
  /** Names the leader of a view whatever the chain says; undefined: the schedule decides. The same for all validators of a run. */
  readonly leaderOf?: (view: View) => ValidatorIndex | undefined;
  /** Another instance signs with our key on purpose, so what it signed does not stop us (failure 10). */
  readonly isKeyShared?: boolean;
  /** Nobody is there who could tell what he holds of our signatures (R16). */
  readonly isHeard?: boolean;
}

/** A certificate that is not there yet, and who has done their part. */
export interface AwaitedVotes {
  readonly kind: VoteKind;
  readonly view: View;
  readonly from: readonly ValidatorIndex[];
}

/** For people and RPC: where consensus stands and, when nothing moves, what it waits for. */
export interface ConsensusStatus {
  readonly epoch: Epoch;
  readonly view: View;
  readonly leader: ValidatorIndex;
  readonly finalHeight: Height;
  readonly finalView: View;
  readonly highestCertifiedView: View;
  readonly deltaMs: number;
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
  /** We sign again when the chain is final beyond this view; undefined: nobody asked us to, or too few have told where they stand. */
  readonly resumesAbove: View | undefined;
  /** An operator asked for it, and nothing speaks against it. */
  readonly isResuming: boolean;
}

export interface Consensus {
  step(input: ConsensusInput, moment: Moment): readonly ConsensusEffect[];
  readonly status: ConsensusStatus;
  /** Of the status, and cheap. */
  readonly view: View;
  readonly deltaMs: number;
  /** Who would lead `view` if it came next, as we see it now. */
  leaderOf(view: View): ValidatorIndex;
  /** TCs held for views in [fromView, toView], ascending, at most `countMax` (serves sync requests). */
  timeoutCertificates(range: { readonly fromView: View; readonly toView: View; readonly countMax: number }): readonly Certificate[];
}
