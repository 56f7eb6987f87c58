/** The boundary between ordering and execution. Consensus fixes the order; an Application gives it meaning.
 *  Two implementations: the ledger, and the null application that orders opaque bytes. Everything here is deterministic. */

import type { BlockHeader } from "./blocks/block.ts";
import type { Builder, BuiltBlock } from "./blocks/builder.ts";
import type { Brand } from "./brand.ts";
import type { HashedSequence } from "./collections/hash_column.ts";
import type { GasTerms } from "./fees/gas.ts";
import type { AccountId, ChainId, Epoch, Height, StateRoot, TimestampMs, TransactionHash } from "./ids.ts";
import type { Report } from "./members/member_report.ts";
import type { SignedReadinessProof } from "./members/member_request.ts";
import type { SlashRecord } from "./members/member_table.ts";
import type { Member, MembersParameters } from "./members/members.ts";
import type { ModuleEvent, ModuleFailure } from "./modules/event.ts";
import type { MissingModules } from "./modules/missing_modules.ts";
import type { ProtocolRules } from "./protocol_rules.ts";
import { type Changes, changesOf } from "./revisions.ts";
import type { SealedEnvelope } from "./sealing/envelope.ts";
import type { DueTransaction, KeyHolder, KeySharing } from "./sealing/key_holder.ts";
import type { SignedKeygenMessage } from "./sealing/keygen.ts";
import type { KeyId, OpenResult } from "./sealing/sealing.ts";
import type { Chunk } from "./sync/chunk.ts";
import type { CheckResult, Refusal, SignatureCheck, TransactionFees } from "./transactions/checks.ts";
import type { PlainReader, Span } from "./transactions/plain.ts";
import type { SenderState } from "./transactions/prechecks.ts";
import type { ValidatorSet, ValidatorSetContext } from "./votes/validator_set.ts";

export type { CheckResult, Refusal, SignatureCheck, TransactionFees };

/** Kinds of transaction, by the first byte of their encoding: the version byte of the codec that reads the rest. */
export const TRANSACTION_KINDS = { open: 1, sealed: 2, keygen: 3, member: 5, readinessProof: 6, report: 7, handover: 9 } as const;

/** A transaction as the ordering side sees it; its meaning stays with the application. */
export interface ParsedTransaction {
  readonly hash: TransactionHash;
  readonly bytes: Uint8Array;
  /** Who pays and whose nonce is used, hex; empty when the application has no senders. */
  readonly sender: string;
  readonly nonce: number;
  /** The last height at which it may be ordered. */
  readonly expiryHeight: Height;
  /** Number of operations inside, at least 1; of a sealed transaction, the most that it may hold. */
  readonly operationCount: number;
  /** Set when this is a sealed transaction: its clear part, with the sealed bytes. */
  readonly sealed?: SealedEnvelope | undefined;
  /** Set when this is a message of the key generation. */
  readonly keygen?: SignedKeygenMessage | undefined;
  /** Set when it asks to change the candidates for the validator set (E13). A block holds only a few of these. */
  readonly changesCandidates?: true | undefined;
  /** Set when this is the readiness proof of a validator of the next set (E2). */
  readonly readinessProof?: SignedReadinessProof | undefined;
  /** Set when a validator submits evidence of double signing (E21), or of its own return after downtime (E23). */
  readonly evidence?: Report | undefined;
  /** What `parse` decoded and the application needs again later. The engine never reads it. */
  readonly decoded?: unknown;
  /** This node's decryption share, if it was computed in advance. It is not part of `bytes`. */
  readonly ownShare?: OwnShare | undefined;
  /** Set by a builder that has verified that the signature is valid only in the transaction's group (B10). Only a dry run reads it. */
  readonly isSignedForGroup?: boolean | undefined;
}

/** This node's share of one sealed transaction under the key of this id. Nobody else may see it before the transaction's block may be
 *  opened (SL3), so it is never encoded or logged with the transaction. */
export interface OwnShare {
  readonly keyId: KeyId;
  /** The epoch of the sharing, since a key keeps its id when it is reshared (E17). Omitted for the first validator set. */
  readonly epoch?: Epoch | undefined;
  readonly share: Uint8Array;
}

