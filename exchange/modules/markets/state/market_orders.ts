/** Ends all orders of a market for a module (X83), at once or over several blocks (X132). */

import { MARKET, ORDER, STATUS } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

interface Ending {
  readonly market: number;
  /** One of GONE_REASONS. */
  readonly reason: number;
}

/** `charge` gets the number of resting orders that end now, before any does. */
export function endMarketOrders(state: MarketsState, { market, reason }: Ending, charge: (count: number) => void): void {
  const { markets, book, massCancels, orders } = state;
  const count = book.countOf(market, false) + book.countOf(market, true);
  const isNow = markets.get(market, MARKET.endingReason) === 0 && massCancels.takeEnds(count);
  charge(isNow ? count : 0);
  if (isNow) for (const slot of ordersOf(state, market)) orders.end(slot, reason);
  else markets.set(market, MARKET.endingReason, reason);
}

/** X84: yields their slots in descending order. The caller may end each order as it comes. */
function* ordersOf({ orders, book }: MarketsState, market: number): Iterable<number> {
  const { dirty, count } = orders.records.table;
  // The book lacks the orders of this block. Their records have changed.
  const slots = new Set(
    dirty.items.subarray(0, dirty.count).filter((slot) => slot < count && orders.records.get(slot, ORDER.market) === market),
  );
  for (const isSell of [false, true]) for (let slot = book.last(market, isSell); slot !== 0; slot = book.ahead(slot)) slots.add(slot);
  for (const slot of Uint32Array.from(slots).sort().reverse()) {
    const status = slot < count ? orders.records.get(slot, ORDER.status) : STATUS.free;
    if (status !== STATUS.free && status !== STATUS.ended && orders.records.get(slot, ORDER.market) === market) yield slot;
  }
}
