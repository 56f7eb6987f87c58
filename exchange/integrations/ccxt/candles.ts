/** CCXT's OHLCV rows from the node's candles. Longer timeframes are merged from shorter ones. */

import { show } from "../../../client/modules/errors.ts";
import { formatPrice, formatSize } from "../../client/catalog.ts";
import type { Candle, CandleInterval, CandleSpan } from "../../client/market_answers.ts";
import { readMarkets } from "../../client/terms.ts";
import { CANDLES_MAX } from "../../types/markets/routes.ts";
import { type Connection, countOf } from "./connection.ts";
import { Refusal } from "./errors.ts";
import type { Params } from "./library.ts";

export const TIMEFRAMES = ["1s", "1m", "3m", "5m", "15m", "30m", "1h", "2h", "4h", "6h", "8h", "12h", "1d"];

export type Row = Omit<Candle, "startMs" | "trades"> & { readonly startMs: number };
/** The latest candles that begin before `beforeMs`, the oldest first. */
type ReadCandles = (span: CandleInterval, beforeMs: number, count: number) => Promise<readonly Row[]>;

const SPANS_MS: Readonly<Record<CandleSpan, number>> = { "1d": 86_400_000, "1h": 3_600_000, "1m": 60_000, "1s": 1_000 };
/** The node joins these itself, which saves requests. The longest comes first. */
const JOINED: readonly CandleInterval[] = ["4h", "15m", "5m"];
const ROWS = 500;

export async function fetchOHLCV(
  connection: Connection,
  symbol: string,
  timeframe = "1m",
  since?: number,
  limit?: number,
  params: Params = {},
) {
  const { exchange, client } = connection;
  if (!TIMEFRAMES.includes(timeframe))
    throw new Refusal("BadRequest", `has no timeframe ${show(timeframe)}. It has ${TIMEFRAMES.join(", ")}.`);
  if (params.price !== undefined) throw new Refusal("NotSupported", "has candles of trades only.");
  const market = await connection.market(symbol);
  const { timeMs } = await readMarkets(client, (rpc) => rpc.book({ market: market.market, depth: 1 }));
  const read: ReadCandles = (span, beforeMs, count) =>
    readMarkets(client, (rpc) => rpc.candles({ market: market.market, span, beforeMs, count }));
  const wanted = {
    timeframe,
    sinceMs: countOf(since, "since"),
    untilMs: Math.min(timeMs ?? Date.now(), countOf(params.until, "until") ?? Number.POSITIVE_INFINITY),
    count: Math.min(countOf(limit, "limit") ?? ROWS, CANDLES_MAX),
  };
  const rows = await readRows(read, wanted, JOINED);
  return rows.map(({ startMs, open, high, low, close, size }) => [
    startMs,
    ...[open, high, low, close].map((ticks) => exchange.parseNumber(formatPrice(market, ticks))),
    exchange.parseNumber(formatSize(market, size)),
  ]);
}

/** The first `count` rows from `sinceMs` on, or else the last ones. Indicators assume even steps, so an interval without a trade repeats
 *  the last close. No row lies before the market's first trade. */
export async function readRows(
  read: ReadCandles,
  wanted: { readonly timeframe: string; readonly sinceMs: number | undefined; readonly untilMs: number; readonly count: number },
  joined: readonly CandleInterval[],
): Promise<Row[]> {
  const { timeframe, sinceMs, untilMs, count } = wanted;
  const unit = `1${timeframe.at(-1)}` as CandleSpan;
  const units = Number.parseInt(timeframe, 10);
  const span = joined.find((each) => each.at(-1) === unit.at(-1) && units % Number.parseInt(each, 10) === 0) ?? unit;
  const spansPerRow = units / Number.parseInt(span, 10);
  const stepMs = units * SPANS_MS[unit];
  const floor = (ms: number): number => ms - (ms % stepMs);
  const lastEndMs = floor(untilMs) + stepMs;
  const fromMs =
    sinceMs === undefined
      ? lastEndMs - count * stepMs
      : Math.max(floor(sinceMs + stepMs - 1), floor(await firstMsOf(read, unit, lastEndMs)));
  const endMs = Math.min(lastEndMs, fromMs + count * stepMs);
  const candles: Row[] = [];
  // One candle before the first row gives the close that an empty row repeats.
  for (let left = count * spansPerRow + 1; left > 0 && (candles[0]?.startMs ?? endMs) >= fromMs; left -= CANDLES_MAX) {
    const page = await read(span, candles[0]?.startMs ?? endMs, Math.min(left, CANDLES_MAX));
    candles.unshift(...page);
    if (page.length < CANDLES_MAX) break;
  }
  const parts = Map.groupBy(candles, ({ startMs }) => floor(startMs));
  const rows: Row[] = [];
  let close = candles.findLast(({ startMs }) => startMs < fromMs)?.close;
  for (let startMs = fromMs; startMs < endMs; startMs += stepMs) {
    const own = parts.get(startMs) ?? [];
    close = own.at(-1)?.close ?? close;
    if (close === undefined) continue;
    const [high, low] = [Math.max(close, ...own.map((each) => each.high)), Math.min(close, ...own.map((each) => each.low))];
    rows.push({ startMs, open: own[0]?.open ?? close, high, low, close, size: own.reduce((sum, { size }) => sum + size, 0) });
  }
  return rows;
}

/** The start of the first candle, found from days down to `span`. It is 0 for a market with more days than one request returns. */
async function firstMsOf(read: ReadCandles, span: CandleSpan, endMs: number): Promise<number> {
  let [firstMs, beforeMs] = [0, endMs];
  for (const each of Object.keys(SPANS_MS) as CandleSpan[]) {
    const page = await read(each, beforeMs, CANDLES_MAX);
    if (page[0] === undefined || page.length === CANDLES_MAX) break;
    firstMs = page[0].startMs;
    beforeMs = firstMs + SPANS_MS[each];
    if (each === span) break;
  }
  return firstMs;
}
