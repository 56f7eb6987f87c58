/** What needs no CCXT: its arguments, candles, the memory of orders, and the message when it is missing. */

import process from "node:process";
import t from "tap";
import { MAY_BE_PUBLIC } from "../../../../client/exposure.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import { fc } from "../../../../test/support/seeded.ts";
import { MARKET_CODES } from "../../../../types/markets/codes.ts";
import { BookStreams } from "../../../integrations/ccxt/book_streams.ts";
import { findMovedTrigger } from "../../../integrations/ccxt/cancels.ts";
import { type Row, readRows } from "../../../integrations/ccxt/candles.ts";
import { libraryErrorOf, REASONS } from "../../../integrations/ccxt/errors.ts";
import { readOrder } from "../../../integrations/ccxt/order_request.ts";
import { KNOWN_MAX, PENDING_MAX, SentOrders } from "../../../integrations/orders/sent_orders.ts";

const skip = "Deno" in globalThis ? "it is for Node" : process.env.NODE_PATH?.includes("sealstone-peers") && "NODE_PATH has the package";
const order = (params: object, change = {}) => readOrder({ type: "limit", side: "sell", amount: 1, price: 2, params, ...change });

t.test("sealstone/ccxt: without the package, it says what to install", { skip }, async (t) => {
  for (const entry of ["ccxt", "ccxt_required"]) await t.rejects(import(`../../../../scripts/entries/${entry}.ts`), /npm install ccxt/);
});

t.test("readOrder: CCXT's parameters become a mode and a trigger", async (t) => {
  const cases = [
    [
      { postOnly: undefined, stopLoss: null },
      { mode: "limit", isReduceOnly: false, trigger: undefined },
    ],
    [{ timeInForce: "po" }, { mode: "postOnly" }],
    [{ timeInForce: "GTC", postOnly: true }, { mode: "postOnly" }],
    [
      { stopPrice: 3, triggerPrice: 3 },
      { mode: "limit", isReduceOnly: false, trigger: { kind: "stop", price: 3 } },
    ],
    [{ triggerPrice: 3, triggerDirection: "ascending" }, { trigger: { kind: "takeProfit" } }],
    [{ takeProfitPrice: "3" }, { isReduceOnly: true, trigger: { kind: "takeProfit" } }],
    [
      { stopLossPrice: 3, reduceOnly: false },
      { isReduceOnly: false, trigger: { kind: "stop" } },
    ],
  ];
  for (const [params, expected] of cases) t.hasStrict(order(params), expected, JSON.stringify(params));
  t.hasStrict(order({ slippage: 0.002 }, { type: "MARKET" }), { mode: "immediateOrCancel", price: undefined, slippagePpm: 2_000 });
});

t.test("readOrder: what could mean another order is refused", async (t) => {
  const cases = [
    [{ test: true }, {}, /no order parameter "test"/],
    [{ reduceonly: true }, {}, /"reduceOnly"/],
    [{ reduceOnly: "false" }, {}, /true or false/],
    [{ stopLossPrice: 1, takeProfitPrice: 3 }, {}, /only one of/],
    [{ stopPrice: 1, triggerPrice: 3 }, {}, /only one of/],
    [{ triggerPrice: 0 }, {}, /above 0/],
    [{ triggerPrice: 3, postOnly: true }, {}, /without a trigger price/],
    [{ timeInForce: "IOC", postOnly: true }, {}, /cannot combine/],
    [{ timeInForce: "GTD" }, {}, /GTC, IOC/],
    [{ slippage: 1 }, { type: "market" }, /fraction/],
    [{}, { type: "stop_market" }, /"limit" or "market"/],
    [{}, { side: "long" }, /"buy" or "sell"/],
    [{}, { price: undefined }, /needs a price/],
    ...[-1, Number.NaN, Number.POSITIVE_INFINITY, "1,5", undefined].map((amount) => [{}, { amount }, /`amount`/]),
  ];
  for (const [params, change, message] of cases) t.throws(() => order(params, change), message);
});

t.test("REASONS: every result code that an order or a cancel can get has a class", async (t) => {
  const first = MARKET_CODES.subaccountNotFound;
  const others = ["quoteTooOld", "quoteNumberAhead", "subaccountNotEmpty", "accountNotOpen", "balanceOverflow", "marketsHoldTooMuch"];
  const names = Object.keys(MARKET_CODES).filter((name) => MARKET_CODES[name] >= first && ![...others, "tooManyAgents"].includes(name));
  t.strictSame(new Set(names).difference(new Set(Object.values(REASONS).flat())), new Set());
});

