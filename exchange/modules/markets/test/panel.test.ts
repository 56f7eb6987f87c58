/** The logic of the market page: what it says about an order, and which candles it keeps. */

import t from "tap";
import { CATALOG } from "../../../../test/client/dashboard/catalog.ts";
import { countToAsk, mergeCandles } from "../panel/candle_window.ts";
import { percentText, priceIn, signed, smallFundsIn } from "../panel/numbers.ts";
import { estimateOf, outcomeText } from "../panel/order_words.ts";

const [market] = CATALOG.markets;
const level = (price: number, size: number) => ({ price, size, orders: 1 });
const book = { bids: [level(9_900, 1_000)], asks: [level(10_000, 1_000), level(10_050, 1_000), level(12_000, 9_000)] };
const estimate = (draft: object) => estimateOf(market, { side: "buy", mode: "market", size: "2", price: "", ...draft }, { book });
const rowsOf = (draft: object): string[] => estimate(draft).rows.map((row) => row.join(" "));

t.test("estimateOf: the cost and the fee of an order, before it is sent", async (t) => {
  t.strictSame(rowsOf({}), [
    "Worst price 101.00 USD",
    "Average price 100.25 USD",
    "Value 200.50 USD",
    "Taker fee 0.10 USD",
    "You pay 200.60 USD",
  ]);
  t.strictSame(estimate({}).order, { side: "buy", mode: "immediateOrCancel", price: 10_100, size: 2_000 }, "signed as it is shown");
  t.equal(rowsOf({ side: "sell", size: "1" }).at(-1), "You receive 98.95 USD");
  t.strictSame(rowsOf({ mode: "limit", price: "50" }), ["Value 100.00 USD", "Maker rebate 0.01 USD", "Reserved 100.05 USD"]);
  t.match(rowsOf({ mode: "limit", price: "100" }), { 0: "Fills now 1.000 ETH", 5: "Reserved 200.10 USD" });
  t.strictSame(estimate({ size: " " }), { order: undefined, rows: [], warning: undefined }, "an empty form is no mistake");
});

t.test("estimateOf: says why an order cannot be sent, or would not trade as typed", async (t) => {
  const cases = [
    [{ size: "0.001" }, false, /minimum in ETH\/USD is 10 USD.* at least 0\.100 ETH/],
    [{ size: "1,5" }, false, /^The size must be a decimal number/],
    [{ mode: "limit", price: "99.431" }, false, /the nearest are 99\.43 and 99\.44/],
    [{ size: "3" }, true, /only a part/],
    [{ mode: "fillOrKill", price: "100" }, true, /cannot fill/],
    [{ mode: "postOnly", price: "100" }, true, /would trade at once/],
  ] as const;
  for (const [draft, canBeSent, warning] of cases) {
    t.match(estimate(draft).warning, warning);
    t.equal(estimate(draft).order !== undefined, canBeSent);
  }
  t.strictSame(rowsOf({ mode: "fillOrKill", price: "100" }), [], "an order that would be cancelled has no cost");
  for (const draft of [{}, { mode: "limit", price: "100" }, { mode: "postOnly", price: "99" }]) t.equal(estimate(draft).warning, undefined);
});

t.test("outcomeText: what was filled, and what became of the rest", async (t) => {
  t.equal(outcomeText(market, { filledSize: 2_000, openSize: 0, averagePrice: 9_943 }), "Filled 2.000 ETH at 99.43 USD.");
  t.equal(outcomeText(market, { filledSize: 0, openSize: 5 }), "The order is open in the book.");
  const partial = { filledSize: 1, openSize: 5, averagePrice: 9_943, why: "cancelled" };
  t.equal(outcomeText(market, partial), "Filled 0.001 ETH at 99.43 USD. The remainder was cancelled.");
});

t.test("mergeCandles: the newest candle is always there, in ascending order, and their number is bounded", async (t) => {
  const candle = (second: number, close = 0) => ({ startMs: 1_000 * second, close });
  t.strictSame(mergeCandles([candle(1), candle(2)], [candle(2, 7), candle(3), candle(3), candle(1)]), [candle(1), candle(2, 7), candle(3)]);
  t.strictSame(mergeCandles([candle(1)], []), [candle(1)]);
  let known = [];
  let countMax = 0;
  for (let second = 0; second < 3_000; second++) {
    known = mergeCandles(known, [candle(second)]);
    countMax = Math.max(countMax, known.length);
  }
  t.strictSame([known.at(-1), countMax], [candle(2_999), 1_200]);
  t.strictSame(
    [undefined, 1_000, 60_000, 1e9].map((elapsedMs) => countToAsk("1s", elapsedMs)),
    [600, 11, 70, 600],
  );
});

t.test("numbers: no negative zero, and no more digits than a trader reads", async (t) => {
  t.strictSame(
    [-0.00001, -0.0125, 12].map((share) => signed(percentText(share, 2))),
    ["0.00%", "-1.25%", "+1,200.00%"],
  );
  t.strictSame(
    ["-0.000043", "0.004", "0", "1.854574"].map((amount) => smallFundsIn(market.quote, amount)),
    ["-<0.01", "<0.01", "0.00", "1.85"],
  );
  t.equal(priceIn({ tickSize: "0.5" }, "59968.155"), "59,968.2");
});
