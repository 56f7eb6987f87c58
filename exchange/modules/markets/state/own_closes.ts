/** X266: self-trade prevention for the orders that close a position in an auction. */

import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { ORDER } from "./market_layout.ts";
import { isWithin, type MarketStep } from "./market_step.ts";
import { isClosing, ORDER_FLAGS } from "./service.ts";

/** Why a resting order ends instead of taking part in an auction, whatever its margin. */
export type WhyExcluded = (order: number) => number | undefined;

/** `waiting`: the market's `immediateOrCancel` orders, in any order. */
export function exclusionsOf(step: MarketStep, waiting: Iterable<number>): WhyExcluded {
  const { orders, changes } = step.state;
  const keyOf = (order: number, isSell: boolean): number => 2 * orders.records.get(order, ORDER.subaccount) + Number(isSell);
  const widestLimits = new Map<number, number>();
  for (const order of changes.roomToClose && step.clearing !== undefined && step.isCrossed() ? waiting : []) {
    if (!isClosing(step.flagsOf(order))) continue;
    const key = keyOf(order, step.isSell(order));
    const limit = step.priceOf(order);
    widestLimits.set(key, (step.isSell(order) ? Math.min : Math.max)(limit, widestLimits.get(key) ?? limit));
  }
  const crossesOwnClose = (order: number): boolean => {
    if (widestLimits.size === 0 || (step.flagsOf(order) & ORDER_FLAGS.reduceOnly) !== 0) return false;
    const limit = widestLimits.get(keyOf(order, !step.isSell(order)));
    return limit !== undefined && isWithin(step.isSell(order), limit, step.priceOf(order));
  };
  return (order) => step.whyIneligible(order) ?? (crossesOwnClose(order) ? GONE_REASONS.sameOwner : undefined);
}
