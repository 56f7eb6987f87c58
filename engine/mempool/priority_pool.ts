/** Tracks which transactions of the open pool have priority, such as cancels and oracle reports. Each brings *claims* from its module: a
 *  key names what it acts on, a rank orders competing claims to one key, and a group shares a bound. A *part* is the source that brought
 *  the transaction. The pool reads no state.
 *  Priority transactions are selected first, up to half of a block, with an equal share for each validator, and never ahead of their
 *  sender's ordinary transactions (FE6).
 *  A key has a few holders, at most one per sender. Each part has a bound for each group, within which senders take turns (FE7). */

import type { ParsedTransaction } from "../../types/application.ts";
import { BLOCK_GAS_MAX } from "../../types/fees/prices.ts";
import { TRANSACTION_GAS } from "../../types/fees/work.ts";
import type { MonotonicMs, TransactionHash, ValidatorIndex } from "../../types/ids.ts";
import type { PriorityCapacity, PriorityClaim } from "../../types/transactions/priority.ts";
import type { AddResult } from "./open_pool.ts";

/** Who brought a transaction: our own clients, a validator over its link, or any other peer. */
export type PriorityPart = "self" | ValidatorIndex | "relayed";

export interface PriorityEntry {
  readonly transaction: ParsedTransaction;
  readonly part: PriorityPart;
  readonly sinceMs: MonotonicMs;
  /** When we passed a peer's transaction on to the external block builders (FE6). */
  readonly republishedMs?: MonotonicMs;
}

export interface PrioritySelection {
  /** The limits of the whole block. */
  readonly countMax: number;
  readonly bytesMax: number;
  /** A transaction's gas. Left out while the bytes of a block bound its gas (FE13). */
  readonly gasOf?: ((transaction: ParsedTransaction) => number) | undefined;
  /** True for a transaction that an ancestor contains, or that has expired. */
  readonly isExcluded: (transaction: ParsedTransaction) => boolean;
}

export interface PriorityPoolOptions {
  readonly isPooled: (transaction: ParsedTransaction) => boolean;
  /** The nonces of all open transactions of a sender that wait here. */
  readonly noncesOf: (sender: string) => Iterable<number>;
}

/** Several senders may hold a key, since the one that came first may fail by the time it runs (FE7). */
export const KEY_HOLDERS_MAX = 4;
export const GROUP_TRANSACTIONS_MAX = 1_024;
export const SENDER_TRANSACTIONS_MAX = 128;
/** A sender's bound = the free room of its group / FREE_PARTS. */
const FREE_PARTS = 4;

interface Entry extends PriorityEntry {
  readonly group: string;
  /** Empty once it is demoted. It then waits as an ordinary transaction, and still counts against the bounds, or replacing one's own
   *  transactions would be a way past admission control. */
  claims: readonly PriorityClaim[];
  republishedMs?: MonotonicMs;
}

interface GroupCounts {
  all: number;
  readonly bySender: Map<string, number>;
}

interface Holder {
  readonly entry: Entry;
  readonly rank: number;
}

export class PriorityPool {
  /** Since the start: transactions that gained priority, and those of them that lost their keys while they waited. */
  readonly totals = { admitted: 0, demoted: 0 };
  readonly #options: PriorityPoolOptions;
  /** In order of arrival. */
  readonly #entries = new Map<TransactionHash, Entry>();
  readonly #holders = new Map<string, Holder[]>();
  readonly #counts = new Map<PriorityPart, Map<string, GroupCounts>>();
  /** The entries of each sender and nonce. One that has left the pool counts until it is forgotten, so a nonce may have several. */
  readonly #nonceCounts = new Map<string, Map<number, number>>();
  #count = 0;
  #entering: ParsedTransaction | undefined;

  constructor(options: PriorityPoolOptions) {
    this.#options = options;
  }

  /** The number of transactions that still have priority. */
  get count(): number {
    return this.#count;
  }

