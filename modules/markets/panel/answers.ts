/** The parts of a node's responses about markets that the panel shows. */

import { bookRoute, candlesRoute, latestFillsRoute, marketsRoute, orderRoute, subaccountRoute } from "../../../types/markets/routes.ts";
import { type Infer, select } from "../../../types/schema/index.ts";

const markets = select(marketsRoute.response, [{ markets: ["market", "base", "quote", "lot", "tickValue", "state", "bid?", "ask?"] }]);
const outcome = select(orderRoute.response, ["filledSize", "openSize", "why?"]);

export type ShownMarket = Infer<typeof markets>["markets"][number];
export type ShownBook = Infer<typeof bookRoute.response>;
export type Level = ShownBook["bids"][number];
export type Candle = Infer<typeof candlesRoute.response>["candles"][number];
export type Fill = Infer<typeof latestFillsRoute.response>["fills"][number];

export const marketsOf = (json: unknown): readonly ShownMarket[] | undefined => markets.read(json)?.markets;
export const bookOf = bookRoute.response.read;
export const candlesOf = (json: unknown): readonly Candle[] | undefined => candlesRoute.response.read(json)?.candles;
/** Also reads the trades of an account, whose response has these fields too. */
export const fillsOf = latestFillsRoute.response.read;
export const heldOf = select(subaccountRoute.response, ["orders"]).read;

const ENDS: Readonly<Record<string, string>> = {
  unfilled: "found nobody at its price",
  wouldTake: "would have traded at once, and was only to rest",
  cancelled: "is cancelled",
};

/** What became of an order, in words. */
export function outcomeOf(json: unknown): string | undefined {
  const sizes = outcome.read(json);
  if (sizes === undefined) return undefined;
  if (sizes.openSize === 0) return "the order is filled";
  const { why } = sizes;
  const rest = why === undefined ? "waits in the book" : (ENDS[why] ?? `is gone (${why})`);
  return `${sizes.filledSize === 0 ? "the order" : `${sizes.filledSize} lots are filled, the rest`} ${rest}`;
}
