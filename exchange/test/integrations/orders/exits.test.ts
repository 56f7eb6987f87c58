/** Persistent stops and brackets through the order layer, on the real ledger. The marks begin at 10,000 ticks. */

import t from "tap";
import { BTC, nextMarginOf, op, order } from "../../../modules/margin/test/margin_fixture.ts";
import { until } from "../fix/ledger_venue.ts";
import { BUY, MarginVenue, startManager } from "./margin_venue.ts";

t.setTimeout(240_000);

const EXIT = { ...BUY, side: "sell", mode: "immediateOrCancel", isReduceOnly: true };
const STOP = { terms: { ...EXIT, price: 9_700, trigger: { kind: "stop", price: 9_800 } }, data: "stop" };
const PROFIT = { terms: { ...EXIT, price: 10_100, trigger: { kind: "takeProfit", price: 10_200 } }, data: "profit" };
const MOVED = { ...STOP, terms: { ...STOP.terms, trigger: { kind: "stop", price: 9_900 } } };

const MANUAL = { market: BTC, side: "sell", kind: "stop", isReduceOnly: true, triggerPrice: 9_000, limit: 8_900, size: 1 } as const;
const manualStop = (id: number) => ["alice", op("placeTrigger", { ...MANUAL, id })] as const;
const triggerPricesOf = (fixture) => Array.from(fixture.health("alice").triggers, ({ triggerPrice }) => triggerPrice).sort();
const bid = (size: number, price: number) => ["carol", order("buy", size, price, { mode: "postOnly" })] as const;

/** Alice is long 100 lots. */
async function startLong(t, version: number) {
  const venue = new MarginVenue(t, { version, revision: version });
  venue.fixture.trade("alice", "bob", 100);
  return { venue, fixture: venue.fixture, ...(await startManager(t, venue)) };
}

/** Version 2 is polled, and version 3 has events. */
function testVersions(title: string, run): void {
  for (const version of [2, 3]) t.test(`${title}, on version ${version}`, (t) => run(t, version));
}

async function placeBracket(orders) {
  const all = orders.placeBracket({ terms: BUY, data: "entry" }, [STOP, PROFIT]);
  await Promise.all(all.map(({ result }) => result));
  return all.map((each) => each.order);
}

for (const size of [100, 2 ** 32 - 1])
  testVersions(`OM11: a stop of ${size} lots stays open through a gap and a restart, and adds up its fills`, async (t, version) => {
    const { venue, fixture, manager, orders, updates, store, crash } = await startLong(t, version);
    const { order: stop, result } = orders.place({ ...STOP, terms: { ...STOP.terms, size } });
    await result;
    fixture.second({ [BTC]: 9_750 }, [bid(30, 9_750)]);
    await manager.reach(fixture.ledger.height);
    t.same([stop.state, stop.filledLots, updates], ["open", 30, ["stop accepted", "stop triggered", "stop fill"]]);
    await store.committed();
    crash();
    for (const lots of [20, 500]) {
      fixture.must(bid(lots, 9_700));
      fixture.second();
    }
    const next = await startManager(t, venue);
    await next.manager.reach(fixture.ledger.height);
    t.hasStrict(next.orders.get(stop.id), { state: "filled", filledLots: 100, filledValue: 30 * 9_750 + 70 * 9_700 });
    next.crash();
  });

testVersions("OM11: a stop that has fired is still cancelled as a trigger", async (t, version) => {
  const { fixture, orders, crash } = await startLong(t, version);
  const { order: stop, result } = orders.place(STOP);
  await result;
  fixture.second({ [BTC]: 9_750 }, [bid(30, 9_750)]);
  t.equal(await orders.cancel(stop, { data: "" }).result, undefined);
  t.same([stop.state, stop.filledLots, fixture.health("alice").triggers], ["canceled", 30, []]);
  crash();
});

