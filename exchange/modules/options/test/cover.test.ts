/** Covered series under segregated margin. A lot is 0.01 coins and a tick a cent, so 100 lots at 10,000 ticks are one coin at 100.00. */

import * as fc from "fast-check";
import t from "tap";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { BTC, DOLLAR, op, order, START_MS, USD } from "../../margin/test/margin_fixture.ts";
import { options } from "../api.ts";
import { price } from "../wire/black.ts";
import { worstPayoffOf } from "../wire/cover.ts";
import { encodeStrikes, SURFACE_POINTS } from "../wire/series.ts";
import { FAR_MS, listOp, NEAR_MS, OptionsFixture, optionsEventsOf, optionsOp, PARAMETERS } from "./options_fixture.ts";

const COIN = 100;
/** What each position ties up (X441). */
const ROW = 10;

const segregated = (given = {}) => new OptionsFixture({ revision: 3, margin: "segregated", ...given });
const listCapped = (ceiling, { strikes = [10_000], ...terms } = {}) =>
  optionsOp("listWithCeiling", {
    perpetual: BTC,
    expiryMs: FAR_MS,
    batchMs: 0,
    hasFuture: true,
    kinds: "both",
    ...terms,
    strikes: encodeStrikes(strikes),
    ceiling,
  });
const withdrawal = (dollars, grains = 0) => op("withdraw", { grains: dollars * DOLLAR + grains });
const cashOf = (chain, name) => chain.portfolio(name).cash / DOLLAR;

t.test("X440: worstPayoffOf equals the least payoff at every price from 0 to the ceiling, for 5,000 books", async (t) => {
  const ceiling = 40;
  const holding = fc
    .record({
      kind: fc.constantFrom("future", "call", "put"),
      strike: fc.integer({ min: 1, max: 39 }),
      size: fc.integer({ min: -9, max: 9 }),
    })
    .map((each) => (each.kind === "future" ? { ...each, strike: 0 } : each));
  const payoffAt = (book, at) =>
    book.reduce((sum, { kind, strike, size }) => sum + size * Math.max(0, kind === "put" ? strike - at : at - strike), 0);
  const isLeast = (book) =>
    worstPayoffOf(book, ceiling) === Math.min(...Array.from({ length: ceiling + 1 }, (_, at) => payoffAt(book, at)));
  await t.resolves(fc.assert(fc.property(fc.array(holding, { maxLength: 8 }), isLeast), { numRuns: 5_000, seed: 440 }));
});

t.test("X440, X441: a withdrawal, a move and a vault's deposit leave the worst payoff, to the last base unit", async (t) => {
  const chain = segregated().open("alice", 1_000).open("bob", 1_000);
  const [low, high] = chain.list({ hasFuture: false, kinds: "puts", strikes: [8_000, 9_000] });
  chain.tradeIn(low, ["alice", "bob"], 10 * COIN, 400);
  chain.tradeIn(high, ["bob", "alice"], 10 * COIN, 700);
  t.hasStrict(chain.portfolio("alice"), { cash: 1_030 * DOLLAR, cover: 930 * DOLLAR, maintenance: 0 }, "the spread can lose 100");
  const spare = 930 - 2 * ROW;
  chain.must(["alice", { type: "subaccountOpen", subaccount: 1 }]);
  const grains = spare * DOLLAR + 1;
  t.equal(chain.send("alice", withdrawal(spare, 1)), "marginTooLow");
  t.equal(chain.send("alice", op("move", { to: 1, grains })), "marginTooLow");
  t.equal(chain.send("alice", optionsOp("openVault", { subaccount: 1, from: 0, perpetual: BTC, tenorDays: 7, grains })), "marginTooLow");
  chain.surface = undefined;
  chain.until(chain.timeMs + 7_000);
  t.equal(chain.ask("expiries", {}).expiries[0].status, "stale");
  t.equal(chain.send("alice", withdrawal(spare)), "ok", "it needs no valid mark");
});

