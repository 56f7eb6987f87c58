/** The life of a series: listing, surfaces and marks, and expiry. A lot is 0.01 and a tick a cent, so 100 lots gain a dollar with each
 *  dollar of the price. */

import t from "tap";
import { violationsOf } from "../../margin/test/conservation.ts";
import { activeOf, BTC, DOLLAR, ETH, op, order, START_MS } from "../../margin/test/margin_fixture.ts";
import { options } from "../api.ts";
import { encodeSurfaces, encodeWords, SURFACE_POINTS } from "../wire/series.ts";
import { FAR_MS, listOp, NEAR_MS, OptionsFixture, optionsEventsOf, optionsOp } from "./options_fixture.ts";

const flat = (ppm) => SURFACE_POINTS.map(() => ppm);
const expiryOf = (fixture) => fixture.ask("expiries", {}).expiries[0];
const funded = (given = {}) => new OptionsFixture(given).open("alice", 10_000).open("bob", 10_000);
const reportOf = (fixture, forward, ppm = 600_000, more = {}) =>
  optionsOp("report", {
    timeMs: fixture.timeMs + 1,
    surfaces: encodeSurfaces([{ feed: 1, expiryMs: FAR_MS, forward, volatilities: flat(ppm) }]),
    ...more,
  });
const settledOf = (outcomes) => outcomes.flatMap(optionsEventsOf).flatMap(({ name, mark }) => (name === "seriesSettled" ? [mark] : []));

t.test("X29, X93, X95: series are listed, marked, traded and settled at the mean index, and leave nothing behind", async (t) => {
  const fixture = funded();
  const [future, call, put] = fixture.list({ expiryMs: NEAR_MS });
  fixture.addTwin();
  fixture.tradeIn(call, ["alice", "bob"], 2_000, 50);
  fixture.tradeIn(put, ["alice", "bob"], 5_000, 20);
  fixture.tradeIn(future, ["bob", "alice"], 200);
  fixture.must(["alice", order("buy", 100, 9_900, { market: future })]);
  fixture.until(NEAR_MS - 3_000);
  fixture.second({ [BTC]: 10_300 });
  t.match(expiryOf(fixture), { forward: 10_150, sampled: 4 }, "the forward blends the mean so far with what is expected");
  t.same(settledOf(fixture.until(NEAR_MS)), [10_150, 150, 0]);
  const gain = 20 * (1.5 - 0.5) - 50 * 0.2 - 2 * 1.5;
  t.match(fixture.portfolio("alice"), { cash: (10_000 + gain) * DOLLAR, positions: { length: 0 }, initial: 0 });
  const { tables } = activeOf(fixture.ledger, options);
  t.same([tables.series.count, tables.surfaces.count, tables.reports.count, violationsOf(fixture)], [0, 0, 0, []]);
  t.not(fixture.send("alice", order("buy", 100, 10_000, { market: future })), "ok");
});

t.test("X93: list refuses what is wrong, and adds only the series that are missing", async (t) => {
  const fixture = new OptionsFixture({ optionsLimits: { seriesMax: 7, expiriesMax: 2 } });
  const raw = (strikes) => optionsOp("list", { perpetual: BTC, expiryMs: FAR_MS, batchMs: 0, hasFuture: false, kinds: "both", strikes });
  const cases = [
    ["alice", listOp(), "notVenueKey"],
    ["venue", listOp({ perpetual: 1 }), "perpetualNotFound"],
    ["venue", listOp({ expiryMs: FAR_MS + 1 }), "badExpiry"],
    ["venue", listOp({ expiryMs: START_MS + 7_000 }), "badExpiry"],
    ["venue", listOp({ expiryMs: START_MS + 732 * 86_400_000 }), "badExpiry"],
    ["venue", listOp({ hasFuture: false, strikes: [] }), "badStrikes"],
    ["venue", listOp({ strikes: [0] }), "badStrikes"],
    ["venue", listOp({ strikes: [2 ** 29] }), "badStrikes"],
    ["venue", listOp({ strikes: [100_001] }), "badStrikes"],
    ["venue", raw(encodeWords([2, 1])), "badStrikes"],
    ["venue", raw(Uint8Array.of(1, 0, 0, 0, 1)), "badStrikes"],
    ["venue", listOp(), "ok"],
    ["venue", listOp(), "seriesExists"],
    ["venue", listOp({ strikes: [10_000, 11_000] }), "ok"],
    ["venue", listOp({ perpetual: ETH }), "noRoom"],
    ["venue", listOp({ perpetual: ETH, strikes: [] }), "ok"],
    ["venue", listOp({ expiryMs: NEAR_MS, strikes: [] }), "noRoom"],
  ] as const;
  t.same(
    cases.map(([sender, operation]) => fixture.send(sender, operation)),
    cases.map((each) => each[2]),
  );
  const kinds = fixture.ask("chain", { perpetual: BTC, expiryMs: 0 }).series.map(({ kind, strike }) => `${kind} ${strike}`);
  t.same(kinds, ["future 0", "call 10000", "put 10000", "call 11000", "put 11000"]);
});

