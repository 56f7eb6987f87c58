/** X232: trades a size in equal slices over a time, for `sealstone spot twap` and `perp twap`. It ends with its process. No slice outlasts its
 *  block, or the auction for which it waits. */

import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import { ClientError, findMarket, formatSize, type MarketInfo, type OrderResult, parsePrice, parseSize } from "../../../../client/index.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { END_SIGNALS } from "../../../../command/run.ts";
import { duration, type InputOf, integer, oneOf } from "../../../../command/sdk/command_input.ts";
import { answered } from "../../../../command/sdk/node_option.ts";
import { bestPricesIn, createPretradeReader } from "../../../client/pretrade.ts";
import { marketRpcOf, readCatalog } from "../../../command/sdk/catalog.ts";
import { asUsage } from "../../../command/sdk/trading.ts";
import { SLIPPAGE } from "./options.ts";
import { describeOutcome } from "./text.ts";

export const TWAP = {
  "<side>": oneOf("buy or sell", ["buy", "sell"]),
  "<size>": "the whole size, such as 50",
  "<market>": "a symbol or a number",
  "--duration <time>": {
    about: "such as 30m",
    required: true,
    parse: duration({ plainUnit: "s", minMs: 1_000, maxMs: 7 * 86_400_000 }),
  },
  "--slices <count>": { about: "default: one every 30 s, or fewer if they would be below the minimum order", parse: integer(1, 100_000) },
  "--price <price>": "the worst price at which a slice trades",
  ...SLIPPAGE,
  "--json": "print one JSON object for each slice",
} as const;

type Outcome = Omit<OrderResult, "receipt" | "deposited">;
type Slice = { readonly market: number; readonly size: string; readonly price?: string; readonly slippage?: string | undefined };

export interface TwapPlan {
  readonly market: MarketInfo;
  readonly lots: number;
  readonly slices: number;
  /** Waits until this slice, counted from 0, is due. False ends the run. */
  waitFor(slice: number): Promise<boolean>;
  /** The least size that can trade now. Undefined: the book has nothing within the price. */
  lotsMin(): Promise<number | undefined>;
  place(lots: number): Promise<Outcome>;
  /** Follows an order that waits for an auction, at most until this slice is due. */
  awaitEnd(order: Outcome, slice: number): Promise<Outcome>;
}

interface TwapTrader {
  send(slice: Slice & { readonly mode?: "immediateOrCancel" }): Promise<Outcome & { readonly receipt: unknown }>;
  read(id: number, market: MarketInfo): Promise<Outcome | undefined>;
}

const SLICE_MS = 30_000;
const POLL_MS = 250;
/** A slice that makes up for earlier ones is at most so many times the usual size. */
const CATCH_UP_MAX = 3;

/** Yields after each slice. `order` is undefined for one that could not trade. */
export async function* runTwap({ market, lots, slices, waitFor, lotsMin, place, awaitEnd }: TwapPlan) {
  let filled = 0;
  for (let slice = 1; slice <= slices && filled < lots && (await waitFor(slice - 1)); slice++) {
    const due = Math.min(Math.floor((lots * slice) / slices) - filled, CATCH_UP_MAX * Math.ceil(lots / slices));
    const placed = due >= ((await lotsMin()) ?? Number.POSITIVE_INFINITY) ? await place(due) : undefined;
    const order = placed?.status === "open" ? await awaitEnd(placed, slice) : placed;
    // One whose end is unknown counts as filled, so that all slices together never exceed the size.
    if (order?.status === "accepted" || order?.status === "open") filled += due;
    else if (order?.averagePrice !== undefined) filled += parseSize(market, order.filled as string);
    yield { slice, slices, filled: formatSize(market, filled), remaining: formatSize(market, lots - filled), order };
  }
}

export async function followTwap(input: InputOf<typeof TWAP> & { readonly reduceOnly?: true }, { send, read }: TwapTrader): Promise<void> {
  const { side, price, slippage } = input;
  if (price !== undefined && slippage !== undefined) throw usageFailure("give --price or --slippage, not both");
  const catalog = await readCatalog(input);
  const market = asUsage(() => findMarket(catalog, input.market));
  const [lots, limit] = asUsage(
    () => [parseSize(market, input.size), price === undefined ? undefined : parsePrice(market, price)] as const,
  );
  const lotsMinAt = (ticks: number): number => (input.reduceOnly ? 1 : Math.ceil(market.orderValueMin / (ticks * market.tickValue)));
  const slices = slicesOf(input, { market, lots, lotsMin: lotsMinAt(limit ?? market.bid ?? market.ask ?? Number.POSITIVE_INFINITY) });
  const ending = new AbortController();
  const abort = (): void => ending.abort();
  for (const signal of END_SIGNALS) process.once(signal, abort);
  process.stdout.on("error", abort);
  const startMs = performance.now();
  const msUntil = (slice: number): number => Math.max(0, startMs + (slice * input.duration) / slices - performance.now());
  const wait = (ms: number): Promise<boolean> => pause(ms, true, { signal: ending.signal }).catch(() => false);
  const readPretrade = createPretradeReader();
  const steps = runTwap({
    market,
    lots,
    slices,
    waitFor: (slice) => wait(msUntil(slice)),
    async lotsMin() {
      // CL47: a request for one book would announce each slice.
      const book = bestPricesIn(answered(await readPretrade(marketRpcOf(input), {}), input), market.market);
      const best = (side === "buy" ? book.asks : book.bids)[0]?.price;
      return best === undefined || (side === "buy" ? best > (limit ?? best) : best < (limit ?? best)) ? undefined : lotsMinAt(best);
    },
    async place(size) {
      const terms = price === undefined ? { slippage } : ({ price, mode: "immediateOrCancel" } as const);
      const { receipt: _, ...order } = await send({ market: market.market, size: formatSize(market, size), ...terms });
      return order;
    },
    async awaitEnd(placed, slice) {
      let order = placed;
      while (order.status === "open" && msUntil(slice) > POLL_MS && (await wait(POLL_MS)))
        order = (await read(order.id, market).catch(ignoreFailedRead)) ?? order;
      return order;
    },
  });
  for await (const step of steps) {
    const what = step.order === undefined ? "nothing could trade" : describeOutcome(market, step.order);
    const line = `slice ${step.slice} of ${slices}: ${what}; ${step.remaining} ${market.base.symbol} remain`;
    process.stdout.write(`${input.json === true ? JSON.stringify(step) : line}\n`);
  }
}

function ignoreFailedRead(error: unknown): undefined {
  if (!(error instanceof ClientError)) throw error;
}

function slicesOf(
  { slices, duration: durationMs }: Pick<InputOf<typeof TWAP>, "slices" | "duration">,
  { market, lots, lotsMin }: { readonly market: MarketInfo; readonly lots: number; readonly lotsMin: number },
): number {
  const most = Math.floor(lots / Math.max(1, lotsMin));
  if ((slices ?? 1) <= most) return slices ?? Math.min(most, Math.ceil(durationMs / SLICE_MS));
  const least = `${formatSize(market, Math.max(1, lotsMin))} ${market.base.symbol}`;
  throw usageFailure(`a slice must be at least ${least}, so ${most === 0 ? "this size is too small" : `--slices can be at most ${most}`}`);
}