t.test("CL23, OM9: the memory of orders has limits, and never forgets a pending one", async (t) => {
  const memory = new SentOrders();
  const termsOf = (id: number) => ({ account: { owner: "a", number: 0 }, isTrigger: false, id });
  const silent = { send: () => Promise.reject(new ClientError("", { type: "unfinished", mayHappenUntil: 300 })) };
  const send = (id: number) => memory.send(silent, { order: termsOf(id) });
  for (let id = 0; id < PENDING_MAX; id++) await send(-1 - id);
  for (let id = 0; id <= KNOWN_MAX; id++) memory.remember(termsOf(id));
  t.strictSame([memory.known(termsOf(0)), memory.known(termsOf(1))], [undefined, termsOf(1)]);
  const library = { DuplicateOrderId: RangeError, ExchangeNotAvailable: TypeError };
  t.type(libraryErrorOf(library, await send(-1).catch((error) => error)), library.DuplicateOrderId);
  t.type(libraryErrorOf(library, await send(0).catch((error) => error)), library.ExchangeNotAvailable);
});

t.test("BookStreams: a slow caller gets the latest book, a close ends the wait, and a failed stream starts again", async (t) => {
  const asset = { decimals: 0, grainDigits: 0 };
  const [drained, refusal] = [Promise.withResolvers<void>(), new Error("down")];
  const client = {
    read: async () => ({ height: 1, bids: [], asks: [] }),
    async *watch({ signal }) {
      for (const height of [2, 3]) yield { type: "depth", height, bids: [{ price: 5, size: height }], asks: [] };
      drained.resolve();
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
    },
  };
  const context = { client, market: () => Promise.reject(refusal) };
  const books = new BookStreams(context);
  const next = () => books.next("ETH/USD", 5);
  await t.rejects(next(), refusal);
  context.market = async () => ({ market: 1, base: asset, quote: asset, lot: 1, tickValue: 1 });
  t.equal((await next()).height, 1);
  await drained.promise;
  t.equal((await next()).height, 3);
  const waiting = next();
  books.close("ETH/USD");
  await t.rejects(waiting, { kind: "ExchangeClosedByUser" });
});

const SPANS_MS = { "1m": 60_000, "5m": 300_000, "15m": 900_000, "1h": 3_600_000, "4h": 14_400_000, "1d": 86_400_000 };

function candlesOf(trades: readonly { timeMs: number; price: number }[], stepMs: number): Row[] {
  return [...Map.groupBy(trades, ({ timeMs }) => timeMs - (timeMs % stepMs))].map(([startMs, own]) => {
    const prices = own.map(({ price }) => price);
    return { startMs, open: prices[0], high: Math.max(...prices), low: Math.min(...prices), close: prices.at(-1), size: own.length };
  });
}

t.test("readRows: equals the rows made directly from the trades, over several pages and gaps", async (t) => {
  const minutes = (max: number) => fc.integer({ min: 0, max }).map((count) => 60_000 * count + 7);
  const given = fc.record({
    gaps: fc.array(minutes(300), { minLength: 1, maxLength: 4 }),
    length: fc.constantFrom(1, 20, 2_500),
    timeframe: fc.constantFrom("1m", "5m", "30m", "4h"),
    sinceMs: fc.option(minutes(6_000), { nil: undefined }),
    count: fc.constantFrom(1, 7, 1_000),
    joined: fc.constantFrom([], ["4h", "15m", "5m"]),
  });
  const property = fc.property(given, async ({ gaps, length, timeframe, sinceMs, count, joined }) => {
    let timeMs = 2 * SPANS_MS["1d"];
    const trades = Array.from({ length }, (_, at) => {
      timeMs += gaps[at] ?? 60_000;
      return { timeMs, price: 1 + ((37 * at) % 101) };
    });
    const [untilMs, stepMs] = [timeMs + gaps[0], Number.parseInt(timeframe, 10) * SPANS_MS[`1${timeframe.at(-1)}`]];
    const traded = new Map(candlesOf(trades, stepMs).map((row) => [row.startMs, row]));
    const all: Row[] = [];
    for (let [startMs] = traded.keys(); startMs <= untilMs; startMs += stepMs) {
      const close = all.at(-1)?.close;
      all.push(traded.get(startMs) ?? { startMs, open: close, high: close, low: close, close, size: 0 });
    }
    const read = async (span, beforeMs, most) =>
      candlesOf(trades, SPANS_MS[span])
        .filter(({ startMs }) => startMs < beforeMs)
        .slice(-most);
    const expected = sinceMs === undefined ? all.slice(-count) : all.filter(({ startMs }) => startMs >= sinceMs).slice(0, count);
    return JSON.stringify(await readRows(read, { timeframe, sinceMs, untilMs, count }, joined)) === JSON.stringify(expected);
  });
  await t.resolves(fc.assert(property, { numRuns: 150 }));
});

t.test("CL49: an edit that may be public keeps its error, although the node claims that a trigger has moved", async (t) => {
  const lookup = { sent: { remember: () => undefined }, find: async () => ({ state: "open", terms: { market: 2 } }) };
  const after = (message) => findMovedTrigger({ lookup }, { market: 1 }, new ClientError(message, { reason: "triggerNotFound" }));
  t.match(await after("It failed."), { terms: { market: 2 } });
  await t.rejects(after(MAY_BE_PUBLIC), { message: MAY_BE_PUBLIC });
});