/** What the sealing suite must check before a sealed transaction is admitted; done on worker threads. `keyId` names the public key. */
export interface SealCheck {
  readonly keyId: KeyId;
  readonly label: Uint8Array;
  readonly sealed: Uint8Array;
}

export type ParseResult =
  | {
      readonly ok: true;
      readonly transaction: ParsedTransaction;
      readonly signature: SignatureCheck | undefined;
      /** Beside the signature, when the transaction is sealed. */
      readonly seal?: SealCheck | undefined;
    }
  | { readonly ok: false; readonly refusal: Refusal };

/** SP7: `locate` finds the bytes of a plain transaction without making its object. It returns false for one that is an object already. */
export type ExecutableTransactions = HashedSequence<ParsedTransaction> & { locate?(position: number, into: Span): boolean };

/** A final block as the application executes it. Transactions have passed `parse` and their signature and seal checks.
 *  The sealed ones come first, in the order of the lane. SP7: the bytes of plain transactions are valid only until `execute` returns. */
export interface ExecutableBlock {
  readonly height: Height;
  readonly timeMs: TimestampMs;
  /** R15: the protocol rules under which the block is executed. */
  readonly rules: ProtocolRules;
  readonly transactions: ExecutableTransactions;
  /** The result of opening each sealed transaction, in the same order. */
  readonly opened: readonly OpenResult[];
  /** Undefined: its proposer built the block itself. */
  readonly built?: BuiltBlock | undefined;
  /** The opened bundle: groups of open transactions that run between the sealed lane and the rest, in order, each all or none. They have
   *  passed `parse` and their signature checks. */
  readonly bundle?: readonly (readonly ParsedTransaction[])[] | undefined;
  /** On a chain whose validator set can change. */
  readonly epoch?: EpochUpdate | undefined;
  /** MK40: the sealing key after this block's messages of the key generation. Absent while there is none. */
  readonly keySharing?: KeySharing | undefined;
}

/** A final block before it is opened. */
export type NextBlock = Pick<ExecutableBlock, "height" | "timeMs" | "rules" | "transactions">;

/** What the application learns about epochs with a block. */
export interface EpochUpdate {
  /** The hash of the epoch state after the block, 32 bytes. It becomes part of the application's state. */
  readonly digest: Uint8Array;
  /** The candidates that are active from here on. Absent: the same as before. */
  readonly seated?: readonly AccountId[] | undefined;
  readonly seats: ValidatorSetUpdate;
}

/** The validator sets that are responsible for a block and for those after it (E21, E23). */
export interface ValidatorSetUpdate extends Pick<BlockHeader, "view" | "parentView" | "proposer"> {
  /** The set of the block's epoch. */
  readonly before: ValidatorSetContext;
  /** The set of the next block. It differs from `before` only after a closing block. */
  readonly after: ValidatorSetContext;
  /** The set that has been selected and waits to take over. */
  readonly next: ValidatorSetContext | undefined;
}

/** From when the validator set can change, and by which rules (E38, E45). */
export interface EpochActivation {
  /** The first height whose block the epoch machine takes; 0 is genesis. */
  readonly fromHeight: number;
  /** A block may hold transactions about the validator set only if its header names this executed height or a later one. */
  readonly executedHeightMin: number;
  /** E16: an expulsion may shrink a set of four to three. Only a consortium sets it. */
  readonly canExpelToThree?: true;
  readonly parameters: MembersParameters;
}

/** E13: the candidates for the validator set, as the application holds them after its last height. */
export interface CandidateTable {
  /** Undefined: the set is fixed so far, and the lists are empty. */
  readonly activation: EpochActivation | undefined;
  /** The validators of the block under way, and between blocks those of the next one. Undefined: still those of genesis. */
  readonly validators: ValidatorSet | undefined;
  /** Ascending by id. */
  readonly all: readonly Member[];
  /** MK90: `all` as the transactions of the last block left it. Only the ledger's own table has it. */
  readonly settled?: readonly Member[];
  /** E22: oldest first. */
  readonly convictions: readonly SlashRecord[];
  /** The digest of the last `EpochUpdate`; undefined before the first. */
  readonly epochDigest: Uint8Array | undefined;
  encode(): Uint8Array;
  /** Call it after the application's own `restore`, with the validators of the next block. Returns false unless that state holds the hash of
   *  these bytes. */
  restore(bytes: Uint8Array, validators: ValidatorSet): boolean;
}