t.test("X33, X34: marks are Black 1976 on the median surface, which one reporter cannot move", async (t) => {
  const fixture = funded({ revision: 0 });
  const [future, call, put] = fixture.list();
  const marks = () => [future, call, put].map((market) => fixture.series(market).mark);
  // At the money the price is F · (2 N(σ√T / 2) − 1), and N(0.15) is 0.559618.
  t.same(marks(), [10_000, 1_192, 1_192]);
  fixture.surface = { basis: 200, volatilities: flat(600_000) };
  fixture.report();
  fixture.must(["reporter 1", reportOf(fixture, 19_000, 9_000_000)]);
  fixture.run([], 1_000);
  t.same(marks(), [10_200, 1_307, 1_107]);
  const refused = [
    ["alice", reportOf(fixture, 10_000)],
    ["reporter 1", reportOf(fixture, 0)],
    ["reporter 1", reportOf(fixture, 10_000, 9_999)],
    ["reporter 1", reportOf(fixture, 10_000, 600_000, { timeMs: fixture.timeMs + 6_000 })],
    ["reporter 1", reportOf(fixture, 10_000, 600_000, { timeMs: fixture.timeMs - 2_000 })],
  ] as const;
  t.same(fixture.run(refused).codes, ["notReporter", "badSurfaces", "badSurfaces", "reportTime", "notNewer"]);
});

t.test("X94: without a surface the forward follows the index, orders only reduce, and holders cannot withdraw", async (t) => {
  const fixture = funded();
  fixture.surface = { basis: 100, volatilities: flat(600_000) };
  const [future, call] = fixture.list();
  fixture.tradeIn(call, ["alice", "bob"], 100);
  fixture.surface = undefined;
  fixture.until(fixture.timeMs + 6_000);
  fixture.second({ [BTC]: 10_500 });
  t.same([expiryOf(fixture).status, fixture.series(future).mark], ["stale", 10_605]);
  const price = fixture.series(call).mark;
  const tries = [order("buy", 100, price, { market: call }), order("sell", 100, price, { market: call }), op("withdraw", { grains: 1 })];
  t.same(fixture.run(tries.map((each) => ["alice", each])).codes, ["marketClosed", "ok", "indexNotValid"]);
  fixture.surface = { basis: 10_501, volatilities: flat(600_000) };
  fixture.second();
  t.equal(expiryOf(fixture).status, "stale", "a forward above twice the index does not count");
});

t.test("X42, X94: series have the grace after a gap, also where their perpetual has no open interest", async (t) => {
  const fixture = funded();
  const [future] = fixture.list({ strikes: [] });
  fixture.tradeIn(future, ["alice", "bob"], 100);
  fixture.run([], 31_000);
  fixture.second({ [BTC]: 9_100 });
  t.same([expiryOf(fixture).status, fixture.series(future).mark], ["grace", 10_000]);
});

t.test("X95: without an index at the expiry, sampling goes on afterwards", async (t) => {
  const fixture = funded();
  const [future] = fixture.list({ expiryMs: NEAR_MS, strikes: [] });
  fixture.tradeIn(future, ["alice", "bob"], 100);
  fixture.prices[BTC] = 0;
  t.same(settledOf(fixture.until(NEAR_MS + 3_000)), []);
  t.match(expiryOf(fixture), { status: "stale", sampled: 0 });
  t.same(settledOf([fixture.second({ [BTC]: 10_200 })]), [10_200]);
  t.same([fixture.portfolio("alice").cash, violationsOf(fixture)], [10_002 * DOLLAR, []]);
});

t.test("X95: settlement spreads over blocks, across a snapshot, and no equity changes meanwhile", async (t) => {
  const fixture = funded({ optionsLimits: { settledMax: 1 } }).open("carol", 10_000);
  const [call] = fixture.list({ expiryMs: NEAR_MS, hasFuture: false, kinds: "calls", strikes: [9_000] });
  fixture.tradeIn(call, ["alice", "bob"], 300);
  fixture.tradeIn(call, ["carol", "bob"], 100);
  fixture.prices[BTC] = 10_400;
  fixture.until(NEAR_MS);
  fixture.addTwin();
  const equities = () => [
    ...["alice", "bob", "carol"].map((name) => fixture.portfolio(name).equity / DOLLAR),
    fixture.contract().fund.equity,
  ];
  t.same([fixture.series(call).openInterest, equities()], [400, [10_012, 9_984, 10_004, 0]]);
  t.same(settledOf([fixture.run(), fixture.run(), fixture.run()]), [1_400]);
  t.same([equities(), violationsOf(fixture)], [[10_012, 9_984, 10_004, 0], []]);
});

t.test("X93: the venue settles an expiry early, the guardian only an empty one, and a perpetual outlives its series", async (t) => {
  const fixture = funded();
  const [, call] = fixture.list();
  fixture.list({ perpetual: ETH });
  fixture.tradeIn(call, ["alice", "bob"], 100);
  const settle = (perpetual) => optionsOp("settleExpiry", { perpetual, expiryMs: FAR_MS });
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "cancelsOnly" }]);
  t.not(fixture.send("venue", op("settleContract", { market: BTC })), "ok");
  const { codes } = fixture.run([
    ["guardian", settle(BTC)],
    ["guardian", settle(ETH)],
    ["venue", settle(BTC)],
    ["venue", settle(BTC)],
  ]);
  t.same(codes, ["notApproved", "ok", "ok", "expiryNotFound"]);
  t.same(settledOf([fixture.run()]), [10_000, 1_192, 1_192, 10_000, 1_192, 1_192]);
  t.same([fixture.send("venue", op("settleContract", { market: BTC })), fixture.portfolio("alice").cash], ["ok", 10_000 * DOLLAR]);
});

t.test("X101: series leave the last market numbers to perpetuals and spot markets", async (t) => {
  const fixture = new OptionsFixture({ optionsLimits: { marketNumberMax: 5 } });
  t.same([fixture.send("venue", listOp()), fixture.send("venue", listOp({ hasFuture: false }))], ["noRoom", "ok"]);
  t.equal(fixture.send("venue", { type: "marketOpen", market: 6, base: 2, quote: 1, lot: 100, tickValue: 1 }), "ok");
});
