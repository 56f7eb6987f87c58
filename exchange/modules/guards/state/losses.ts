/** X68, X122, X130: whether one side may have a fill, and whether a pause begins with it. */

import { type Contract, discountOf, reducibleOf } from "../../margin/state/service.ts";
import { type FillSide, ORDER_FLAGS, type PendingFill } from "../../markets/state/service.ts";
import type { Step } from "./context.ts";
import { Counts, crossingLossOf, type Valuation } from "./counts.ts";
import type { Tally } from "./tally.ts";

/** One side of a fill. Two of them are used again and again, so that a fill allocates nothing. */
export class SideLoss {
  readonly #step: Step;
  readonly #valuation: Valuation;
  /** 1 for the buyer, -1 for the seller. */
  readonly #sign: number;
  /** The counts after the fill. `count` swaps the object with the tally's. */
  #after = new Counts();
  #startsPause = false;

  constructor(step: Step, valuation: Valuation, sign: 1 | -1) {
    this.#step = step;
    this.#valuation = valuation;
    this.#sign = sign;
  }

  /** Weighs the fill, and returns whether it may happen. A refusal can start a pause. */
  allows(tally: Tally, side: FillSide, fill: PendingFill): boolean {
    const before = fill.trial !== 0 && tally.trial === fill.trial ? tally.trialCounts : tally.counts;
    const after = this.#after;
    after.copy(before, fill);
    after.add(this.#sign, side, fill, this.#valuation);
    // A cycle cannot go on without purchases, so its loss need not stop a sale within the quotes (X546).
    const countsCycles = tally.cycleLoss > 0 && (this.#sign > 0 || crossingLossOf(this.#sign, fill) > 0);
    const loss = countsCycles ? Math.max(after.loss, after.trips + tally.cycleLoss) : after.loss;
    const saleLimit = tally.saleLimitOf(after.sold.value);
    const isAbove = loss > saleLimit && tally.isAboveLimit(this.#step, loss, fill.unit);
    this.#startsPause = isAbove && after.own > before.own && after.own > Math.max(tally.limit, saleLimit);
    if ((!isAbove && !tally.isPaused) || fill.isFirm || this.#isAlwaysAllowed(side, fill)) return true;
    this.#pauseIfDue(tally);
    fill.isPaused = tally.isPaused;
    return false;
  }

  /** Call once both sides allow the fill. */
  count(tally: Tally, fill: PendingFill): void {
    const after = this.#after;
    if (fill.trial !== 0) {
      tally.trial = fill.trial;
      this.#after = tally.trialCounts;
      tally.trialCounts = after;
      return;
    }
    this.#pauseIfDue(tally);
    this.#after = tally.counts;
    tally.counts = after;
  }

  #pauseIfDue(tally: Tally): void {
    if (!this.#startsPause || tally.isPaused) return;
    tally.isPaused = true;
    tally.pausingLoss = this.#after.own;
  }

  /** A liquidation, and a fill that reduces a position within m/2 of the mark. */
  #isAlwaysAllowed({ flags, subaccount }: FillSide, { isContract, market, price, size }: PendingFill): boolean {
    if ((flags & ORDER_FLAGS.forced) !== 0) return true;
    if (!isContract) return false;
    const { store } = this.#step.context.margin;
    const contract = store.cleared(market) as Contract;
    const held = store.accounts[subaccount]?.positionIn(contract)?.size ?? 0;
    return size <= reducibleOf(held, this.#sign < 0) && this.#sign * (price - contract.price.mark) <= discountOf(contract);
  }
}