/** The table of an application whose validator set is fixed. */
export const NO_CANDIDATES: CandidateTable = {
  activation: undefined,
  validators: undefined,
  all: [],
  convictions: [],
  epochDigest: undefined,
  encode: () => new Uint8Array(0),
  restore: () => false,
};

/** What happened to one transaction: `code` 0 is success; otherwise the application's result code of the transaction. */
export interface TransactionReceipt {
  readonly hash: TransactionHash;
  readonly code: number;
  /** One code per operation; empty when the transaction as a whole was refused, or has no readable content. */
  readonly operationCodes: readonly number[];
}

export type Receipts = HashedSequence<TransactionReceipt>;

/** What became of one group of a bundle. A group that is not included leaves no trace in the state: no fee, no nonce, no receipt. */
export type GroupResult =
  | { readonly isIncluded: true; readonly receipts: readonly TransactionReceipt[] }
  /** `failed` is the receipt that the first failing transaction would have had, and `position` is its index in the group. */
  | { readonly isIncluded: false; readonly failed: TransactionReceipt; readonly position: number };

export interface ExecutionResult {
  readonly stateRoot: StateRoot;
  /** One per transaction of the block, in its order; those of the bundle are in `bundle`. */
  readonly receipts: Receipts;
  /** One per group of the bundle; absent where the block has none. */
  readonly bundle?: readonly GroupResult[] | undefined;
  /** What the builder paid the proposer, its share included; absent where the proposer built the block, and under rules 1. */
  readonly paid?: bigint | undefined;
  /** The bidders whose record this block changed, each once, with what it was before; absent where there are none. */
  readonly bidders?: readonly BidderChange[] | undefined;
  /** The block's entry in the history. Absent on a chain that keeps no history. */
  readonly events?: BlockEvents | undefined;
  /** MK13: the events of declared modules, in order; absent where there are none. */
  readonly moduleEvents?: readonly ModuleEvent[] | undefined;
  /** MK8: for the node's log; absent where there are none. */
  readonly moduleFailures?: readonly ModuleFailure[] | undefined;
  /** MK31: somebody waits to prove this state, so leaders propose until a header names it. Absent otherwise. */
  readonly isHeaderRequested?: true | undefined;
}

/** The state root proves, for each height, the hash of the two roots (X59). */
export interface BlockEvents {
  /** 64 bytes each, for `decodeMarketEvents`. */
  readonly bytes: Uint8Array;
  readonly eventsRoot: Uint8Array;
  readonly receiptsRoot: Uint8Array;
}

export interface BidderChange {
  readonly account: AccountId;
  /** Undefined if the account was not a bidder. */
  readonly before: Builder | undefined;
}

/** FF13: it keeps the weights of the state that it was taken from. */
export interface GasCounter {
  (transaction: ParsedTransaction): number;
  /** GW6: the same for a plain transaction where it lies. */
  readonly inPlace?: ((bytes: Uint8Array, start: number, end: number) => number) | undefined;
  /** `gasCounterOf` of the application makes the same counter of them. */
  readonly terms: GasTerms;
}

/** What groups would do if they ran now, one after the other. */
export interface Simulation {
  readonly height: Height;
  readonly timeMs: TimestampMs;
  readonly rules: ProtocolRules;
  /** Takes the fees, as the fee recipient of a builder does. */
  readonly payee: AccountId;
  /** A group that is not all or none runs like the unencrypted part of a block: each transaction succeeds or fails alone. */
  readonly groups: readonly { readonly transactions: readonly ParsedTransaction[]; readonly isAllOrNone: boolean }[];
}