for (const version of [1, 2, 3])
  t.test(`OM12, X265: on version ${version}, an amended bracket's take-profit ends its stop`, async (t) => {
    const { venue, fixture, orders, crash } = await startLong(t, version);
    const [entry, stop, profit] = await placeBracket(orders);
    t.equal(await orders.replace(entry, { terms: { ...BUY, price: 9_950 }, data: "entry" }).result, undefined);
    t.equal(await orders.replace(stop, { ...STOP, terms: { ...STOP.terms, price: 9_600 } }).result, undefined);
    fixture.must(["bob", order("sell", 100, 9_950)]);
    fixture.second({ [BTC]: 10_200 }, [bid(500, 10_200)]);
    await until(() => orders.live.size === 0);
    t.same([profit.state, stop.why, fixture.sizeOf("alice"), fixture.health("alice").triggers], ["filled", "siblingFilled", 100, []]);
    t.equal(venue.signed.length, version === 1 ? 4 : 3, "only version 1 needs a cancel");
    crash();
  });

testVersions("OM12: the chain ends the exits of an unfilled entry", async (t, version) => {
  const { venue, fixture, orders, crash } = await startLong(t, version);
  const [entry] = await placeBracket(orders);
  orders.cancel(entry, { data: "" });
  await until(() => orders.live.size === 0);
  t.same([fixture.health("alice").triggers, venue.signed.length], [[], 2]);
  crash();
});

testVersions("OM10, X260, X261: a close passes a ladder of eight, which ends with the position", async (t, version) => {
  const { fixture, orders, crash } = await startLong(t, version);
  const ladder = Array.from({ length: 8 }, () => orders.place({ terms: { ...EXIT, mode: "limit", price: 10_500, size: 10 }, data: "" }));
  await Promise.all(ladder.map(({ result }) => result));
  fixture.must(bid(100, 9_900));
  t.equal(await orders.place({ terms: EXIT, data: "close" }).result, undefined);
  t.same(
    ladder.map((each) => each.order.why),
    Array(8).fill("positionClosed"),
  );
  crash();
});

testVersions("OM3: a stop is moved although other programs have numbered their triggers on from its id", async (t, version) => {
  const { fixture, orders, crash } = await startLong(t, version);
  t.teardown(crash);
  const { order: stop, result } = orders.place(STOP);
  await result;
  for (const step of [1, 2]) fixture.must(manualStop((stop.placement.id + step) % 2 ** 32));
  t.equal(await orders.replace(stop, MOVED).result, undefined);
  t.same(triggerPricesOf(fixture), [9_000, 9_000, 9_900]);
});

testVersions("OM6: another program's trigger with the same id is not taken for the gateway's", async (t, version) => {
  const { venue, fixture, orders, crash } = await startLong(t, version);
  t.teardown(crash);
  venue.isPaused = true;
  const { order: stop, result } = orders.place(STOP);
  await until(() => venue.signed[0]?.isSubmitted);
  fixture.must(manualStop(stop.request.signed.placement.id));
  venue.block();
  t.same([(await result)?.reason, stop.state], ["triggerExists", "rejected"]);
});

for (const kind of ["a resting order", "a stop-limit that has fired"])
  testVersions(`OM5: ${kind} stays open when it cannot become a stop`, async (t, version) => {
    const { fixture, manager, orders, crash } = await startLong(t, version);
    t.teardown(crash);
    const trigger = kind === "a resting order" ? undefined : { kind: "stop", price: 9_990 };
    const { order: exit, result } = orders.place({ terms: { ...EXIT, mode: "limit", price: 9_990, trigger }, data: "" });
    await result;
    fixture.second({ [BTC]: 9_950 });
    await manager.reach(fixture.ledger.height);
    t.same([(await orders.replace(exit, MOVED).result)?.reason, exit.state, triggerPricesOf(fixture)], ["unsupported", "open", []]);
    t.same([await orders.cancel(exit, { data: "" }).result, triggerPricesOf(fixture)], [undefined, []]);
  });

testVersions("OM6: a cancel reaches a stop that a new tick has just moved", async (t, version) => {
  const { fixture, orders, crash } = await startLong(t, version);
  t.teardown(crash);
  const { order: stop, result } = orders.place(STOP);
  await result;
  fixture.must(["venue", op("setTick", { market: BTC, tick: 5, priceDecimals: 2, lot: 1, sizeDecimals: 2 })]);
  fixture.second();
  t.same([await orders.cancel(stop, { data: "" }).result, triggerPricesOf(fixture)], [undefined, []]);
});

