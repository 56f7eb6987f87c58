/** Finds all orders of a market, for a module that ends them (X83). */

import { ORDER, STATUS } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

/** X84: yields their slots in descending order. The caller may end each order as it comes. */
export function* ordersOf({ orders, book }: MarketsState, market: number): Iterable<number> {
  const { dirty, count } = orders.records.table;
  // The book lacks the orders of this block. Their records have changed.
  const slots = new Set(dirty.items.subarray(0, dirty.count));
  for (const isSell of [false, true]) for (let slot = book.last(market, isSell); slot !== 0; slot = book.ahead(slot)) slots.add(slot);
  for (const slot of Uint32Array.from(slots).sort().reverse()) {
    const status = slot < count ? orders.records.get(slot, ORDER.status) : STATUS.free;
    if (status !== STATUS.free && status !== STATUS.ended && orders.records.get(slot, ORDER.market) === market) yield slot;
  }
}
