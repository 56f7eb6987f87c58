/** X250, X251: an order that cannot trade leaves the book at its owner's cost. Each new order brings its own removal, and a taker for which
 *  the block cannot remove enough old ones waits in an auction. */

import { followsRevisions } from "../../../../types/markets/versions.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { useCancels } from "../earlier/cancel_budget.ts";
import { REFUSAL_WEIGHT_WORK } from "../limits.ts";
import { ORDER } from "./market_layout.ts";
import type { MarketStep, Pair } from "./market_step.ts";
import { ORDER_FLAGS } from "./service.ts";

const CLOSES = ORDER_FLAGS.forced | ORDER_FLAGS.triggered | ORDER_FLAGS.reduceOnly;

/** Call once for each order that arrives in the step. A reduce-only order may be tightened before it is removed. */
export function bringRemovals(step: MarketStep, order: number): void {
  step.capacity.marketCancels += (step.flagsOf(order) & ORDER_FLAGS.reduceOnly) !== 0 ? 2 : 1;
}

/** For an order that is ineligible, or was refused in a trade of this weight. Returns false if no removal is left. */
export function useRemoval({ state, capacity }: MarketStep, weight: number, takerFlags = 0): boolean {
  if (state.changes.prepaidRemovals) return capacity.useRemoval(REFUSAL_WEIGHT_WORK * (weight - 1));
  return useCancels(capacity, weight, { isForced: (takerFlags & ORDER_FLAGS.forced) !== 0 });
}

/** Whether a taker waits for an auction when the block lacks this kind of capacity. Otherwise it ends. */
export function mayWait({ state }: MarketStep, flags: number, lacking: "removals" | "trades"): boolean {
  if (!state.changes.prepaidRemovals || !followsRevisions(state.version) || state.orders.records.count > 2 * state.limits.ordersMax)
    return false;
  if ((flags & CLOSES) !== 0) return true;
  return lacking === "removals" && (flags & (ORDER_FLAGS.immediateOrCancel | ORDER_FLAGS.fillOrKill)) === 0;
}

/** Tries a trade. Returns 0 if it has happened, and otherwise the weight of its refusal, which has ended an order. */
export function tradeOrRemove(step: MarketStep, pair: Pair, lastRefusal: number): number {
  const removed = lastRefusal === 0 ? 0 : endLighterIfUncovered(step, pair);
  if (removed !== 0) return removed;
  return step.trade(pair) ? 0 : step.weight;
}

/** After a refusal, it checks the smaller account's resting order alone, or each order of a wall would
 *  have the large account valued again. Returns the weight of the order that it has ended, or 0. */
function endLighterIfUncovered(step: MarketStep, { buyer, seller, price }: Pair): number {
  const { clearing, state } = step;
  if (clearing?.weightOf === undefined || !state.changes.prepaidRemovals) return 0;
  const { records } = state.orders;
  const buyerWeight = clearing.weightOf(records.get(buyer, ORDER.subaccount));
  const sellerWeight = clearing.weightOf(records.get(seller, ORDER.subaccount));
  const order = buyerWeight < sellerWeight ? buyer : seller;
  if (buyerWeight === sellerWeight || !step.isResting(order)) return 0;
  const wanted = Math.min(step.sizeOf(buyer), step.sizeOf(seller));
  const size = clearing.covered(records.get(order, ORDER.subaccount), step.market, step.flagsOf(order), price, wanted);
  if (size > 0 && step.listener.allowsOrder(records.table, order, { price, size })) return 0;
  step.cancel(order, size > 0 ? step.listener.refusal : GONE_REASONS.money);
  return Math.min(buyerWeight, sellerWeight);
}
