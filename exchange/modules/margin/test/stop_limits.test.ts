/** X236: triggers whose remainder rests. */

import t from "tap";
import { TRIGGERED_ORDER_ID_FIRST } from "../../../types/markets/history_routes.ts";
import { ALL_MARKETS, SENT_ORDER_ID_FIRST } from "../../../types/markets/markets.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { BTC, DOLLAR, type FixtureOptions, idOf, MarginFixture, op, order } from "../sim/fixture.ts";
import { NO_TRIGGER_OPTIONS } from "../wire/trigger_options.ts";

const FIRED = TRIGGERED_ORDER_ID_FIRST + 1;

const stop = (fields = {}) =>
  op("placeTriggerOrder", {
    ...NO_TRIGGER_OPTIONS,
    id: 1,
    market: BTC,
    side: "sell",
    kind: "stop",
    isReduceOnly: true,
    triggerPrice: 9_800,
    limit: 9_750,
    rests: true,
    size: 1_000,
    ...fields,
  });
const cancel = (id: number, keptSize = 0) => ({ type: "cancel", subaccount: 0, market: BTC, id, openSize: 0, keptSize }) as const;

/** Alice is long 1,000 lots. A restored twin must reach every root. */
function longFixture(options: FixtureOptions = {}): MarginFixture {
  const fixture = new MarginFixture({ revision: 1, ...options }).open("alice", 500).open("bob", 50_000).open("carol", 50_000);
  fixture.trade("alice", "bob", 1_000);
  fixture.addTwin();
  return fixture;
}

const ordersOf = ({ ledger }: MarginFixture) => marketsOf(ledger).openOrders({ owner: idOf("alice"), number: 0 });
const endsOf = ({ marketEvents }) => marketEvents.flatMap((event) => (event.type === "gone" ? [event.why] : []));

t.test("X236: a stop-limit takes what it can after a gap, rests, and fills later", async (t) => {
  const fixture = longFixture();
  fixture.must(["alice", stop()], ["carol", order("buy", 300, 9_760, { mode: "postOnly" })]);
  t.match(fixture.health("alice").triggers, [{ limit: 9_750, rests: true }]);
  fixture.second({ [BTC]: 9_500 });
  t.match(ordersOf(fixture), [{ id: FIRED, side: "sell", price: 9_750, size: 700, isReduceOnly: true }]);
  t.equal(fixture.sizeOf("alice"), 700);
  fixture.addTwin();
  fixture.second({ [BTC]: 9_760 });
  const { marketEvents } = fixture.must(["carol", order("buy", 700, 9_760)]);
  t.match(marketEvents, [{ type: "fill", price: 9_750, size: 700, taker: "buy", seller: { id: FIRED, left: 0 } }]);
  t.same(fixture.health("alice").positions, []);
});

t.test("X236: without `rests` the remainder ends, and revision 0 refuses that option", async (t) => {
  const fixture = longFixture();
  fixture.must(["alice", stop({ rests: false })]);
  t.same(endsOf(fixture.second({ [BTC]: 9_500 })), ["unfilled"]);
  const old = longFixture({ revision: 0 });
  t.same([old.send("alice", stop()), old.send("alice", cancel(FIRED))], ["badTrigger", "integerTooLarge"]);
});

t.test("X236: the remainder needs margin like any order, and its owner can reduce and cancel it", async (t) => {
  const fixture = longFixture();
  const initial = () => fixture.health("alice").initial / DOLLAR;
  fixture.must(["alice", stop({ isReduceOnly: false, size: 4_000 })]);
  fixture.second({ [BTC]: 9_500 });
  t.equal(initial(), 285, "as for a short of 3,000 lots");
  fixture.must(["alice", cancel(FIRED, 3_000)]);
  t.equal(initial(), 190);
  t.equal(fixture.send("alice", cancel(SENT_ORDER_ID_FIRST + BTC)), "integerTooLarge", "a liquidation cannot be named");
  fixture.must(["alice", cancel(FIRED)]);
  t.same([initial(), ordersOf(fixture)], [95, []]);
});