t.test("X440: a fill whose fee or price would break the cover is cancelled, also one that closes a hedge", async (t) => {
  const chain = segregated({ fees: { takerPpm: 1_000 } })
    .open("alice", 900 + ROW - 70)
    .open("bob", 5_000);
  const [low, high] = chain.list({ hasFuture: false, kinds: "puts", strikes: [8_000, 9_000] });
  const sell = (market, ticks) => {
    chain.must(["bob", order("buy", 10 * COIN, ticks, { market, mode: "postOnly" })]);
    chain.must(["alice", order("sell", 10 * COIN, ticks, { market, mode: "immediateOrCancel" })]);
    return chain.sizeOf("alice", market);
  };
  t.equal(sell(high, 709), 0, "70.90 of premium, less a fee of 1.00, is too little");
  t.equal(sell(high, 710), -10 * COIN);
  t.equal(chain.portfolio("alice").cover, ROW * DOLLAR);
  chain.must(["alice", op("deposit", { asset: USD, grains: 20 * DOLLAR })]);
  chain.tradeIn(low, ["alice", "bob"], 10 * COIN, 300);
  chain.must(["alice", withdrawal(700)]);
  t.equal(sell(low, 300), 10 * COIN, "the bought leg stays");
});

t.test("X441, X442: orders need the cover of their side, count a position as a hedge, and keep their reserve", async (t) => {
  const chain = segregated()
    .open("alice", 200)
    .open("bob", 5_000)
    .open("carol", ROW - 1);
  const [cheap, low, high] = chain.list({ hasFuture: false, kinds: "puts", strikes: [5_000, 8_000, 9_000] });
  const { mark } = chain.series(high);
  const lots = Math.floor(((200 - ROW) * DOLLAR) / ((9_000 - mark) * 100));
  const offer = (size) => chain.send("alice", order("sell", size, 1_500, { market: high }));
  t.same([offer(lots + 1), offer(lots), offer(1 + (lots >> 1))], ["freeTooLow", "ok", "freeTooLow"]);
  t.equal(chain.send("alice", withdrawal(1)), "marginTooLow");
  chain.must(["alice", op("deposit", { asset: USD, grains: 50 * DOLLAR })]);
  chain.tradeIn(low, ["alice", "bob"], 10 * COIN, 300);
  t.equal(offer(10 * COIN - lots), "ok", "a spread of ten coins needs less than one sold put on three");
  t.equal(chain.send("carol", order("buy", 2 * COIN, 600, { market: cheap, mode: "immediateOrCancel" })), "freeTooLow");
});

t.test(
  "X440, X443: sellers without spare cash pay a rise past the ceiling and a fall, and no fund or liquidation is involved",
  async (t) => {
    for (const [target, settlement] of [
      [10_900, 10_500],
      [9_100, 9_100],
    ]) {
      const chain = segregated({ optionsLimits: { settledMax: 1 } });
      chain.open("alice", 5_000).open("bob", 5_000).open("carol", 5_000);
      const expiryMs = START_MS + 12_000;
      chain.must(["venue", listCapped(10_500, { expiryMs })]);
      chain.second();
      const [future, call, put] = chain.ask("chain", { perpetual: 0, expiryMs }).series.map(({ market }) => market);
      chain.tradeIn(future, ["alice", "bob"], 10 * COIN, 10_000);
      for (const market of [call, put]) chain.tradeIn(market, ["alice", "carol"], 10 * COIN, 200);
      chain.must(["bob", withdrawal(4_950 - ROW)], ["carol", withdrawal(4_040 - 2 * ROW)]);
      chain.addTwin();
      const outcomes = [chain.second({ [BTC]: target }), ...chain.until(expiryMs - 1_000)];
      const fundEquities = new Set();
      for (let block = 0; chain.ask("expiries", {}).expiries.length > 0; block++) {
        outcomes.push(chain.second());
        if (block === 2) chain.addTwin();
        fundEquities.add(chain.contract().fund.equity);
      }
      t.same(fundEquities, new Set([0]));
      const events = outcomes.flatMap((each) => each.events).filter(({ name }) => name !== "journaled");
      t.same(new Set(events.map(({ name, why }) => `${name} ${why}`)), new Set(["positionClosed settled"]));
      const [coin, gain] = [settlement / 10, Math.abs(settlement - 10_000) / 10];
      t.same(
        ["alice", "bob", "carol"].map((name) => cashOf(chain, name)),
        [3_960 + coin + gain, 1_050 + ROW - coin, 1_000 + 2 * ROW - gain],
      );
      t.hasStrict(chain.contract().fund, { cash: 0 });
    }
  },
);

