/** Closes, stops and liquidations while they wait for an auction. */

import t from "tap";
import { marketsOf } from "../../markets/state/index.ts";
import { BTC, type FixtureOptions, idOf, MarginFixture, op, order } from "../sim/fixture.ts";

const STOP = {
  id: 1,
  market: BTC,
  side: "sell",
  kind: "stop",
  isReduceOnly: true,
  triggerPrice: 9_800,
  limit: 9_700,
  size: 1_000,
} as const;
const stop = (fields = {}) => op("placeTrigger", { ...STOP, ...fields });
const close = (side: "buy" | "sell", size: number, price: number) =>
  order(side, size, price, { isReduceOnly: true, mode: "immediateOrCancel" });

/** Alice has so many dollars, and is long 1,000 lots against Bob. The next auction is in the third second. */
function inAuction(dollars: number, options: FixtureOptions = {}): MarginFixture {
  const fixture = new MarginFixture({ revision: 2, ...options }).open("alice", dollars);
  for (const name of ["bob", "carol", "dave"]) fixture.open(name, 50_000);
  fixture.trade("alice", "bob", 1_000);
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 2_500 }]);
  return fixture;
}

/** The sizes and prices of the next auction's trades. A twin that is restored before it must reach every root. */
function auctionOf(fixture: MarginFixture): number[][] {
  fixture.addTwin();
  const events = [1, 2, 3].flatMap(() => fixture.second().marketEvents);
  return events.flatMap((event) => (event.type === "fill" ? [[event.size, event.price]] : []));
}

const ordersOf = ({ ledger }: MarginFixture, name: string) =>
  marketsOf(ledger)
    .openOrders({ owner: idOf(name), number: 0 })
    ?.map(({ size }) => size);

t.test("X261: in a full table every position has one place for a close, which nobody else can use up", async (t) => {
  const fixture = inAuction(500, { marketLimits: { ordersMax: 2 } });
  fixture.must(["carol", order("buy", 1_000, 9_990), order("buy", 100, 9_000)]);
  fixture.must(["bob", ...[1, 2, 3, 4].map((size) => close("buy", size, 9_000))]);
  t.same(ordersOf(fixture, "bob"), [4]);
  fixture.must(["alice", close("sell", 1_000, 9_900)]);
  t.same(auctionOf(fixture), [[1_000, 9_990]]);
});

t.test("X286: a far jump ends a waiting liquidation, and leaves a fired stop", async (t) => {
  for (const { median, stops, left } of [
    { median: 9_400, stops: [], left: 0 },
    { median: 100, stops: [], left: 1_000 },
    { median: 100, stops: [stop({ limit: 9_380, size: 300 })], left: 700 },
  ]) {
    const fixture = inAuction(102);
    for (const each of stops) fixture.must(["alice", each]);
    fixture.second({ [BTC]: 9_400 }, [["bob", order("buy", 1_000, 9_390)]]);
    fixture.second({ [BTC]: median });
    auctionOf(fixture);
    t.equal(fixture.sizeOf("alice"), left);
  }
});

t.test("X260: the order of a fired stop ends with its position", async (t) => {
  const fixture = inAuction(102);
  fixture.must(["bob", stop({ side: "buy", kind: "takeProfit" })]);
  for (const price of [9_600, 9_250]) fixture.second({ [BTC]: price });
  t.same(ordersOf(fixture, "bob"), [1_000]);
  fixture.addTwin();
  fixture.must(["bob", op("takeOver", { owner: idOf("alice"), target: 0, sharePpm: 1_000_000 })]);
  t.same([fixture.sizeOf("bob"), ordersOf(fixture, "bob")], [0, []]);
});

t.test("X266: a bid that crosses its account's close or stop ends, and sets no price", async (t) => {
  for (const exit of [close("sell", 1_000, 9_700), stop()]) {
    const fixture = inAuction(5_000);
    fixture.must(["alice", exit, order("buy", 5_000, 9_900), order("buy", 100, 9_699)], ["carol", order("buy", 1_000, 9_950)]);
    fixture.second({ [BTC]: 9_750 }, [["alice", order("buy", 500, 9_960)]]);
    t.same([auctionOf(fixture), fixture.sizeOf("alice"), ordersOf(fixture, "alice")], [[[1_000, 9_750]], 0, [100]]);
  }
});

t.test("X260: a short that trades with itself keeps its stop and its reduce-only order", async (t) => {
  const fixture = inAuction(500);
  fixture.must(["bob", stop({ side: "buy", triggerPrice: 10_500 }), order("buy", 100, 9_000, { isReduceOnly: true })]);
  fixture.must(["bob", order("buy", 1_000, 10_000), order("sell", 1_000, 10_000)]);
  t.same([auctionOf(fixture), fixture.health("bob").triggers.length, ordersOf(fixture, "bob")], [[[1_000, 10_000]], 1, [100]]);
});

