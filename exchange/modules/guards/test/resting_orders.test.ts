/** X253 to X256: what an order costs the block, how many an account may keep, and when resting ones may trade or set the funding rate. */

import t from "tap";
import { BTC, DOLLAR, ETH, type Outcome, op, order, type Plan, SPOT } from "../../margin/test/margin_fixture.ts";
import { about, GuardsFixture } from "./guards_fixture.ts";

const fillsOf = ({ marketEvents }: Outcome) => marketEvents.filter(({ type }) => type === "fill");
const quote = (market: number, bid = 9_900) =>
  ({ type: "quote", subaccount: 0, market, layer: 0, bid, bidSize: 20, ask: 10_100, askSize: 20, tillMs: 0, number: 0 }) as const;

t.test("X253: the block is charged for each order, for both sides of a quote, and for the guards' check of a trade", async (t) => {
  const [before = [], after = []] = [1, 2].map((revision) => {
    const world = new GuardsFixture({ revision }).openSpot("alice", 1_000).openSpot("bob", 1_000);
    const plans: Plan[] = [
      ["alice", order("sell", 20, 10_100, { market: SPOT, mode: "postOnly" })],
      ["alice", quote(SPOT)],
      ["bob", order("buy", 40, 10_100, { market: SPOT })],
    ];
    return plans.map((plan) => world.must(plan) && world.ledger.query("work").total);
  });
  t.same(
    after.map((work, at) => work - (before[at] ?? 0)),
    [20, 40, 140],
  );
});

t.test("X254: after a halt of 30 s, a spot market trades nothing for 60 s, and then holds an auction", async (t) => {
  const world = new GuardsFixture({ revision: 2 }).openSpot("alice", 1_000).openSpot("bob", 1_000);
  const sale = (): Plan => ["bob", order("sell", 20, 9_500, { market: SPOT })];
  const old = order("buy", 100, 10_000, { market: SPOT });
  world.must(["alice", old, order("buy", 100, 9_500, { market: SPOT })]);
  t.match(fillsOf(world.run([sale()], 29_999)), [{ price: 10_000 }]);
  world.addTwin();
  t.same(fillsOf(world.run([sale()], 30_000)), []);
  world.run([["alice", { type: "cancel", subaccount: 0, market: SPOT, id: old.id, openSize: 0 }]], 20_000);
  t.same(
    [20_000, 19_999].flatMap((afterMs) => fillsOf(world.run([], afterMs))),
    [],
  );
  t.match(fillsOf(world.run()), [{ price: 9_500, taker: "both" }]);
  t.match(fillsOf(world.run([sale()])), [{ taker: "sell" }]);
});

t.test("X254: the wait for a slow heartbeat is no halt", async (t) => {
  const world = new GuardsFixture({ revision: 2, chain: { heartbeatMs: 60_000 } }).openSpot("alice", 1_000).openSpot("bob", 1_000);
  world.must(["alice", quote(SPOT)]);
  t.equal(fillsOf(world.run([["bob", order("sell", 20, 9_900, { market: SPOT })]], 61_000)).length, 1);
});

t.test("X255: each resting order needs 5 dollars of equity, which cannot be withdrawn, and no limit stops a close", async (t) => {
  const world = new GuardsFixture({ revision: 2 }).open("alice", 53).open("bob", 1_000);
  world.trade("alice", "bob", 20);
  const bid = () => order("buy", 11, 9_500);
  world.must(["alice", quote(BTC), ...Array.from({ length: 8 }, bid)]);
  t.equal(world.send("alice", bid()), "tooManyOrders");
  t.equal(world.health("alice").withdrawable, 3 * DOLLAR);
  t.equal(world.send("alice", op("withdraw", { grains: 3 * DOLLAR + 1 })), "marginTooLow");
  t.equal(world.send("alice", { ...bid(), mode: "immediateOrCancel" }), "ok");
  t.equal(world.send("alice", order("sell", 20, 10_500, { isReduceOnly: true })), "ok");
  t.match(world.must(["alice", quote(BTC, 9_800)]).marketEvents, [{ type: "rested", price: 9_800 }], "a quote can still move");
});

/** Bob sells to a bid of Alice in the other contract, which loses 9 cents for each lot. */
const loseIn = (lots: number): Plan[] => [
  ["alice", order("buy", lots, 10_900, { market: ETH, mode: "postOnly" })],
  ["bob", order("sell", lots, 10_900, { market: ETH, mode: "immediateOrCancel" })],
];
const INTERRUPTIONS: Record<string, Plan[]> = {
  "a new loss limit": [["alice", about("setLimits", "alice", { lossUnits: 1_000 })]],
  "a withdrawal": [["alice", op("withdraw", { grains: 1 })]],
  "a refused fill": loseIn(20_000),
  "a loss of over half the limit": loseIn(6_000),
};

t.test("X256: an account's orders set no funding for a minute after it may have kept them from trading", async (t) => {
  const world = new GuardsFixture({ revision: 2 }).open("alice", 10_000).open("bob", 100_000);
  const rateAfter = (seconds: number): number => {
    for (let left = seconds; left > 0; left -= 10) {
      world.timeMs += 1_000 * (Math.min(left, 10) - 1);
      world.second();
    }
    return world.contract().fundingPpm;
  };
  world.must(["alice", order("buy", 10_000, 10_050)], ...loseIn(100));
  t.equal(rateAfter(2), 4_500, "an ordinary fill interrupts nothing");
  for (const [name, plans] of Object.entries(INTERRUPTIONS)) {
    world.must(...plans);
    if (world.twins.length === 0) world.addTwin();
    t.same([rateAfter(1), rateAfter(59), rateAfter(1)], [100, 100, 4_500], name);
  }
});
