/** The life of a series: listing, surfaces and marks, and expiry. A lot is 0.01 and a tick a cent, so 100 lots gain a dollar with each
 *  dollar of the price. */

import t from "tap";
import { violationsOf } from "../../margin/test/conservation.ts";
import { activeOf, BTC, DOLLAR, ETH, op, order, START_MS } from "../../margin/test/margin_world.ts";
import { options } from "../api.ts";
import { encodeSurfaces, encodeWords, SURFACE_POINTS } from "../wire/series.ts";
import { FAR_MS, listOp, NEAR_MS, OptionsWorld, optionsEventsOf, optionsOp } from "./options_world.ts";

const flat = (ppm) => SURFACE_POINTS.map(() => ppm);
const expiryOf = (world) => world.ask("expiries", {}).expiries[0];
const funded = (given = {}) => new OptionsWorld(given).open("alice", 10_000).open("bob", 10_000);
const reportOf = (world, forward, ppm = 600_000, more = {}) =>
  optionsOp("report", {
    timeMs: world.timeMs + 1,
    surfaces: encodeSurfaces([{ feed: 1, expiryMs: FAR_MS, forward, volatilities: flat(ppm) }]),
    ...more,
  });
const settledOf = (outcomes) => outcomes.flatMap(optionsEventsOf).flatMap(({ name, mark }) => (name === "seriesSettled" ? [mark] : []));

t.test("X29, X93, X95: series are listed, marked, traded and settled at the mean index, and leave nothing behind", async (t) => {
  const world = funded();
  const [future, call, put] = world.list({ expiryMs: NEAR_MS });
  world.addTwin();
  world.tradeIn(call, ["alice", "bob"], 2_000, 50);
  world.tradeIn(put, ["alice", "bob"], 5_000, 20);
  world.tradeIn(future, ["bob", "alice"], 200);
  world.must(["alice", order("buy", 100, 9_900, { market: future })]);
  world.until(NEAR_MS - 3_000);
  world.second({ [BTC]: 10_300 });
  t.match(expiryOf(world), { forward: 10_150, sampled: 4 }, "the forward blends the mean so far with what is expected");
  t.same(settledOf(world.until(NEAR_MS)), [10_150, 150, 0]);
  const gain = 20 * (1.5 - 0.5) - 50 * 0.2 - 2 * 1.5;
  t.match(world.portfolio("alice"), { cash: (10_000 + gain) * DOLLAR, positions: { length: 0 }, initial: 0 });
  const { tables } = activeOf(world.ledger, options);
  t.same([tables.series.count, tables.surfaces.count, tables.reports.count, violationsOf(world)], [0, 0, 0, []]);
  t.not(world.send("alice", order("buy", 100, 10_000, { market: future })), "ok");
});

t.test("X93: list refuses what is wrong, and adds only the series that are missing", async (t) => {
  const world = new OptionsWorld({ optionsLimits: { seriesMax: 7, expiriesMax: 2 } });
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
    cases.map(([sender, operation]) => world.send(sender, operation)),
    cases.map((each) => each[2]),
  );
  const kinds = world.ask("chain", { perpetual: BTC, expiryMs: 0 }).series.map(({ kind, strike }) => `${kind} ${strike}`);
  t.same(kinds, ["future 0", "call 10000", "put 10000", "call 11000", "put 11000"]);
});

t.test("X33, X34: marks are Black 1976 on the median surface, which one reporter cannot move", async (t) => {
  const world = funded();
  const [future, call, put] = world.list();
  const marks = () => [future, call, put].map((market) => world.series(market).mark);
  // At the money the price is F · (2 N(σ√T / 2) − 1), and N(0.15) is 0.559618.
  t.same(marks(), [10_000, 1_192, 1_192]);
  world.surface = { basis: 200, volatilities: flat(600_000) };
  world.report();
  world.must(["reporter 1", reportOf(world, 19_000, 9_000_000)]);
  world.run([], 1_000);
  t.same(marks(), [10_200, 1_307, 1_107]);
  const refused = [
    ["alice", reportOf(world, 10_000)],
    ["reporter 1", reportOf(world, 0)],
    ["reporter 1", reportOf(world, 10_000, 9_999)],
    ["reporter 1", reportOf(world, 10_000, 600_000, { timeMs: world.timeMs + 6_000 })],
    ["reporter 1", reportOf(world, 10_000, 600_000, { timeMs: world.timeMs - 2_000 })],
  ] as const;
  t.same(world.run(refused).codes, ["notReporter", "badSurfaces", "badSurfaces", "reportTime", "notNewer"]);
});