t.test("X440: expiries do not offset each other, and a settling one keeps its cover from series to series", async (t) => {
  const chain = segregated({ optionsLimits: { settledMax: 1 } })
    .open("alice", 500)
    .open("bob", 5_000);
  const [bought, sold] = chain.list({ expiryMs: NEAR_MS, hasFuture: false, kinds: "puts", strikes: [10_000, 11_000] });
  const [later] = chain.list({ hasFuture: false, kinds: "puts", strikes: [9_000] });
  chain.tradeIn(bought, ["alice", "bob"], 10 * COIN, 110);
  t.equal(chain.send("alice", order("sell", 10 * COIN, 700, { market: later })), "freeTooLow");
  chain.tradeIn(sold, ["bob", "alice"], 10 * COIN, 1_000);
  chain.until(NEAR_MS - 1_000);
  const covers = [];
  for (chain.second(); chain.portfolio("alice").positions.length > 0; chain.run()) covers.push(chain.portfolio("alice").cover / DOLLAR);
  t.ok(covers.length > 2);
  t.same(new Set([...covers, cashOf(chain, "alice")]), new Set([489]));
});

t.test("X440: contradictory volatilities value a spread below 0, and its holder is still worth its cover", async (t) => {
  const chain = segregated().open("alice", 100).open("bob", 5_000);
  chain.surface = { basis: 0, volatilities: SURFACE_POINTS.map((point) => (point < -0.2 ? 3_000_000 : 600_000)) };
  const [low, high] = chain.list({ hasFuture: false, kinds: "puts", strikes: [9_000, 10_000] });
  t.ok(chain.series(low).mark > chain.series(high).mark + 1_000);
  chain.tradeIn(high, ["alice", "bob"], COIN, 1_200);
  chain.tradeIn(low, ["bob", "alice"], COIN, chain.series(low).mark);
  const { cash } = chain.portfolio("alice");
  chain.second();
  t.hasStrict(chain.portfolio("alice"), { equity: cash, cover: cash });
});

t.test("X443: a ceiling is a term of an expiry's first listing", async (t) => {
  const chain = segregated();
  const send = (operation) => chain.send("venue", operation);
  t.same(
    [0, 10_000, 100_001].map((ceiling) => send(listCapped(ceiling))),
    ["badCeiling", "badCeiling", "badCeiling"],
  );
  t.same([send(listCapped(15_000, { strikes: [15_000] })), send(listOp({ strikes: [20_000] }))], ["badStrikes", "badStrikes"]);
  t.same([send(listCapped(15_000)), send(listOp({ expiryMs: NEAR_MS }))], ["ok", "ok"]);
  const more = [listCapped(16_000, { strikes: [9_000] }), listOp({ strikes: [15_000] }), listOp({ strikes: [14_999] })];
  t.same(more.map(send), ["badCeiling", "badStrikes", "ok"]);
  const { expiries, series } = chain.ask("chain", { perpetual: 0, expiryMs: 0 });
  t.same(
    expiries.map(({ ceiling }) => ceiling),
    [20_000, 15_000],
  );
  t.ok(series.every(({ ceiling, expiryMs }) => ceiling === (expiryMs === FAR_MS ? 15_000 : 20_000)));
  const portfolio = new OptionsFixture({ revision: 3 });
  t.same(
    [15_000, 0].map((ceiling) => portfolio.send("venue", listCapped(ceiling))),
    ["badCeiling", "ok"],
  );
  t.notOk("ceiling" in portfolio.ask("expiries", {}).expiries[0]);
});

t.test("X443: version 2 cannot store a ceiling, so a segregated venue lists nothing until it has version 3", async (t) => {
  const chain = segregated({ isPlanned: true });
  chain.upgrade(plannedModuleOf(atVersion(options, 2), PARAMETERS));
  t.equal(chain.send("venue", listOp()), "badExpiry");
  chain.upgrade(plannedModuleOf(options, PARAMETERS));
  t.equal(chain.send("venue", listOp()), "ok");
});

t.test("X444: the marks of calls and futures lack a call at the ceiling, and keep put-call parity", async (t) => {
  const chain = segregated();
  const markets = optionsEventsOf(chain.must(["venue", listCapped(15_000)])).map(({ market }) => market);
  chain.second();
  const [future, call, put] = markets.map((market) => chain.series(market).mark);
  t.equal(future, 9_851, "the example of the specification");
  t.equal(put, Math.round(price({ kind: "put", forward: 10_000, strike: 10_000, volatility: 0.6, years: 0.25 })));
  t.ok(Math.abs(call - put - (future - 10_000)) <= 1);
});

