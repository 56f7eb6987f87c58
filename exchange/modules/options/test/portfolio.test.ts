/** Portfolio margin and the way of a loss. All options are at the money, at 100.00 with a volatility of 60 % for a quarter of a year, so
 *  10,000 lots are on 10,000 dollars and cost 1,192. */

import t from "tap";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { margin } from "../../margin/api.ts";
import { violationsOf } from "../../margin/test/conservation.ts";
import { BTC, DOLLAR, ETH, idOf, op, order } from "../../margin/test/margin_fixture.ts";
import { options } from "../api.ts";
import { price } from "../wire/black.ts";
import { SURFACE_POINTS } from "../wire/series.ts";
import { FAR_MS, listOp, NEAR_MS, OptionsFixture, optionsEventsOf, optionsOp, PARAMETERS } from "./options_fixture.ts";

const named = ({ events }, name) => events.filter((event) => event.name === name);
const dollars = (grains: number) => Math.round(grains / DOLLAR);
const callAt = (forward, volatility) => Math.round(price({ kind: "call", forward, strike: 10_000, volatility, years: 0.25 }));
const takeOver = (sharePpm: number) => op("takeOver", { owner: idOf("alice"), target: 0, sharePpm });
const flat = (ppm) => ({ basis: 0, volatilities: SURFACE_POINTS.map(() => ppm) });
const FUTURE = 4;
const CALL = 5;
const PUT = 6;

function listed(cash, given = {}) {
  const fixture = new OptionsFixture(given).open("alice", cash).open("bob", 1_000_000).open("carol", 1_000_000);
  fixture.list();
  fixture.addTwin();
  return fixture;
}

/** Alice has sold 10,000 calls to Bob with little more than the initial margin. */
function sold(given = {}) {
  const fixture = listed(2_100, given);
  fixture.tradeIn(CALL, ["bob", "alice"], 10_000);
  return fixture;
}

t.test("X40: margin is the worst scenario, a hedge lowers it, and other underlyings keep X36", async (t) => {
  const fixture = listed(10_000);
  const margins = () => [fixture.portfolio("alice").maintenance / DOLLAR, fixture.portfolio("alice").initial / DOLLAR];
  fixture.tradeIn(CALL, ["bob", "alice"], 10_000);
  const naked = callAt(11_500, 0.9) - 1_192 + 100;
  t.same(margins(), [naked, 1.25 * naked]);
  t.equal(fixture.portfolio("bob").maintenance / DOLLAR, 1_192 - callAt(8_500, 0.45), "a buyer can lose no more than the premium");
  fixture.tradeIn(PUT, ["alice", "bob"], 10_000);
  fixture.tradeIn(FUTURE, ["alice", "bob"], 10_000);
  t.same(margins(), [450, 562.5], "a conversion has no risk, and needs 1 % for each option and m/2 for the future");
  fixture.trade("alice", "bob", 1_000, { market: ETH });
  t.same(margins(), [500, 662.5]);
  t.same(violationsOf(fixture), []);
});

t.test("X40: one option does not lower the margin of a volatile perpetual", async (t) => {
  const fixture = listed(10_000, { terms: { initialPpm: 400_000 } });
  fixture.trade("alice", "bob", 10_000);
  const before = fixture.portfolio("alice").initial;
  fixture.tradeIn(PUT, ["alice", "bob"], 100);
  t.ok(fixture.portfolio("alice").initial >= before);
});

t.test("X40: open orders add their own worst case, but for the lots that close", async (t) => {
  const fixture = sold();
  const tries = [
    order("sell", 1_000, 1_300, { market: CALL }),
    order("buy", 10_000, 1_000, { market: CALL }),
    order("buy", 1_000, 1_000, { market: CALL }),
    order("buy", 1_000, 9_900, { market: BTC }),
  ];
  t.same(fixture.run(tries.map((each) => ["alice", each])).codes, ["freeTooLow", "ok", "freeTooLow", "freeTooLow"]);
});

