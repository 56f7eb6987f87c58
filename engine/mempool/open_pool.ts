/** The open pool: transactions that wait to be ordered, readable to all. It never reads a clock, checks no signature and knows
 *  no state: what comes in has been parsed, verified and checked by the application.
 *
 *  M1 bounded: transactions, bytes, and transactions of one sender. M2 a transaction is held once; a second one of the same
 *  sender and nonce is refused, since only one of them could pay. M3 nothing is held or selected past its expiry height.
 *  M4 selection is in order of arrival, and costs what it returns and skips. M5 a full pool takes a newcomer at the expense of what is
 *  cheaper by a fee class, or else of the heaviest sender of its own class, while the newcomer's sender stays the lighter one. M6 a sender can
 *  pay for all that waits of it together: the fees, and all that it offers for what pushed others out. */

import type { CheckResult, ParsedTransaction, Refusal } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { Height, TransactionHash } from "../../types/ids.ts";
import { type AuthorBatch, enterBatch, leaveBatch } from "./author_shares.ts";
import { createFeeClasses } from "./fee_classes.ts";
import { expiredAt, POOL_REFUSALS } from "./refusals.ts";
import type { PoolEntry } from "./sender_heap.ts";

/** M1. Transactions without a sender (the null application's) are bounded by the totals only. */
export interface OpenPoolLimits {
  readonly countMax: number;
  readonly bytesMax: number;
  readonly senderCountMax: number;
}

/** Can the sender pay for this one beside `promised`, in the smallest unit of the fee asset? The caller adds what waits elsewhere. */
export type CheckPayable = (transaction: ParsedTransaction, promised: bigint) => CheckResult;

/** What a place costs its sender, in the smallest unit of the fee asset. */
export interface PoolFees {
  /** Taken when it is ordered. */
  feeOf(transaction: ParsedTransaction): bigint;
  /** The most that its sender would pay; what is below the fee counts as the fee. */
  offerOf(transaction: ParsedTransaction): bigint;
  /** M5: what is in a lower class gives way first. Grows with what is promised. */
  classOf(transaction: ParsedTransaction, promised: bigint): number;
  readonly checkPayable: CheckPayable;
}

export type AddResult =
  | { readonly ok: true; readonly evicted: readonly ParsedTransaction[] }
  | { readonly ok: false; readonly refusal: Refusal };

export interface DroppedTransaction {
  readonly transaction: ParsedTransaction;
  readonly refusal: Refusal;
}

export interface SelectRequest {
  readonly bytesMax: number;
  readonly countMax: number;
  /** Height of the block that is being built. */
  readonly height: Height;
  /** True for what an unfinished ancestor block already carries, or what is not wanted for other reasons. */
  readonly isExcluded: (hash: TransactionHash, transaction: ParsedTransaction) => boolean;
}

export interface OpenPool {
  /** Would `add` refuse it? Changes nothing: asked before work is spent on checking it. */
  refusalOf(transaction: ParsedTransaction): Refusal | undefined;
  /** `batch`: what another validator brought it with (D8). */
  add(transaction: ParsedTransaction, batch?: AuthorBatch): AddResult;
  get(hash: TransactionHash): ParsedTransaction | undefined;
  has(hash: TransactionHash): boolean;
  /** All that waits. */
  transactions(): Iterable<ParsedTransaction>;
  /** M4: oldest first, within both bounds. Nothing is removed. */
  select(request: SelectRequest): ParsedTransaction[];
  /** M2: what waits with the sender and nonce of a transaction that was ordered, without that one itself. */
  rivals(ordered: readonly ParsedTransaction[]): readonly ParsedTransaction[];
  /** Removes what was ordered or dropped; unknown hashes are ignored. */
  remove(hashes: readonly TransactionHash[]): void;
  /** M3: removes and returns what can no longer be ordered when `height` is the lowest height still to be ordered. */
  expire(height: Height): readonly ParsedTransaction[];
  /** M6: removes what senders can no longer pay, later ones first to go: call with the senders of an executed block. */
  recheck(senders: Iterable<string>, checkPayable: CheckPayable): readonly DroppedTransaction[];
  /** M6: for all that waits of a sender. */
  promisedBy(sender: string): bigint;
  /** Of all that waits of a sender, in order of arrival. */
  noncesOf(sender: string): readonly number[];
  readonly count: number;
  readonly bytes: number;
}

