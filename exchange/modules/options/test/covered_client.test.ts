/** Covered series through the SDK and the commands' texts, against a node in this process. The index is 100, and the ceiling 150. */

import t, { type Test } from "tap";
import { blackPrice, options } from "../../../../client/index.ts";
import { FAST, openVenue } from "../../../test/integrations/ccxt/local_venue.ts";
import { BTC, op, REPORTERS, START_PRICE } from "../../margin/test/margin_fixture.ts";
import { describeChains, describeCover, describeExpiries, describePortfolio } from "../commands/text.ts";
import { encodeStrikes, encodeSurfaces, SURFACE_POINTS } from "../wire/series.ts";
import { FAR_MS, optionsOp } from "./options_fixture.ts";

const OPEN = { sealed: false, ...FAST };
const OPTIONS_SUBACCOUNT = 1_001;

/** Lists an expiry and has it marked. */
function list(fixture, expiryMs: number, ceiling: number): void {
  const terms = { perpetual: BTC, expiryMs, batchMs: 0, hasFuture: true, kinds: "both" };
  fixture.must(["venue", optionsOp("listWithCeiling", { ...terms, strikes: encodeStrikes([9_000, 10_000]), ceiling })]);
  const surfaces = encodeSurfaces([{ feed: 1, expiryMs, forward: START_PRICE, volatilities: SURFACE_POINTS.map(() => 600_000) }]);
  fixture.must(...REPORTERS.map((reporter) => [reporter, optionsOp("report", { timeMs: fixture.timeMs + 1, surfaces })]));
  fixture.second();
}

async function openSeries(t: Test) {
  const { fixture, clientOf } = openVenue(t, { revision: 3, version: 3, margin: "segregated" });
  list(fixture, FAR_MS, 15_000);
  const [maker, trader] = [1, 2].map((index) => clientOf(index).use(options));
  await maker.margin.deposit({ amount: "50000", for: "options", ...FAST });
  const [chain] = await maker.options.chain();
  return { fixture, maker, trader, chain };
}

t.test("X443, X444: the chain shows the ceiling, and Greeks and implied volatilities count it", async (t) => {
  const { maker, chain } = await openSeries(t);
  const { call } = chain.strikes[1];
  t.hasStrict([chain, call, chain.future], [{ ceiling: "150.00" }, { ceiling: "150.00" }, { mark: "98.51" }]);
  t.match(describeChains([chain]), /forward 100\.00 USD, ceiling 150\.00 USD/);
  t.match(describeExpiries([chain]), /ceiling\n.*150\.00/);
  const callAt = (strike, forward) => blackPrice({ kind: "call", forward, strike, volatility: 0.6, years: 0.25 });
  const slopeOf = (priceAt) => (priceAt(100.01) - priceAt(99.99)) / 0.02;
  t.ok(Math.abs(call.greeks.delta - slopeOf((forward) => callAt(100, forward) - callAt(150, forward))) < 1e-4);
  t.ok(Math.abs(chain.future.greeks.delta - slopeOf((forward) => forward - callAt(150, forward))) < 1e-4);
  await maker.options.sell({ market: call.symbol, size: "2", price: call.mark, ...OPEN });
  t.ok(Math.abs(Number.parseFloat((await maker.options.series(call.symbol)).askVolatility) - 60) < 0.1);
  await t.rejects(maker.options.list({ underlying: "BTC", expiry: FAR_MS, strikes: ["150"], ceiling: "150" }), /below the ceiling/);
});