t.test("X96: an account begins with 1,000 units and a free place, and the series of a perpetual share a cap", async (t) => {
  const fixture = listed(999, { revision: 0, optionsLimits: { portfoliosMax: 2 }, terms: { capUnits: 15_000 } }).open("dave", 10_000);
  const bid = () => order("buy", 100, 1_000, { market: CALL });
  t.equal(fixture.send("alice", bid()), "freeTooLow");
  fixture.tradeIn(CALL, ["bob", "carol"], 10_000);
  t.equal(fixture.send("dave", bid()), "noRoom");
  fixture.must(
    ["bob", order("sell", 10_000, 1_192, { market: PUT, mode: "postOnly" })],
    ["carol", order("buy", 10_000, 1_192, { market: PUT })],
  );
  t.equal(fixture.series(PUT).openInterest, 5_000);
});

t.test("X97: fees are on the forward up to an eighth of the premium, and a withdrawal leaves the value of options", async (t) => {
  const fixture = listed(5_000, { fees: { takerPpm: 500 } });
  const paid = () => 5_000 * DOLLAR - fixture.portfolio("alice").cash;
  fixture.tradeIn(CALL, ["alice", "bob"], 10_000);
  t.equal(paid(), (1_192 + 5) * DOLLAR);
  const [cheap] = fixture.list({ hasFuture: false, kinds: "puts", strikes: [4_000] });
  fixture.tradeIn(cheap, ["alice", "bob"], 10_000, 16);
  t.equal(paid(), (1_197 + 16 + 2) * DOLLAR);
  t.equal(fixture.health("alice").withdrawable, fixture.portfolio("alice").cash);
});

t.test("X98: a forced order closes a future only if that lowers the margin, and never an option", async (t) => {
  const hedged = sold();
  hedged.must(["alice", op("deposit", { asset: 1, grains: 1_000 * DOLLAR })]);
  hedged.trade("alice", "bob", 2_000);
  hedged.second({ [BTC]: 10_900 });
  const outcome = hedged.second({ [BTC]: 11_900 }).events.concat(hedged.second({ [BTC]: 12_600 }).events);
  t.ok(hedged.portfolio("alice").equity < hedged.portfolio("alice").maintenance);
  t.same(named({ events: outcome }, "liquidating"), []);

  const fixture = listed(3_000);
  fixture.tradeIn(CALL, ["alice", "bob"], 1_000);
  fixture.tradeIn(FUTURE, ["alice", "bob"], 12_000);
  fixture.second({ [BTC]: 9_050 });
  fixture.must(["carol", order("buy", 12_000, 8_800, { market: FUTURE })]);
  t.match(named(fixture.second({ [BTC]: 8_800 }), "liquidating"), [{ market: FUTURE, side: "sell", size: 2_400 }]);
  t.same([fixture.sizeOf("alice", FUTURE), fixture.sizeOf("alice", CALL), violationsOf(fixture)], [9_600, 1_000, []]);
});

t.test("X98: anybody takes a portfolio over, and a backstop only while it has series", async (t) => {
  const fixture = sold().open("dave", 100_000);
  fixture.must(["dave", op("setBackstop", { grains: 100_000 * DOLLAR })]);
  fixture.second({ [BTC]: 10_900 });
  t.same(named(fixture.second({ [BTC]: 11_500 }), "takenOver"), []);
  const { equity } = fixture.portfolio("alice");
  t.match(named(fixture.must(["carol", takeOver(250_000)]), "takenOver"), [{ equity: equity / 4 }]);
  fixture.must(["dave", order("buy", 100, 1_500, { market: CALL })]);
  fixture.second();
  t.same([...["alice", "carol", "dave"].map((name) => fixture.sizeOf(name, CALL)), violationsOf(fixture)], [0, -2_500, -7_500, []]);
});

t.test("X45, X99: a jump of the volatility passes a seller to the fund, which sells near the mark", async (t) => {
  const fixture = sold({ revision: 0 });
  fixture.must(["erin", op("giveToFund", { market: BTC, grains: 10_000 * DOLLAR })]);
  fixture.surface = flat(2_000_000);
  t.match(named(fixture.second(), "positionClosed"), [{ why: "bankrupt", market: CALL, price: 1_192, grains: 2_100 * DOLLAR }]);
  const { mark } = fixture.series(CALL);
  t.same([mark, dollars(fixture.contract().fund.equity)], [3_829, 10_000 + 2_100 + 1_192 - 3_829]);
  fixture.addTwin();
  t.match(named(fixture.must(["carol", op("takeFromFund", { market: CALL, size: 10_000 })]), "positionTaken"), [{ price: mark + 25 }]);
  t.same(violationsOf(fixture), []);
});

