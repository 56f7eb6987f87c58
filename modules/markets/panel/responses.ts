/** The parts of a node's responses about markets that the panel shows. */

import { bookRoute, candlesRoute, latestFillsRoute, orderRoute, subaccountRoute, tickerRoute } from "../../../types/markets/routes.ts";
import { type Infer, select } from "../../../types/schema/index.ts";

const outcome = select(orderRoute.response, ["filledSize", "openSize", "averagePrice?", "why?"]);
const held = select(subaccountRoute.response, ["holdings", "orders"]);

export type ShownBook = Infer<typeof bookRoute.response>;
export type Level = ShownBook["bids"][number];
export type Ticker = Infer<typeof tickerRoute.response>;
export type Candle = Infer<typeof candlesRoute.response>["candles"][number];
export type Fill = Infer<typeof latestFillsRoute.response>["fills"][number];
export type Outcome = Infer<typeof outcome>;
export type Held = Infer<typeof held>;

export const bookOf = bookRoute.response.read;
export const tickerOf = tickerRoute.response.read;
export const candlesOf = (json: unknown): readonly Candle[] | undefined => candlesRoute.response.read(json)?.candles;
/** Also reads the trades of an account, whose response has these fields too. */
export const fillsOf = latestFillsRoute.response.read;
export const heldOf = held.read;
export const outcomeOf = outcome.read;
