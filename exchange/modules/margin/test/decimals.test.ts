/** The conversions between a user's decimals and the module's whole numbers, without a chain. */

import t from "tap";
import { fail, unanswered } from "../../../../client/modules/failures.ts";
import { decodeMarketOperation, encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { catalogOf, findMarket, formatPrice, parseSize } from "../../../client/catalog.ts";
import { withExpiredSeries } from "../../../client/markets/expired_series.ts";
import { triggerOf } from "../client/terms.ts";
import { listingOf, termsOf } from "../client/venue.ts";
import { bandNameOf, readRisk } from "../client/views.ts";
import { describeNotices } from "../commands/text.ts";

const issuer = "11".repeat(32);
const listed = (market: number, feed?: string) => ({
  market,
  base: 1,
  quote: 1,
  lot: 5,
  tickValue: 2_500,
  state: "open",
  orderValueMin: 10_000_000,
  contract: feed && { feed, sizeDecimals: 3, takerPpm: 450, makerPpm: -10 },
});
const catalog = catalogOf(
  { feeAsset: 1, assets: [{ asset: 1, symbol: "USD", decimals: 6, issuer }] },
  {
    markets: [listed(1), listed(2, "BTC/USD"), listed(3, "BTC/EUR")],
    assets: [{ asset: 1, grainDigits: 0, unit: 1_000_000 }],
    feeLevels: [],
  },
);
const market = findMarket(catalog, "btc-perp");
const { quote } = market;

t.test("catalogOf: the oldest contract on an underlying has the plain symbol, and a settled one counts lots", async (t) => {
  const shown = catalog.markets.map(({ symbol, lotSize, base }) => `${symbol} ${lotSize} ${base.symbol}`);
  t.same(shown, ["market 1 1 lots", "BTC-PERP 0.005 BTC", "BTC-PERP#3 0.005 BTC"]);
  t.same([market.market, findMarket(catalog, "BTC-PERP#2").market, findMarket(catalog, "btc-perp#3").market], [2, 2, 3]);
  t.same([formatPrice(market, 100_001), parseSize(market, "1")], ["50000.5", 200]);
});

t.test("X70: the reduce-only option is encoded, and an order without it decodes as before", async (t) => {
  const order = { type: "place", subaccount: 1, market: 2, side: "sell", mode: "postOnly", price: 3, size: 4, tillMs: 0, id: 5 };
  const again = (given: object) => decodeMarketOperation(encodeMarketOperation(given));
  t.strictSame(again({ ...order, isReduceOnly: true }), { ...order, isReduceOnly: true });
  t.strictSame(again({ ...order, isReduceOnly: false }), order);
});

t.test("X70: triggerOf closes the position by default, and refuses a price that the mark has reached", async (t) => {
  const of = (position: number, terms: object) => triggerOf(market, { kind: "stop", ...terms }, { position, mark: 100_000 });
  t.hasStrict(of(7, { triggerPrice: "40000" }), { side: "sell", size: 7, triggerPrice: 80_000, limit: 76_000, isReduceOnly: true });
  t.hasStrict(of(-7, { kind: "takeProfit", triggerPrice: "40000" }), { side: "buy", size: 7, limit: 84_000 });
  t.hasStrict(of(0, { side: "buy", size: "1", triggerPrice: "60000", reduceOnly: false }), { size: 200, isReduceOnly: false });
  for (const [position, terms, message] of [
    [7, { triggerPrice: "50000" }, /stop that sells must be below the mark, 50000\.0/],
    [-7, { triggerPrice: "40000" }, /stop that buys must be above/],
    [7, { kind: "takeProfit", triggerPrice: "40000" }, /take-profit order that sells must be above/],
    [0, { triggerPrice: "40000" }, /no position in BTC-PERP/],
    [7, { triggerPrice: "40000.1" }, /^the trigger price 40000\.1 is not a multiple/],
    [7, { triggerPrice: "40000", limit: "0" }, /^the limit must be at least/],
    [7, { triggerPrice: "40000", kind: "limit" }, /^the kind/],
  ])
    t.throws(() => of(position, terms), { name: "InputError", message });
});

t.test("X29: a listing that the chain would refuse after its delay is refused at once, by the name of its field", async (t) => {
  const feed = { feed: 4, decimals: 2, price: "50000.00", jumpLimit: "5%" };
  const steps = (tick: string, lot: string) => listingOf({ tick, lot }, { quote, feed });
  t.strictSame(steps("0.50", "0.0050"), { feed: 4, asset: 1, lot: 5, sizeDecimals: 3, tick: 50 });
  for (const [tick, lot, message] of [
    ["0.001", "1", /^the tick 0\.001 is not a multiple of 0\.01/],
    ["0.01", "0.00001", /^tick times lot must be a multiple of 0\.000001 USD/],
    ["1000000", "1", /^the tick must divide the index/],
    ["1", "100", /^the lot must be worth less than/],
    ["1", "0", /^the lot must be at least/],
  ])
    t.throws(() => steps(tick, lot), { message });
  const before = { initialPpm: 100_000, capUnits: 5, takerPpm: 450, makerPpm: 0, rebatePpm: 20 };
  const terms = (change: object) => termsOf(change, { before, quote, feed, others: [{ asset: 1, capUnits: 10 ** 9 }] });
  t.strictSame(terms({ cap: "7" }), { ...before, capUnits: 7 }, "what is left out stays");
  t.hasStrict(terms({ makerFee: "0.02%" }), { makerPpm: 200, rebatePpm: 0 });
  for (const [change, message] of [
    [{ initialRate: "4%" }, /^the initial rate must be from 5% to 50%/],
    [{ initialRate: "0.1" }, /^the initial rate must be a percentage/],
    [{ takerFee: "2%" }, /^the taker fee must be at most 1%/],
    [{ takerFee: "0.001%" }, /^the maker's rebate must be at most/],
    [{ cap: "0.5" }, /^The cap must be a multiple of 1 USD/],
    [{ cap: "200000000" }, /^the cap must be at most 125899906 USD/],
  ])
    t.throws(() => terms(change), { message });
});

t.test("readRisk: adds up the pages, keeps the least healthy accounts, and gives up on pages that do not end", async (t) => {
  const account = (subaccount: number, equity: number) => ({
    owner: issuer,
    subaccount,
    asset: 1,
    equity,
    maintenance: 100,
    value: 9,
    distancePpm: -5,
  });
  const page = (next: number, ...accounts: object[]) => ({ next, accounts, bands: [{ accounts: 2, value: 1_500_000 }] });
  const pages = { 0: page(8, account(1, 90), account(2, 300)), 8: page(0, account(3, 50), account(4, 95)) };
  const { bands, accounts } = await readRisk({ catalog, asset: 1, count: 2 }, async (from) => pages[from]);
  t.same(bands[0], { upTo: "0%", accounts: 4, value: "3" });
  t.same(
    [0, 1, 6].map((at) => bandNameOf(bands, at)),
    ["being liquidated", "0% to 1%", "over 20%"],
  );
  t.same(
    accounts.map(({ subaccount, health }) => [subaccount, health]),
    [
      [3, "0.50"],
      [1, "0.90"],
    ],
  );
  t.equal(await readRisk({ catalog, asset: 1, count: 2 }, async () => pages[0]), undefined);
});

t.test("describeNotices: an order that liquidates is not shown as a trade", async (t) => {
  const trade = { height: 9, timeMs: 0, side: "sell", size: "0.1", symbol: "BTC-PERP", price: "5" };
  t.same(
    describeNotices([
      { ...trade, type: "liquidating" },
      { ...trade, type: "deleveraged" },
    ]).split("\n"),
    [
      "9  1970-01-01T00:00:00Z  liquidation: an order to sell 0.1 BTC-PERP, limit 5",
      "9  1970-01-01T00:00:00Z  deleveraged: sold 0.1 BTC-PERP at 5",
    ],
  );
});

t.test("CL51: a settled market counts in lots only if no node has its event, and not if none could be asked", async (t) => {
  const catalog = { markets: [{ market: 1, isContract: true, base: {}, quote: {} }] };
  function nameAfter(failure) {
    const options = { events: { seriesSettled: async () => failure } };
    return withExpiredSeries({ read: async () => ({ executedHeight: 5 }), use: () => ({ options }) }, catalog, [7]);
  }
  const noHistory = unanswered({ type: "refused", httpStatus: 404, code: "notFound", message: "", advice: "" });
  for (const failure of [noHistory, fail("moduleInactive")]) t.equal((await nameAfter(failure)).markets[1].symbol, "market 7");
  await t.rejects(nameAfter(unanswered({ type: "deadline", deadlineMs: 5 })), { reason: "unanswered" });
});
