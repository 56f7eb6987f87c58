/** The interfaces of the mempools. The *open* pool holds unencrypted transactions, and the *sealed* pool encrypted ones.
 *
 *  Each pending transaction reserves (*promises*) a part of its sender's balance, so that one balance cannot back many transactions. It
 *  promises its fee, or its whole offer if it outbid others to enter a full pool.
 *
 *  Unencrypted transactions can also wait outside these pools, as *rows* of typed arrays (batch_pool.ts). Our own clients' rows move into
 *  the open pool when it may have to evict or drop them. */

import type { CheckResult, ParsedTransaction, Refusal } from "../../types/application.ts";
import type { Height, TransactionHash } from "../../types/ids.ts";
import type { PoolEntry } from "./sender_heap.ts";

/** The pool's bounds. Raw payloads, which have no sender, are bounded by the totals only (M1). */
export interface OpenPoolLimits {
  readonly countMax: number;
  readonly bytesMax: number;
  readonly senderCountMax: number;
}

/** Can the sender pay for this transaction on top of `promised` (in the smallest unit of the fee asset)? The caller adds what is pending
 *  elsewhere. */
export type CheckPayable = (transaction: ParsedTransaction, promised: bigint) => CheckResult;

/** What a slot in the pool costs the sender, in the smallest unit of the fee asset. */
export interface PoolFees {
  /** The fee charged when the transaction is ordered. */
  feeOf(transaction: ParsedTransaction): bigint;
  /** The most that the sender would pay. The pool uses max(offer, fee). */
  offerOf(transaction: ParsedTransaction): bigint;
  /** The fee class, which grows with `promised`. Lower classes are evicted first, so a place in a full pool goes to whoever backs the
   *  higher offer with funds (M5). */
  classOf(transaction: ParsedTransaction, promised: bigint): number;
  readonly checkPayable: CheckPayable;
}

export type AddResult =
  { readonly ok: true; readonly evicted: readonly ParsedTransaction[] } | { readonly ok: false; readonly refusal: Refusal };

export interface DroppedTransaction {
  readonly transaction: ParsedTransaction;
  readonly refusal: Refusal;
}

export interface SelectRequest {
  readonly bytesMax: number;
  readonly countMax: number;
  /** Height of the block that is being built. */
  readonly height: Height;
  /** True for a transaction that an unfinished ancestor block already contains, or that is unwanted for another reason. */
  readonly isExcluded: (hash: TransactionHash, transaction: ParsedTransaction) => boolean;
}

/** What the pools of open and of sealed transactions both offer. */
export interface Pool {
  get(hash: TransactionHash): ParsedTransaction | undefined;
  has(hash: TransactionHash): boolean;
  /** Does anything of this sender wait here? */
  hasSender(sender: string): boolean;
  /** Pending transactions with the same sender and nonce as an ordered one, excluding that one itself (M2). */
  conflicts(ordered: readonly ParsedTransaction[]): readonly ParsedTransaction[];
  /** Removes what was ordered or dropped; unknown hashes are ignored. */
  remove(hashes: readonly TransactionHash[]): void;
  /** Removes and returns what can no longer be ordered when `height` is the lowest height still to be ordered (M3). */
  expire(height: Height): readonly ParsedTransaction[];
  /** Removes transactions that their senders can no longer pay for, latest first (M6). Call it with the senders of an executed block. */
  recheck(senders: Iterable<string>, checkPayable: CheckPayable): readonly DroppedTransaction[];
  /** The total promised for a sender's pending transactions (M6). */
  promisedBy(sender: string): bigint;
  /** The nonces of a sender's pending transactions, in order of arrival. */
  noncesOf(sender: string): readonly number[];
  /** All pending transactions. */
  transactions(): Iterable<ParsedTransaction>;
  readonly count: number;
  readonly bytes: number;
}

export interface OpenPool extends Pool {
  /** Would `add` refuse it? Changes nothing. Called before any work is spent on verification. */
  refusalOf(transaction: ParsedTransaction): Refusal | undefined;
  add(transaction: ParsedTransaction): AddResult;
  /** Appends transactions, unchecked, when rows move here. A sender's transactions that wait here already are appended again with them, to
   *  keep its order. Those keep their promise and fee class, and `firstArrival` keeps each one's age, so a move changes no eviction
   *  (M13). */
  requeue(moved: readonly Pick<PoolEntry, "transaction" | "firstArrival">[]): void;
  /** Returns the next arrival number, for a transaction that begins to wait as a row. It becomes its `firstArrival` if it moves here
   *  (M13). */
  takeArrival(): number;
  /** Does a transaction of this sender and nonce wait here? */
  hasNonce(transaction: Pick<ParsedTransaction, "sender" | "nonce">): boolean;
  countOf(sender: string): number;
  /** How many transactions it has ever taken. */
  readonly addedCount: number;
  /** The requests about members that wait here, in order of arrival (M14). */
  readonly requests: ReadonlySet<ParsedTransaction>;
  /** The head of the list in order of arrival. */
  readonly oldest: Readonly<PoolEntry> | undefined;
  /** Oldest first, within both bounds. Nothing is removed (M4). */
  select(request: SelectRequest): ParsedTransaction[];
}
