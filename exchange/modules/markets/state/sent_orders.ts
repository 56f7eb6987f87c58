/** X84, X236: the records of the orders that a clearing sends while its market is matched. */

import { assert } from "../../../../types/assert.ts";
import { ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { SENT_ORDER_ID_FIRST } from "../../../types/markets/markets.ts";
import { GRAINS_MAX } from "../limits.ts";
import { deadlineOf, isSwitchDue } from "./dead_mans_switch.ts";
import { deadlineTimeAt } from "./grace.ts";
import { MARKET, ORDER, STATUS, SUBACCOUNT } from "./market_layout.ts";
import type { MarketStep } from "./market_step.ts";
import { bringRemovals } from "./removals.ts";
import { ORDER_FLAGS, SEND_TO_REST } from "./service.ts";

type Sent = Readonly<Record<"subaccount" | "flags" | "limit" | "size" | "id", number>> & { readonly replacedId: number | undefined };

/** Returns the slot of the order, which has not been matched yet. */
export function addSent(step: MarketStep, sent: Sent): number {
  const { market, band } = step;
  const { orders } = step.state;
  const { subaccount } = sent;
  const replaced = sent.replacedId === undefined ? 0 : orders.findIn(subaccount, market, SENT_ORDER_ID_FIRST + sent.replacedId);
  if (replaced !== 0) step.cancel(replaced, GONE_REASONS.cancelled);
  const price = band.clamp((sent.flags & ORDER_OPTIONS.sell) !== 0, sent.limit);
  const rests = (sent.flags & SEND_TO_REST) !== 0 && mayRest(step, sent, price);
  const flags = (sent.flags & ~SEND_TO_REST) | (rests ? 0 : ORDER_OPTIONS.immediateOrCancel);
  const id = SENT_ORDER_ID_FIRST + sent.id;
  let { size } = sent;
  // X65: what waits for the same auction adds up.
  const earlier = orders.find(subaccount, id);
  if (earlier !== 0) {
    assert(orders.records.get(earlier, ORDER.market) === market, "X84: the id of a sent order is used in one market at a time");
    if (orders.records.get(earlier, ORDER.flags) === flags) size = Math.min(size + step.sizeOf(earlier), 2 ** 32 - 1);
    step.cancel(earlier, GONE_REASONS.cancelled);
  }
  const order = orders.add({ subaccount, market, base: 0, quote: 0, id, flags, price, size, tillMs: 0, status: STATUS.newTaker });
  if (step.listener.isOn && (flags & ORDER_FLAGS.forced) === 0)
    for (const word of [ORDER.reference, ORDER.bookReference]) orders.records.set(order, word, band.reference);
  if (step.state.changes.prepaidRemovals) bringRemovals(step, order);
  step.withoutReduceOnly.delete(subaccount);
  return order;
}

/** X236: the markets' part of the checks for an order that stays in the book. */
function mayRest(step: MarketStep, { subaccount, flags, size }: Sent, price: number): boolean {
  const { orders, subaccounts, markets, limits } = step.state;
  if (orders.lists.countOf(subaccount) >= limits.subaccountOrdersMax || orders.records.count >= limits.ordersMax) return false;
  // X76: a deferred cancel would cover this order too.
  if (subaccounts.get(subaccount, SUBACCOUNT.deferredSides) !== 0 || isSwitchDue(deadlineOf(subaccounts, subaccount), step)) return false;
  if (price * size * markets.getInteger(step.market, MARKET.tickValue) >= GRAINS_MAX) return false;
  if ((flags & ORDER_FLAGS.reduceOnly) !== 0) return true;
  const isPaused = subaccounts.getInteger(subaccount, SUBACCOUNT.pausedTillMs) > deadlineTimeAt(step.state, step.timeMs);
  return !isPaused && !step.isBelowMinimumNotional(price, size);
}