t.test("X46, X99: a fund without money is deleveraged in all its positions, at the old marks", async (t) => {
  const fixture = sold({ revision: 0 });
  fixture.must(["alice", op("deposit", { asset: 1, grains: 400 * DOLLAR })]);
  fixture.trade("alice", "carol", 1_000);
  fixture.surface = flat(2_500_000);
  const closed = named(fixture.second(), "positionClosed").map(({ why, market, price: at, grains }) => [why, market, at, dollars(grains)]);
  t.same(closed, [
    ["bankrupt", BTC, 10_000, 0],
    ["bankrupt", CALL, 1_192, 2_500],
    ["deleveraged", BTC, 10_000, 0],
    ["deleveraged", CALL, 1_192, 2_500],
  ]);
  t.same([fixture.series(CALL).openInterest, violationsOf(fixture)], [0, []]);
});

t.test("MK5: a linked chain that fails takes a listing back, and its markets are opened again", async (t) => {
  const fixture = listed(10_000);
  const linked = (slots) => slots.map((slot) => ({ ...slot, flags: slot.flags | 1 }));
  const before = fixture.ask("chain", { perpetual: 0, expiryMs: 0 }).series;
  t.not(fixture.send("venue", linked(listOp({ perpetual: ETH })), listOp()), "ok");
  t.same(fixture.ask("chain", { perpetual: 0, expiryMs: 0 }).series, before);
  fixture.addTwin();
  t.match(optionsEventsOf(fixture.must(["venue", listOp({ strikes: [9_000] })])), [{ market: 7, strike: 9_000 }, { market: 8 }]);
  fixture.second();
  fixture.tradeIn(8, ["alice", "bob"], 1_000);
  t.same(violationsOf(fixture), []);
});

t.test("X41, X95: an early settlement ends a liquidation in the same block, as a node that has just restarted sees it", async (t) => {
  const fixture = sold({ revision: 0 });
  fixture.must(["alice", op("deposit", { asset: 1, grains: 200 * DOLLAR })]);
  fixture.trade("alice", "bob", 1_000, { market: ETH });
  fixture.surface = flat(1_100_000);
  const forcedSecond = () => fixture.tables.accounts.get({ owner: idOf("alice"), subaccount: 0 }).forcedSecond;
  fixture.second();
  const first = Math.floor(fixture.timeMs / 1_000);
  t.equal(forcedSecond(), first);
  fixture.second({}, [["venue", optionsOp("settleExpiry", { perpetual: BTC, expiryMs: FAR_MS })]]);
  t.equal(forcedSecond(), first);
});

t.test(
  "X102: an account that has traded its equity away loses its place once places are scarce, and pays the fund's discount",
  async (t) => {
    const fixture = listed(1_000, { optionsLimits: { portfoliosMax: 3 } }).open("dave", 10_000);
    const bid = () => order("buy", 100, 1_000, { market: CALL });
    fixture.tradeIn(CALL, ["alice", "bob"], 1_000, 2_100);
    for (let round = 0; round < 5; round++) {
      fixture.trade("alice", "bob", 1_000, { price: 10_500 });
      fixture.trade("bob", "alice", 1_000, { price: 9_500 });
    }
    t.same([named(fixture.second(), "positionClosed"), dollars(fixture.portfolio("alice").equity)], [[], 409]);
    t.same([fixture.send("carol", bid()), fixture.send("dave", bid())], ["ok", "noRoom"]);
    const outcome = fixture.second();
    t.match(named(outcome, "positionClosed"), [{ owner: idOf("alice"), market: CALL, price: 1_192, grains: 2.5 * DOLLAR }]);
    t.same(optionsEventsOf(outcome), [
      { name: "accountDisplaced", owner: idOf("alice"), subaccount: 0, positions: 1, discount: 2.5 * DOLLAR },
    ]);
    t.same([fixture.send("dave", bid()), violationsOf(fixture)], ["ok", []]);
  },
);

