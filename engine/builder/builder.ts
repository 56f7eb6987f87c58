/** A block builder: packs pending transactions, asks its strategy for a value, makes bids, and tracks the outcome of bids and bundles.
 *  Time, randomness, state and final blocks are inputs.
 *  T1 Sequences ascend over all bids, also across restarts: they are never below 1,000 times the clock in ms.
 *  T2 No bid exceeds what the bond covers, and at most `bidsMax` are made per height.
 *  T3 A bundle in our bid for an ancestor block appears in no bid on top of it.
 *  T4 The current bid is resent unchanged to a new leader while its expiry, key and bond cover allow.
 *  T5 Before packing, up to `measuredMax` bundles are simulated one by one, new ones first. That includes bundles for later heights,
 *  since only a measured bundle keeps its slot in a full pool. */

import type { ParsedTransaction } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { hasBundle, type OfferedBid, promiseOf } from "../../types/blocks/bid.ts";
import type { BuildingMaterial, Opportunity } from "../../types/blocks/building.ts";
import { type BidHash, type BlockHash, Height, type View } from "../../types/ids.ts";
import type { KeyId } from "../../types/sealing/sealing.ts";
import { AUCTION_LIMITS } from "./auction.ts";
import { type Bundle, type BundleContents, type BundleId, type BundleStatus, nonceKeyOf } from "./bundle.ts";
import { type AddBundleResult, BUNDLE_POOL_LIMITS, type BundlePool, createBundlePool } from "./bundle_pool.ts";
import { createFileBuilder, type FileBuilder } from "./file_builder.ts";
import type { BlockBuilder, BuilderLimits, BuilderOptions, BuilderStatus, ConsiderRequest, FinalOutcome } from "./interface.ts";
import { makeBid, termsOf } from "./make_bid.ts";
import { type BidContents, contentsOf, measure, type Packed, type PackRequest, pack, type SimulateGroups, TAIL_LIMITS } from "./packing.ts";
import { settleBundles } from "./settlement.ts";
import { type BidSituation, LOSSES_WINDOW } from "./strategy.ts";

export const BUILDER_LIMITS: BuilderLimits = {
  expiryViews: 4,
  bidsMax: 8,
  heightsMax: 16,
  candidatesMax: 256,
  measuredMax: 32,
  tail: TAIL_LIMITS,
  bundles: BUNDLE_POOL_LIMITS,
};

const SEQUENCES_PER_MS = 1_000;

assert(BUILDER_LIMITS.bidsMax <= AUCTION_LIMITS.triesMax, "proposers look at every bid that is made");

export function createBuilder(options: BuilderOptions): BlockBuilder {
  const { limits } = options;
  assert(limits.expiryViews >= 0, "a bid can be used in its own view");
  assert(limits.bidsMax > 0, "a builder may bid for a block");
  assert(limits.heightsMax > 0, "a builder may bid for the next block");
  assert(limits.candidatesMax > 0, "a builder looks at one bundle at least");
  assert(limits.measuredMax > 0, "what nobody measures is worth nothing");
  return new BiddingBuilder(options);
}

/** A bid with the details that only its builder knows. */
interface MadeBid {
  readonly offered: OfferedBid;
  readonly gain: bigint;
  readonly bundles: readonly Bundle[];
  /** The transactions of all its groups. */
  readonly grouped: readonly ParsedTransaction[];
  /** The latest view whose leader was sent the bid. */
  sentView: View;
}

class BiddingBuilder implements BlockBuilder {
  readonly #options: BuilderOptions;
  readonly #pool: BundlePool;
  readonly #file: FileBuilder | undefined;
  /** Bids for blocks that are not final, in the order in which they were made. */
  readonly #made = new Map<BidHash, MadeBid>();
  /** For each recent block that we bid for, whether we won it. */
  readonly #outcomes: boolean[] = [];
  #sequence = 0;
  #finalHeight = Height.ZERO;
  #counts = { bids: 0, resent: 0, won: 0, lost: 0, failed: 0, paid: 0n };

  constructor(options: BuilderOptions) {
    this.#options = options;
    this.#pool = createBundlePool(options.limits.bundles);
    const { user, account, domain, sign } = options;
    this.#file = user && createFileBuilder(user, { account, chainId: domain.chainId, sign });
  }

