/** Candles in Hyperliquid's intervals. One without a trade repeats the last close, since bots expect no gaps. */

import { z } from "zod";
import type { Candle } from "../../client/market_answers.ts";
import { readMarkets } from "../../client/terms.ts";
import { CANDLES_MAX } from "../../types/markets/routes.ts";
import type { Context } from "./context.ts";
import type { Listed } from "./listing.ts";
import type { Period } from "./market_info.ts";
import { priceOf, sizeOf } from "./numbers.ts";

/** The node's spans, the longest first, in minutes. */
const SPANS = [
  ["1d", 1_440],
  ["4h", 240],
  ["1h", 60],
  ["15m", 15],
  ["5m", 5],
  ["1m", 1],
] as const;
const UNIT_MINUTES: Readonly<Record<string, number>> = { m: 1, h: 60, d: 1_440, w: 10_080 };
const MINUTE_MS = 60_000;
const ROWS_MAX = 5_000;

export const interval = z.enum(["1m", "3m", "5m", "15m", "30m", "1h", "2h", "4h", "8h", "12h", "1d", "3d", "1w"]);

/** The last `count` candles that overlap the period, the oldest first. */
export async function readCandles(
  context: Context,
  market: Listed,
  query: Period & { interval: z.output<typeof interval>; count?: number },
) {
  const { count = ROWS_MAX, startTime, endTime } = query;
  const minutes = Number.parseInt(query.interval, 10) * (UNIT_MINUTES[query.interval.slice(-1)] as number);
  const lengthMs = minutes * MINUTE_MS;
  const startOf = (timeMs: number): number => timeMs - (timeMs % lengthMs);
  const endMs = startOf(Math.min(endTime ?? Number.POSITIVE_INFINITY, Date.now())) + lengthMs;
  const startMs = Math.max(startOf(startTime ?? 0), endMs - count * lengthMs);
  const parts = startMs < endMs ? await readParts(context, market, { minutes, startMs, endMs }) : [];
  const byStart = Map.groupBy(parts, (part) => startOf(part.startMs));
  let close = parts.findLast((part) => part.startMs < startMs)?.close;
  const rows = [];
  for (let t = startMs; t < endMs; t += lengthMs) {
    const own = byStart.get(t) ?? [];
    const open = own[0]?.open ?? close;
    if (open === undefined) continue;
    close = own.at(-1)?.close ?? open;
    const [high, low] = [Math.max(open, ...own.map((part) => part.high)), Math.min(open, ...own.map((part) => part.low))];
    const [o, c, h, l] = [open, close, high, low].map((ticks) => priceOf(market, ticks));
    const sumOf = (name: "size" | "trades"): number => own.reduce((sum, part) => sum + part[name], 0);
    rows.push({
      t,
      T: t + lengthMs - 1,
      s: market.coin,
      i: query.interval,
      o,
      c,
      h,
      l,
      v: sizeOf(market, sumOf("size")),
      n: sumOf("trades"),
    });
  }
  return rows;
}

/** The node's candles of the period, and one before it if there is any. */
async function readParts({ client }: Context, { market }: Listed, period: Readonly<Record<"minutes" | "startMs" | "endMs", number>>) {
  const [span, minutes] = SPANS.find(([, each]) => period.minutes % each === 0) as (typeof SPANS)[number];
  const parts: Candle[] = [];
  for (let beforeMs = period.endMs; ;) {
    const count = Math.min(CANDLES_MAX, Math.ceil((beforeMs - period.startMs) / (minutes * MINUTE_MS)) + 1);
    const page = await readMarkets(client, (rpc) => rpc.candles({ market, span, count, beforeMs }));
    parts.unshift(...page);
    const firstMs = page[0]?.startMs ?? 0;
    if (page.length < count || firstMs < period.startMs || firstMs >= beforeMs) return parts;
    beforeMs = firstMs;
  }
}
