/** X250 to X252: walls of orders that cannot trade, against stops, liquidations and auctions. A block here removes 4 old orders. */

import t from "tap";
import { BTC, ETH, type Outcome, op, order, type Plan } from "../../margin/test/margin_fixture.ts";
import { OptionsFixture } from "../../options/test/options_fixture.ts";
import { state } from "../state/index.ts";
import { DEFAULT_GUARD_PARAMETERS } from "../wire/limits.ts";
import { about, GuardsFixture, type GuardsOptions } from "./guards_fixture.ts";

const times = <T>(length: number, make: (index: number) => T): T[] => Array.from({ length }, (_, index) => make(index));
const endsOf = ({ marketEvents }: Outcome): string[] => marketEvents.flatMap((event) => (event.type === "gone" ? [event.why] : []));
const auctionNow = (world: GuardsFixture, market: number = BTC): Plan => [
  "venue",
  { type: "marketSet", market, state: "open", auctionAtMs: world.timeMs + 1 },
];
const close = (size: number) => order("sell", size, 9_100, { isReduceOnly: true, mode: "immediateOrCancel" });

/** Alice is long 1,000 lots at ten times leverage. Erin's three subaccounts are long 100 lots, and beyond their loss limits. */
function openWorld(options: GuardsOptions = {}): GuardsFixture {
  const world = new GuardsFixture({ revision: 2, marketLimits: { endsMax: 1 }, ...options });
  world.open("alice", 100).open("bob", 100_000).open("carol", 100_000).trade("alice", "carol", 1_000);
  for (const subaccount of [0, 1, 2]) {
    world.open("erin", 1_000, subaccount);
    world.must(["erin", order("buy", 100, 10_900, { subaccount, mode: "postOnly" })], ["carol", order("sell", 100, 10_900)]);
    world.must(["erin", about("setLimits", "erin", { subaccount, lossUnits: 1 })]);
  }
  return world;
}

const wall = (count: number, market: number = BTC): Plan => [
  "erin",
  ...times(count, (at) => order("buy", 11, 9_401, { market, subaccount: at % 3, mode: "postOnly" })),
];

/** A wall of 18 bids from three blocks, one tick above Bob's bid. */
function buildWall(world: GuardsFixture): GuardsFixture {
  for (let block = 0; block < 3; block++) world.must(wall(6));
  world.must(["bob", order("buy", 5_000, 9_400)]);
  return world;
}

/** The blocks until Alice has sold, each with these transactions. */
function blocksToSale(world: GuardsFixture, plans: () => readonly Plan[]): number {
  let blocks = 0;
  for (; blocks < 10 && world.sizeOf("alice") === 1_000; blocks++) world.must(...plans());
  return blocks;
}

const STOP = {
  id: 1,
  market: BTC,
  kind: "stop",
  side: "sell",
  triggerPrice: 9_600,
  limit: 9_100,
  size: 1_000,
  isReduceOnly: true,
} as const;
const WAYS_OUT: Record<string, (world: GuardsFixture) => Outcome> = {
  liquidation: (world) => world.second({ [BTC]: 9_420 }),
  stop: (world) => world.must(["alice", op("placeTrigger", STOP)]) && world.second({ [BTC]: 9_500 }),
  close: (world) => world.must(["alice", close(1_000)]),
  "limit order": (world) => world.must(["alice", order("sell", 1_000, 9_400)]),
};

for (const [name, leave] of Object.entries(WAYS_OUT)) {
  t.test(`X251: a ${name} waits behind a wall that keeps growing, and trades in the stated block`, async (t) => {
    const world = buildWall(openWorld());
    t.notOk(endsOf(leave(world)).includes("room"));
    world.addTwin();
    // The first block has removed 6 or 7 of the 18.
    t.equal(
      blocksToSale(world, () => [wall(20)]),
      3,
    );
    const { marketEvents } = world.must(["carol", order("sell", 20, 9_400)]);
    t.match(marketEvents.at(-1), { type: "fill", taker: "sell" }, "the market trades continuously again");
  });
}

t.test("X251: an opening immediateOrCancel order does not wait, and before revision 2 no order does", async (t) => {
  const opening = order("sell", 20, 9_400, { mode: "immediateOrCancel" });
  t.equal(endsOf(buildWall(openWorld()).must(["carol", opening])).at(-1), "room");
  t.equal(endsOf(buildWall(openWorld({ revision: 1 })).must(["alice", close(1_000)])).at(-1), "room");
});

