/** The composed machine's boundary: inputs, durable writes, effects. `node/` and the simulator drive the same machine.
 *
 *  Contract of `step`: pure and synchronous. The driver makes `durable` safe (written and synced) before it performs any
 *  effect of that step, and performs effects in order. Several steps of one turn may share one sync (R9). */

import type { AwaitedVotes, LeaderStatus } from "../../consensus/interface.ts";
import type { ParsedTransaction, ParseResult, Receipts, Refusal, StateSnapshot, TransactionReceipt } from "../../types/application.ts";
import type { OfferedBid } from "../../types/blocks/bid.ts";
import type { Block, BlockHeader, Justification, Proposal, ProposalContents } from "../../types/blocks/block.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import type { BuiltBlock } from "../../types/blocks/builder.ts";
import type { BuildingMaterial, BundleGroup, Opportunity, SelfBuildReason } from "../../types/blocks/building.ts";
import type { ValidatedBlock } from "../../types/blocks/validation_result.ts";
import type { HashColumn } from "../../types/collections/hash_column.ts";
import type { Sequence } from "../../types/collections/sequence.ts";
import type {
  AccountId,
  BlockHash,
  Epoch,
  Height,
  Moment,
  StateRoot,
  TimestampMs,
  TransactionHash,
  ValidatorIndex,
  View,
} from "../../types/ids.ts";
import type { Message } from "../../types/message.ts";
import type { ProtocolRules } from "../../types/protocol_rules.ts";
import type { SealingMessage } from "../../types/sealing/decryption_message.ts";
import type { DecryptionResult, FoundSeed, KeyId, PositionedSeedTask } from "../../types/sealing/sealing.ts";
import type { PeerKey, PenaltyReason, Sender } from "../../types/sender.ts";
import type { PeerStatus, SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import type { HashedTransactions } from "../../types/transactions/batch.ts";
import type { PriorityCapacity } from "../../types/transactions/priority.ts";
import type { Evidence } from "../../types/votes/evidence.ts";
import type { HeldSignatures } from "../../types/votes/held_signatures.ts";
import type { NoFcProof } from "../../types/votes/no_fc_proof.ts";
import type { SafetyRecord } from "../../types/votes/safety_record.ts";
import type { SigningDomain } from "../../types/votes/signing.ts";
import type { SigningStop, StopChange } from "../../types/votes/signing_stop.ts";
import type { ValidatorSetContext } from "../../types/votes/validator_set.ts";
import type { Certificate, SignedVote, VotePayload } from "../../types/votes/vote.ts";
import type { PrecheckQueries } from "../mempool/precheck_cache.ts";
import type { CheckingContext } from "../mempool/shared_checks.ts";
import type { OpenWaiting } from "../mempool/waiting.ts";
import type { DecryptionStatus } from "../sealing/decryption/interface.ts";
import type { KeygenStatus, LiveSealingKey } from "../sealing/keygen/interface.ts";
import type { BarrierEnded, BarrierInput } from "./barriers/interface.ts";
import type { BodyQueries } from "./blocks/bodies.ts";
import type { LeaseEffect, LeaseInput, LeaseStatus, RemoteBallot } from "./lease/interface.ts";
import type { LedgerReply } from "./ledger/messages.ts";
import type { ReplicaTimer } from "./timers.ts";

export type { BuildingMaterial, BundleGroup, Opportunity } from "../../types/blocks/building.ts";

export type { ReplicaTimer };

/** Where a batch of transactions came from: our own RPC, or a peer (gossip, or a response to a body request). */
export type TransactionSource = { readonly type: "client" } | { readonly type: "peer"; readonly sender: Sender };

/** A client's batch is answered by the effect `batchAdmitted` with the same `requestId`. */
export type BatchSource = { readonly type: "client"; readonly requestId: number } | { readonly type: "peer"; readonly sender: Sender };

export type ReplicaInput =
  /** Once, first. */
  | { readonly type: "start" }
  | { readonly type: "proposal"; readonly from: Sender; readonly proposal: Proposal }
  | { readonly type: "vote"; readonly from: Sender; readonly vote: SignedVote }
  | { readonly type: "certificate"; readonly from: Sender; readonly certificate: Certificate }
  /** R16: a validator's report of the signatures of ours that it holds; undefined if its release has no such report. */
  | { readonly type: "signatures"; readonly from: Sender; readonly held: HeldSignatures }
  /** R16: a validator wants to know what we hold of its signatures, or has just been linked with us. */
  | { readonly type: "signaturesRequest"; readonly by: ValidatorIndex }
  /** E10: how an epoch has ended. */
  | { readonly type: "boundary"; readonly from: Sender; readonly proof: BoundaryProof }
  /** Inclusion lists, shares, seeds, disputes. */
  | { readonly type: "sealing"; readonly from: Sender; readonly message: SealingMessage }
  /** CL32: a client of this or of another node wants a proof of the state after `height`. `isAwaited`: ours waits for it. */
  | { readonly type: "headerRequest"; readonly from: Sender; readonly height: Height; readonly isAwaited?: true }
  /** SP15: the results of a `findSeeds` effect. */
  | { readonly type: "seedsFound"; readonly blockHash: BlockHash; readonly found: readonly FoundSeed[] }
  /** From a builder, for a block that we may be about to propose. */
  | { readonly type: "bid"; readonly from: Sender; readonly offered: OfferedBid }
  /** Parsed, with signatures already checked on worker threads. */
  | { readonly type: "transactions"; readonly source: TransactionSource; readonly transactions: readonly ParsedTransaction[] }
  /** SP2: plain transactions whose signatures are valid. The replica copies what it keeps. SP11: with `attestedIn` the driver has not
   *  checked them, but more than a third of that epoch's weight has attested them. */
  | ({ readonly type: "batch"; readonly source: BatchSource; readonly attestedIn?: Epoch | undefined } & HashedTransactions)
  /** The driver signed what `signVote` or `signProposal` asked for. */
  | { readonly type: "signedVote"; readonly vote: SignedVote }
  | { readonly type: "signedProposal"; readonly proposal: Proposal }
  | ({ readonly type: "response"; readonly requestId: number; readonly from: PeerKey; readonly response: SyncResponse } & Unhelpful)
  /** No response within the deadline, or nobody to ask. */
  | ({ readonly type: "requestFailed"; readonly requestId: number } & Unhelpful)
  | { readonly type: "peerStatus"; readonly peer: PeerKey; readonly status: PeerStatus }
  | { readonly type: "peerGone"; readonly peer: PeerKey }
  /** SP14: somebody waits until the blocks that are executed so far are stored with a checked CC. */
  | { readonly type: "prove" }
  /** MK45: a validation result that the application has waited for is there. */
  | { readonly type: "proofsVerified" }
  | { readonly type: "ledger"; readonly reply: LedgerReply }
  /** E2: the Ed25519 public keys of all validators, present or next, with which a direct link works now. */
  | { readonly type: "validatorLinks"; readonly keys: readonly string[] }
  | { readonly type: "timer"; readonly timer: ReplicaTimer }
  | BarrierInput
  | LeaseInput;

/** Peers that already failed this request. */
export interface Unhelpful {
  readonly unhelpful?: readonly PeerKey[];
}

/** What must be on disk before the effects of the step. Empty lists are left out of the write. */
export interface Durable {
  readonly records: readonly SafetyRecord[];
  /** Bodies that we are about to vote for, and blocks that catch-up brought. SP3: their bytes are valid until `noteSaved`. */
  readonly blocks: readonly { readonly blockHash: BlockHash; readonly block: Block }[];
  /** Newly final heights, ascending, each once. `certificate` proves the last of them. */
  readonly finality: readonly FinalityEntry[];
  /** Executed heights, ascending, each once, in the same or a later step than their finality. */
  readonly operations: readonly OperationEntry[];
  readonly evidence: readonly Evidence[];
  /** R17: we stop signing, or begin again. */
  readonly stop?: StopChange;
  /** E7: epochs that have ended with one of `finality`, in order. */
  readonly boundaries?: readonly BoundaryProof[];
  /** FF6: why we may keep another block than that of our fast vote. */
  readonly beaten?: readonly NoFcProof[];
}

export interface FinalityEntry {
  readonly height: Height;
  readonly blockHash: BlockHash;
  readonly view: View;
  /** CC of this block or of the descendant that made it final. */
  readonly certificate: Certificate;
}

/** One record of the operation log: what executing a final block did. */
export interface OperationEntry {
  readonly height: Height;
  readonly blockHash: BlockHash;
  readonly stateRoot: StateRoot;
  readonly receipts: Receipts;
  /** Receipts of the bundle's transactions that were included, in the order in which they ran. */
  readonly bundleReceipts: readonly TransactionReceipt[];
  /** What the sealed lane and the bundle turned out to be, in order: with the block it is all that executing it again needs. */
  readonly openings: readonly DecryptionResult[];
}

/** The application's state at one height, with what the replica itself derives from the chain. */
export interface ReplicaSnapshot extends StateSnapshot {
  /** The DKG state after `height` or, on a chain with members, the epoch state. Opaque, canonical, and at most KEYGEN_STATE_BYTES_MAX. */
  readonly keygen: Uint8Array;
}

export interface FinalizedBlock extends ExecutedBlock {
  readonly certificate: Certificate;
}

export interface ExecutedBlock {
  readonly blockHash: BlockHash;
  readonly header: BlockHeader;
  readonly stateRoot: StateRoot;
  readonly receipts: Receipts;
  /** Undefined: its proposer built it. */
  readonly built?: BuiltBlock | undefined;
  /** The groups of the bundle; absent where it had none, or could not be read. */
  readonly bundle?: readonly BundleGroup[] | undefined;
}

/** What is final and may still wait to be opened. */
export interface OrderedBlock {
  readonly blockHash: BlockHash;
  readonly height: Height;
  readonly transactionHashes: Sequence<TransactionHash> | undefined;
}

type DirectMessage =
  SealingMessage | Extract<Message, { readonly type: "proposal" | "headerRequest" | "barrierRequest" | "barrierResponse" }>;
export type ReplicaEffect =
  /** Sign with BLS, broadcast to all validators, then feed back as `signedVote`. */
  | ({ readonly type: "signVote"; readonly ballot: VotePayload; readonly isResend: boolean } & RemoteBallot)
  /** Sign with Ed25519, broadcast to all validators, then feed back as `signedProposal`. */
  | ({
      readonly type: "signProposal";
      readonly header: BlockHeader;
      readonly blockHash: BlockHash;
      readonly justification: Justification;
    } & ProposalContents &
      RemoteBallot)
  | BarrierEnded
  | LeaseEffect
  | { readonly type: "broadcastCertificate"; readonly certificate: Certificate; readonly except?: ReadonlySet<ValidatorIndex> }
  | { readonly type: "sendCertificate"; readonly to: ValidatorIndex; readonly certificate: Certificate }
  /** Over the direct link to validator `to`, or to all validators when undefined. It may be lost. Observers send only by FN6. */
  | { readonly type: "sendDirect"; readonly to: ValidatorIndex | undefined; readonly message: DirectMessage }
  /** R17: signing stopped or resumed; for the operator's log. */
  | { readonly type: "signingStop"; readonly change: StopChange }
  /** R16: over the direct links, to all validators. */
  | { readonly type: "broadcastSignaturesRequest" }
  /** R16: over the direct link to validator `to`. */
  | { readonly type: "sendSignatures"; readonly to: ValidatorIndex; readonly held: HeldSignatures }
  /** E8: everything signed from here on is for this epoch and set. `self`: our validator index; undefined outside the set. */
  | {
      readonly type: "epochBegan";
      readonly domain: SigningDomain;
      readonly validators: ValidatorSetContext;
      readonly self: ValidatorIndex | undefined;
    }
  /** E10: to all validators of the epoch that ended and of the one that begins. */
  | { readonly type: "broadcastBoundary"; readonly proof: BoundaryProof }
  /** E10: sends this epoch's boundary proof, from the driver's store, to validator `to`. */
  | { readonly type: "sendBoundary"; readonly to: ValidatorIndex; readonly epoch: Epoch }
  /** The order of these blocks is final, and what is open in them. Each once, before `finalized`, which follows at once unless a body, a
   *  decryption result or, with `isUnproven`, a checked CC is awaited. */
  | { readonly type: "ordered"; readonly blocks: readonly OrderedBlock[]; readonly isUnproven?: true }
  /** SP14: this final block is executed, and not stored as final yet. `finalized` names it again, with a checked CC. */
  | { readonly type: "executed"; readonly block: ExecutedBlock }
  /** FF13: our validation result for a block with a transaction or a bid, for logs and checkers. */
  | ({ readonly type: "validated" } & ValidatedBlock)
  /** All of the block's sealed lane is open. Once per block that has one; final or not. */
  | { readonly type: "opened"; readonly blockHash: BlockHash }
  /** SP15: run `findSeed` on each task, off this thread, and feed back `seedsFound` with a result for each. */
  | { readonly type: "findSeeds"; readonly blockHash: BlockHash; readonly tasks: readonly PositionedSeedTask[] }
  /** Publish transactions that a client gave us. Their hashes come along where they are at hand. */
  | {
      readonly type: "gossipTransactions";
      readonly transactions: readonly Uint8Array[];
      readonly hashes?: HashColumn;
      readonly isPriority?: true;
    }
  /** Raw transactions from a peer's response: parse, check signatures on workers, feed back as `transactions`. */
  | { readonly type: "verifyTransactions"; readonly source: TransactionSource; readonly transactions: readonly Uint8Array[] }
  /** Ask one of `candidates` (best first; empty: any connected validator) and feed back `response` or `requestFailed`. */
  | {
      readonly type: "request";
      readonly requestId: number;
      readonly candidates: readonly PeerKey[];
      readonly request: SyncRequest;
      readonly deadlineMs: number;
    }
  /** Validation result for each transaction of a `transactions` input from a client. */
  | { readonly type: "admitted"; readonly hash: TransactionHash; readonly refusal: Refusal | undefined }
  /** Validation result for a client's `batch`: the refusals by position. */
  | { readonly type: "batchAdmitted"; readonly requestId: number; readonly refusals: ReadonlyMap<number, Refusal> }
  /** Left the pool without being ordered. */
  | { readonly type: "dropped"; readonly hash: TransactionHash; readonly refusal: Refusal }
  | { readonly type: "finalized"; readonly blocks: readonly FinalizedBlock[] }
  /** The state after `height`, taken inside the step; the driver stores it out of the path of votes. */
  | { readonly type: "snapshotDue"; readonly height: Height; readonly snapshot: ReplicaSnapshot }
  /** R14: our state root differs from a certified one. Nothing more is signed. */
  | { readonly type: "diverged"; readonly height: Height; readonly ours: StateRoot; readonly certified: StateRoot }
  /** For builders; emitted only by observers of a chain with builders. */
  | { readonly type: "buildable"; readonly opportunity: Opportunity }
  | { readonly type: "certified"; readonly blockHash: BlockHash; readonly view: View }
  | { readonly type: "enteredView"; readonly view: View; readonly by: "start" | "QC" | "TC" | "CC" | "KC"; readonly leader: ValidatorIndex }
  | { readonly type: "penalize"; readonly sender: Sender; readonly reason: PenaltyReason }
  | { readonly type: "setTimer"; readonly timer: ReplicaTimer; readonly afterMs: number }
  | { readonly type: "cancelTimer"; readonly timer: ReplicaTimer };

export interface Step {
  readonly durable: Durable | undefined;
  readonly effects: readonly ReplicaEffect[];
  /** EL6: while the ledger's thread executes a block, how many more blocks a quorum has executed than we have. */
  readonly blocksBehind?: number;
}

export interface ReplicaStatus {
  readonly epoch: Epoch;
  /** What consensus has made final; then the last final block that is executed here, its time, and the state after it. */
  readonly finalHeight: Height;
  readonly executedHeight: Height;
  readonly executedHash: BlockHash;
  readonly blockTimeMs?: TimestampMs | undefined;
  /** SP14: the last executed block that has a checked CC. The store ends there. */
  readonly provenHeight: Height;
  readonly provenHash: BlockHash;
  readonly stateRoot: StateRoot;
  /** R15: of the last executed block; the latest before there is one. */
  readonly rules: ProtocolRules;
  readonly view: View;
  readonly leader: ValidatorIndex;
  readonly poolTransactions: number;
  readonly poolBytes: number;
  /** FE7: the priority transactions that wait, and since the start those that gained priority and those that were demoted. */
  readonly urgent: { readonly waiting: number; readonly admitted: number; readonly demoted: number };
  /** Votes, commit votes and timeouts that consensus keeps (R10). */
  readonly votesHeld: number;
  /** The blocks that we proposed without a bid since the start, by reason. */
  readonly selfBuilt: Readonly<Record<SelfBuildReason, number>>;
  /** With fast finality: the final blocks with transactions since the start, and those of them that their own FC made final. */
  readonly fastFinality?: { readonly blocks: number; readonly fastBlocks: number } | undefined;
  readonly isCatchingUp: boolean;
  /** E25: pages of headers that have led down from the checkpoint. Catching up may be busy with them for long before any block is executed. */
  readonly checkpointPages: number;
  /** E25: how the checkpoint blocks progress, if it does. */
  readonly obstacle?: CheckpointObstacle;
  /** Left out with local keys. */
  readonly lease?: LeaseStatus;
  readonly hasDiverged: boolean;
  /** Our key signed something that our records do not know (failure 10): nothing more is signed. */
  readonly hasStoppedSigning: boolean;
  /** R17: why signing stopped. It resumes once the chain is final beyond the view below, which is undefined if no operator asked for it
   *  or too few validators have reported. */
  readonly stop: SigningStop | undefined;
  readonly resumesAbove: View | undefined;
  /** An operator asked for it. */
  readonly isResuming: boolean;
  /** Undefined on a chain without sealed transactions. */
  readonly sealing: SealingStatus | undefined;
  readonly deltaMs: number;
  /** LT4: how long the current view's leader has for its proposal, once that is due. */
  readonly proposalWaitMs: number;
  readonly leaders: readonly LeaderStatus[];
  readonly consecutiveTimeouts: number;
  readonly heardFrom: readonly ValidatorIndex[];
  /** Why nothing is final right now, as one literal; `idle` when there is nothing to do. */
  readonly waitingFor:
    | "idle"
    | "proposal"
    | "body"
    | "votes"
    | "timeouts"
    | "certificates"
    | "lists"
    | "openings"
    | "start"
    | "catchUp"
    | "stopped"
    | "genesisTime"
    | "blockTime";
  /** Who has voted, where this node waits for `votes` or `timeouts`. */
  readonly awaitedVotes: AwaitedVotes | undefined;
  /** The time that our clock has not reached, where this node waits for `genesisTime` or `blockTime` (R14). */
  readonly awaitedTimeMs: TimestampMs | undefined;
  /** RS13: the ledger's thread owes a reply. */
  readonly isAwaitingLedger?: boolean | undefined;
}

export interface SealingStatus {
  readonly keygen: KeygenStatus;
  /** ZERO_HASH until there is a key. */
  readonly keyId: KeyId;
  /** Sealed transactions that wait to be ordered. */
  readonly waiting: number;
  readonly waitingBytes: number;
  /** Inclusion lists kept for this view and those that come. */
  readonly lists: number;
  /** Held blocks with a sealed lane, by height; those that are final wait to be opened. */
  readonly openings: readonly DecryptionStatus[];
}

export interface Replica extends PrecheckQueries, BodyQueries {
  step(input: ReplicaInput, moment: Moment): Step;
  /** SP3: the driver no longer reads the blocks of any step so far, so the memory of their transactions may be used again. */
  noteSaved(): void;
  readonly status: ReplicaStatus;
  /** The message delay Δ that consensus assumes. This and the next fields are cheaper than `status`. */
  readonly deltaMs: number;
  readonly checkingContext: CheckingContext;
  /** Open transactions that are held and not executed yet. */
  readonly waiting: OpenWaiting;
  /** Sealed transactions that are held and not executed yet. */
  readonly waitingSealed: { readonly count: number; readonly bytes: number };
  /** FE7: how many transactions have gained priority since the start. */
  readonly urgentTotal: number;
  /** Serves requests for data that only the replica holds: pooled and proposed transactions, and TCs. */
  answer(request: SyncRequest): SyncResponse | undefined;
  /** Verifies what the block's hash does not cover: the proposer's signature and the parent's certificate. */
  isJustified(block: Block): boolean;
  /** True if the transaction is pooled here. One that is only in an unfinalized block is not: that block may be abandoned. */
  isPending(hash: TransactionHash): boolean;
  isPendingAt(hashes: HashColumn, position: number): boolean;
  /** The last height at which what waits here may be ordered; undefined: it does not wait here. */
  expiryOf(hash: TransactionHash): Height | undefined;
  /** Nonces that a sender has given to what waits here, ascending. */
  waitingNoncesOf(sender: string): readonly number[];
  /** Decodes a transaction of any kind. Never touches state. */
  parse(bytes: Uint8Array): ParseResult;
  /** Would it be refused whatever its signature and seal are? Asked before they are checked. Of an open one, only M8 is asked. */
  refusalOf(transaction: ParsedTransaction): Refusal | undefined;
  /** FE7: undefined unless a client's transaction would be admitted with priority now. Asked before its signature is checked. */
  priorityCapacityFor(transaction: ParsedTransaction): PriorityCapacity | undefined;
  /** T6: the block that may be built on a proposal that is not stepped yet. `current`: what the builder bids for now. */
  opportunityAfter(proposal: Proposal, current: Opportunity | undefined): Opportunity | undefined;
  /** The transactions available to `builder` for an announced opportunity; undefined when the parent is gone. Called outside of `step`. */
  materialFor(builder: AccountId, opportunity: Opportunity): BuildingMaterial | undefined;
  /** The key that seals now, with the height from which on headers name it. */
  readonly sealingKey: LiveSealingKey | undefined;
}

/** checkpointAwaited: the chain is not final here up to the checkpoint yet. checkpointNeeded: an epoch has ended too long ago to be believed without one.
 *  otherChain: what is final here is not on the chain of the checkpoint. */
export type CheckpointObstacle = "checkpointAwaited" | "checkpointNeeded" | "otherChain";
