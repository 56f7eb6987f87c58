/** The candles that the chart holds. The page loads them once and then polls only for the newest. */

import type { Candle } from "./responses.ts";

export const SPANS_MS = {
  "1s": 1_000,
  "1m": 60_000,
  "5m": 300_000,
  "15m": 900_000,
  "1h": 3_600_000,
  "4h": 14_400_000,
  "1d": 86_400_000,
} as const;
export type Span = keyof typeof SPANS_MS;

const COUNT_FIRST = 600;
/** Dropping candles moves a chart that the user has scrolled back, so many are dropped at once, and rarely. */
const COUNT_MAX = 2 * COUNT_FIRST;

/** How many candles cover the time since the last response; undefined before the first. The margin allows for a node that lags. */
export const countToAsk = (span: Span, elapsedMs: number | undefined): number =>
  elapsedMs === undefined ? COUNT_FIRST : Math.min(COUNT_FIRST, 10 + Math.ceil(elapsedMs / SPANS_MS[span]));

/** `latest` replaces what is known from its first candle on. The chart needs strictly ascending times, so others are left out. */
export function mergeCandles(known: readonly Candle[], latest: readonly Candle[]): readonly Candle[] {
  const fromMs = latest[0]?.startMs ?? Number.POSITIVE_INFINITY;
  const merged = known.filter(({ startMs }) => startMs < fromMs);
  for (const candle of latest) if (candle.startMs > (merged.at(-1)?.startMs ?? -1)) merged.push(candle);
  return merged.length > COUNT_MAX ? merged.slice(-COUNT_FIRST) : merged;
}