t.test("X440: orders go to the subaccount for options, previews give their cover, and refusals say what to do", async (t) => {
  const { maker, trader, chain } = await openSeries(t);
  const [low, high] = chain.strikes.map(({ put }) => put.symbol);
  await maker.options.buy({ market: low, size: "20", price: "6", ...OPEN });
  await maker.options.sell({ market: low, size: "20", price: "7", ...OPEN });
  await maker.options.buy({ market: high, size: "20", price: "12", ...OPEN });
  const sale = { market: high, size: "10", price: "12" };
  await trader.margin.deposit({ amount: "5000", ...FAST });
  await t.rejects(trader.options.sell({ ...sale, ...OPEN }), /deposit 1000 --for options/);
  await trader.margin.deposit({ amount: "100", for: "options", ...FAST });
  const naked = await trader.options.preview({ ...sale, side: "sell" });
  t.hasStrict(naked, { subaccount: OPTIONS_SUBACCOUNT, ceiling: "150.00", coverNeeded: "890", available: "100", isCovered: false });
  t.match(describeCover(naked), /cover needed +890 USD[\s\S]*not covered/);
  await t.rejects(trader.options.sell({ ...sale, ...OPEN }), /its cash must cover the worst payoff/);
  await trader.options.buy({ market: low, size: "10", price: "7", ...OPEN });
  const hedged = await trader.options.preview({ ...sale, side: "sell" });
  t.hasStrict(hedged, { coverNeeded: "-10", isCovered: true }, "a premium of 120, a spread of 100, and the position's 10");
  t.hasStrict(await trader.options.sell({ ...sale, ...OPEN }), { status: "filled" });
  const portfolio = await trader.options.portfolio();
  t.hasStrict(portfolio, { subaccount: OPTIONS_SUBACCOUNT, cover: "49", maintenanceMargin: "0", positions: [{ ceiling: "150.00" }] });
  t.match(describePortfolio(portfolio), /cash at the worst settlement +49 USD/);
  await t.rejects(trader.options.close({ market: low, price: "6", ...OPEN }), /Close those first, or deposit at least 791 USD/);
  await maker.options.cancel(FAST);
  t.equal((await maker.options.series(low)).bid, undefined, "a cancel of all orders finds the same subaccount");
  t.hasStrict(await maker.options.openVault({ underlying: "BTC", amount: "500", ...FAST }), { vault: 1 });
});

t.test("X461: the list of orders, a cancel of all and the dead man's switch include covered series", async (t) => {
  const { fixture, maker, chain } = await openSeries(t);
  const bid = () => maker.options.buy({ market: chain.future.symbol, size: "1", price: "95", ...OPEN });
  const bestBid = async () => (await maker.options.series(chain.future.symbol)).bid;
  await maker.margin.deposit({ amount: "1000", ...FAST });
  await bid();
  t.match(await maker.margin.orders(), [{ symbol: chain.future.symbol, subaccount: OPTIONS_SUBACCOUNT }]);
  await maker.margin.cancel(FAST);
  t.equal(await bestBid(), undefined, "cancel");
  await bid();
  await maker.margin.cancelAfter({ timeMs: fixture.timeMs + 5_000, ...FAST });
  for (let second = 0; second < 7; second++) fixture.second();
  t.equal(await bestBid(), undefined, "cancelAfter");
  await maker.margin.buy({ market: "BTC-PERP", size: "1", price: "95", ...OPEN });
  await maker.options.cancel(FAST);
  t.same(await maker.margin.orders(), [], "as under portfolio margin, that of options includes perpetuals");
});

t.test("X446: after a switch, earlier series stay in subaccount 1, and covered ones ask for a deposit of their own", async (t) => {
  const { fixture, clientOf } = openVenue(t, { revision: 3, version: 3 });
  list(fixture, FAR_MS, 0);
  const before = clientOf(1).use(options);
  await before.margin.deposit({ amount: "5000", for: "options", ...FAST });
  const [{ future: earlier }] = await before.options.chain();
  const bid = { size: "1", price: "95", ...OPEN };
  await before.options.buy({ market: earlier.symbol, ...bid });
  await t.rejects(before.options.preview({ market: earlier.symbol, side: "buy", size: "1" }), /has portfolio margin/);
  fixture.must(["venue", op("segregateMargin", { lastDayMs: FAR_MS })]);
  list(fixture, FAR_MS + 86_400_000, 15_000);
  const { options: series, margin } = clientOf(1).use(options);
  const [, { future: covered }] = await series.chain();
  await t.rejects(series.buy({ market: covered.symbol, ...bid }), /perp deposit 1000 --subaccount 1001/);
  await margin.deposit({ amount: "400", subaccount: OPTIONS_SUBACCOUNT, ...FAST });
  for (const { symbol } of [earlier, covered]) t.hasStrict(await series.buy({ market: symbol, ...bid }), { status: "open" });
  await series.buy({ market: covered.symbol, ...bid, id: 7 });
  await t.resolves(series.cancel({ id: 7, ...FAST }), "an id is found in either subaccount");
  await series.cancel(FAST);
  t.same(
    (await series.chain()).map(({ future }) => future.bid),
    [undefined, undefined],
  );
});
