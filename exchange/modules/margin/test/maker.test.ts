/** The maker's strategy on the real ledger. A lot is worth a dollar at the first price, which is 10,000 ticks. */

import t from "tap";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { oracles } from "../../oracles/api.ts";
import { encodePrices, encodeReporters } from "../../oracles/wire/feeds.ts";
import { decide, MARKETS_MAX, withdrawalOf } from "../commands/maker/strategy.ts";
import { BTC, DOLLAR, ETH, idOf, MarginFixture, op, order, REPORTERS, slotsOf, USD } from "../sim/fixture.ts";
import { encoded, observe, termsWith } from "./maker_fixture.ts";

/** Alice makes markets. By default her budget is 18,000, of which each market gets 6,000. */
function open(settings = {}, revision = LATEST_REVISION, fees = {}, more = {}) {
  const venue = new MarginFixture({ revision, fees, ...more }).open("alice", 40_000).open("bob", 1_000_000);
  const terms = termsWith({ capital: "40000 USD", positionMax: "6000", ...settings }, DOLLAR);
  const plan = (changes = {}) => decide(terms, { ...observe(venue.ledger, idOf("alice"), DOLLAR), hasTimer: revision > 0, ...changes });
  const send = ({ cancels, operations }) =>
    venue.must(...[cancels, operations].filter(({ length }) => length > 0).map((each) => ["alice", encoded(each)]));
  function round(changes = {}) {
    const decision = plan(changes);
    const rested = send(decision).marketEvents.filter(({ type }) => type === "rested");
    const book = (market) => rested.filter((each) => each.market === market).sort((a, b) => a.price - b.price);
    return {
      states: decision.markets.map(({ state }) => state),
      book: (market) => book(market).map(({ size, price }) => `${size}@${price}`),
    };
  }
  const openLots = () => venue.health("alice").positions.reduce((sum, { buys, sells }) => sum + buys + sells, 0);
  const sell = (size) => venue.must(["bob", order("sell", size, 9_500, { mode: "immediateOrCancel" })]);
  return { venue, terms, plan, send, round, openLots, sell };
}

t.test("MM1: it quotes each market around its index, with that market's settings", async (t) => {
  const { venue, round } = open({ markets: { "BTC/USD": {}, "ETH/USD": { spread: "1%", layers: 1, size: "520" } } });
  venue.second({ [ETH]: 10_400 });
  const { book } = round();
  t.same(book(BTC), ["1000@9955", "1000@9980", "1000@9995", "1000@10005", "1000@10020", "1000@10045"]);
  t.same(book(ETH), ["500@10296", "500@10504"]);
});

t.test("MM1: one transaction quotes 48 markets, also those that are listed later", async (t) => {
  const { venue, round } = open({ layers: 8 });
  const feeds = Array.from({ length: MARKETS_MAX - 1 }, (_, at) => at + 3);
  const feedTerms = { decimals: 2, jumpPpm: 50_000, reporters: encodeReporters(REPORTERS.map(idOf)) };
  const terms = {
    asset: USD,
    lot: 1,
    sizeDecimals: 2,
    tick: 1,
    initialPpm: 100_000,
    capUnits: 1e6,
    takerPpm: 0,
    makerPpm: 0,
    rebatePpm: 0,
  };
  for (const feed of feeds) {
    venue.must(["venue", slotsOf(oracles, "setFeed", { symbol: `S${feed}/USD`, ...feedTerms }), op("openContract", { feed, ...terms })]);
    const report = slotsOf(oracles, "report", { timeMs: venue.timeMs + 1, prices: encodePrices([{ feed, price: 10_000 }]) });
    venue.must(...REPORTERS.map((reporter) => [reporter, report]));
  }
  venue.second();
  round();
  venue.second({ [BTC]: 10_010 });
  t.same(round().states, [...Array(MARKETS_MAX).fill("quoting"), "unlisted"]);
  t.equal(venue.health("alice").positions.filter(({ buys, sells }) => buys > 0 && sells > 0).length, MARKETS_MAX);
});

