/** The parts of the views that the trading page needs too. It loads them without the rest. */

import { formatSteps, stepOfDecimals } from "../../../../client/units.ts";
import { formatPrice, type MarketInfo } from "../../../client/catalog.ts";
import type { SomeTriggerOptions } from "../wire/trigger_options.ts";

/** Rounded down to two decimals. */
export const ratioOf = (dividend: number, divisor: number): string | undefined =>
  divisor <= 0 ? undefined : formatSteps((100n * BigInt(dividend)) / BigInt(divisor), stepOfDecimals(2));

export const entryPriceOf = (market: MarketInfo, { cost, size }: Readonly<Record<"cost" | "size", number>>): string =>
  formatPrice(market, cost / market.tickValue / Math.abs(size));

export const optionsViewOf = ({ rests, persists, followsPosition, isExit, entryId = 0 }: SomeTriggerOptions) => ({
  ...(rests === true && { rests }),
  ...(persists === true && { persists }),
  ...(followsPosition === true && { followsPosition }),
  ...(isExit === true && { entryId }),
});

export const TRIGGER_WORDS: Readonly<Record<"stop" | "takeProfit", string>> = { stop: "stop", takeProfit: "take-profit" };
