/** The parts of a node's responses about markets that the panel shows. */

import { type Infer, select } from "../../../../types/schema/index.ts";
import { tickersRoute } from "../../../types/markets/history_routes.ts";
import { bookRoute, candlesRoute, latestFillsRoute, orderRoute, subaccountRoute } from "../../../types/markets/routes.ts";

const outcome = select(orderRoute.response, ["filledSize", "openSize", "averagePrice?", "why?"]);
const held = select(subaccountRoute.response, ["holdings", "orders"]);

export type ShownBook = Infer<typeof bookRoute.response>;
export type Level = ShownBook["bids"][number];
export type Ticker = Infer<typeof tickersRoute.response>["tickers"][number];
export type Candle = Infer<typeof candlesRoute.response>["candles"][number];
export type Fill = Infer<typeof latestFillsRoute.response>["fills"][number];
export type Outcome = Infer<typeof outcome>;
export type Held = Infer<typeof held>;

export const bookOf = bookRoute.response.read;
export const tickersOf = (json: unknown): readonly Ticker[] | undefined => tickersRoute.response.read(json)?.tickers;
export const candlesOf = (json: unknown): readonly Candle[] | undefined => candlesRoute.response.read(json)?.candles;
export const fillsOf = latestFillsRoute.response.read;
export const heldOf = held.read;
export const outcomeOf = outcome.read;