testVersions("OM12: exits get the size that their entry has filled, once it has ended", async (t, version) => {
  const { fixture, orders, crash } = await startLong(t, version);
  t.teardown(crash);
  const [entry, ...exits] = await placeBracket(orders);
  fixture.must(["bob", order("sell", 40, 9_900)]);
  await orders.cancel(entry, { data: "" }).result;
  await until(() => exits.every(({ placement }) => placement.size !== 100));
  t.same(
    exits.map(({ state, placement }) => `${state} ${placement.size}`),
    ["open 40", "open 40"],
  );
});

testVersions("OM11: a fill before a new tick counts once, also if the gateway learns of the move first", async (t, version) => {
  const { fixture, manager, orders, crash } = await startLong(t, version);
  t.teardown(crash);
  const { order: stop, result } = orders.place(STOP);
  await result;
  fixture.second({ [BTC]: 9_750 }, [bid(30, 9_750)]);
  fixture.must(["venue", op("setTick", { market: BTC, tick: 5, priceDecimals: 2, lot: 1, sizeDecimals: 2 })]);
  fixture.second();
  await manager.reach(fixture.ledger.height);
  t.same([stop.placement.market > BTC, stop.filledLots, stop.placement.size], [true, 30, 100]);
});

for (const version of [1, 2, 3])
  t.test(`OM12: on version ${version}, a stop that was resized after a partial take-profit protects the rest`, async (t) => {
    const { fixture, manager, orders, crash } = await startLong(t, version);
    t.teardown(crash);
    const partial = { ...PROFIT, terms: { ...PROFIT.terms, mode: "limit", size: 60 } };
    const all = orders.placeBracket({ terms: BUY, data: "entry" }, [STOP, partial]);
    await Promise.all(all.map(({ result }) => result));
    const [, stop, profit] = all.map((each) => each.order);
    fixture.must(["bob", order("sell", 100, 9_900)]);
    fixture.second({ [BTC]: 10_200 }, [bid(40, 10_200)]);
    await manager.reach(fixture.ledger.height);
    t.equal(await orders.replace(stop, { ...STOP, terms: { ...STOP.terms, size: 60 } }).result, undefined);
    fixture.must(["carol", order("buy", 20, 10_200)]);
    await until(() => profit.state === "filled" && orders.due.size === 0);
    t.same([stop.state, triggerPricesOf(fixture)], ["open", [9_800]]);
  });

t.test("OM15: on version 2, a stop whose amendment a fill overtakes is open for as long as the chain has it", async (t) => {
  const { venue, fixture, manager, orders, crash } = await startLong(t, 2);
  t.teardown(crash);
  const { order: stop, result } = orders.place({ ...MOVED, terms: { ...MOVED.terms, size: 50 } });
  await result;
  venue.isPaused = true;
  const amended = orders.replace(stop, { ...STOP, terms: { ...STOP.terms, size: 50 } });
  await until(() => venue.signed[1]?.isSubmitted);
  fixture.second({ [BTC]: 9_850 }, [bid(20, 9_850)]);
  venue.isPaused = false;
  venue.block();
  t.equal(await amended.result, undefined);
  fixture.second({ [BTC]: 9_750 }, [bid(30, 9_750)]);
  await manager.reach(fixture.ledger.height);
  t.same([stop.state, stop.filledLots, stop.placement.size, fixture.health("alice").triggers[0].size], ["open", 50, 70, 20]);
  t.same([await orders.cancel(stop, { data: "" }).result, triggerPricesOf(fixture)], [undefined, []]);
});

function forbidPolling(t, venue): void {
  for (const name of ["waitingTriggers", "endedTriggers"]) venue[name] = () => t.fail(`${name} is read`);
}