t.test("MM1: a long position lowers both prices, and the size of the bid", async (t) => {
  const { round, sell } = open({ layers: 1, spread: "0.2%" });
  round();
  sell(3_000);
  t.same(round().book(BTC), ["1500@9970", "4500@10010"]);
});

t.test("MM2: the position stays within its limit if each quote fills just before its replacement", async (t) => {
  const { venue, plan, send, sell } = open();
  for (let turn = 0; turn < 8; turn++) {
    const decision = plan();
    sell(50_000);
    send(decision);
    t.ok(venue.sizeOf("alice") <= 6_000);
  }
  t.ok(venue.sizeOf("alice") > 5_900, "and it uses the limit");
});

for (const [name, settings] of [
  ["the defaults", { positionMax: undefined }],
  ["one layer", { layers: 1 }],
  ["a large skew", { layers: 1, skew: "1%" }],
])
  t.test(`MM1, MM2: who fills it to its limit and buys back finds no price below the mark, with ${name}`, async (t) => {
    const { venue, round, sell } = open(settings);
    for (let cycle = 0; cycle < 3; cycle++) {
      for (let turn = 0; turn < 10; turn++) {
        round();
        sell(50_000);
      }
      const held = venue.sizeOf("alice");
      venue.second({ [BTC]: 10_050 });
      t.same(round().states, ["quoting", "quoting"]);
      venue.must(["bob", order("buy", 50_000, 10_049, { mode: "immediateOrCancel" })]);
      t.equal(venue.sizeOf("alice"), held);
      venue.must(["bob", order("buy", 50_000, 10_050, { mode: "immediateOrCancel" })]);
      t.ok(venue.sizeOf("alice") < held, "it sells at the mark");
      venue.second({ [BTC]: 10_000 });
    }
  });

t.test("MM2, MM5: at the loss limit it only closes, whatever it has seen before", async (t) => {
  const { venue, round, sell, openLots } = open();
  round();
  sell(1_000);
  venue.must(["alice", op("withdraw", { grains: 18_001 * DOLLAR })]);
  const { states, book } = round();
  t.same([states, book(BTC), venue.health("alice").backstop], [["reducing", "noBudget"], ["1000@9950"], 0]);
  venue.must(["bob", order("buy", 1_000, 10_000)]);
  t.same([round().states, venue.sizeOf("alice"), openLots()], [["noBudget", "noBudget"], 0, 0]);
});

t.test("MM3: its offer takes a failing account over, and it sells what it gets in a market that it does not quote", async (t) => {
  const { venue, round } = open({ markets: { "ETH/USD": {} } });
  t.same(round().states, ["unlisted", "quoting"]);
  t.equal(venue.health("alice").backstop, 6_000 * DOLLAR, "half of what the quotes leave");
  venue.open("carol", 500).trade("carol", "bob", 5_000);
  venue.second({ [BTC]: 9_200 });
  t.same([venue.sizeOf("carol"), venue.sizeOf("alice")], [0, 5_000]);
  t.same(round().book(BTC), ["5000@9154"]);
});

t.test("MM4: it leaves a market whose index is stale, and returns with the index", async (t) => {
  const { venue, round, openLots } = open();
  round();
  while (venue.contract().status === "live") venue.second({ [BTC]: 0 });
  t.same([round().states, openLots()], [["stale", "quoting"], 6_000]);
  venue.second({ [BTC]: 10_000 });
  t.same([round().states, openLots()], [["quoting", "quoting"], 12_000]);
});

t.test("MM4, FM2: it cancels if its node is behind, and at its fee reserve, where it then sends nothing", async (t) => {
  const { venue, round, plan, openLots } = open();
  round();
  t.same([round({ nowMs: venue.timeMs + 5_001 }).states, openLots()], [["stale", "stale"], 0]);
  round();
  t.same([round({ hasFeeFunds: false }).states, openLots(), venue.health("alice").backstop], [["feeReserve", "feeReserve"], 0, 0]);
  const { cancels, operations } = plan({ hasFeeFunds: false });
  t.same([...cancels, ...operations], []);
});

