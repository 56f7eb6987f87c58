/** Candles of 5 and 15 minutes and of 4 hours are joined from stored ones, so they cost no write and cover the history of any release. */

import type { Asked } from "../../../../node/history/keeper.ts";
import { TimestampMs } from "../../../../types/ids.ts";
import { CANDLE_SPANS_MS, type Candle, type CandleSpan, type MarketEvents } from "./event_store.ts";

const JOINED = { "5m": ["1m", 5], "15m": ["1m", 15], "4h": ["1h", 4] } as const;

type Query = Omit<Parameters<MarketEvents["candles"]>[0], "span"> & { readonly span: CandleSpan | keyof typeof JOINED };

/** The last candles that start before `beforeMs`, the oldest first. */
export async function candlesOf(
  stored: Asked<Pick<MarketEvents, "candles">>,
  { market, span, beforeMs, count }: Query,
): Promise<readonly Candle[]> {
  if (span !== "5m" && span !== "15m" && span !== "4h") return stored.candles({ market, span, beforeMs, count });
  const [part, parts] = JOINED[span];
  const spanMs = parts * CANDLE_SPANS_MS[part];
  const endMs = Math.min(Math.ceil(beforeMs / spanMs) * spanMs, Number.MAX_SAFE_INTEGER);
  // The last `count` candles have at most this many parts, so only an earlier one can be cut.
  const read = await stored.candles({ market, span: part, beforeMs: endMs, count: count * parts });
  const groups = Map.groupBy(read, ({ startMs }) => TimestampMs.of(startMs - (startMs % spanMs)));
  return [...groups].slice(-count).map(([startMs, own]) => ({ ...own.reduce(joined), startMs }));
}

const joined = (earlier: Candle, later: Candle): Candle => ({
  ...earlier,
  high: Math.max(earlier.high, later.high),
  low: Math.min(earlier.low, later.low),
  close: later.close,
  size: Math.min(earlier.size + later.size, Number.MAX_SAFE_INTEGER),
  trades: earlier.trades + later.trades,
});