t.test("X94: without a surface the forward follows the index, orders only reduce, and holders cannot withdraw", async (t) => {
  const world = funded();
  world.surface = { basis: 100, volatilities: flat(600_000) };
  const [future, call] = world.list();
  world.tradeIn(call, ["alice", "bob"], 100);
  world.surface = undefined;
  world.until(world.timeMs + 6_000);
  world.second({ [BTC]: 10_500 });
  t.same([expiryOf(world).status, world.series(future).mark], ["stale", 10_605]);
  const price = world.series(call).mark;
  const tries = [order("buy", 100, price, { market: call }), order("sell", 100, price, { market: call }), op("withdraw", { grains: 1 })];
  t.same(world.run(tries.map((each) => ["alice", each])).codes, ["marketClosed", "ok", "indexNotValid"]);
  world.surface = { basis: 10_501, volatilities: flat(600_000) };
  world.second();
  t.equal(expiryOf(world).status, "stale", "a forward above twice the index does not count");
});

t.test("X42, X94: series have the grace after a gap, also where their perpetual has no open interest", async (t) => {
  const world = funded();
  const [future] = world.list({ strikes: [] });
  world.tradeIn(future, ["alice", "bob"], 100);
  world.run([], 31_000);
  world.second({ [BTC]: 9_100 });
  t.same([expiryOf(world).status, world.series(future).mark], ["grace", 10_000]);
});

t.test("X95: without an index at the expiry, sampling goes on afterwards", async (t) => {
  const world = funded();
  const [future] = world.list({ expiryMs: NEAR_MS, strikes: [] });
  world.tradeIn(future, ["alice", "bob"], 100);
  world.prices[BTC] = 0;
  t.same(settledOf(world.until(NEAR_MS + 3_000)), []);
  t.match(expiryOf(world), { status: "stale", sampled: 0 });
  t.same(settledOf([world.second({ [BTC]: 10_200 })]), [10_200]);
  t.same([world.portfolio("alice").cash, violationsOf(world)], [10_002 * DOLLAR, []]);
});

t.test("X95: settlement spreads over blocks, across a snapshot, and no equity changes meanwhile", async (t) => {
  const world = funded({ optionsLimits: { settledMax: 1 } }).open("carol", 10_000);
  const [call] = world.list({ expiryMs: NEAR_MS, hasFuture: false, kinds: "calls", strikes: [9_000] });
  world.tradeIn(call, ["alice", "bob"], 300);
  world.tradeIn(call, ["carol", "bob"], 100);
  world.prices[BTC] = 10_400;
  world.until(NEAR_MS);
  world.addTwin();
  const equities = () => [...["alice", "bob", "carol"].map((name) => world.portfolio(name).equity / DOLLAR), world.contract().fund.equity];
  t.same([world.series(call).openInterest, equities()], [400, [10_012, 9_984, 10_004, 0]]);
  t.same(settledOf([world.run(), world.run(), world.run()]), [1_400]);
  t.same([equities(), violationsOf(world)], [[10_012, 9_984, 10_004, 0], []]);
});

t.test("X93: the venue settles an expiry early, the guardian only an empty one, and a perpetual outlives its series", async (t) => {
  const world = funded();
  const [, call] = world.list();
  world.list({ perpetual: ETH });
  world.tradeIn(call, ["alice", "bob"], 100);
  const settle = (perpetual) => optionsOp("settleExpiry", { perpetual, expiryMs: FAR_MS });
  world.must(["venue", { type: "marketSet", market: BTC, state: "cancelsOnly" }]);
  t.not(world.send("venue", op("settleContract", { market: BTC })), "ok");
  const { codes } = world.run([
    ["guardian", settle(BTC)],
    ["guardian", settle(ETH)],
    ["venue", settle(BTC)],
    ["venue", settle(BTC)],
  ]);
  t.same(codes, ["notApproved", "ok", "ok", "expiryNotFound"]);
  t.same(settledOf([world.run()]), [10_000, 1_192, 1_192, 10_000, 1_192, 1_192]);
  t.same([world.send("venue", op("settleContract", { market: BTC })), world.portfolio("alice").cash], ["ok", 10_000 * DOLLAR]);
});

t.test("X101: series leave the last market numbers to perpetuals and spot markets", async (t) => {
  const world = new OptionsWorld({ optionsLimits: { marketNumberMax: 5 } });
  t.same([world.send("venue", listOp()), world.send("venue", listOp({ hasFuture: false }))], ["noRoom", "ok"]);
  t.equal(world.send("venue", { type: "marketOpen", market: 6, base: 2, quote: 1, lot: 100, tickValue: 1 }), "ok");
});
