/** The price that caps the worth of a holding, for the default loss limit. */

import type { OrderBook } from "./order_book.ts";

/** The best ask, but at least the best bid; 0 without asks. In an auction anybody can ask any low price without risk (X547). */
export function uncrossedAskOf(book: OrderBook, market: number): number {
  const ask = book.best(market, true);
  return ask === 0 ? 0 : Math.max(ask, book.best(market, false));
}
