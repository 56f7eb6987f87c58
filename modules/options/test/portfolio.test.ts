/** Portfolio margin and the way of a loss. All options are at the money, at 100.00 with a volatility of 60 % for a quarter of a year, so
 *  10,000 lots are on 10,000 dollars and cost 1,192. */

import t from "tap";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { margin } from "../../margin/api.ts";
import { violationsOf } from "../../margin/test/conservation.ts";
import { BTC, DOLLAR, ETH, idOf, op, order } from "../../margin/test/margin_world.ts";
import { options } from "../api.ts";
import { price } from "../wire/black.ts";
import { SURFACE_POINTS } from "../wire/series.ts";
import { FAR_MS, listOp, NEAR_MS, OptionsWorld, optionsEventsOf, optionsOp, PARAMETERS } from "./options_world.ts";

const named = ({ events }, name) => events.filter((event) => event.name === name);
const dollars = (grains: number) => Math.round(grains / DOLLAR);
const callAt = (forward, volatility) => Math.round(price({ kind: "call", forward, strike: 10_000, volatility, years: 0.25 }));
const takeOver = (sharePpm: number) => op("takeOver", { owner: idOf("alice"), target: 0, sharePpm });
const flat = (ppm) => ({ basis: 0, volatilities: SURFACE_POINTS.map(() => ppm) });
const [FUTURE, CALL, PUT] = [4, 5, 6];

function listed(cash, given = {}) {
  const world = new OptionsWorld(given).open("alice", cash).open("bob", 1_000_000).open("carol", 1_000_000);
  world.list();
  world.addTwin();
  return world;
}

/** Alice has sold 10,000 calls to Bob with little more than the initial margin. */
function sold(given = {}) {
  const world = listed(2_100, given);
  world.tradeIn(CALL, ["bob", "alice"], 10_000);
  return world;
}

t.test("X40: margin is the worst scenario, a hedge lowers it, and other underlyings keep X36", async (t) => {
  const world = listed(10_000);
  const margins = () => [world.portfolio("alice").maintenance / DOLLAR, world.portfolio("alice").initial / DOLLAR];
  world.tradeIn(CALL, ["bob", "alice"], 10_000);
  const naked = callAt(11_500, 0.9) - 1_192 + 100;
  t.same(margins(), [naked, 1.25 * naked]);
  t.equal(world.portfolio("bob").maintenance / DOLLAR, 1_192 - callAt(8_500, 0.45), "a buyer can lose no more than the premium");
  world.tradeIn(PUT, ["alice", "bob"], 10_000);
  world.tradeIn(FUTURE, ["alice", "bob"], 10_000);
  t.same(margins(), [450, 562.5], "a conversion has no risk, and needs 1 % for each option and m/2 for the future");
  world.trade("alice", "bob", 1_000, { market: ETH });
  t.same(margins(), [500, 662.5]);
  t.same(violationsOf(world), []);
});

t.test("X40: one option does not lower the margin of a volatile perpetual", async (t) => {
  const world = listed(10_000, { terms: { initialPpm: 400_000 } });
  world.trade("alice", "bob", 10_000);
  const before = world.portfolio("alice").initial;
  world.tradeIn(PUT, ["alice", "bob"], 100);
  t.ok(world.portfolio("alice").initial >= before);
});

t.test("X40: open orders add their own worst case, but for the lots that close", async (t) => {
  const world = sold();
  const tries = [
    order("sell", 1_000, 1_300, { market: CALL }),
    order("buy", 10_000, 1_000, { market: CALL }),
    order("buy", 1_000, 1_000, { market: CALL }),
    order("buy", 1_000, 9_900, { market: BTC }),
  ];
  t.same(world.run(tries.map((each) => ["alice", each])).codes, ["freeTooLow", "ok", "freeTooLow", "freeTooLow"]);
});