export interface SimulatedGroup {
  /** A group that is not all or none is always included, with a receipt for each transaction. */
  readonly result: GroupResult;
  /** By how much the group would change what `payee` has available in the fee asset. A transaction that could also run in
   *  somebody else's block adds at most its fee (L22). */
  readonly gain: bigint;
}

/** State at one height in content-addressed chunks. `manifest` lists them; `root` is the state root that restoring must reach. */
export interface StateSnapshot {
  readonly height: Height;
  readonly root: StateRoot;
  readonly manifest: Uint8Array;
  readonly chunks: readonly Chunk[];
  /** One for each chunk, 64 hex digits: chunks of the same name are the same, in whatever snapshot. */
  readonly names: readonly ChunkName[];
}

export type ChunkName = Brand<string, "ChunkName">;

/** The chunks that a peer's manifest lists, and how to check them. */
export interface SnapshotPlan {
  readonly names: readonly ChunkName[];
  /** Is this the chunk at `index`? */
  isChunk(index: number, chunk: Uint8Array): boolean;
  /** Present on a chain whose validator set can change. */
  readonly epochs?: EpochDigests | undefined;
}

/** E27: the SHA-256 hashes that commit the state to the part of a snapshot beside it: the epoch state, and the candidate table. */
export interface EpochDigests {
  readonly state: Uint8Array;
  readonly candidates: Uint8Array;
}

/** FE3: what an offer must cover. "present": the prices of the next block. "ordered": only what execution asks of a transaction that is
 *  ordered already, which is the floors for a sealed one and for one of priority kinds. With fixed fees both are the same. */
export type OfferRule = "present" | "ordered";

/** L29: what the engine may ask every application. One that lacks a feature gives the response of `EMPTY_QUERIES`. */
export interface Queries {
  fees(transaction: ParsedTransaction): TransactionFees;
  /** The most of the fee asset that a transaction takes from its sender beside the fee. It is 0 for a sealed one, whose content is unknown. */
  spending(transaction: ParsedTransaction): bigint;
  /** Whether an open transaction may take more than `spending` says, because only execution shows the amount (MK12). */
  hidesSpending(transaction: ParsedTransaction): boolean;
  /** L3: once a sender has used nonce n, those up to n − this number fail without a fee. Infinity: no nonce makes another fail. */
  nonceWindow(): number;
  /** M11: what `check` reads of a sender, or why it can send nothing. */
  senderState(sender: string): SenderState | Refusal;
  /** W7: the kinds of operation that can have priority, in the application's own numbers. */
  priorityKinds(): readonly number[];
  /** FE3: a number that grows whenever a waiting offer may have ceased to cover the present prices. */
  priceRises(): number;
  /** GW17: the work of open transactions that the next blocks are likely to have room for. */
  leaderWork(): number;
  /** FE13, GW7: what an open transaction takes of a block's gas. Undefined while no operation has more gas than slots: a block's bytes then bound its gas. */
  gasCounter(): GasCounter | undefined;
  /** The account's bond and terms as a bidder for blocks. Undefined: it is not registered. */
  bidder(account: AccountId): Builder | undefined;
  bidders(): readonly AccountId[];
  /** The smallest bond with which an account may bid. It is 0 while the chain takes no bids. */
  bidderBondMin(): bigint;
  /** Runs the groups on the current state and rolls everything back. */
  dryRun(simulation: Simulation): readonly SimulatedGroup[];
  /** The table is valid until the next `restore` of the application. */
  candidates(): CandidateTable;
  /** UP7: what this program lacks to execute a height that the state has scheduled. The engine executes no block from there on. */
  missingModules(): MissingModules | undefined;
  /** MK42: the free transactions that this validator owes, also those that it has sent and that are not executed yet. */
  dueTransactions(holder: KeyHolder): readonly DueTransaction[];
  /** MK45: true while `execute` would block on the verification of a proof, or its node is still loading a module. Ask again after the input `proofsVerified`. */
  isAwaitingProofs(block: NextBlock): boolean;
  /** FF15: the height from which fast finality is on; 0 is genesis. Undefined: it is off, or that height is not executed yet. */
  fastFromHeight(): Height | undefined;
  /** RV3: the changes under which the block at this height was executed. Voting rules ask at a header's `executedHeight`. A height that
   *  is not executed yet gets the changes of the last executed one. */
  changesAt(height: Height): Changes;
}