t.test("X40, X99: a portfolio without risk still needs more margin than the fund would give away to sell it", async (t) => {
  const fixture = listed(100_000).open("dave", 100_000);
  const [call, , , put] = fixture.list({ hasFuture: false, strikes: [1_000, 30_000] });
  for (const market of [call, put]) fixture.tradeIn(market, ["alice", "bob"], 10_000);
  t.ok(fixture.portfolio("alice").maintenance >= 2 * 25 * DOLLAR, "two options that are deep in the money");
  fixture.tradeIn(CALL, ["dave", "bob"], 100);
  fixture.tradeIn(FUTURE, ["dave", "bob"], 10_000);
  fixture.trade("bob", "dave", 10_000);
  t.ok(fixture.portfolio("dave").maintenance >= 2 * 250 * DOLLAR, "a future against the perpetual");
});

t.test("X40: the fund does not pay for the time value that a straddle loses before its expiry", async (t) => {
  const fixture = listed(1_000);
  fixture.surface = flat(10_000_000);
  const expiryMs = NEAR_MS + 20_000;
  const legs = fixture.list({ expiryMs, hasFuture: false });
  fixture.must(["erin", op("giveToFund", { market: BTC, grains: 10_000 * DOLLAR })]);
  for (const market of legs) fixture.must(["bob", order("sell", 400_000, fixture.series(market).mark, { market })]);
  const buy = (market) => ["alice", order("buy", 5_000, fixture.series(market).mark, { market, mode: "immediateOrCancel" })] as const;
  for (let round = 0; round < 50; round++) fixture.run(legs.map(buy));
  t.ok(legs.every((market) => fixture.sizeOf("alice", market) >= 50_000));
  fixture.until(expiryMs);
  t.same([fixture.contract().fund.equity, violationsOf(fixture)], [10_000 * DOLLAR, []]);
});

t.test("X103: a future that the mean index has nearly fixed hardly hedges a perpetual", async (t) => {
  const fixture = listed(10_000);
  const [future] = fixture.list({ expiryMs: NEAR_MS, strikes: [] });
  fixture.tradeIn(CALL, ["alice", "bob"], 100);
  fixture.tradeIn(future, ["alice", "bob"], 10_000);
  fixture.trade("bob", "alice", 10_000);
  fixture.until(NEAR_MS - 7_000);
  const margins = Array.from({ length: 6 }, () => {
    fixture.second();
    return Math.round(fixture.portfolio("alice").maintenance / DOLLAR / 50) * 50;
  });
  t.same(margins, [500, 750, 1_000, 1_250, 1_500, 1_750]);
});

t.test("UP6: a plan adds options beside open perpetuals, and later plans, applied or dropped, keep every portfolio", async (t) => {
  const fixture = new OptionsFixture({ isPlanned: true }).open("alice", 5_000).open("bob", 100_000);
  fixture.trade("alice", "bob", 10_000);
  fixture.must(["alice", order("sell", 1_000, 10_500)]);
  const before = fixture.health("alice");
  t.equal(fixture.send("venue", listOp()), "moduleInactive");
  fixture.upgrade(plannedModuleOf(atVersion(options, 1), PARAMETERS));
  t.same({ ...fixture.health("alice"), timeMs: 0 }, { ...before, timeMs: 0 });
  fixture.list();
  fixture.tradeIn(PUT, ["alice", "bob"], 10_000);
  fixture.addTwin();
  const figures = () => ({ ...fixture.portfolio("alice"), timeMs: 0 });
  const held = figures();
  for (let version = 2; version <= options.version; version++) fixture.upgrade(plannedModuleOf(atVersion(options, version), PARAMETERS));
  t.same(figures(), held, "raising the version changes no portfolio");
  fixture.upgrade(...fixture.genesis.plan.modules.filter(({ id }) => id === margin.id));
  t.same([fixture.ledger.modules.upgrades.last.isApplied, figures()], [true, held]);
  t.throws(() => fixture.upgrade(plannedModuleOf(options, { ...PARAMETERS, windowSeconds: 0 })), /must be from 1/);
  t.same([fixture.ledger.modules.upgrades.last.isApplied, figures()], [false, held]);
  fixture.twins.length = 0;
  fixture.addTwin();
  fixture.second({ [BTC]: 9_500 });
  fixture.tradeIn(PUT, ["bob", "alice"], 10_000);
  t.same(violationsOf(fixture), []);
});