t.test("X96: an account begins with 1,000 units and a free place, and the series of a perpetual share a cap", async (t) => {
  const world = listed(999, { optionsLimits: { portfoliosMax: 2 }, terms: { capUnits: 15_000 } }).open("dave", 10_000);
  const bid = () => order("buy", 100, 1_000, { market: CALL });
  t.equal(world.send("alice", bid()), "freeTooLow");
  world.tradeIn(CALL, ["bob", "carol"], 10_000);
  t.equal(world.send("dave", bid()), "noRoom");
  world.must(
    ["bob", order("sell", 10_000, 1_192, { market: PUT, mode: "postOnly" })],
    ["carol", order("buy", 10_000, 1_192, { market: PUT })],
  );
  t.equal(world.series(PUT).openInterest, 5_000);
});

t.test("X97: fees are on the forward up to an eighth of the premium, and a withdrawal leaves the value of options", async (t) => {
  const world = listed(5_000, { fees: { takerPpm: 500 } });
  const paid = () => 5_000 * DOLLAR - world.portfolio("alice").cash;
  world.tradeIn(CALL, ["alice", "bob"], 10_000);
  t.equal(paid(), (1_192 + 5) * DOLLAR);
  const [cheap] = world.list({ hasFuture: false, kinds: "puts", strikes: [4_000] });
  world.tradeIn(cheap, ["alice", "bob"], 10_000, 16);
  t.equal(paid(), (1_197 + 16 + 2) * DOLLAR);
  t.equal(world.health("alice").withdrawable, world.portfolio("alice").cash);
});

t.test("X98: a forced order closes a future only if that lowers the margin, and never an option", async (t) => {
  const hedged = sold();
  hedged.must(["alice", op("deposit", { asset: 1, grains: 1_000 * DOLLAR })]);
  hedged.trade("alice", "bob", 2_000);
  hedged.second({ [BTC]: 10_900 });
  const outcome = hedged.second({ [BTC]: 11_900 }).events.concat(hedged.second({ [BTC]: 12_600 }).events);
  t.ok(hedged.portfolio("alice").equity < hedged.portfolio("alice").maintenance);
  t.same(named({ events: outcome }, "liquidating"), []);

  const world = listed(3_000);
  world.tradeIn(CALL, ["alice", "bob"], 1_000);
  world.tradeIn(FUTURE, ["alice", "bob"], 12_000);
  world.second({ [BTC]: 9_050 });
  world.must(["carol", order("buy", 12_000, 8_800, { market: FUTURE })]);
  t.match(named(world.second({ [BTC]: 8_800 }), "liquidating"), [{ market: FUTURE, side: "sell", size: 2_400 }]);
  t.same([world.sizeOf("alice", FUTURE), world.sizeOf("alice", CALL), violationsOf(world)], [9_600, 1_000, []]);
});

t.test("X98: anybody takes a portfolio over, and a backstop only while it has series", async (t) => {
  const world = sold().open("dave", 100_000);
  world.must(["dave", op("setBackstop", { grains: 100_000 * DOLLAR })]);
  world.second({ [BTC]: 10_900 });
  t.same(named(world.second({ [BTC]: 11_500 }), "takenOver"), []);
  const { equity } = world.portfolio("alice");
  t.match(named(world.must(["carol", takeOver(250_000)]), "takenOver"), [{ equity: equity / 4 }]);
  world.must(["dave", order("buy", 100, 1_500, { market: CALL })]);
  world.second();
  t.same([...["alice", "carol", "dave"].map((name) => world.sizeOf(name, CALL)), violationsOf(world)], [0, -2_500, -7_500, []]);
});