for (const revision of [0, LATEST_REVISION])
  t.test(
    `MM4: after ten seconds of silence its quotes are gone, and a delayed round brings none back (revision ${revision})`,
    async (t) => {
      const { venue, round, plan, openLots } = open({}, revision);
      venue.must(["alice", order("buy", 20, 9_000)]);
      round();
      const delayed = plan();
      for (let second = 0; second < 9; second++) venue.second();
      t.equal(openLots(), 12_020);
      for (let second = 0; second < 2; second++) venue.second();
      venue.run([["alice", encoded(delayed.operations)]]);
      t.equal(openLots(), revision === 0 ? 20 : 0, "the switch also ends an order without an expiry");
    },
  );

t.test("MM4: a quote that is overtaken by the maker's stop is refused", async (t) => {
  const { venue, terms, round, plan, openLots } = open();
  round();
  const delayed = plan();
  venue.must(["alice", encoded(withdrawalOf(terms, venue.timeMs))]);
  t.same([venue.send("alice", encoded(delayed.operations)), openLots(), venue.health("alice").backstop], ["quoteTooOld", 0, 0]);
});

t.test("MM2, MM4: its reduce-only order follows the index, and ends at a jump and when it quotes again", async (t) => {
  const { venue, round } = open({ markets: { "BTC/USD": {} } });
  const reducing = () => observe(venue.ledger, idOf("alice"), DOLLAR).orders.filter(({ isReduceOnly }) => isReduceOnly).length;
  venue.trade("alice", "bob", 10_000);
  t.same(round().book(BTC), ["4000@9950"]);
  venue.second({ [BTC]: 9_600 });
  t.same(round({ orders: [] }).book(BTC), ["3750@9552"], "also if its node does not show the old one");
  venue.second({ [BTC]: 11_000 });
  t.same([round().states[0], reducing()], ["stale", 0]);
  venue.second({ [BTC]: 10_000 });
  t.same([round().states[0], reducing()], ["reducing", 1]);
  venue.must(["bob", order("buy", 3_000, 9_950)]);
  t.same([round().states[0], reducing()], ["quoting", 0]);
});

for (const [name, batchMs, price] of [
  ["with an auction, a due stop sells to it", 1_000, 9_845],
  ["without an auction, a small ask displaces its bids", 0, 9_405],
])
  t.test(`MM4: it returns to a post-only market; ${name}`, async (t) => {
    const { venue, round } = open();
    const set = (state, terms = {}) => venue.must(["venue", { type: "marketSet", market: BTC, state, ...terms }]);
    const stop = { market: BTC, id: 1, side: "sell", kind: "stop", isReduceOnly: true, triggerPrice: 9_900, limit: 9_405, size: 900 };
    venue.open("carol", 500).trade("carol", "bob", 900);
    venue.must(["carol", op("placeTrigger", stop)]);
    set("cancelsOnly");
    venue.second({ [BTC]: 9_850 });
    t.equal(round().states[0], "halted");
    set("noTakers", { batchMs });
    venue.must(["bob", order("buy", 900, 9_405, { mode: "postOnly" }), order("sell", 11, 9_406, { mode: "postOnly" })]);
    t.equal(round().states[0], "quoting");
    const fill = set("open").marketEvents.find(({ type }) => type === "fill");
    t.match(fill, { size: 900, price });
  });

t.test("MM2: a post-only market accepts its reduce-only order", async (t) => {
  const { venue, round } = open();
  venue.trade("alice", "bob", 10_000);
  venue.must(["venue", { type: "marketSet", market: BTC, state: "noTakers" }]);
  t.same(round().book(BTC), ["4000@9950"]);
});