t.test("X251: a close also waits for the budget of trades, and its remainder ends with the auction", async (t) => {
  const world = openWorld({ marketLimits: { marketTradesMax: 1 } });
  world.must(["bob", ...times(5, () => order("buy", 100, 10_000))]);
  world.must(["alice", close(1_000)]);
  t.equal(world.sizeOf("alice"), 800);
  t.same(endsOf(world.run()), ["unfilled"]);
  t.equal(world.sizeOf("alice"), 500);
});

t.test("X250: reduce-only orders that fail an auction's screening use only the removals that they bring", async (t) => {
  const sizes = [1, 2].map((revision) => {
    const world = openWorld({ revision });
    const sales = times(18, (at) => order("sell", 100, 9_000, { subaccount: at % 3, isReduceOnly: true }));
    world.must(auctionNow(world), ["erin", ...sales], ["bob", order("buy", 5_000, 10_000)], ["alice", order("sell", 1_000, 10_000)]);
    return world.sizeOf("alice");
  });
  t.same(sizes, [1_000, 0]);
});

t.test("X250: an order is tightened once, and ends when it fails again", async (t) => {
  const world = openWorld();
  world.must(["bob", order("buy", 100, 9_500)]);
  const first = world.must(auctionNow(world), ["erin", order("sell", 100, 9_000, { isReduceOnly: true })]);
  t.match(
    first.marketEvents.findLast(({ type }) => type === "rested"),
    { price: 9_750 },
    "the guards allow half the maintenance rate",
  );
  world.second({ [BTC]: 10_100 });
  t.same(endsOf(world.must(auctionNow(world), ["bob", order("buy", 100, 9_800)])), ["lossLimit"]);
});

t.test("X250: an auction during a stale index leaves the orders that do not cross", async (t) => {
  const ends = [1, 2].map((revision) => {
    const world = openWorld({ revision, marketLimits: {} });
    world.must(["bob", order("buy", 100, 9_900), order("buy", 100, 9_800), order("sell", 100, 10_100)]);
    world.run([], 20_000);
    return endsOf(world.must(auctionNow(world))).length;
  });
  t.same(ends, [3, 0]);
});

t.test("X250: behind a refused order, a large account meets only those that pass alone, so each counts as one removal", async (t) => {
  const world = new OptionsFixture({ revision: 2, marketLimits: { endsMax: 2 }, later: [{ state, parameters: DEFAULT_GUARD_PARAMETERS }] });
  world.open("alice", 10_000).open("bob", 100_000).open("erin", 1_000);
  for (const market of world.list({ strikes: [9_000, 9_500, 10_000, 10_500] })) world.tradeIn(market, ["alice", "bob"], 500);
  world.must(["erin", about("setLimits", "erin", { lossUnits: 1 }), ...times(8, () => order("buy", 100, 10_500))]);
  world.must(["bob", order("buy", 100, 10_000)]);
  t.same(
    endsOf(world.must(["alice", order("sell", 100, 10_000)])),
    times(8, () => "lossLimit"),
  );
  t.equal(world.sizeOf("alice"), -100);
});

t.test("X252: a wall in another market takes no removals from a due auction", async (t) => {
  const world = buildWall(openWorld());
  world.must(wall(60, ETH));
  world.must(["alice", close(1_000)]);
  t.equal(
    blocksToSale(world, () => [["carol", order("sell", 20, 9_400, { market: ETH, mode: "immediateOrCancel" })]]),
    3,
  );
});

t.test("X250: beyond the removals, the reduce-only orders that end with a position add to the weight of its trade", async (t) => {
  const sizes = [5, 6].map((count) => {
    const world = openWorld({ marketLimits: { endsMax: 1, marketTradesMax: 2 } });
    world.must(["alice", order("sell", 1_000, 10_001), ...times(count, () => order("sell", 10, 10_500, { isReduceOnly: true }))]);
    world.must(["carol", order("sell", 20, 10_000), order("sell", 20, 10_002)]);
    world.must(["bob", order("buy", 1_040, 10_002)]);
    return world.sizeOf("bob");
  });
  t.same(sizes, [1_040, 1_020]);
});