t.test("X45, X99: a jump of the volatility passes a seller to the fund, which sells near the mark", async (t) => {
  const world = sold();
  world.must(["erin", op("giveToFund", { market: BTC, grains: 10_000 * DOLLAR })]);
  world.surface = flat(2_000_000);
  t.match(named(world.second(), "positionClosed"), [{ why: "bankrupt", market: CALL, price: 1_192, grains: 2_100 * DOLLAR }]);
  const { mark } = world.series(CALL);
  t.same([mark, dollars(world.contract().fund.equity)], [3_829, 10_000 + 2_100 + 1_192 - 3_829]);
  world.addTwin();
  t.match(named(world.must(["carol", op("takeFromFund", { market: CALL, size: 10_000 })]), "positionTaken"), [{ price: mark + 25 }]);
  t.same(violationsOf(world), []);
});

t.test("X46, X99: a fund without money is deleveraged in all its positions, at the old marks", async (t) => {
  const world = sold();
  world.must(["alice", op("deposit", { asset: 1, grains: 400 * DOLLAR })]);
  world.trade("alice", "carol", 1_000);
  world.surface = flat(2_500_000);
  const closed = named(world.second(), "positionClosed").map(({ why, market, price: at, grains }) => [why, market, at, dollars(grains)]);
  t.same(closed, [
    ["bankrupt", BTC, 10_000, 0],
    ["bankrupt", CALL, 1_192, 2_500],
    ["deleveraged", BTC, 10_000, 0],
    ["deleveraged", CALL, 1_192, 2_500],
  ]);
  t.same([world.series(CALL).openInterest, violationsOf(world)], [0, []]);
});

t.test("MK5: a linked chain that fails takes a listing back, and its markets are opened again", async (t) => {
  const world = listed(10_000);
  const linked = (slots) => slots.map((slot) => ({ ...slot, flags: slot.flags | 1 }));
  const before = world.ask("chain", { perpetual: 0, expiryMs: 0 }).series;
  t.not(world.send("venue", linked(listOp({ perpetual: ETH })), listOp()), "ok");
  t.same(world.ask("chain", { perpetual: 0, expiryMs: 0 }).series, before);
  world.addTwin();
  t.match(optionsEventsOf(world.must(["venue", listOp({ strikes: [9_000] })])), [{ market: 7, strike: 9_000 }, { market: 8 }]);
  world.second();
  world.tradeIn(8, ["alice", "bob"], 1_000);
  t.same(violationsOf(world), []);
});

t.test("X41, X95: an early settlement ends a liquidation in the same block, as a node that has just restarted sees it", async (t) => {
  const world = sold();
  world.must(["alice", op("deposit", { asset: 1, grains: 200 * DOLLAR })]);
  world.trade("alice", "bob", 1_000, { market: ETH });
  world.surface = flat(1_100_000);
  const forcedSecond = () => world.tables.accounts.get({ owner: idOf("alice"), subaccount: 0 }).forcedSecond;
  world.second();
  const first = Math.floor(world.timeMs / 1_000);
  t.equal(forcedSecond(), first);
  world.second({}, [["venue", optionsOp("settleExpiry", { perpetual: BTC, expiryMs: FAR_MS })]]);
  t.equal(forcedSecond(), first);
});

t.test(
  "X102: an account that has traded its equity away loses its place once places are scarce, and pays the fund's discount",
  async (t) => {
    const world = listed(1_000, { optionsLimits: { portfoliosMax: 3 } }).open("dave", 10_000);
    const bid = () => order("buy", 100, 1_000, { market: CALL });
    world.tradeIn(CALL, ["alice", "bob"], 1_000, 2_100);
    for (let round = 0; round < 5; round++) {
      world.trade("alice", "bob", 1_000, { price: 10_500 });
      world.trade("bob", "alice", 1_000, { price: 9_500 });
    }
    t.same([named(world.second(), "positionClosed"), dollars(world.portfolio("alice").equity)], [[], 409]);
    t.same([world.send("carol", bid()), world.send("dave", bid())], ["ok", "noRoom"]);
    t.match(named(world.second(), "positionClosed"), [{ owner: idOf("alice"), market: CALL, price: 1_192, grains: 2.5 * DOLLAR }]);
    t.same([world.send("dave", bid()), violationsOf(world)], ["ok", []]);
  },
);