/** Selection passes over this many transactions that do not fit the remaining bytes before it calls the block full. */
export const SELECT_MISFITS_MAX = 64;
/** Unit of M5's weight, in bytes: small transactions weigh alike, large ones by size. */
export const WEIGHT_UNIT_BYTES = 256;

/** `fees` left out: ordering costs nothing, as with the null application. */
export function createOpenPool(limits: OpenPoolLimits, fees: PoolFees = FREE): OpenPool {
  assert(limits.countMax > 0, "the pool holds at least one transaction");
  assert(limits.bytesMax > 0, "the pool holds at least one byte");
  assert(limits.senderCountMax > 0, "a sender may have at least one transaction pending");
  return new BoundedPool(limits, fees);
}

const FREE: PoolFees = { feeOf: () => 0n, offerOf: () => 0n, classOf: () => 0, checkPayable: () => ({ ok: true }) };

const weightOf = (transaction: ParsedTransaction): number => Math.ceil(transaction.bytes.length / WEIGHT_UNIT_BYTES);
/** Transactions with a sender conflict by nonce; those without have none of their own to conflict with. */
const keyOf = (transaction: ParsedTransaction): number => transaction.nonce;
/** What can be ordered at any height is not watched. */
const hasExpiry = (transaction: ParsedTransaction): boolean => transaction.expiryHeight < Number.MAX_SAFE_INTEGER;

/** Everything pending of one sender; nobody counts what has none. */
interface PoolSender {
  /** In order of arrival, by nonce. */
  readonly entries: Map<number, PoolEntry>;
  promised: bigint;
}

/** Room for a newcomer: what gives way, and what its sender promises for it. */
interface Vacancy {
  readonly evictions: readonly PoolEntry[];
  readonly promised: bigint;
}

class BoundedPool implements OpenPool {
  readonly #limits: OpenPoolLimits;
  readonly #fees: PoolFees;
  readonly #byHash = new Map<TransactionHash, PoolEntry>();
  readonly #senders = new Map<string, PoolSender>();
  readonly #byExpiry = new Map<number, Set<PoolEntry>>();
  readonly #classes = createFeeClasses();
  #oldest: PoolEntry | undefined;
  #newest: PoolEntry | undefined;
  #bytes = 0;
  /** Everything below can no longer be ordered. */
  #heightMin = 0;

  constructor(limits: OpenPoolLimits, fees: PoolFees) {
    this.#limits = limits;
    this.#fees = fees;
  }

  get count(): number {
    return this.#byHash.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get(hash: TransactionHash): ParsedTransaction | undefined {
    return this.#byHash.get(hash)?.transaction;
  }

  has(hash: TransactionHash): boolean {
    return this.#byHash.has(hash);
  }

  refusalOf(transaction: ParsedTransaction): Refusal | undefined {
    const place = this.#placeFor(transaction);
    return "code" in place ? place : undefined;
  }

  add(transaction: ParsedTransaction, batch?: AuthorBatch): AddResult {
    const place = this.#placeFor(transaction);
    if ("code" in place) return { ok: false, refusal: place };
    for (const entry of place.evictions) this.#drop(entry);
    this.#insert({ transaction, batch, promised: place.promised, weight: weightOf(transaction) });
    return { ok: true, evicted: place.evictions.map((entry) => entry.transaction) };
  }

