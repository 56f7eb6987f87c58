/** Ends the reduce-only orders of a position that has closed (X260). Each has paid for its removal when it was accepted. */

import { CANCEL_SIDES } from "../../../../types/markets/market_operation.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { ORDER_END_WORK, SCAN_WORK } from "../limits.ts";
import { ORDER } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import { isClosing, isUnreserved, ORDER_FLAGS } from "./service.ts";

/** The slots of a subaccount's reduce-only orders in a market, without liquidation orders. */
export function reduceOnlyOrdersOf({ orders: { lists, records }, budget }: MarketsState, subaccount: number, market: number): number[] {
  const found: number[] = [];
  budget.count(SCAN_WORK * lists.countOf(subaccount));
  for (let order = lists.firstOf(subaccount); order !== 0; order = lists.next(order)) {
    const flags = records.get(order, ORDER.flags);
    const isOwners = (flags & (ORDER_FLAGS.reduceOnly | ORDER_FLAGS.forced)) === ORDER_FLAGS.reduceOnly;
    if (isOwners && records.get(order, ORDER.market) === market) found.push(order);
  }
  return found;
}

/** For a position that closes before the markets trade. One deleveraging can close thousands, so the budget of mass cancels applies. */
export function endReduceOnly(state: MarketsState, subaccount: number, market: number, isSell: boolean): void {
  const found = reduceOnlyOrdersOf(state, subaccount, market);
  if (found.length === 0) return;
  if (state.massCancels.takeEnds(found.length)) {
    for (const order of found) state.orders.end(order, GONE_REASONS.money);
    state.budget.count(ORDER_END_WORK * found.length);
  } else state.massCancels.endOrDefer(subaccount, { market, sides: CANCEL_SIDES[isSell ? "sell" : "buy"] }, GONE_REASONS.money);
}

/** X261: the closing order that gives way to a new one, or 0. It has the tightest limit, and then the lowest id. */
export function tightestCloseOf(state: MarketsState, subaccount: number, market: number): number {
  const { records } = state.orders;
  const reachOf = (order: number): number =>
    ((records.get(order, ORDER.flags) & ORDER_FLAGS.sell) === 0 ? 1 : -1) * records.get(order, ORDER.price);
  const idOf = (order: number): number => records.getInteger(order, ORDER.id);
  const isPlacedClose = (flags: number): boolean => isClosing(flags) && !isUnreserved(flags);
  const closes = reduceOnlyOrdersOf(state, subaccount, market).filter((order) => isPlacedClose(records.get(order, ORDER.flags)));
  return closes.sort((left, right) => reachOf(left) - reachOf(right) || idOf(left) - idOf(right))[0] ?? 0;
}