t.test("X40, X99: a portfolio without risk still needs more margin than the fund would give away to sell it", async (t) => {
  const world = listed(100_000).open("dave", 100_000);
  const [call, , , put] = world.list({ hasFuture: false, strikes: [1_000, 30_000] });
  for (const market of [call, put]) world.tradeIn(market, ["alice", "bob"], 10_000);
  t.ok(world.portfolio("alice").maintenance >= 2 * 25 * DOLLAR, "two options that are deep in the money");
  world.tradeIn(CALL, ["dave", "bob"], 100);
  world.tradeIn(FUTURE, ["dave", "bob"], 10_000);
  world.trade("bob", "dave", 10_000);
  t.ok(world.portfolio("dave").maintenance >= 2 * 250 * DOLLAR, "a future against the perpetual");
});

t.test("X40: the fund does not pay for the time value that a straddle loses before its expiry", async (t) => {
  const world = listed(1_000);
  world.surface = flat(10_000_000);
  const expiryMs = NEAR_MS + 20_000;
  const legs = world.list({ expiryMs, hasFuture: false });
  world.must(["erin", op("giveToFund", { market: BTC, grains: 10_000 * DOLLAR })]);
  for (const market of legs) world.must(["bob", order("sell", 400_000, world.series(market).mark, { market })]);
  const buy = (market) => ["alice", order("buy", 5_000, world.series(market).mark, { market, mode: "immediateOrCancel" })] as const;
  for (let round = 0; round < 50; round++) world.run(legs.map(buy));
  t.ok(legs.every((market) => world.sizeOf("alice", market) >= 50_000));
  world.until(expiryMs);
  t.same([world.contract().fund.equity, violationsOf(world)], [10_000 * DOLLAR, []]);
});

t.test("X103: a future that the mean index has nearly fixed hardly hedges a perpetual", async (t) => {
  const world = listed(10_000);
  const [future] = world.list({ expiryMs: NEAR_MS, strikes: [] });
  world.tradeIn(CALL, ["alice", "bob"], 100);
  world.tradeIn(future, ["alice", "bob"], 10_000);
  world.trade("bob", "alice", 10_000);
  world.until(NEAR_MS - 7_000);
  const margins = Array.from({ length: 6 }, () => {
    world.second();
    return Math.round(world.portfolio("alice").maintenance / DOLLAR / 50) * 50;
  });
  t.same(margins, [500, 750, 1_000, 1_250, 1_500, 1_750]);
});

t.test("UP6: a plan adds options beside open perpetuals, and later plans, applied or dropped, keep every portfolio", async (t) => {
  const world = new OptionsWorld({ isPlanned: true }).open("alice", 5_000).open("bob", 100_000);
  world.trade("alice", "bob", 10_000);
  world.must(["alice", order("sell", 1_000, 10_500)]);
  const before = world.health("alice");
  t.equal(world.send("venue", listOp()), "moduleInactive");
  world.upgrade(plannedModuleOf(options, PARAMETERS));
  t.same({ ...world.health("alice"), timeMs: 0 }, { ...before, timeMs: 0 });
  world.list();
  world.tradeIn(PUT, ["alice", "bob"], 10_000);
  world.addTwin();
  const figures = () => ({ ...world.portfolio("alice"), timeMs: 0 });
  const held = figures();
  world.upgrade(...world.genesis.plan.modules.filter(({ id }) => id === margin.id));
  t.same([world.ledger.modules.upgrades.last.isApplied, figures()], [true, held]);
  t.throws(() => world.upgrade(plannedModuleOf(options, { ...PARAMETERS, windowSeconds: 0 })), /must be from 1/);
  t.same([world.ledger.modules.upgrades.last.isApplied, figures()], [false, held]);
  world.twins.length = 0;
  world.addTwin();
  world.second({ [BTC]: 9_500 });
  world.tradeIn(PUT, ["bob", "alice"], 10_000);
  t.same(violationsOf(world), []);
});