export const NO_FEES: TransactionFees = { fee: 0n, offered: 0n };

export const EMPTY_QUERIES: Queries = {
  fees: () => NO_FEES,
  spending: () => 0n,
  hidesSpending: () => false,
  nonceWindow: () => Number.POSITIVE_INFINITY,
  senderState: () => ({ code: "unknownSender", canRetry: false, advice: "The application keeps no accounts." }),
  priorityKinds: () => [],
  priceRises: () => 0,
  leaderWork: () => Number.POSITIVE_INFINITY,
  gasCounter: () => undefined,
  bidder: () => undefined,
  bidders: () => [],
  bidderBondMin: () => 0n,
  dryRun: () => [],
  candidates: () => NO_CANDIDATES,
  missingModules: () => undefined,
  dueTransactions: () => [],
  isAwaitingProofs: () => false,
  fastFromHeight: () => undefined,
  changesAt: () => changesOf(0),
};

/** Asks one of the queries `Q` by its name. An application may answer more than `Queries`, for those who know its type. */
export type Query<Q> = <Name extends keyof Q>(name: Name, ...input: Parameters<Answer<Q[Name]>>) => ReturnType<Answer<Q[Name]>>;
type Answer<T> = Extract<T, (...input: never[]) => unknown>;

/** Builds `Application.query`. `answers` returns what the application can answer of `Queries` at the time of the call, and `own` holds the
 *  queries that only this application has. */
export function createQuery<Own extends object = object>(answers: () => Partial<Queries>, own?: Own): Query<Queries & Own> {
  const defaults: Queries = { ...EMPTY_QUERIES, ...own };
  const query = (name: keyof Queries, ...input: [never]): unknown => (answers()[name] ?? defaults[name])(...input);
  return query as unknown as Query<Queries & Own>;
}

export interface Application {
  readonly name: string;
  readonly chainId: ChainId;
  /** Height of the last executed block; 0 is genesis. */
  readonly height: Height;
  readonly root: StateRoot;
  /** Does `parse` know sealed transactions? Where it does not, blocks have no sealed lane. */
  readonly takesSealed: boolean;
  /** Can a proposer sell its block to a bidder? Where it cannot, no block is `built`. An upgrade may make it true. */
  readonly takesBids: boolean;
  /** Can its validator set ever change? Where it cannot, the engine leaves all kinds of transaction about that set to `parse`. */
  readonly takesCandidates: boolean;
  /** Decodes without touching state. Never throws. */
  parse(bytes: Uint8Array): ParseResult;
  /** Would it be worth ordering now, if its sender paid `promised` beside it (left out: 0)? Cheap; used at admission and again when a block is
   *  built. `rule` left out is "present". */
  check(transaction: ParsedTransaction, promised?: bigint, rule?: OfferRule): CheckResult;
  /** SP2: the same for transactions that are not parsed. Without it, every transaction is an object. */
  readonly plain?: PlainReader | undefined;
  /** Needed if the query `gasCounter` can give one. */
  readonly gasCounterOf?: ((terms: GasTerms) => GasCounter | undefined) | undefined;
  /** Answers from the state after `height`, and leaves that state as it is. */
  readonly query: Query<Queries>;
  /** Executes the next height. Asserts that `block.height` follows `height`. */
  execute(block: ExecutableBlock): ExecutionResult;
  /** The name of a result code, for people and receipts. */
  describeCode(code: number): string;
  snapshot(): StateSnapshot;
  /** Undefined: the manifest does not reach this state root. */
  planOf(manifest: Uint8Array, root: StateRoot): SnapshotPlan | undefined;
  /** Replaces the whole state. Returns false and changes nothing when the chunks do not reach `snapshot.root`. */
  restore(snapshot: StateSnapshot): boolean;
}