for (const cause of ["a fill", "another program's amendment"])
  t.test(`OM6: ${cause} fails the amendment that it overtakes, and the next one keeps the id`, async (t) => {
    const { venue, fixture, orders, crash } = await startLong(t, 3);
    t.teardown(crash);
    forbidPolling(t, venue);
    const { order: stop, result } = orders.place(STOP);
    await result;
    const { id } = stop.placement;
    const resize = () => orders.replace(stop, { ...STOP, terms: { ...STOP.terms, size: 50 } }).result;
    venue.isPaused = true;
    const overtaken = resize();
    await until(() => venue.signed[1]?.isSubmitted);
    const terms = { market: BTC, id, openSize: 0, size: 80, coveredMin: 0, triggerPrice: 9_800, limit: 9_700 };
    if (cause === "a fill") fixture.second({ [BTC]: 9_750 }, [bid(20, 9_750)]);
    else fixture.must(["alice", op("amendTrigger", { ...terms, rests: false, persists: true, followsPosition: false })]);
    venue.isPaused = false;
    venue.block();
    t.same([(await overtaken)?.reason, stop.placement.size - stop.filledLots], ["openSizeDiffers", 80]);
    t.equal(await resize(), undefined);
    t.hasStrict(fixture.health("alice").triggers, [{ id, size: cause === "a fill" ? 30 : 50 }]);
  });

t.test("OM12: a stop shows what a partial take-profit has left of it, and stays", async (t) => {
  const { fixture, manager, orders, crash } = await startLong(t, 3);
  t.teardown(crash);
  const all = orders.placeBracket({ terms: BUY, data: "entry" }, [STOP, { ...PROFIT, terms: { ...PROFIT.terms, size: 60 } }]);
  await Promise.all(all.map(({ result }) => result));
  const [, stop, profit] = all.map((each) => each.order);
  fixture.must(["bob", order("sell", 100, 9_900)]);
  for (const lots of [40, 20]) fixture.second({ [BTC]: 10_200 }, [bid(lots, 10_200)]);
  await manager.reach(fixture.ledger.height);
  await until(() => orders.due.size === 0);
  t.same([profit.state, stop.state, stop.placement.size, fixture.health("alice").triggers[0]?.size], ["filled", "open", 40, 40]);
});

for (const state of ["runs", "is down"])
  t.test(`OM15: a bracket outlives the upgrade to version 3 while its gateway ${state}`, async (t) => {
    const { venue, fixture, ...first } = await startLong(t, 2);
    const ids = (await placeBracket(first.orders)).map(({ id }) => id);
    await first.store.committed();
    if (state === "is down") first.crash();
    fixture.must(["bob", order("sell", 100, 9_900)]);
    fixture.second({ [BTC]: 10_200 }, [bid(40, 10_200)]);
    fixture.second({ [BTC]: 10_000 });
    fixture.upgrade(nextMarginOf(fixture.ledger));
    venue.version = 3;
    const { manager, orders, store, crash } = state === "runs" ? first : await startManager(t, venue);
    t.teardown(crash);
    await until(() => store.counters.hasTriggerEvents);
    forbidPolling(t, venue);
    const [, stop, profit] = ids.map((id) => orders.get(id));
    const { id } = stop.placement;
    t.equal(await orders.replace(stop, { ...MOVED, terms: { ...MOVED.terms, size: 60 } }).result, undefined);
    fixture.second({ [BTC]: 9_850 }, [bid(500, 9_850)]);
    await manager.reach(fixture.ledger.height);
    t.same([stop.placement.id, stop.state, stop.filledLots, profit.why, profit.filledLots], [id, "filled", 60, "siblingFilled", 40]);
    t.equal(fixture.sizeOf("alice"), 100);
  });

testVersions("OM6: a stop-limit that fires before its amendment is not called gone", async (t, version) => {
  const { venue, fixture, orders, crash } = await startLong(t, version);
  t.teardown(crash);
  const { order: stop, result } = orders.place({ ...STOP, terms: { ...STOP.terms, mode: "limit" } });
  await result;
  venue.isPaused = true;
  const amended = orders.replace(stop, MOVED);
  await until(() => venue.signed[1]?.isSubmitted);
  fixture.second({ [BTC]: 9_750 });
  venue.block();
  t.same([(await amended.result)?.reason, stop.state], ["triggerChanged", "open"]);
});