t.test("X236: a stop-limit that could not be placed as an order still takes, and does not rest", async (t) => {
  const cases = [
    { why: "it lacks margin", fields: { isReduceOnly: false, size: 9_000 } },
    { why: "the subaccount has too many orders", options: { marketLimits: { subaccountOrdersMax: 1 } } },
    { why: "the position has too many reduce-only orders", options: { limits: { reducersMax: 1 } } },
  ];
  for (const { why, fields, options } of cases) {
    const fixture = longFixture(options);
    const far = order("sell", 100, 10_900, { isReduceOnly: true });
    fixture.must(["alice", stop(fields), far], ["carol", order("buy", 300, 9_760, { mode: "postOnly" })]);
    t.same([endsOf(fixture.second({ [BTC]: 9_500 })), fixture.sizeOf("alice"), ordersOf(fixture).length], [["unfilled"], 700, 1], why);
  }
});

t.test("X236, X76: a stop-limit does not rest under a deferred cancel", async (t) => {
  const fixture = longFixture({ marketLimits: { blockScansMax: 0 } });
  fixture.must(["alice", stop(), order("sell", 100, 10_900)]);
  const all = { type: "cancelAll", subaccount: 0, market: ALL_MARKETS, sides: "both" } as const;
  t.same(endsOf(fixture.second({ [BTC]: 9_500 }, [["alice", all]])), ["unfilled"]);
});

t.test("X236, X70: a reduce-only remainder opens no position once the old one has closed", async (t) => {
  const fixture = longFixture();
  fixture.must(["alice", stop({ size: 5_000 })]);
  fixture.second({ [BTC]: 9_500 });
  t.match(ordersOf(fixture), [{ size: 1_000 }], "it is cut to the position");
  fixture.must(["carol", order("buy", 1_000, 9_500, { mode: "postOnly" })], ["alice", order("sell", 1_000, 9_500)]);
  t.same(endsOf(fixture.must(["carol", order("buy", 500, 9_800)])), ["money"]);
  t.same(fixture.health("alice").positions, []);
});

t.test("X236, X71: a stop-limit outlasts an auction", async (t) => {
  const fixture = longFixture();
  fixture.must(["alice", stop()], ["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 1 }]);
  fixture.second({ [BTC]: 9_500 });
  fixture.second();
  t.match(ordersOf(fixture), [{ id: FIRED, size: 1_000 }]);
  fixture.must(["carol", order("buy", 1_000, 9_750)]);
  t.equal(fixture.sizeOf("alice"), 0);
});

t.test("X236, X143: 1,024 stop-limits fire in a block, which is charged for them, and the others in the next", async (t) => {
  const fixture = new MarginFixture({ revision: 1 });
  const stops = Array.from({ length: 16 }, (_, id) => ({ id, isReduceOnly: false, size: 20 }));
  for (let subaccount = 0; subaccount < 65; subaccount++)
    fixture.open("alice", 1_000, subaccount).must(["alice", ...stops.map((each) => stop({ ...each, subaccount }))]);
  const restedIn = ({ marketEvents }): number => marketEvents.filter(({ type }) => type === "rested").length;
  t.equal(restedIn(fixture.second({ [BTC]: 9_500 })), 1_024);
  const { total } = fixture.ledger.query("work");
  t.ok(total >= 15 * 1_024 && total < 64 * 1_024, `${total} work`);
  t.equal(restedIn(fixture.run()), 16);
});

t.test("X237: the dead man's switch ends a remainder and frees its margin, and leaves waiting triggers", async (t) => {
  const fixture = longFixture();
  fixture.must(["alice", stop({ isReduceOnly: false, size: 4_000 }), stop({ id: 2, triggerPrice: 9_000 })]);
  fixture.second({ [BTC]: 9_500 });
  fixture.must(["alice", { type: "cancelAfterTime", subaccount: 0, timeMs: fixture.timeMs + 500 }]);
  t.same(endsOf(fixture.second()), ["silence"]);
  t.match(fixture.health("alice"), { initial: 95 * DOLLAR, triggers: [{ id: 2 }] });
});