for (const [side, sign] of [
  ["buy", 1],
  ["sell", -1],
]) {
  t.test(`MM1: a small order to ${side} far beyond the mark displaces no quote`, async (t) => {
    const { venue, round } = open({ skew: "0%" });
    venue.must(["bob", order(side, 11, 10_000 + sign * 600)]);
    round();
    const prices = observe(venue.ledger, idOf("alice"), DOLLAR).orders.flatMap(({ market, price }) => (market === BTC ? price : []));
    t.same(
      prices.sort((a, b) => a - b),
      [9_955, 9_980, 9_995, 10_005, 10_020, 10_045],
    );
    t.equal(venue.health("alice").equity, 40_000 * DOLLAR + 660_000, "it earns 6% of 11 dollars");
  });

  t.test(`MM1, MM2: a limit order to ${side} fills once the index has passed it by spread and fee, within the limit`, async (t) => {
    const { venue, round, plan, send } = open({}, LATEST_REVISION, { takerPpm: 450 });
    venue.second({ [BTC]: 10_000 + sign * 100 });
    venue.must(["bob", order(side, 50_000, 10_000 + sign * 10)]);
    venue.second({ [BTC]: 10_000 + sign * 2 });
    round();
    t.equal(venue.sizeOf("bob"), 0);
    venue.second({ [BTC]: 10_000 });
    round();
    t.equal(venue.sizeOf("bob"), sign * 1_500);
    for (let turn = 0; turn < 8; turn++) {
      const decision = plan();
      venue.must(["bob", order(side, 50_000, 10_000 + sign * 200)]);
      send(decision);
      const [{ size, buys, sells }] = venue.health("alice").positions;
      t.ok(Math.max(size + buys, sells - size) <= 6_000);
    }
  });
}

t.test("MM1, MM4: it sends no taker order into an auction, and a delayed one does not trade", async (t) => {
  const { venue, plan } = open({ backstop: "0%" });
  venue.must(["bob", order("buy", 100, 10_600)]);
  const { operations } = plan({ hasTimer: false });
  for (let second = 0; second < 11; second++) venue.second();
  venue.run([["alice", encoded(operations)]]);
  t.equal(venue.sizeOf("bob"), 0);
  venue.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 5_000 }]);
  t.equal(plan({ hasTimer: false }).operations.length, operations.length - 1);
});

t.test("MM3, X424: the maker of an isolated contract makes its offer once its quotes stand", async (t) => {
  const { venue, round } = open({ markets: { "ETH/USD": {} } }, LATEST_REVISION, {}, { secondTerms: { isIsolated: true } });
  round();
  t.equal(venue.health("alice").backstop, 0);
  round();
  t.ok(venue.health("alice").backstop > 0);
});

t.test("MM3, X424: the maker of an isolated contract gets no other one if its index jumps around its first offer", async (t) => {
  for (const isJumpSeen of [true, false]) {
    const { venue, round, plan, send } = open({ markets: { "ETH/USD": {} } }, LATEST_REVISION, {}, { secondTerms: { isIsolated: true } });
    venue.open("carol", 500).trade("carol", "bob", 5_000);
    round();
    const early = plan();
    venue.second({ [ETH]: 1 });
    send(isJumpSeen ? plan() : early);
    round();
    for (let second = 0; second < 4; second++) venue.second({ [BTC]: 9_200 });
    t.same([venue.contract().mark, venue.sizeOf("alice")], [9_200, 0]);
  }
});

t.test(
  "MM3, X424: the maker of an isolated contract keeps it once it quotes again, if its first offer came after its quotes had ended",
  async (t) => {
    const { venue, round, plan } = open({ markets: { "ETH/USD": {} } }, LATEST_REVISION, {}, { secondTerms: { isIsolated: true } });
    venue.open("carol", 500).trade("carol", "bob", 5_000);
    round();
    const delayed = plan();
    for (let second = 0; second < 12; second++) venue.second();
    venue.run([["alice", encoded(delayed.operations)]]);
    t.match(venue.health("alice"), { positions: { length: 0 }, backstop: /^[1-9]/ });
    round();
    venue.second({ [ETH]: 1 });
    round();
    for (let second = 0; second < 4; second++) venue.second({ [BTC]: 9_200 });
    t.same([venue.contract().mark, venue.sizeOf("alice")], [9_200, 0]);
  },
);