t.test("X258: an ask that the cap keeps from trading does not set the price of a liquidation", async (t) => {
  const fixture = inAuction(102);
  fixture.must(["guardian", op("lowerCap", { market: BTC, capUnits: 900 })]);
  fixture.second({ [BTC]: 9_400 }, [
    ["carol", order("buy", 5_000, 9_390)],
    ["dave", order("sell", 20_000, 9_170), order("sell", 20, 9_171)],
  ]);
  t.same(auctionOf(fixture)[0], [1_000, 9_390], "the least surplus is at 91.70");
});

t.test("X258: nor does an ask whose margin is too low for the rate that its trade would bring", async (t) => {
  const fixture = inAuction(102, { terms: { capUnits: 8_000 } }).open("erin", 900);
  fixture.second({ [BTC]: 9_400 }, [
    ["carol", order("buy", 6_000, 9_390)],
    ["erin", order("sell", 7_000, 9_170), order("sell", 20, 9_171)],
  ]);
  t.same(auctionOf(fixture)[0], [1_000, 9_390], "the least surplus is at 91.70");
});

t.test("X258: neither ask sets the price of a sale that is not reduce-only", async (t) => {
  for (const capUnits of [900, 8_000]) {
    const fixture = inAuction(500, capUnits === 900 ? {} : { terms: { capUnits } }).open("erin", capUnits === 900 ? 50_000 : 900);
    if (capUnits === 900) fixture.must(["guardian", op("lowerCap", { market: BTC, capUnits })]);
    fixture.second({ [BTC]: 9_400 }, [
      ["alice", order("sell", 1_000, 9_165)],
      ["carol", order("buy", 6_000, 9_390)],
      ["erin", order("sell", 7_000, 9_170), order("sell", 20, 9_171)],
    ]);
    t.same(auctionOf(fixture)[0], [1_000, 9_390], `with a cap of ${capUnits}`);
  }
});

t.test("X319: in an auction that runs out, only a large exit passes small orders, near the mark and within the budget", async (t) => {
  const usual = { size: 3_000, depth: 3_000, distance: 200, isReduceOnly: true, forcedTradesMax: 8, wall: 8, revision: 2, passed: 0 };
  const cases = [
    { passed: 2_980 },
    { size: 1_020, passed: 1_000 },
    { size: 1_019 },
    { depth: 999 },
    { distance: 201 },
    { isReduceOnly: false },
    { forcedTradesMax: 1, wall: 70 },
    { revision: 1 },
  ];
  for (const side of ["sell", "buy"] as const) {
    for (const each of cases) {
      const { size, depth, distance, isReduceOnly, forcedTradesMax, wall, revision, passed } = { ...usual, ...each };
      const fixture = new MarginFixture({ revision, marketLimits: { auctionTradesMax: 1, forcedTradesMax } });
      for (const name of ["alice", "bob", "carol", "dave"]) fixture.open(name, 50_000);
      if (side === "sell") fixture.trade("alice", "bob", size);
      else fixture.trade("bob", "alice", size);
      fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 2_500 }]);
      const other = side === "sell" ? "buy" : "sell";
      const price = side === "sell" ? 10_000 - distance : 10_000 + distance;
      fixture.must(
        ["carol", ...Array.from({ length: wall }, () => order(other, 20, 10_000))],
        ["dave", order(other, depth, price)],
        ["alice", order(side, size, price, { isReduceOnly })],
      );
      t.same(auctionOf(fixture).slice(1), passed === 0 ? [] : [[passed, price]], `${side} ${JSON.stringify(each)}`);
    }
  }
});

t.test("X261: below maintenance margin, a close or a fired stop lasts until the auction, and other orders end", async (t) => {
  for (const { revision, stops, closes, left } of [
    { revision: 1, stops: [], closes: [close("sell", 1_000, 9_150)], left: 1_000 },
    { revision: 2, stops: [], closes: [close("sell", 1_000, 9_150)], left: 0 },
    { revision: 2, stops: [stop({ limit: 9_150 })], closes: [], left: 0 },
    { revision: 2, stops: [], closes: [], left: 1_000 },
  ]) {
    const fixture = inAuction(101, { revision });
    for (const each of stops) fixture.must(["alice", each]);
    // The bid is beyond the limit of a liquidation order.
    fixture.second({ [BTC]: 9_450 }, [["carol", order("buy", 1_000, 9_190)]]);
    fixture.must(["alice", order("sell", 7, 9_900, { isReduceOnly: true }), ...closes]);
    fixture.second();
    t.notOk(ordersOf(fixture, "alice")?.includes(7));
    auctionOf(fixture);
    t.equal(fixture.sizeOf("alice"), left);
  }
});