  get status(): BuilderStatus {
    const { account, strategy, user } = this.#options;
    const { count, bytes } = this.#pool;
    return {
      account,
      strategy: user?.file.name ?? strategy.name,
      finalHeight: this.#finalHeight,
      ...this.#counts,
      recentLosses: this.#recentLosses(),
      bundles: { count, bytes },
      open: this.#made.size,
      ...(this.#file && { lastFailure: this.#file.lastFailure }),
    };
  }

  submit(contents: BundleContents): AddBundleResult {
    return this.#pool.add(contents);
  }

  statusOf(id: BundleId): BundleStatus | undefined {
    return this.#pool.statusOf(id);
  }

  consider(request: ConsiderRequest): OfferedBid | undefined {
    const { opportunity, material } = request;
    const { height } = opportunity;
    const { limits, strategy } = this.#options;
    const isWithin = height > this.#finalHeight && height <= this.#finalHeight + limits.heightsMax;
    if (!isWithin || material.spendable < 1n) return undefined;
    this.#measure(request);
    const bids = this.#bidsAt(height);
    const standing = this.#standing({ opportunity, keyId: material.key?.keyId, spendable: material.spendable });
    if (bids.length >= limits.bidsMax) return this.#send(standing, opportunity);
    const { parentHash } = opportunity;
    const count = bids.filter(({ offered }) => offered.bid.parentHash === parentHash).length;
    const previous = standing && { value: promiseOf(standing.offered.bid), gain: standing.gain, count };
    const situation = { spendable: material.spendable, previous, losses: this.#recentLosses() };
    const composed = this.#compose(request, situation);
    if (composed === undefined) return this.#send(standing, opportunity);
    const { contents: packed, bid } = composed;
    // A file that always returns the same bid would use up the bids of T2.
    if (bid !== undefined && bid === previous?.value) return this.#send(standing, opportunity);
    const value = bid ?? strategy.valueOf({ ...situation, gain: packed.gain });
    if (value === undefined || value < 1n) {
      if (standing === undefined) this.#noteNoBid(packed);
      return this.#send(standing, opportunity);
    }
    assert(value <= material.spendable, "T2: a strategy stays within what can be spent");
    return this.#bid(request, packed, value);
  }

  resend({ opportunity, keyId }: Parameters<BlockBuilder["resend"]>[0]): OfferedBid | undefined {
    return this.#send(this.#standing({ opportunity, keyId, spendable: undefined }), opportunity);
  }

  onFinal(block: FinalOutcome): void {
    const { height, bidHash } = block.header;
    if (height <= this.#finalHeight) return;
    const won = this.#made.get(bidHash);
    const bids = this.#bidsAt(height);
    if (bids.length > 0) this.#noteOutcome(won !== undefined);
    if (won !== undefined) {
      this.#counts.paid += block.built?.value ?? 0n;
      if (block.built?.failed === true) this.#counts.failed++;
    }
    const others = won === undefined ? [] : bids.filter((bid) => bid !== won).flatMap(({ bundles }) => bundles);
    settleBundles(this.#pool, block, { won: won?.bundles, others });
    this.#finalHeight = height;
    for (const [hash, { offered }] of this.#made) if (offered.bid.height <= height) this.#made.delete(hash);
  }

  #bidsAt(height: Height): readonly MadeBid[] {
    return [...this.#made.values()].filter(({ offered }) => offered.bid.height === height);
  }

  /** Our last bid for this block, if it is still usable (T4). `spendable` is undefined if unknown. */
  #standing(given: {
    readonly opportunity: Pick<Opportunity, "height" | "parentHash" | "view">;
    readonly keyId: KeyId | undefined;
    readonly spendable: bigint | undefined;
  }): MadeBid | undefined {
    const { height, parentHash, view } = given.opportunity;
    const last = this.#lastFor(height, parentHash);
    if (last === undefined) return undefined;
    const { bid } = last.offered;
    const isCovered = given.spendable === undefined || promiseOf(bid) <= given.spendable;
    const isKeyLive = !hasBundle(bid) || bid.keyId === given.keyId;
    return bid.expiryView >= view && isCovered && isKeyLive ? last : undefined;
  }

  #lastFor(height: Height, parentHash: BlockHash): MadeBid | undefined {
    return this.#bidsAt(height).findLast(({ offered }) => offered.bid.parentHash === parentHash);
  }

  /** Returns the bid at most once per leader. */
  #send(made: MadeBid | undefined, { view }: Opportunity): OfferedBid | undefined {
    if (made === undefined || made.sentView >= view) return undefined;
    made.sentView = view;
    this.#counts.resent++;
    return made.offered;
  }

  /** Simulates the bundles that are due for measuring (T5). */
  #measure(request: ConsiderRequest): void {
    if (this.#pool.count === 0) return;
    this.#pool.notePublic(request.material.transactions);
    const simulate = simulateFor(request);
    const next = this.#pool.nextToMeasure({ height: request.opportunity.height, countMax: this.#options.limits.measuredMax });
    for (const bundle of next) this.#pool.noteMeasured(bundle.id, measure(bundle, simulate));
  }

  #compose(request: ConsiderRequest, situation: Omit<BidSituation, "gain">): ReturnType<FileBuilder["compose"]> {
    const { opportunity, material } = request;
    const { height } = opportunity;
    const { limits, suite } = this.#options;
    const promised = this.#reservedBy(material);
    const reserved = new Set(promised.map(nonceKeyOf));
    const isReserved = (bundle: Bundle): boolean => bundle.transactions.some((each) => reserved.has(nonceKeyOf(each)));
    const available: PackRequest = {
      height,
      transactions: material.transactions.filter((transaction) => !reserved.has(nonceKeyOf(transaction))),
      bundles: this.#pool.candidates({ height, countMax: limits.candidatesMax, isExcluded: isReserved }),
      canSeal: suite !== undefined && material.key !== undefined,
      limits: limits.tail,
      simulate: simulateFor(request),
    };
    if (this.#file === undefined) return { contents: contentsOf(this.#pack(available)), bid: undefined };
    const terms = { ...situation, timeMs: request.nowMs };
    return this.#file.compose({ ...available, terms, reserved: promised, pack: () => this.#pack(available) });
  }

  #pack(request: PackRequest): Packed {
    const packed = pack(request);
    for (const { bundle, gain } of packed.groups) this.#pool.noteMeasured(bundle.id, { gain });
    for (const [id, reason] of packed.left) this.#pool.noteMeasured(id, { reason });
    return packed;
  }

