/** The ways out of a position: reduce-only and closing orders, persistent stops, and brackets. */

import t from "tap";
import { TRIGGERED_ORDER_ID_FIRST } from "../../../types/markets/history_routes.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { BTC, type FixtureOptions, idOf, MarginFixture, op, order } from "../sim/fixture.ts";
import { NO_TRIGGER_OPTIONS } from "../wire/trigger_options.ts";
import { runSealed } from "./sealed_block.ts";

const ENTRY = 1_000_000;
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

const stop = (fields = {}) => op("placeTriggerOrder", { ...STOP, ...NO_TRIGGER_OPTIONS, persists: true, ...fields });
const exit = (fields = {}) => stop({ isExit: true, entryId: ENTRY, size: 500, ...fields });
const bracket = (profit = {}) => [
  order("buy", 500, 9_990, { id: ENTRY }),
  exit(),
  exit({ id: 2, kind: "takeProfit", triggerPrice: 10_200, limit: 10_100, ...profit }),
];
const cancelEntry = { type: "cancel", subaccount: 0, market: BTC, id: ENTRY, openSize: 0 } as const;
const bid = (size: number, price: number) => ["carol", order("buy", size, price, { mode: "postOnly" })] as const;
const reducing = (size = 100, price = 10_500) => order("sell", size, price, { isReduceOnly: true });
const close = (size = 1_000) => order("sell", size, 9_900, { isReduceOnly: true, mode: "immediateOrCancel" });

/** Alice is long 1,000 lots. A restored twin must reach every root. */
function longFixture(options: FixtureOptions = {}, dollars = 500): MarginFixture {
  const fixture = new MarginFixture({ revision: 2, ...options }).open("alice", dollars).open("bob", 50_000).open("carol", 50_000);
  fixture.trade("alice", "bob", 1_000);
  fixture.addTwin();
  return fixture;
}

const ordersOf = ({ ledger }: MarginFixture, name = "alice") =>
  marketsOf(ledger)
    .openOrders({ owner: idOf(name), number: 0 })
    .map(({ size }) => size);
/** Alice's position, and then the sizes of her triggers. */
const sizesOf = (fixture: MarginFixture) => [fixture.sizeOf("alice"), ...fixture.health("alice").triggers.map(({ size }) => size)];
const endsOf = ({ marketEvents }) => marketEvents.flatMap((event) => (event.type === "gone" ? [event.why] : []));

t.test("X260: reduce-only orders end when their position closes or changes sides, and other orders stay", async (t) => {
  for (const [revision, sold, left] of [
    [1, 1_000, [100, 200]],
    [2, 999, [100, 200]],
    [2, 1_000, [200]],
    [2, 1_500, [200]],
  ] as const) {
    const fixture = longFixture({ revision });
    fixture.must(["alice", reducing(), order("sell", 200, 10_600)]);
    fixture.trade("bob", "alice", sold);
    t.same(ordersOf(fixture).sort(), left, `revision ${revision}, ${sold} lots`);
  }
});

t.test("X260: a new reduce-only order does not reach a position that is opened again in its block", async (t) => {
  const fixture = longFixture();
  fixture.must(bid(1_000, 9_990), ["bob", order("sell", 300, 10_010)]);
  fixture.must(["alice", close(), order("buy", 300, 10_010), reducing()]);
  t.same([fixture.sizeOf("alice"), ordersOf(fixture)], [300, []]);
});

t.test("X260: a close at the midpoint ends a later sealed close, and the others still trade", async (t) => {
  const fixture = longFixture({ chain: { sealingSuite: 1 } }).open("dave", 5_000);
  fixture.must(bid(5_000, 9_990), ["carol", order("sell", 5_000, 10_010)]);
  const takers = runSealed(fixture, [
    ["alice", close(), close()],
    ["dave", order("sell", 300, 9_900)],
    ["bob", order("buy", 1_300, 10_100)],
  ]);
  t.same([takers, fixture.sizeOf("alice"), fixture.sizeOf("dave")], [["both", "both"], 0, -300]);
});

t.test("X260: deleveraging ends the reduce-only orders of the position that it closes", async (t) => {
  const fixture = longFixture({}, 102);
  fixture.must(["bob", order("buy", 100, 7_000, { isReduceOnly: true }), order("buy", 200, 7_000)]);
  for (const price of [9_600, 9_200, 8_800, 8_500]) fixture.second({ [BTC]: price });
  t.same([fixture.sizeOf("bob"), ordersOf(fixture, "bob")], [0, [200]]);
});

t.test("X260: a takeover that closes the taker's position ends its reduce-only orders", async (t) => {
  const fixture = longFixture({}, 102);
  fixture.must(["bob", order("buy", 100, 8_000, { isReduceOnly: true }), order("buy", 200, 8_000)]);
  for (const price of [9_600, 9_250]) fixture.second({ [BTC]: price });
  fixture.must(["bob", op("takeOver", { owner: idOf("alice"), target: 0, sharePpm: 1_000_000 })]);
  t.same([fixture.sizeOf("bob"), ordersOf(fixture, "bob")], [0, [200]]);
});

