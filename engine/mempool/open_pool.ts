/** The mempool of open (unencrypted) transactions that wait in no batch (SP5). It reads no clock, checks no signature and holds no
 *  application state: transactions arrive parsed, verified and checked by the application.
 *  Bounded in transactions, bytes, and transactions per sender (M1).
 *  A transaction is held once. A second one with the same sender and nonce is refused, since only one of them could pay (M2).
 *  Nothing is held or selected past its expiry height (M3).
 *  Selection is in order of arrival, and its cost is linear in what it returns and skips (M4).
 *  A full pool evicts from a cheaper fee class, or else from the heaviest sender of the same class while the new sender stays lighter (M5).
 *  A sender must be able to pay for all of its pending transactions together: the fees, and the full offer of any that evicted others
 *  (M6).
 *
 *  A sender's *promise* is the part of its balance that its pending transactions reserve. The *offer* is the most that a transaction is
 *  willing to pay. Batches from validators wait in batch_pool.ts instead. */

import type { ParsedTransaction, Refusal } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { Height, TransactionHash } from "../../types/ids.ts";
import { createFeeClasses } from "./fee_classes.ts";
import type { AddResult, CheckPayable, DroppedTransaction, OpenPool, OpenPoolLimits, PoolFees, SelectRequest } from "./pool_interface.ts";
import { expiredAt, POOL_REFUSALS } from "./refusals.ts";
import type { PoolEntry } from "./sender_heap.ts";

export type * from "./pool_interface.ts";

/** Selection skips this many transactions that do not fit the remaining bytes before it considers the block full. */
export const SELECT_MISFITS_MAX = 64;
/** Unit of M5's weight, in bytes: small transactions weigh alike, large ones by size. */
const WEIGHT_UNIT_BYTES = 256;

/** Without `fees`, ordering is free, as on a chain that orders raw payloads and has no ledger. */
export function createOpenPool(limits: OpenPoolLimits, fees: PoolFees = FREE): OpenPool {
  assert(limits.countMax > 0, "the pool holds at least one transaction");
  assert(limits.bytesMax > 0, "the pool holds at least one byte");
  assert(limits.senderCountMax > 0, "a sender may have at least one transaction pending");
  return new BoundedPool(limits, fees);
}

const FREE: PoolFees = { feeOf: () => 0n, offerOf: () => 0n, classOf: () => 0, checkPayable: () => ({ ok: true }) };

const weightOf = (transaction: ParsedTransaction): number => Math.ceil(transaction.bytes.length / WEIGHT_UNIT_BYTES);
/** Transactions conflict by sender and nonce. Those without a sender never conflict. */
const keyOf = (transaction: Pick<ParsedTransaction, "nonce">): number => transaction.nonce;
/** Transactions that never expire are left out of the expiry index. */
const hasExpiry = (transaction: ParsedTransaction): boolean => transaction.expiryHeight < Number.MAX_SAFE_INTEGER;

/** One sender's pending transactions. Transactions without a sender are not tracked here. */
interface PoolSender {
  /** In order of arrival, by nonce. */
  readonly entries: Map<number, PoolEntry>;
  promised: bigint;
}

/** Space for a new transaction: the entries to evict, and the amount that its sender promises. */
interface Vacancy {
  readonly evictions: readonly PoolEntry[];
  readonly promised: bigint;
}

class BoundedPool implements OpenPool {
  readonly requests = new Set<ParsedTransaction>();
  readonly #limits: OpenPoolLimits;
  readonly #fees: PoolFees;
  readonly #byHash = new Map<TransactionHash, PoolEntry>();
  readonly #senders = new Map<string, PoolSender>();
  readonly #byExpiry = new Map<number, Set<PoolEntry>>();
  readonly #classes = createFeeClasses();
  #oldest: PoolEntry | undefined;
  #newest: PoolEntry | undefined;
  #bytes = 0;
  #addedCount = 0;
  /** Transactions that expire below this height can no longer be ordered. */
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

  get addedCount(): number {
    return this.#addedCount;
  }

  get oldest(): PoolEntry | undefined {
    return this.#oldest;
  }

  hasNonce(transaction: Pick<ParsedTransaction, "sender" | "nonce">): boolean {
    return this.#senders.get(transaction.sender)?.entries.has(keyOf(transaction)) === true;
  }

  get(hash: TransactionHash): ParsedTransaction | undefined {
    return this.#byHash.get(hash)?.transaction;
  }

  has(hash: TransactionHash): boolean {
    return this.#byHash.has(hash);
  }

