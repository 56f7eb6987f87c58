/** Hidden auctions at the oracle's mid, on the real ledger. The model checks every block too. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { BTC, DOLLAR, ETH, op, SPOT } from "../../margin/sim/fixture.ts";
import { oracles } from "../../oracles/api.ts";
import { venue } from "../../venue/api.ts";
import { slotsOfAction } from "../sim/actions.ts";
import { AUCTION_POOL, HiddenFixture, MIDPOINT_POOL as pool, WITH_MIDPOINT } from "../sim/fixture.ts";
import { query } from "../sim/views.ts";

const LOT = 10_000;
const ORDERS = { alice: [10, 0], bob: [30, 0], carol: [0, 12], dave: [0, 18] };

function funded() {
  const fixture = new HiddenFixture({ parameters: WITH_MIDPOINT });
  for (const [asset, grains] of Object.entries({ cash: 3_000 * DOLLAR, size: 3_000 * LOT }))
    fixture.run(Object.keys(ORDERS).map((name) => [name, slotsOfAction(["deposit", fixture.owner(name, pool).deposit(asset, grains)])]));
  return fixture;
}

function ordered(orders = ORDERS, fixture = funded()) {
  fixture.run(Object.entries(orders).map(([name, lots]) => [name, slotsOfAction(["orderAtMid", fixture.owner(name, pool).order(lots)])]));
  return fixture;
}

/** One second for each price of the pool's feed; 0 is no report. */
function pass(fixture, ...prices) {
  for (const price of prices) {
    fixture.chain.prices[ETH] = price;
    fixture.second();
  }
}

const lastResult = (fixture) => query(fixture.ledger, "resultsOf", { pool }).results[0];
const openedOf = (fixture) => query(fixture.ledger, "status", {}).opened;

t.test("HO30: only the venue opens a midpoint pool, on a spot market and a feed, and each kind takes only its own orders", async (t) => {
  const fixture = funded();
  const open = (change, sender = "venue") =>
    fixture.send(sender, ["openMidpoint", { market: SPOT, lots: 1, feePpm: 0, collectMs: 1_000, feed: 1, ...change }]);
  t.same(
    [open({}, "alice"), open({ feed: 9 }), open({ market: BTC }), open({ collectMs: 0 }), open({})],
    ["notVenue", "badMarket", "badMarket", "badTerms", "ok"],
  );
  t.has(query(fixture.ledger, "detailsOf", { pool }), { feed: "ETH/USD" });
  fixture.send("alice", ["deposit", fixture.owner("alice", AUCTION_POOL).deposit("cash", DOLLAR)]);
  const order = fixture.owner("alice", pool).order([1, 0]);
  const { version } = fixture.owner("alice", AUCTION_POOL).member;
  t.same(
    [fixture.send("alice", ["order", order]), fixture.send("alice", ["orderAtMid", { ...order, pool: AUCTION_POOL, version }])],
    ["wrongKind", "wrongKind"],
  );
});

t.test("X333, X334: a midpoint pool keeps its market and its feed, also without a contract on that", async (t) => {
  const { chain } = funded();
  const removal = slotsOf(oracles, "removeFeed", { symbol: "ETH/USD" });
  chain.must(["venue", { type: "marketSet", market: ETH, state: "cancelsOnly" }, op("settleContract", { market: ETH })]);
  chain.second();
  t.equal(chain.send("venue", slotsOf(venue, "setSpotTick", { market: SPOT, lot: 1, tickValue: 7 })), "marketInUse");
  t.equal(chain.send("venue", removal), "feedInUse");
  chain.must(["venue", slotsOfAction(["retirePool", { pool }])]);
  t.equal(chain.send("venue", removal), "ok");
});

t.test("HO30, HO31: all trade at an index from after the close, the larger side in proportion, and two sums are opened", async (t) => {
  const fixture = ordered();
  t.same(fixture.pool(pool).auction.prices, [9_900, 10_100]);
  // The market moves just before the close, and the index follows late. An order of the last moment gains nothing by knowing that.
  pass(fixture, ...Array(6).fill(10_000));
  t.same([fixture.pool(pool).auction.isClosed, fixture.dueOf(0)], [false, []], "nothing is opened before the price is known");
  pass(fixture, 10_060, 10_060);
  fixture.open();
  t.has(lastResult(fixture), { outcome: "settled", price: 10_060, volume: 30, sums: [40, 30] });
  t.equal(openedOf(fixture), 2);
  const { size, cash } = fixture.owner("bob", pool).held;
  t.same([size.amount, cash.amount], [BigInt(3_022.5 * LOT), BigInt(3_000 * DOLLAR - 30 * Math.ceil(0.75 * 1_006_000 * 1.000333))]);
});

t.test("HO31: a buyer covers the top of the collar, to the lot", async (t) => {
  const fixture = funded();
  const order = (lots) =>
    fixture.send("alice", [
      "orderAtMid",
      { ...fixture.owner("alice", pool).order(lots), ...(lots[0] > 2_969 && { note: new Uint8Array(0) }) },
    ]);
  t.same([order([2_970, 0]), order([2_969, 3_000])], ["badProof", "ok"]);
});

t.test("HO31, HO8: outside the collar, without an index, or with three orders nothing trades and nothing is opened", async (t) => {
  const { dave: _, ...three } = ORDERS;
  const cases = [
    [ORDERS, Array(8).fill(10_101), "notOpened"],
    [ORDERS, Array(8).fill(9_899), "notOpened"],
    [ORDERS, Array(14).fill(0), "notOpened"],
    [three, Array(3).fill(10_000), "tooFewOrders"],
  ];
  for (const [orders, prices, outcome] of cases) {
    const fixture = ordered(orders);
    pass(fixture, ...prices);
    t.same(
      [lastResult(fixture)?.outcome, fixture.tables.counters.get({ id: 0 }).requests, fixture.owner("alice", pool).member.status],
      [outcome, 0, "free"],
    );
  }
});