  /** Records why no bid was made. Otherwise a searcher would only learn that its bundle expired. */
  #noteNoBid({ bundles, gain }: BidContents): void {
    for (const bundle of bundles) this.#pool.noteMeasured(bundle.id, { reason: { type: "noBid", gain } });
  }

  /** The transactions of our groups in unexecuted ancestors (T3). */
  #reservedBy({ ancestorBids }: BuildingMaterial): readonly ParsedTransaction[] {
    return ancestorBids.flatMap((bidHash) => this.#made.get(bidHash)?.grouped ?? []);
  }

  #bid({ opportunity, material, nowMs, randomness }: ConsiderRequest, packed: BidContents, offer: bigint): OfferedBid {
    const sequence = Math.max(this.#sequence + 1, nowMs * SEQUENCES_PER_MS);
    assert(Number.isSafeInteger(sequence), "T1: the clock is a time of this age");
    this.#sequence = sequence;
    const terms = termsOf({ offer, gain: packed.gain < 0n ? 0n : packed.gain, rules: material.rules });
    const { offered, bidHash } = makeBid(this.#options, { opportunity, packed, sequence, terms, key: material.key, randomness });
    const { bundles } = packed;
    this.#made.set(bidHash, { offered, gain: packed.gain, bundles, grouped: packed.groups.flat(), sentView: opportunity.view });
    for (const { id } of bundles) this.#pool.noteOffered(id, { height: opportunity.height, sequence, value: offer });
    this.#counts.bids++;
    return offered;
  }

  #noteOutcome(hasWon: boolean): void {
    if (hasWon) this.#counts.won++;
    else this.#counts.lost++;
    this.#outcomes.push(hasWon);
    if (this.#outcomes.length > LOSSES_WINDOW) this.#outcomes.shift();
  }

  #recentLosses(): number {
    return this.#outcomes.filter((hasWon) => !hasWon).length;
  }
}

function simulateFor({ opportunity: { height }, material, simulate, nowMs }: ConsiderRequest): SimulateGroups {
  return (groups) => simulate({ height, rules: material.rules, timeMs: nowMs, payee: material.feeRecipient, groups });
}