  has(hash: TransactionHash): boolean {
    return (this.#entries.get(hash)?.claims.length ?? 0) > 0;
  }

  /** Whether the transaction is in the open pool's highest fee class, and need offer only the lowest prices, so that congestion neither
   *  evicts nor refuses it (M5, FE6). */
  isProtected(transaction: ParsedTransaction): boolean {
    return transaction === this.#entering || (this.#count > 0 && this.has(transaction.hash));
  }

  /** Undefined if `add` would not give the transaction priority. Changes nothing. */
  roomFor({ sender }: ParsedTransaction, claims: readonly PriorityClaim[], part: PriorityPart): PriorityCapacity | undefined {
    const room = this.#roomOf(sender, groupOf(claims), part);
    return room.ofSender > 0 && claims.every((claim) => this.#displacedBy(claim, sender) !== "taken") ? room : undefined;
  }

  /** Adds a transaction to the open pool through `addToPool`, and gives it priority if there is room. */
  add(arrived: PriorityEntry, claims: readonly PriorityClaim[], addToPool: () => AddResult): AddResult {
    const known = this.#entries.get(arrived.transaction.hash);
    if (known !== undefined && !this.#options.isPooled(known.transaction)) this.#remove(known);
    const hasRoom = this.roomFor(arrived.transaction, claims, arrived.part) !== undefined;
    const added = hasRoom ? this.asEntering(arrived.transaction, addToPool) : addToPool();
    if (added.ok) this.#insert(arrived, claims, { hasKeys: hasRoom });
    return added;
  }

  /** Calls `ask` while the transaction counts as protected, because the open pool picks its fee class before it has an entry here. */
  asEntering<T>(transaction: ParsedTransaction, ask: () => T): T {
    this.#entering = transaction;
    const result = ask();
    this.#entering = undefined;
    return result;
  }

  #insert(arrived: PriorityEntry, claims: readonly PriorityClaim[], { hasKeys }: { readonly hasKeys: boolean }): void {
    const { transaction, part, sinceMs } = arrived;
    const { hash, sender } = transaction;
    const group = groupOf(claims);
    if (!hasKeys && this.#roomOf(sender, group, part).ofSender <= 0) return;
    const entry: Entry = { transaction, part, sinceMs, group, claims: hasKeys ? claims : [] };
    this.#entries.set(hash, entry);
    this.#tally(entry, 1);
    for (const claim of entry.claims) {
      const displaced = this.#displacedBy(claim, sender);
      if (typeof displaced === "object") this.#demote(displaced);
      const holder = { entry, rank: claim.rank };
      if (this.#holders.get(claim.key)?.push(holder) === undefined) this.#holders.set(claim.key, [holder]);
    }
    if (!hasKeys) return;
    this.#count++;
    this.totals.admitted++;
  }

  /** Forgets what has left the open pool. Call it after each execution. */
  forgetLeft(): void {
    for (const entry of this.#entries.values()) if (!this.#options.isPooled(entry.transaction)) this.#remove(entry);
  }

  noteRepublished(hash: TransactionHash, nowMs: MonotonicMs): void {
    const entry = this.#entries.get(hash);
    if (entry !== undefined) entry.republishedMs = nowMs;
  }

  /** The transactions that still have priority. */
  holders(): readonly ParsedTransaction[] {
    return [...this.#entries.values()].filter(({ claims }) => claims.length > 0).map(({ transaction }) => transaction);
  }

  /** Takes priority from the transactions that would no longer have an effect. */
  recheck(stillHasPriority: (transaction: ParsedTransaction) => boolean): void {
    this.forgetLeft();
    for (const entry of this.#entries.values()) if (entry.claims.length > 0 && !stillHasPriority(entry.transaction)) this.#demote(entry);
  }

  /** Whether it holds its keys and waits behind no ordinary transaction of its sender (FE6). */
  mayOvertake({ hash, sender, nonce }: ParsedTransaction): boolean {
    return this.#count > 0 && this.has(hash) && nonce < this.#firstOrdinaryNonceOf(sender);
  }

  /** What a block takes first. Within a part the groups take turns, and within a group the senders. Nothing is removed (FE6). */
  select({ countMax, bytesMax, gasOf, isExcluded }: PrioritySelection): readonly PriorityEntry[] {
    if (this.#count === 0) return [];
    const firstNonces = new Map<string, number>();
    const ready = [...this.#entries.values()].filter(({ transaction, claims }) => {
      if (claims.length === 0 || !this.#options.isPooled(transaction) || isExcluded(transaction)) return false;
      const { sender, nonce } = transaction;
      if (!firstNonces.has(sender)) firstNonces.set(sender, this.#firstOrdinaryNonceOf(sender));
      return nonce < (firstNonces.get(sender) as number);
    });
    const parts = Map.groupBy(ready, ({ part }) => part);
    const reserve = { count: Math.ceil(countMax / 2), bytes: bytesMax / 2 };
    const left = { ...reserve };
    const taken = new Set<Entry>();
    for (const entries of parts.values()) {
      const own = { count: reserve.count / parts.size, bytes: reserve.bytes / parts.size };
      let gasLeft = BLOCK_GAS_MAX / 2 / parts.size;
      const groups = [...Map.groupBy(entries, ({ group }) => group).values()];
      const bySender = groups.map((group) => inTurns(Map.groupBy(group, ({ transaction }) => transaction.sender).values()));
      for (const entry of inTurns(bySender)) {
        const { length } = entry.transaction.bytes;
        if (own.count <= 0 || own.bytes <= 0 || left.count === 0 || length > left.bytes) break;
        // Only gas beyond the fixed cost of a transaction and its operations counts. A cancel has none, so costly operations cannot keep
        // cancels out.
        const gas = Math.max(0, (gasOf?.(entry.transaction) ?? 0) - TRANSACTION_GAS - entry.transaction.operationCount);
        if (gas > 0 && gasLeft <= 0) continue;
        gasLeft -= gas;
        taken.add(entry);
        for (const room of [own, left]) {
          room.count--;
          room.bytes -= length;
        }
      }
    }
    return ready.filter((entry) => taken.has(entry));
  }

  #firstOrdinaryNonceOf(sender: string): number {
    const known = this.#nonceCounts.get(sender);
    let first = Number.POSITIVE_INFINITY;
    for (const nonce of this.#options.noncesOf(sender)) if (nonce < first && known?.has(nonce) !== true) first = nonce;
    return first;
  }

  #roomOf(sender: string, group: string, part: PriorityPart): PriorityCapacity {
    const { all, bySender } = this.#countsOf(part, group);
    const ofGroup = GROUP_TRANSACTIONS_MAX - all;
    const own = bySender.get(sender) ?? 0;
    return { group, ofGroup, ofSender: Math.min(SENDER_TRANSACTIONS_MAX, Math.ceil(ofGroup / FREE_PARTS)) - own };
  }

  /** The holder that a new claim would displace: the sender's own, or else the lowest of a full key. */
  #displacedBy({ key, rank }: PriorityClaim, sender: string): Entry | "free" | "taken" {
    const holders = this.#holders.get(key);
    if (holders === undefined) return "free";
    const own = holders.find(({ entry }) => entry.transaction.sender === sender);
    if (own === undefined && holders.length < KEY_HOLDERS_MAX) return "free";
    const displaced = own ?? holders.reduce((lowest, holder) => (holder.rank <= lowest.rank ? holder : lowest));
    return rank > displaced.rank ? displaced.entry : "taken";
  }

  #demote(entry: Entry): void {
    this.totals.demoted++;
    this.#releaseKeys(entry);
  }

  #releaseKeys(entry: Entry): void {
    if (entry.claims.length > 0) this.#count--;
    for (const { key } of entry.claims) {
      const others = (this.#holders.get(key) ?? []).filter((holder) => holder.entry !== entry);
      if (others.length === 0) this.#holders.delete(key);
      else this.#holders.set(key, others);
    }
    entry.claims = [];
  }

  #remove(entry: Entry): void {
    const { hash } = entry.transaction;
    this.#releaseKeys(entry);
    this.#entries.delete(hash);
    this.#tally(entry, -1);
  }

  #tally({ part, group, transaction: { sender, nonce } }: Entry, change: 1 | -1): void {
    const counts = this.#countsOf(part, group);
    counts.all += change;
    addTo(counts.bySender, sender, change);
    const nonces = this.#nonceCounts.get(sender) ?? new Map<number, number>();
    addTo(nonces, nonce, change);
    if (nonces.size === 0) this.#nonceCounts.delete(sender);
    else this.#nonceCounts.set(sender, nonces);
  }

  /** Parts and groups are few, so their counts stay. */
  #countsOf(part: PriorityPart, group: string): GroupCounts {
    const known = this.#counts.get(part)?.get(group);
    if (known !== undefined) return known;
    const counts: GroupCounts = { all: 0, bySender: new Map() };
    this.#counts.set(part, (this.#counts.get(part) ?? new Map<string, GroupCounts>()).set(group, counts));
    return counts;
  }
}

function addTo<Key>(counts: Map<Key, number>, key: Key, change: 1 | -1): void {
  const count = (counts.get(key) ?? 0) + change;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}

const groupOf = ([first]: readonly PriorityClaim[]): string => first?.group ?? "";

/** The first item of each queue, then the second of each, and so on. */
function inTurns<T>(queues: Iterable<readonly T[]>): readonly T[] {
  const turns: T[][] = [];
  for (const queue of queues) {
    for (const [turn, item] of queue.entries()) {
      turns[turn] ??= [];
      turns[turn].push(item);
    }
  }
  return turns.flat();
}
