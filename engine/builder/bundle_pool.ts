/** Holds pending private bundles and the outcomes of finished ones. It has no application state and no clock: heights and outcomes are
 *  inputs.
 *  P1 Bounded in bundles, bytes, valuable bundles per searcher, transactions per bundle, heights ahead, and remembered outcomes.
 *  P2 A bundle is accepted once, by id. A finished one is refused while its outcome is remembered, unless it was evicted.
 *  P3 A bundle is worth what its last simulation gained: nothing before the first, or after a failure. See `bundle_eviction.ts`.
 *  P4 Every bundle ends as included, or with the reason why it was not. */

import type { ParsedTransaction, Refusal } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { type BoundedMap, createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { BlockHash, Height, TransactionHash } from "../../types/ids.ts";
import {
  BUNDLE_REFUSALS,
  type Bundle,
  type BundleContents,
  type BundleId,
  type BundleStatus,
  type CandidateBundle,
  type NotIncludedReason,
  nonceKeyOf,
  readBundle,
} from "./bundle.ts";
import { type Measured, planEviction } from "./bundle_eviction.ts";

export interface BundlePoolLimits {
  readonly countMax: number;
  readonly bytesMax: number;
  /** Bundles with a positive worth per searcher. */
  readonly searcherCountMax: number;
  /** Transactions in one bundle. */
  readonly transactionsMax: number;
  /** How far a bundle's last height may be above the final height. */
  readonly horizonHeights: number;
  /** How many of the latest outcomes are remembered. */
  readonly finishedMax: number;
  /** How many of the latest public transactions that conflict with a bundle's nonce are remembered. */
  readonly conflictsMax: number;
}

export const BUNDLE_POOL_LIMITS: BundlePoolLimits = {
  countMax: 1_024,
  bytesMax: 16 * 1024 * 1024,
  searcherCountMax: 64,
  transactionsMax: 16,
  horizonHeights: 256,
  finishedMax: 4_096,
  conflictsMax: 4_096,
};

export type AddBundleResult =
  { readonly ok: true; readonly id: BundleId; readonly evicted: readonly BundleId[] } | { readonly ok: false; readonly refusal: Refusal };

export interface BundlePool {
  add(contents: BundleContents): AddBundleResult;
  /** Undefined if the bundle is unknown or forgotten. */
  statusOf(id: BundleId): BundleStatus | undefined;
  /** The bundles to simulate individually before packing this height: unmeasured ones, then those measured longest ago, with those
   *  eligible for this block first. Each is returned once per height. */
  nextToMeasure(request: { readonly height: Height; readonly countMax: number }): readonly Bundle[];
  /** Up to `countMax` bundles eligible at this height and not excluded, by descending worth, then in order of arrival. */
  candidates(request: {
    readonly height: Height;
    readonly countMax: number;
    readonly isExcluded: (bundle: Bundle) => boolean;
  }): CandidateBundle[];
  /** Records a simulation's result: the gain, or why the bundle cannot be included. */
  noteMeasured(id: BundleId, found: { readonly gain: bigint } | { readonly reason: NotIncludedReason }): void;
  noteOffered(id: BundleId, bid: { readonly height: Height; readonly sequence: number; readonly value: bigint }): void;
  /** Records that the bundle was in a block but did not run. It stays pending if it can still be included. */
  noteFailed(id: BundleId, reason: NotIncludedReason): void;
  /** Records that the bundle was executed, and finishes all bundles that share a nonce with it. */
  finishIncluded(id: BundleId, at: { readonly height: Height; readonly blockHash: BlockHash; readonly group: number }): void;
  finish(id: BundleId, reason: NotIncludedReason): void;
  /** Notes pending public transactions, to detect nonce conflicts. */
  notePublic(transactions: readonly ParsedTransaction[]): void;
  /** Finishes the bundles that share a nonce with this public transaction, which was ordered and charged. */
  finishConflicts(hash: TransactionHash): void;
  /** Unfinished bundles that hold one of these transactions, in the order in which they came. */
  holding(hash: TransactionHash): readonly Bundle[];
  get(id: BundleId): Bundle | undefined;
  /** Called when `height` is final and settled: open bids for it have lost, and bundles that cannot be included later are finished. */
  advance(final: { readonly height: Height }): void;
  readonly count: number;
  readonly bytes: number;
}

export function createBundlePool(limits: BundlePoolLimits = BUNDLE_POOL_LIMITS): BundlePool {
  for (const [name, limit] of Object.entries(limits)) assert(limit > 0, `limit ${name} of the bundle pool is above zero`);
  return new BoundedBundlePool(limits);
}

interface Entry extends Measured {
  worth: bigint;
  measure: Measured["measure"];
  /** The last height for which the bundle was selected for measuring. */
  askedFor: number;
  status: Extract<BundleStatus, { readonly type: "pending" | "offered" }>;
}

/** Highest worth first, then in order of arrival, so that an unmeasured tip buys no priority. */
function compareEntries(left: Entry, right: Entry): number {
  if (left.worth !== right.worth) return left.worth > right.worth ? -1 : 1;
  return left.arrival - right.arrival;
}

class BoundedBundlePool implements BundlePool {
  readonly #limits: BundlePoolLimits;
  readonly #entries = new Map<BundleId, Entry>();
  readonly #finished: BoundedMap<BundleId, BundleStatus>;
  /** Ids by nonce key, and by transaction. */
  readonly #byNonce = new Map<string, Set<BundleId>>();
  readonly #byTransaction = new Map<string, Set<BundleId>>();
  /** Counts only bundles with a positive worth. */
  readonly #searcherCounts = new Map<string, number>();
  /** Nonce keys of public transactions that conflict with a bundle. */
  readonly #conflicts: BoundedMap<TransactionHash, string>;
  /** The highest height with a bid that holds the bundle, until that height is final. */
  readonly #offeredUpTo = new Map<BundleId, number>();
  #arrivals = 0;
  #bytes = 0;
  #finalHeight = 0;

  constructor(limits: BundlePoolLimits) {
    this.#limits = limits;
    this.#finished = createBoundedMap(limits.finishedMax);
    this.#conflicts = createBoundedMap(limits.conflictsMax);
  }

  get count(): number {
    return this.#entries.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  add(contents: BundleContents): AddBundleResult {
    const read = readBundle(contents, this.#limits);
    if (!read.ok) return read;
    const { bundle } = read;
    const refusal = this.#refusalOf(bundle);
    if (refusal !== undefined) return { ok: false, refusal };
    const evicted = planEviction([...this.#entries.values()], bundle, this.#limits);
    if (evicted === undefined) return { ok: false, refusal: BUNDLE_REFUSALS.poolFull };
    for (const id of evicted) this.finish(id, { type: "evicted" });
    this.#insert(bundle);
    return { ok: true, id: bundle.id, evicted };
  }

  statusOf(id: BundleId): BundleStatus | undefined {
    const status = this.#entries.get(id)?.status ?? this.#finished.get(id);
    // A bid can still include an evicted bundle, and a searcher that took `notIncluded` as final would pay twice (P4).
    return isEvicted(status) && this.#offeredUpTo.has(id) ? { type: "pending", last: { type: "evicted" } } : status;
  }

  get(id: BundleId): Bundle | undefined {
    return this.#entries.get(id)?.bundle;
  }

  nextToMeasure({ height, countMax }: Parameters<BundlePool["nextToMeasure"]>[0]): readonly Bundle[] {
    const isDue = ({ bundle }: Entry): boolean => bundle.from <= height && height <= bundle.lastHeight;
    const next = [...this.#entries.values()]
      .filter(({ askedFor }) => askedFor !== height)
      .sort((left, right) => {
        if (left.askedFor !== right.askedFor) return left.askedFor - right.askedFor;
        return Number(isDue(right)) - Number(isDue(left)) || left.arrival - right.arrival;
      })
      .slice(0, countMax);
    for (const entry of next) entry.askedFor = height;
    return next.map(({ bundle }) => bundle);
  }

  candidates({ height, countMax, isExcluded }: Parameters<BundlePool["candidates"]>[0]): CandidateBundle[] {
    const fitting = [...this.#entries.values()].filter(
      ({ bundle }) => bundle.from <= height && height <= bundle.lastHeight && !isExcluded(bundle),
    );
    return fitting
      .sort(compareEntries)
      .slice(0, countMax)
      .map(({ bundle, worth }) => ({ ...bundle, worth }));
  }

  noteMeasured(id: BundleId, found: { readonly gain: bigint } | { readonly reason: NotIncludedReason }): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    if ("gain" in found) {
      this.#setWorth(entry, found.gain);
      this.#keepSearcherLimit(entry.bundle.searcher);
      return;
    }
    if (isWorthless(found.reason)) this.#setWorth(entry, 0n);
    if (entry.status.type === "pending") entry.status = { type: "pending", last: found.reason };
  }

  noteOffered(
    id: BundleId,
    { height, sequence, value }: { readonly height: Height; readonly sequence: number; readonly value: bigint },
  ): void {
    const entry = this.#entries.get(id);
    if (entry !== undefined) entry.status = { type: "offered", height, sequence, value };
    this.#offeredUpTo.set(id, Math.max(height, this.#offeredUpTo.get(id) ?? 0));
  }

  noteFailed(id: BundleId, reason: NotIncludedReason): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    if (isWorthless(reason)) this.#setWorth(entry, 0n);
    entry.status = { type: "pending", last: reason };
  }

  finishIncluded(id: BundleId, at: { readonly height: Height; readonly blockHash: BlockHash; readonly group: number }): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) {
      // The bundle was evicted while it was in a bid. Its inclusion overrides that outcome.
      if (this.#finished.has(id)) this.#finished.set(id, { type: "included", ...at });
      return;
    }
    const conflicts = new Set(entry.bundle.transactions.flatMap((each) => [...(this.#byNonce.get(nonceKeyOf(each)) ?? [])]));
    conflicts.delete(id);
    for (const conflicting of conflicts) this.finish(conflicting, { type: "conflict", with: { type: "bundle", id } });
    this.#close(entry, { type: "included", ...at });
  }

  finish(id: BundleId, reason: NotIncludedReason): void {
    const entry = this.#entries.get(id);
    if (entry !== undefined) this.#close(entry, { type: "notIncluded", reason });
  }

  notePublic(transactions: readonly ParsedTransaction[]): void {
    for (const transaction of transactions) {
      const { hash } = transaction;
      const key = nonceKeyOf(transaction);
      if (!this.#byNonce.has(key) || this.#conflicts.has(hash)) continue;
      this.#conflicts.set(hash, key);
    }
  }

  finishConflicts(hash: TransactionHash): void {
    const key = this.#conflicts.get(hash);
    if (key === undefined) return;
    this.#conflicts.delete(hash);
    for (const id of [...(this.#byNonce.get(key) ?? [])]) this.finish(id, { type: "conflict", with: { type: "transaction", hash } });
  }

  holding(hash: TransactionHash): readonly Bundle[] {
    return [...(this.#byTransaction.get(hash) ?? [])].flatMap((id) => this.#entries.get(id)?.bundle ?? []);
  }

  advance({ height }: { readonly height: Height }): void {
    if (height <= this.#finalHeight) return;
    this.#finalHeight = height;
    for (const [id, offeredHeight] of this.#offeredUpTo) if (offeredHeight <= height) this.#offeredUpTo.delete(id);
    for (const entry of [...this.#entries.values()]) {
      const { status, bundle } = entry;
      if (status.type === "offered" && status.height <= height) {
        entry.status = { type: "pending", last: { type: "lostAuction", height: status.height } };
      }
      if (bundle.lastHeight > height) continue;
      const last = entry.status.type === "pending" ? entry.status.last : undefined;
      this.finish(bundle.id, last ?? { type: "expired" });
    }
  }

  #refusalOf({ id, searcher, tip, to, lastHeight }: Bundle): Refusal | undefined {
    if (this.#entries.has(id)) return BUNDLE_REFUSALS.duplicate;
    if (!this.#mayComeAgain(id)) return BUNDLE_REFUSALS.finished;
    if (lastHeight <= this.#finalHeight) return BUNDLE_REFUSALS.expired;
    if (to > this.#finalHeight + this.#limits.horizonHeights) return BUNDLE_REFUSALS.tooFar;
    if ((this.#searcherCounts.get(searcher) ?? 0) < this.#limits.searcherCountMax) return undefined;
    const cheapest = this.#cheapestOf(searcher);
    return cheapest !== undefined && cheapest.worth < tip ? undefined : BUNDLE_REFUSALS.searcherLimit;
  }

  /** Enforces the per-searcher limit (P1). Anybody can submit a bundle that starts with another's transaction, so the least valuable
   *  bundle is dropped, not the new one. */
  #keepSearcherLimit(searcher: string): void {
    if ((this.#searcherCounts.get(searcher) ?? 0) <= this.#limits.searcherCountMax) return;
    const cheapest = this.#cheapestOf(searcher);
    if (cheapest !== undefined) this.#close(cheapest, { type: "notIncluded", reason: { type: "evicted" } });
  }

  #cheapestOf(searcher: string): Entry | undefined {
    const own = [...this.#entries.values()].filter(({ bundle, measure }) => bundle.searcher === searcher && measure === "worthy");
    return own.sort(compareEntries).at(-1);
  }

  #setWorth(entry: Entry, worth: bigint): void {
    this.#uncount(entry);
    entry.worth = worth > 0n ? worth : 0n;
    entry.measure = worth > 0n ? "worthy" : "worthless";
    const { searcher } = entry.bundle;
    if (entry.measure === "worthy") this.#searcherCounts.set(searcher, (this.#searcherCounts.get(searcher) ?? 0) + 1);
  }

  #uncount({ bundle: { searcher }, measure }: Entry): void {
    if (measure !== "worthy") return;
    const count = (this.#searcherCounts.get(searcher) ?? 0) - 1;
    if (count > 0) this.#searcherCounts.set(searcher, count);
    else this.#searcherCounts.delete(searcher);
  }

  #mayComeAgain(id: BundleId): boolean {
    const end = this.#finished.get(id);
    return end === undefined || isEvicted(end);
  }

  #insert(bundle: Bundle): void {
    const { id, transactions, bytes } = bundle;
    const status = { type: "pending", last: undefined } as const;
    this.#entries.set(id, { bundle, arrival: this.#arrivals++, worth: 0n, measure: "none", askedFor: 0, status });
    this.#finished.delete(id);
    this.#bytes += bytes;
    for (const transaction of transactions) {
      addTo(this.#byNonce, nonceKeyOf(transaction), id);
      addTo(this.#byTransaction, transaction.hash, id);
    }
  }

  #close(entry: Entry, status: BundleStatus): void {
    const { id, transactions, bytes } = entry.bundle;
    this.#entries.delete(id);
    this.#bytes -= bytes;
    this.#uncount(entry);
    for (const transaction of transactions) {
      removeFrom(this.#byNonce, nonceKeyOf(transaction), id);
      removeFrom(this.#byTransaction, transaction.hash, id);
    }
    this.#finished.set(id, status);
  }
}

function isEvicted(status: BundleStatus | undefined): boolean {
  return status?.type === "notIncluded" && status.reason.type === "evicted";
}

/** True for reasons that lie in the bundle itself, not in its competition. */
function isWorthless({ type }: NotIncludedReason): boolean {
  return type === "simulationFailed" || type === "executionFailed" || type === "tipNotPaid";
}

function addTo(index: Map<string, Set<BundleId>>, key: string, id: BundleId): void {
  const ids = index.get(key);
  if (ids === undefined) index.set(key, new Set([id]));
  else ids.add(id);
}

function removeFrom(index: Map<string, Set<BundleId>>, key: string, id: BundleId): void {
  const ids = index.get(key);
  ids?.delete(id);
  if (ids?.size === 0) index.delete(key);
}
