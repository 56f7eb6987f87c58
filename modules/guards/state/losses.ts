/** X68, X121, X122: what a fill adds to the counts of one side, and whether that side may have it. */

import { EVENT_TAKERS } from "../../../types/markets/market_event.ts";
import { type Contract, discountOf, reducibleOf } from "../../margin/state/service.ts";
import type { FillSide, PendingFill } from "../../markets/state/service.ts";
import { ORDER_FLAGS } from "../../markets/state/service.ts";
import type { Step } from "./context.ts";
import { bounded, type Tally } from "./tally.ts";

/** One side of a fill. Two of them are used again and again, so that a fill allocates nothing. */
export class SideLoss {
  readonly #step: Step;
  /** 1 for the buyer, -1 for the seller. */
  readonly #sign: number;
  #net = 0;
  #gross = 0;
  /** The count after the fill if that is above the limit; otherwise 0. */
  #passed = 0;

  constructor(step: Step, sign: 1 | -1) {
    this.#step = step;
    this.#sign = sign;
  }

  /** Weighs the fill, and returns whether it may happen. If not, a pause is due, unless the side is a maker in a trial. */
  allows(tally: Tally, side: FillSide, fill: PendingFill): boolean {
    this.#weigh(side, fill);
    if (fill.trial !== 0 && tally.trial !== fill.trial) {
      tally.trial = fill.trial;
      tally.trialNet = tally.net;
      tally.trialGross = tally.gross;
    }
    this.#passed = 0;
    if (this.#gross > 0) {
      const net = (fill.trial === 0 ? tally.net : tally.trialNet) + this.#net;
      const loss = bounded(Math.min(net, (fill.trial === 0 ? tally.gross : tally.trialGross) + this.#gross));
      if (loss > 0 && tally.isAboveLimit(this.#step, loss, fill.unit)) this.#passed = loss;
    }
    if ((this.#passed === 0 && !tally.isPaused) || fill.isFirm || this.#isAlwaysAllowed(side, fill)) return true;
    if (fill.trial === 0 || fill.taker === (this.#sign > 0 ? EVENT_TAKERS.buy : EVENT_TAKERS.sell)) this.#pauseIfPassed(tally);
    return false;
  }

  /** Call once both sides allow the fill. */
  count(tally: Tally, fill: PendingFill): void {
    if (fill.trial !== 0) {
      tally.trialNet = bounded(tally.trialNet + this.#net);
      tally.trialGross = bounded(tally.trialGross + this.#gross);
      return;
    }
    tally.net = bounded(tally.net + this.#net);
    tally.gross = bounded(tally.gross + this.#gross);
    this.#pauseIfPassed(tally);
  }

  #weigh({ limit, reference, bookReference, fee }: FillSide, { price, size, tickValue }: PendingFill): void {
    const sign = this.#sign;
    const tickLoss = sign * size * tickValue;
    const net = reference === 0 ? 0 : bounded((price - reference) * tickLoss) + fee;
    const isBeyondBook = reference !== 0 && sign * (limit - bookReference) > 0;
    this.#net = net < 0 || sign * (limit - reference) > 0 ? net : 0;
    this.#gross = isBeyondBook ? Math.max(0, bounded((price - bookReference) * tickLoss) + fee) : 0;
  }

  #pauseIfPassed(tally: Tally): void {
    if (this.#passed === 0 || tally.isPaused) return;
    tally.isPaused = true;
    tally.pausingLoss = this.#passed;
  }

  /** A liquidation, and a fill that reduces a position within m/2 of the mark. */
  #isAlwaysAllowed({ flags, subaccount }: FillSide, { isContract, market, price, size }: PendingFill): boolean {
    if (!isContract) return false;
    if ((flags & ORDER_FLAGS.forced) !== 0) return true;
    const { store } = this.#step.context.margin;
    const contract = store.cleared(market) as Contract;
    const held = store.accounts[subaccount]?.positionIn(contract)?.size ?? 0;
    return size <= reducibleOf(held, this.#sign < 0) && this.#sign * (price - contract.price.mark) <= discountOf(contract);
  }
}