t.test("X261: a trader's own orders do not keep it from closing", async (t) => {
  const cancelAll = { type: "cancelAll", subaccount: 0, market: ALL_MARKETS, sides: "both" } as const;
  const cases = [
    { why: "eight reduce-only orders", count: 8, marketLimits: {}, first: [] },
    { why: "a full subaccount", count: 2, marketLimits: { subaccountOrdersMax: 2 }, first: [] },
    { why: "a deferred cancel", count: 2, marketLimits: { blockScansMax: 0, subaccountScansMax: 0 }, first: [cancelAll] },
  ];
  for (const { why, count, marketLimits, first } of cases) {
    const sizes = [1, 2].map((revision) => {
      const fixture = longFixture({ revision, marketLimits });
      fixture.must(["alice", ...Array.from({ length: count }, () => reducing())], bid(1_000, 9_990));
      fixture.run([["alice", ...first, close()]]);
      return fixture.sizeOf("alice");
    });
    t.same(sizes, [1_000, 0], why);
  }
});

t.test("X261: a close beyond the last place replaces the close with the tightest limit", async (t) => {
  const fixture = longFixture();
  const tight = [1, 2, 3, 4, 5, 6, 7, 8].map((size) => ({ ...close(size), price: 10_100 + size }));
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 500 }], bid(1_000, 9_990));
  fixture.must(["alice", ...tight.map(() => reducing()), ...tight, close(600)]);
  fixture.addTwin();
  t.equal(fixture.send("alice", { ...close(), side: "buy" }), "freeTooLow");
  fixture.must(["alice", close(400)]);
  t.same(
    ordersOf(fixture)
      .filter((size) => size < 100)
      .sort(),
    [1, 2, 3, 4, 5, 6],
  );
  fixture.second();
  t.same([fixture.sizeOf("alice"), ordersOf(fixture)], [0, []]);
});

t.test("X262: a retry pays its fee, and first firings leave it half of the places", async (t) => {
  const fixture = longFixture({ limits: { firedMax: 2, largeFiredMax: 0 } });
  fixture.must(["alice", stop({ size: 500 }), ...[2, 3].map((id) => stop({ id, triggerPrice: 9_720, size: 10 }))]);
  fixture.second({ [BTC]: 9_750 });
  fixture.must(bid(1_000, 9_700));
  const { events } = fixture.second({ [BTC]: 9_710 });
  t.same(sizesOf(fixture), [490, 10]);
  t.match(
    events.filter(({ name }) => name === "triggerRetried"),
    [{ id: 1, grains: 100 }],
  );
  t.equal(fixture.contract().fund.equity, 100);
});

t.test("X580: a trigger takes no bid far below the mark, unless it rests or has one try to reduce a position", async (t) => {
  const sizeAfter = (revision, fields, price) => {
    const fixture = longFixture({ revision });
    fixture.must(["alice", stop({ limit: 9_310, ...fields })], bid(5_000, price));
    fixture.second({ [BTC]: 9_800 });
    return fixture.health("alice").positions[0]?.size ?? 0;
  };
  const opening = { isReduceOnly: false, persists: false };
  t.same([sizeAfter(4, {}, 9_400), sizeAfter(4, opening, 9_400)], [0, 0]);
  t.same([sizeAfter(5, {}, 9_554), sizeAfter(5, opening, 9_400), sizeAfter(5, {}, 9_555)], [1_000, 0, 0]);
  t.same([sizeAfter(5, { persists: false }, 9_400), sizeAfter(5, { persists: false, rests: true }, 9_400)], [0, 0]);
  const grownAfter = (price) => {
    const grown = longFixture({ revision: 5 });
    const adding = stop({ ...opening, side: "buy", triggerPrice: 10_200, limit: 10_710 });
    grown.must(["alice", adding], ["bob", order("sell", 5_000, price, { mode: "postOnly" })]);
    grown.second({ [BTC]: 10_200 });
    return grown.health("alice").positions[0].size;
  };
  t.same([grownAfter(10_456), grownAfter(10_455)], [1_000, 2_000], "a trigger that adds to a position stays near the mark");
  const fixture = longFixture({ revision: 5 });
  fixture.must(["alice", stop({ limit: 9_310 })], bid(5_000, 9_400));
  fixture.second({ [BTC]: 9_800 });
  t.same(endsOf(fixture.second()), [], "it sends nothing while no bid is near the mark");
  fixture.second({ [BTC]: 9_600 });
  t.same(fixture.health("alice").positions, [], "and follows the mark down");
});

t.test("X262: a stop outlasts a gap, sends nothing meanwhile, and sells exactly its size", async (t) => {
  const fixture = longFixture();
  fixture.must(["alice", stop({ size: 800 })], bid(5_000, 9_500));
  t.same(endsOf(fixture.second({ [BTC]: 9_550 })), ["unfilled"]);
  t.same(endsOf(fixture.second()), []);
  fixture.must(bid(300, 9_700));
  fixture.run();
  t.match(fixture.health("alice").triggers, [{ size: 500, persists: true, orderId: TRIGGERED_ORDER_ID_FIRST + 1 }]);
  fixture.addTwin();
  fixture.must(bid(2_000, 9_700));
  fixture.run();
  t.same(sizesOf(fixture), [700, 500], "once in a second");
  fixture.second();
  t.same(sizesOf(fixture), [200]);
});

