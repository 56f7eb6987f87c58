/** X62: the trades of a market's last 24 hours, computed from stored candles. It reads at most 170 rows and keeps nothing in memory. */

import { CANDLE_SPANS_MS, type Candle, type MarketEvents } from "./event_store.ts";

/** In ticks and lots. The prices are null without a trade in the 24 hours, and `last` is null if the market never had one. */
export interface DayOfTrades extends Readonly<Record<"last" | "open" | "high" | "low" | "change", number | null>> {
  readonly fromMs: number;
  readonly volume: number;
  /** The sum of ticks times lots. Undefined if release 0.3.0 has recorded some of the trades. */
  readonly value: bigint | undefined;
  readonly trades: number;
}

const { "1m": MINUTE_MS, "1h": HOUR_MS, "1d": DAY_MS } = CANDLE_SPANS_MS;

export function dayOfTrades(
  events: Pick<MarketEvents, "candles" | "valueIn">,
  { market, timeMs }: Readonly<Record<"market" | "timeMs", number>>,
): DayOfTrades {
  const fromMs = Math.max(0, Math.ceil((timeMs - DAY_MS) / MINUTE_MS) * MINUTE_MS);
  const hoursFromMs = Math.ceil(fromMs / HOUR_MS) * HOUR_MS;
  const minutes = events.candles({ market, span: "1m", beforeMs: hoursFromMs, count: HOUR_MS / MINUTE_MS });
  const hours = events.candles({ market, span: "1h", beforeMs: timeMs + 1, count: DAY_MS / HOUR_MS + 1 });
  const candles = [...minutes.filter(({ startMs }) => startMs >= fromMs), ...hours.filter(({ startMs }) => startMs >= hoursFromMs)];
  const last = hours.at(-1)?.close ?? null;
  const [first] = candles;
  if (first === undefined || last === null)
    return { fromMs, last, open: null, high: null, low: null, change: null, volume: 0, value: 0n, trades: 0 };
  const sum = (pick: (candle: Candle) => number): number => candles.reduce((total, candle) => total + pick(candle), 0);
  const early = events.valueIn({ market, span: "1m", fromMs, beforeMs: hoursFromMs });
  const late = events.valueIn({ market, span: "1h", fromMs: hoursFromMs, beforeMs: timeMs + 1 });
  const count = sum(({ trades }) => trades);
  return {
    fromMs,
    last,
    open: first.open,
    high: Math.max(...candles.map(({ high }) => high)),
    low: Math.min(...candles.map(({ low }) => low)),
    change: last - first.open,
    volume: Math.min(
      sum(({ size }) => size),
      Number.MAX_SAFE_INTEGER,
    ),
    value: early.trades + late.trades === count ? BigInt(early.value + late.value) : undefined,
    trades: count,
  };
}
