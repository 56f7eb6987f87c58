/** The guards as the markets' listener (X120). What it keeps in memory lasts for one market's step. */

import { EVENT_TAKERS } from "../../../types/markets/market_event.ts";
import { type FillListener, type Framed, type PendingFill, VERDICT } from "../../markets/state/service.ts";
import { framedStep, type GuardsContext, type Step } from "./context.ts";
import type { Valuation } from "./counts.ts";
import { carryCosts, countsCycles } from "./cycles.ts";
import { SideLoss } from "./losses.ts";
import { countOverdueMarkouts, forgetMarkouts, hasDueMarkouts, queueMarkout } from "./markouts.ts";
import { countFrontRun, countWash, Takers } from "./patterns.ts";
import { forgetSubaccount, interruptExposure, startPause } from "./pauses.ts";
import { countOutflow } from "./protection.ts";
import { Tally } from "./tally.ts";

export class GuardsListener implements FillListener {
  readonly #context: GuardsContext;
  readonly #step: Step;
  readonly #buyer: SideLoss;
  readonly #seller: SideLoss;
  readonly #takers = new Takers();
  /** The first `#used` are those of this step, in the order of their first fill. */
  readonly #tallies: Tally[] = [];
  #used = 0;
  /** By the slot of a subaccount, its position in `#tallies`. It counts only if the tally there has that slot. */
  #positions = new Uint32Array(1_024);
  readonly #terms = { market: 0, unit: 0, isContract: false };
  readonly #valuation: Valuation;

  constructor(context: GuardsContext) {
    this.#context = context;
    this.#step = framedStep(context);
    this.#valuation = { mark: 0, countsRebates: !context.changes.everyFillCounts, countsCrossing: context.changes.crossingMakersCount };
    this.#buyer = new SideLoss(this.#step, this.#valuation, 1);
    this.#seller = new SideLoss(this.#step, this.#valuation, -1);
  }

  beginStep(framed: Framed): void {
    this.#step.framed = framed;
    this.#used = 0;
    this.#takers.clear();
  }

  /** The taker is looked at first, so that one who is refused costs no maker its order. */
  beforeFill(fill: PendingFill): number {
    const buyer = this.#tallyOf(fill.buyer.subaccount, fill);
    const seller = this.#tallyOf(fill.seller.subaccount, fill);
    const isSellerFirst = fill.taker === EVENT_TAKERS.sell;
    if (isSellerFirst && !this.#seller.allows(seller, fill.seller, fill)) return VERDICT.refuseSeller;
    if (!this.#buyer.allows(buyer, fill.buyer, fill)) return VERDICT.refuseBuyer;
    if (!isSellerFirst && !this.#seller.allows(seller, fill.seller, fill)) return VERDICT.refuseSeller;
    this.#buyer.count(buyer, fill);
    // A subaccount can meet itself in an auction. Its sale then comes after its purchase.
    if (buyer === seller) this.#seller.allows(seller, fill.seller, fill);
    this.#seller.count(seller, fill);
    if (fill.trial !== 0) return VERDICT.fill;
    this.#takers.count(buyer, seller, fill);
    return countWash(this.#step, buyer, seller, fill) ? VERDICT.unrewarded : VERDICT.fill;
  }

  beforeAuction(order: PendingFill, isSell: boolean): boolean {
    const side = isSell ? order.seller : order.buyer;
    return (isSell ? this.#seller : this.#buyer).allows(this.#tallyOf(side.subaccount, order), side, order);
  }

  endStep(): void {
    const context = this.#context;
    const { market, unit, isContract } = this.#terms;
    const isBehind = isContract && hasDueMarkouts(context);
    for (let position = 0; position < this.#used; position++) {
      const tally = this.#tallies[position] as Tally;
      const { slot, asset, pausingLoss: loss, limit } = tally;
      countFrontRun(context, tally, this.#terms);
      if (loss > 0) startPause(context, slot, { why: "loss", asset, loss, limit, reason: "" });
      if (isContract && tally.isNearLimit(this.#step, unit)) interruptExposure(context, slot);
      tally.store(context);
      if (!isContract && countsCycles(context)) carryCosts(context, { slot, market }, tally.counts);
      if (isBehind) countOverdueMarkouts(context, slot);
      queueMarkout(context, { slot, market, mark: this.#valuation.mark }, tally.counts.lots);
    }
  }

  beforeOutflow(subaccount: number, asset: number, grains: number, isForced: boolean): boolean {
    // The default limit follows the equity.
    if (!isForced) interruptExposure(this.#context, subaccount);
    return countOutflow(this.#context, { slot: subaccount, asset, grains, isForced });
  }

  isAboveLimit(subaccount: number, asset: number): boolean {
    const context = this.#context;
    const tally = new Tally().load(context, subaccount, asset);
    return tally.isAboveLimit(framedStep(context), tally.counts.loss, context.markets.asset(asset)?.unit ?? 0);
  }

  afterClose(subaccount: number): void {
    forgetSubaccount(this.#context, subaccount);
    forgetMarkouts(this.#context, subaccount);
  }

  #tallyOf(slot: number, fill: PendingFill): Tally {
    const position = slot < this.#positions.length ? (this.#positions[slot] as number) : this.#used;
    const tally = position < this.#used ? this.#tallies[position] : undefined;
    return tally?.slot === slot ? tally : this.#load(slot, fill);
  }

  #load(slot: number, { market, unit, asset, isContract }: PendingFill): Tally {
    if (slot >= this.#positions.length) {
      const grown = new Uint32Array(2 * slot);
      grown.set(this.#positions);
      this.#positions = grown;
    }
    this.#terms.market = market;
    this.#terms.unit = unit;
    this.#terms.isContract = isContract;
    const { margin, changes } = this.#context;
    this.#valuation.mark = isContract && changes.everyFillCounts ? (margin.store.cleared(market)?.price.mark ?? 0) : 0;
    if (this.#used === this.#tallies.length) this.#tallies.push(new Tally());
    this.#positions[slot] = this.#used;
    const tally = this.#tallies[this.#used++] as Tally;
    this.#step.framed(() => {
      tally.load(this.#context, slot, asset);
      if (!isContract) tally.loadTrips(this.#context, market);
    });
    return tally;
  }
}