  *transactions(): Iterable<ParsedTransaction> {
    for (const { transaction } of this.#byHash.values()) yield transaction;
  }

  select({ bytesMax, countMax, height, isExcluded }: SelectRequest): ParsedTransaction[] {
    const selected: ParsedTransaction[] = [];
    let bytes = 0;
    let misfits = 0;
    for (let entry = this.#oldest; entry !== undefined && selected.length < countMax; entry = entry.next) {
      const { transaction } = entry;
      if (transaction.expiryHeight < height || isExcluded(transaction.hash, transaction)) continue;
      if (bytes + transaction.bytes.length > bytesMax) {
        misfits++;
        if (misfits === SELECT_MISFITS_MAX) break;
        continue;
      }
      bytes += transaction.bytes.length;
      selected.push(transaction);
    }
    return selected;
  }

  rivals(ordered: readonly ParsedTransaction[]): readonly ParsedTransaction[] {
    const found: ParsedTransaction[] = [];
    for (const transaction of ordered) {
      const entry = this.#senders.get(transaction.sender)?.entries.get(keyOf(transaction));
      if (entry !== undefined && entry.transaction.hash !== transaction.hash) found.push(entry.transaction);
    }
    return found;
  }

  remove(hashes: readonly TransactionHash[]): void {
    for (const hash of hashes) {
      const entry = this.#byHash.get(hash);
      if (entry !== undefined) this.#drop(entry);
    }
  }

  expire(height: Height): readonly ParsedTransaction[] {
    const expired: ParsedTransaction[] = [];
    for (const expiryHeight of this.#expiryHeightsBelow(height)) {
      for (const entry of this.#byExpiry.get(expiryHeight) ?? []) {
        expired.push(entry.transaction);
        this.#drop(entry);
      }
    }
    this.#heightMin = Math.max(this.#heightMin, height);
    return expired;
  }

  recheck(senders: Iterable<string>, checkPayable: CheckPayable): readonly DroppedTransaction[] {
    const dropped: DroppedTransaction[] = [];
    for (const name of new Set(senders)) {
      const sender = this.#senders.get(name);
      if (sender === undefined || this.#isPayable(sender, checkPayable)) continue;
      let promised = 0n;
      for (const entry of sender.entries.values()) {
        const refusal = this.#refusalToKeep(entry, promised, checkPayable);
        if (refusal === undefined) promised += entry.promised;
        else dropped.push({ transaction: entry.transaction, refusal });
      }
    }
    this.remove(dropped.map(({ transaction }) => transaction.hash));
    return dropped;
  }

  noncesOf(sender: string): readonly number[] {
    return [...(this.#senders.get(sender)?.entries.values() ?? [])].map(({ transaction }) => transaction.nonce);
  }

  /** One question for all of a sender: the lowest nonce is the first to become too old, and is paid for beside all others. */
  #isPayable({ entries, promised }: PoolSender, checkPayable: CheckPayable): boolean {
    let lowest: PoolEntry | undefined;
    for (const entry of entries.values()) {
      if (lowest === undefined || entry.transaction.nonce < lowest.transaction.nonce) lowest = entry;
    }
    return lowest === undefined || checkPayable(lowest.transaction, promised - this.#fees.feeOf(lowest.transaction)).ok;
  }

  /** Beside `promised` for earlier ones. Who owns the fee and no longer all that it offered keeps its place, as a cheaper one. */
  #refusalToKeep(entry: PoolEntry, promised: bigint, checkPayable: CheckPayable): Refusal | undefined {
    const { transaction } = entry;
    const fee = this.#fees.feeOf(transaction);
    const whole = checkPayable(transaction, promised + entry.promised - fee);
    if (whole.ok) return undefined;
    const bare = entry.promised > fee ? checkPayable(transaction, promised) : whole;
    if (!bare.ok) return bare.refusal;
    (this.#senders.get(transaction.sender) as PoolSender).promised -= entry.promised - fee;
    entry.promised = fee;
    this.#classes.remove(entry);
    this.#classes.insert(entry, this.#fees.classOf(transaction, fee));
    return undefined;
  }

  promisedBy(sender: string): bigint {
    return this.#senders.get(sender)?.promised ?? 0n;
  }

  /** Walks the heights passed, or the keys where they are fewer: a long catch-up costs no more than the pool. */
  #expiryHeightsBelow(height: Height): readonly number[] {
    if (height - this.#heightMin > this.#byExpiry.size) {
      return [...this.#byExpiry.keys()].filter((key) => key < height).sort((left, right) => left - right);
    }
    const heights: number[] = [];
    for (let key = this.#heightMin; key < height; key++) if (this.#byExpiry.has(key)) heights.push(key);
    return heights;
  }

  #conflictOf(transaction: ParsedTransaction): Refusal | undefined {
    if (this.#byHash.has(transaction.hash)) return POOL_REFUSALS.duplicate;
    if (transaction.expiryHeight < this.#heightMin) return expiredAt(this.#heightMin);
    if (transaction.bytes.length > this.#limits.bytesMax) return POOL_REFUSALS.oversize;
    const sender = this.#senders.get(transaction.sender);
    if (sender === undefined) return undefined;
    if (sender.entries.has(keyOf(transaction))) return POOL_REFUSALS.nonceConflict;
    if (sender.entries.size >= this.#limits.senderCountMax) return POOL_REFUSALS.senderLimit;
    return undefined;
  }

  /** M5, M6: why there is no place for it, or which one. Changes nothing. */
  #placeFor(transaction: ParsedTransaction): Vacancy | Refusal {
    const conflict = this.#conflictOf(transaction);
    if (conflict !== undefined) return conflict;
    const { sender } = transaction;
    const others = this.promisedBy(sender);
    const payable = this.#fees.checkPayable(transaction, others);
    if (!payable.ok) return payable.refusal;
    const fee = this.#fees.feeOf(transaction);
    const excess = { count: this.count + 1 - this.#limits.countMax, bytes: this.#bytes + transaction.bytes.length - this.#limits.bytesMax };
    if (excess.count <= 0 && excess.bytes <= 0) return { evictions: [], promised: fee };
    const weight = weightOf(transaction);
    const evictionsFor = (promised: bigint) =>
      this.#classes.planEvictions({ sender, weight, feeClass: this.#fees.classOf(transaction, promised) }, excess);
    const evictions = evictionsFor(fee);
    if (evictions !== undefined) return { evictions, promised: fee };
    // Whoever outbids others owns what it offers, however little of it the chain will take.
    const offer = this.#fees.offerOf(transaction);
    if (offer <= fee || !this.#fees.checkPayable(transaction, others + offer - fee).ok) return POOL_REFUSALS.poolFull;
    const outbid = evictionsFor(offer);
    return outbid === undefined ? POOL_REFUSALS.poolFull : { evictions: outbid, promised: offer };
  }

  #insert(arrival: Pick<PoolEntry, "transaction" | "batch" | "promised" | "weight">): void {
    const { transaction, batch, promised, weight } = arrival;
    const entry: PoolEntry = {
      transaction,
      batch,
      promised,
      weight,
      lane: undefined,
      previous: this.#newest,
      next: undefined,
      older: undefined,
      newer: undefined,
    };
    if (batch !== undefined) enterBatch(batch, transaction);
    this.#classes.insert(entry, this.#fees.classOf(transaction, promised));
    if (transaction.sender !== "") this.#noteSender(entry);
    if (this.#newest === undefined) this.#oldest = entry;
    else this.#newest.next = entry;
    this.#newest = entry;
    this.#byHash.set(transaction.hash, entry);
    this.#bytes += transaction.bytes.length;
    if (!hasExpiry(transaction)) return;
    const sameExpiry = this.#byExpiry.get(transaction.expiryHeight);
    if (sameExpiry === undefined) this.#byExpiry.set(transaction.expiryHeight, new Set([entry]));
    else sameExpiry.add(entry);
  }

  #noteSender(entry: PoolEntry): void {
    const { transaction, promised } = entry;
    const sender = this.#senders.get(transaction.sender) ?? { entries: new Map(), promised: 0n };
    this.#senders.set(transaction.sender, sender);
    sender.entries.set(keyOf(transaction), entry);
    sender.promised += promised;
  }

  #forgetSender({ transaction, promised }: PoolEntry): void {
    const sender = this.#senders.get(transaction.sender);
    assert(sender !== undefined, "who has something waiting is known");
    sender.entries.delete(keyOf(transaction));
    sender.promised -= promised;
    if (sender.entries.size === 0) this.#senders.delete(transaction.sender);
  }

  #drop(entry: PoolEntry): void {
    const { transaction } = entry;
    if (entry.previous === undefined) this.#oldest = entry.next;
    else entry.previous.next = entry.next;
    if (entry.next === undefined) this.#newest = entry.previous;
    else entry.next.previous = entry.previous;
    this.#classes.remove(entry);
    // An old entry that has left would keep all later ones alive until the next full collection of garbage.
    entry.next = undefined;
    entry.newer = undefined;
    this.#byHash.delete(transaction.hash);
    if (transaction.sender !== "") this.#forgetSender(entry);
    if (entry.batch !== undefined) leaveBatch(entry.batch);
    this.#bytes -= transaction.bytes.length;
    if (!hasExpiry(transaction)) return;
    const sameExpiry = this.#byExpiry.get(transaction.expiryHeight);
    assert(sameExpiry !== undefined, "every entry is listed under its expiry height");
    sameExpiry.delete(entry);
    if (sameExpiry.size === 0) this.#byExpiry.delete(transaction.expiryHeight);
  }
}