t.test("X262: a first firing goes before an older trigger's retry", async (t) => {
  const fixture = longFixture({ limits: { firedMax: 1, largeFiredMax: 0 } });
  fixture.must(["alice", stop(), stop({ id: 2, triggerPrice: 9_720, size: 200 })]);
  fixture.second({ [BTC]: 9_750 });
  fixture.must(bid(200, 9_700));
  fixture.second({ [BTC]: 9_710 });
  t.same(sizesOf(fixture), [800, 1_000]);
});

t.test("X262: in an auction a stop has one order, which ends when the stop is cancelled", async (t) => {
  const fixture = longFixture();
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 5_000 }]);
  fixture.must(["alice", stop({ size: 300 })], bid(1_000, 9_750));
  fixture.second({ [BTC]: 9_750 });
  fixture.second();
  t.same(ordersOf(fixture), [300]);
  fixture.must(["alice", op("cancelTrigger", { market: BTC, id: 1 })]);
  t.same(ordersOf(fixture), []);
});

t.test("X263: a stop follows its position", async (t) => {
  const fixture = longFixture();
  fixture.must(["alice", stop({ followsPosition: true })]);
  fixture.trade("alice", "bob", 700);
  t.same(sizesOf(fixture), [1_700, 1_700]);
  fixture.second({ [BTC]: 9_750 }, [bid(1_200, 9_750)]);
  t.same(sizesOf(fixture), [500, 500]);
  fixture.must(bid(1_200, 9_750));
  fixture.second();
  t.same(sizesOf(fixture), [0]);
});

t.test("X264: exits cover what their entry has filled, and the fills of one cancel the other", async (t) => {
  const fixture = longFixture();
  fixture.must(["alice", ...bracket()], bid(200, 10_200));
  fixture.second({ [BTC]: 10_200 });
  t.same(sizesOf(fixture), [1_000, 500, 500], "the earlier position is not theirs");
  fixture.second({ [BTC]: 10_000 }, [["bob", order("sell", 700, 9_990)]]);
  fixture.second({ [BTC]: 10_200 }, [bid(200, 10_200)]);
  t.same(sizesOf(fixture), [1_300, 300, 300]);
  fixture.must(bid(1_000, 10_200));
  fixture.second();
  t.same(sizesOf(fixture), [1_000]);
});

t.test("X264: an entry that ends leaves exits of the size that it has filled", async (t) => {
  for (const [filled, sizes] of [
    [0, [1_000]],
    [200, [1_200, 200, 200]],
  ] as const) {
    const fixture = longFixture();
    fixture.must(["alice", ...bracket()]);
    fixture.addTwin();
    if (filled > 0) fixture.must(["bob", order("sell", filled, 9_990)]);
    fixture.must(["alice", cancelEntry]);
    t.same(sizesOf(fixture), sizes);
  }
});

t.test("X264, X265: the exits of an open entry outlast an earlier position, and pass to its replacement", async (t) => {
  const fixture = longFixture();
  fixture.must(["alice", ...bracket()]);
  fixture.trade("bob", "alice", 1_000);
  const moving = op("moveExits", { market: BTC, entryId: ENTRY, newEntryId: ENTRY + 1 });
  fixture.must(["alice", cancelEntry, order("buy", 500, 9_980, { id: ENTRY + 1 }), moving]);
  fixture.must(["bob", order("sell", 500, 9_980)]);
  t.same(sizesOf(fixture), [500, 500, 500]);
  fixture.second({ [BTC]: 9_750 }, [bid(1_000, 9_750)]);
  t.same(sizesOf(fixture), [0]);
});

t.test("X264: a stop stays while its take-profit order rests, and cancels that when it fires", async (t) => {
  const fixture = longFixture();
  fixture.must(["alice", ...bracket({ persists: false, rests: true })]);
  fixture.must(["bob", order("sell", 500, 9_990)]);
  fixture.second({ [BTC]: 10_200 });
  fixture.must(["carol", order("buy", 200, 10_100)]);
  t.same([sizesOf(fixture), ordersOf(fixture)], [[1_300, 300], [300]]);
  fixture.second({ [BTC]: 9_790 }, [bid(1_000, 9_750)]);
  t.same([sizesOf(fixture), ordersOf(fixture)], [[1_000], []]);
});

t.test("X262 to X264: options that contradict each other are refused", async (t) => {
  const fixture = longFixture();
  for (const fields of [{ isReduceOnly: false }, { rests: true }, { entryId: 1 }, { isExit: true, followsPosition: true }])
    t.equal(fixture.send("alice", stop(fields)), "badTrigger", JSON.stringify(fields));
  fixture.must(["alice", exit()]);
  t.equal(fixture.send("alice", exit({ id: 2 })), "triggerExists");
});