t.test("X445: an early settlement pays intrinsic values, which a seller without spare cash can pay", async (t) => {
  const chain = segregated().open("alice", 2_000).open("bob", 2_000);
  const [future, call, put] = chain.list({ strikes: [9_000] });
  for (const market of [future, call, put]) chain.tradeIn(market, ["alice", "bob"], 2 * COIN);
  const before = cashOf(chain, "alice");
  const settling = chain.must(["venue", optionsOp("settleExpiry", { perpetual: BTC, expiryMs: FAR_MS })]);
  t.match(optionsEventsOf(settling), [{ name: "expiryChanged", status: "settling", forward: 10_000 }]);
  chain.addTwin();
  t.same(
    optionsEventsOf(chain.run()).map(({ mark }) => mark),
    [10_000, 1_000, 0],
  );
  t.equal(cashOf(chain, "alice"), before + 220);
});

t.test("X67, X440: a vault sells covered puts and ends its round, also with less than a portfolio's least equity", async (t) => {
  const chain = segregated().open("alice", 500).open("bob", 500);
  const [put] = chain.list({ expiryMs: NEAR_MS, batchMs: 2_000, hasFuture: false, kinds: "puts", strikes: [11_000] });
  const opening = optionsOp("openVault", { subaccount: 1, from: 0, perpetual: BTC, tenorDays: 1, grains: 220 * DOLLAR });
  chain.must(["alice", { type: "subaccountOpen", subaccount: 1 }, opening], ["bob", order("buy", 2 * COIN, 1_050, { market: put })]);
  const sell = (size) => chain.send("alice", order("sell", size, 1_050, { market: put, subaccount: 1 }));
  if (chain.timeMs % 2_000 >= 1_000) chain.second();
  t.same([sell(2 * COIN + 1), sell(2 * COIN)], ["freeTooLow", "ok"]);
  const ended = chain.until(NEAR_MS + 1_000).flatMap(optionsEventsOf);
  t.hasStrict(
    ended.find(({ name }) => name === "roundEnded"),
    { cash: 221 * DOLLAR },
  );
  t.equal(chain.send("alice", optionsOp("leaveVault", { subaccount: 0, vault: 1, shares: 219 * DOLLAR })), "ok");
});

t.test("X446: the last day settles no expiry at an old mark while its index waits", async (t) => {
  const chain = new OptionsFixture({ revision: 3 }).open("alice", 2_000).open("bob", 2_000);
  const [future] = chain.list();
  chain.tradeIn(future, ["alice", "bob"], COIN);
  const lastDayMs = chain.timeMs + 4_000;
  chain.must(["venue", op("segregateMargin", { lastDayMs })]);
  chain.second({ [BTC]: 2_000 });
  chain.until(lastDayMs + 5_000);
  t.equal(chain.sizeOf("alice", future), COIN);
  for (let second = 0; second < 3; second++) chain.second({ [BTC]: 10_000 });
  t.equal(chain.sizeOf("alice", future), 0);
});

t.test("X446: an expiry from before the switch keeps its margin, cannot grow, and is settled at its marks on the last day", async (t) => {
  const chain = new OptionsFixture({ revision: 3 }).open("alice", 2_000).open("bob", 2_000).open("carol", 2_000);
  const [, call] = chain.list();
  chain.tradeIn(call, ["alice", "bob"], 10 * COIN);
  const { maintenance } = chain.portfolio("bob");
  const lastDayMs = START_MS + 20_000;
  chain.must(["venue", op("segregateMargin", { lastDayMs })]);
  t.equal(chain.portfolio("bob").maintenance, maintenance);
  t.throws(() => chain.tradeIn(call, ["alice", "bob"], COIN, 1_500), /does not trade/);
  chain.tradeIn(call, ["carol", "alice"], 5 * COIN);
  t.equal(chain.series(call).openInterest, 10 * COIN);
  t.equal(chain.send("venue", listOp({ strikes: [9_000] })), "badExpiry");
  const [covered] = chain.list({ expiryMs: FAR_MS + 1_000 });
  t.equal(chain.send("carol", order("buy", COIN, 9_000, { market: covered })), "otherProduct");
  chain.surface = undefined;
  chain.addTwin();
  t.same(
    chain
      .until(lastDayMs - 1_000)
      .flatMap(optionsEventsOf)
      .filter(({ name }) => name === "seriesSettled"),
    [],
  );
  const { equity } = chain.portfolio("carol");
  chain.second();
  t.hasStrict(chain.portfolio("carol"), { cash: equity, positions: [] });
  t.same(
    chain.ask("expiries", {}).expiries.map(({ ceiling }) => ceiling),
    [20_000],
  );
});
