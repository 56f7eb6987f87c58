/** Hidden auctions at the oracle's mid, on the real ledger. The model checks every block too. */

import t from "tap";
import { BTC, DOLLAR, ETH, SPOT } from "../../margin/sim/world.ts";
import { slotsOfAction } from "../sim/actions.ts";
import { query } from "../sim/views.ts";
import { AUCTION_POOL, HiddenWorld, MIDPOINT_POOL as pool, WITH_MIDPOINT } from "../sim/world.ts";

const LOT = 10_000;
const ORDERS = { alice: [10, 0], bob: [30, 0], carol: [0, 12], dave: [0, 18] };

function funded() {
  const world = new HiddenWorld({ revision: 1, parameters: WITH_MIDPOINT });
  for (const [asset, grains] of Object.entries({ cash: 3_000 * DOLLAR, size: 3_000 * LOT }))
    world.run(Object.keys(ORDERS).map((name) => [name, slotsOfAction(["deposit", world.owner(name, pool).deposit(asset, grains)])]));
  return world;
}

function ordered(orders = ORDERS, world = funded()) {
  world.run(Object.entries(orders).map(([name, lots]) => [name, slotsOfAction(["orderAtMid", world.owner(name, pool).order(lots)])]));
  return world;
}

/** One second for each price of the pool's feed; 0 is no report. */
function pass(world, ...prices) {
  for (const price of prices) {
    world.chain.prices[ETH] = price;
    world.second();
  }
}

const lastResult = (world) => query(world.ledger, "resultsOf", { pool }).results[0];
const openedOf = (world) => query(world.ledger, "status", {}).opened;

t.test("HO30: only the venue opens a midpoint pool, on a spot market and a feed, and each kind takes only its own orders", async (t) => {
  const world = funded();
  const open = (change, sender = "venue") =>
    world.send(sender, ["openMidpoint", { market: SPOT, lots: 1, feePpm: 0, collectMs: 1_000, feed: 1, ...change }]);
  t.same(
    [open({}, "alice"), open({ feed: 9 }), open({ market: BTC }), open({ collectMs: 0 }), open({})],
    ["notVenue", "badMarket", "badMarket", "badTerms", "ok"],
  );
  t.has(query(world.ledger, "detailsOf", { pool }), { feed: "ETH/USD" });
  world.send("alice", ["deposit", world.owner("alice", AUCTION_POOL).deposit("cash", DOLLAR)]);
  const order = world.owner("alice", pool).order([1, 0]);
  const { version } = world.owner("alice", AUCTION_POOL).member;
  t.same(
    [world.send("alice", ["order", order]), world.send("alice", ["orderAtMid", { ...order, pool: AUCTION_POOL, version }])],
    ["wrongKind", "wrongKind"],
  );
});

t.test("HO30, HO31: all trade at an index from after the close, the larger side in proportion, and two sums are opened", async (t) => {
  const world = ordered();
  t.same(world.pool(pool).auction.prices, [9_900, 10_100]);
  // The market moves just before the close, and the index follows late. An order of the last moment gains nothing by knowing that.
  pass(world, ...Array(6).fill(10_000));
  t.same([world.pool(pool).auction.isClosed, world.dueOf(0)], [false, []], "nothing is opened before the price is known");
  pass(world, 10_060, 10_060);
  world.open();
  t.has(lastResult(world), { outcome: "settled", price: 10_060, volume: 30, sums: [40, 30] });
  t.equal(openedOf(world), 2);
  const { size, cash } = world.owner("bob", pool).held;
  t.same([size.amount, cash.amount], [BigInt(3_022.5 * LOT), BigInt(3_000 * DOLLAR - 30 * Math.ceil(0.75 * 1_006_000 * 1.000333))]);
});

t.test("HO31: a buyer covers the top of the collar, to the lot", async (t) => {
  const world = funded();
  const order = (lots) =>
    world.send("alice", ["orderAtMid", { ...world.owner("alice", pool).order(lots), ...(lots[0] > 2_969 && { note: new Uint8Array(0) }) }]);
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
    const world = ordered(orders);
    pass(world, ...prices);
    t.same(
      [lastResult(world)?.outcome, world.tables.counters.get({ id: 0 }).requests, world.owner("alice", pool).member.status],
      [outcome, 0, "free"],
    );
  }
});