  refusalOf(transaction: ParsedTransaction): Refusal | undefined {
    const vacancy = this.#vacancyFor(transaction);
    return "code" in vacancy ? vacancy : undefined;
  }

  add(transaction: ParsedTransaction): AddResult {
    const vacancy = this.#vacancyFor(transaction);
    if ("code" in vacancy) return { ok: false, refusal: vacancy };
    for (const entry of vacancy.evictions) this.#drop(entry);
    this.#insert(transaction, vacancy.promised);
    return { ok: true, evicted: vacancy.evictions.map((entry) => entry.transaction) };
  }

  takeArrival(): number {
    return this.#addedCount++;
  }

  requeue(moved: readonly Pick<PoolEntry, "transaction" | "firstArrival">[]): void {
    for (const { transaction, firstArrival } of moved) {
      const known = this.#byHash.get(transaction.hash);
      const feeClass = known?.lane?.feeClass;
      if (known !== undefined) this.#drop(known);
      this.#insert(transaction, known?.promised ?? this.#fees.feeOf(transaction), { feeClass, firstArrival });
    }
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

  conflicts(ordered: readonly ParsedTransaction[]): readonly ParsedTransaction[] {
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

  readonly hasSender = (sender: string): boolean => this.#senders.has(sender);

  readonly countOf = (sender: string): number => this.#senders.get(sender)?.entries.size ?? 0;

  noncesOf(sender: string): readonly number[] {
    return [...(this.#senders.get(sender)?.entries.values() ?? [])].map(({ transaction }) => transaction.nonce);
  }

  /** Checks all of a sender's transactions at once: the lowest nonce is the first to become too old, and is checked on top of what all
   *  others promised. */
  #isPayable({ entries, promised }: PoolSender, checkPayable: CheckPayable): boolean {
    let lowest: PoolEntry | undefined;
    for (const entry of entries.values()) {
      if (lowest === undefined || entry.transaction.nonce < lowest.transaction.nonce) lowest = entry;
    }
    return lowest === undefined || checkPayable(lowest.transaction, promised - this.#fees.feeOf(lowest.transaction)).ok;
  }

  /** Checks the entry on top of `promised` for earlier ones. If the sender can pay the fee but no longer its full offer, the entry stays,
   *  as a cheaper one. */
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

  /** Iterates over the elapsed heights or the index's keys, whichever are fewer, so a long catch-up costs no more than the pool's size. */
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

  /** Finds space for the transaction, or the reason why there is none (M5, M6). Changes nothing. */
  #vacancyFor(transaction: ParsedTransaction): Vacancy | Refusal {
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
    // A sender that outbids others must own its full offer, however little of it the chain will charge.
    const offer = this.#fees.offerOf(transaction);
    if (offer <= fee || !this.#fees.checkPayable(transaction, others + offer - fee).ok) return POOL_REFUSALS.poolFull;
    const outbid = evictionsFor(offer);
    return outbid === undefined ? POOL_REFUSALS.poolFull : { evictions: outbid, promised: offer };
  }

  #insert(transaction: ParsedTransaction, promised: bigint, kept?: { feeClass: number | undefined; firstArrival: number }): void {
    const entry: PoolEntry = {
      transaction,
      firstArrival: kept?.firstArrival ?? this.#addedCount,
      arrival: this.#addedCount++,
      promised,
      weight: weightOf(transaction),
      lane: undefined,
      previous: this.#newest,
      next: undefined,
      older: undefined,
      newer: undefined,
    };
    this.#classes.insert(entry, kept?.feeClass ?? this.#fees.classOf(transaction, promised));
    if (transaction.sender !== "") this.#noteSender(entry);
    if (this.#newest === undefined) this.#oldest = entry;
    else this.#newest.next = entry;
    this.#newest = entry;
    this.#byHash.set(transaction.hash, entry);
    if (transaction.changesCandidates) this.requests.add(transaction);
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
    // A removed entry in the old generation would keep all later entries alive until the next full garbage collection.
    entry.next = undefined;
    entry.newer = undefined;
    this.#byHash.delete(transaction.hash);
    if (transaction.changesCandidates) this.requests.delete(transaction);
    if (transaction.sender !== "") this.#forgetSender(entry);
    this.#bytes -= transaction.bytes.length;
    if (!hasExpiry(transaction)) return;
    const sameExpiry = this.#byExpiry.get(transaction.expiryHeight);
    assert(sameExpiry !== undefined, "every entry is listed under its expiry height");
    sameExpiry.delete(entry);
    if (sameExpiry.size === 0) this.#byExpiry.delete(transaction.expiryHeight);
  }
}
