/** A gateway whose node has lost blocks, on the real ledger. The marks begin at 10,000 ticks. */

import t from "tap";
import { openLotsOf } from "../../../integrations/orders/order.ts";
import { BTC, order } from "../../../modules/margin/test/margin_fixture.ts";
import { until } from "../fix/ledger_venue.ts";
import { BUY, MarginVenue, startManager } from "./margin_venue.ts";

t.setTimeout(240_000);

const STOP = { ...BUY, side: "sell", mode: "immediateOrCancel", isReduceOnly: true, price: 9_700, trigger: { kind: "stop", price: 9_800 } };
const sell = (size: number, price: number) => ["bob", order("sell", size, price)] as const;
const summaryOf = (own) => [own.state, own.filledLots, openLotsOf(own), own.mayLackFills === true];

/** `restart` returns once the next manager has caught up. */
async function open(t, version = 3) {
  const venue = new MarginVenue(t, { version, revision: version });
  const first = await startManager(t, venue);
  const lines = [];
  return {
    ...first,
    venue,
    fixture: venue.fixture,
    lines,
    async place(terms, ...exits) {
      const [entry, ...rest] = [terms, ...exits].map((each) => ({ terms: each, data: "" }));
      const all = first.orders.placeBracket(entry, rest);
      await Promise.all(all.map(({ result }) => result));
      await first.store.committed();
      return all.map((each) => each.order);
    },
    async restart() {
      const next = await startManager(t, venue, { log: (line) => lines.push(line) });
      t.teardown(next.crash);
      await next.manager.reach(venue.fixture.ledger.height);
      await until(() => next.orders.due.size === 0);
      return { ...next, summaries: (...all) => all.map(({ id }) => summaryOf(next.orders.get(id))) };
    },
  };
}

for (const lacks of ["blocks", "events"])
  t.test(`OM14: without ${lacks}, open orders have the chain's size, and only the fills that the node has`, async (t) => {
    const { venue, fixture, place, crash, restart, lines } = await open(t);
    const all = [];
    for (const price of [9_950, 9_940, 9_900]) all.push(...(await place({ ...BUY, price })));
    crash();
    fixture.must(sell(130, 9_940));
    venue.skipBlocks(lacks);
    fixture.must(sell(20, 9_940));
    const { orders, summaries } = await restart();
    t.same(summaries(...all), [
      ["unknown", 0, 0, true],
      ["open", 20, 50, true],
      ["open", 0, 100, false],
    ]);
    t.match(lines, [/no node has the events of blocks \d+ to \d+/, `order ${all[1].id}`, `order ${all[0].id}`]);
    orders.abandon(orders.live.values());
    await until(() => orders.live.size === 0);
    t.same(venue.openOrders, []);
  });

t.test("OM14: an order that ends after the gap has its fills and its true end", async (t) => {
  const { venue, fixture, place, crash, restart } = await open(t);
  const [own] = await place(BUY);
  crash();
  fixture.second();
  venue.skipBlocks();
  fixture.must(sell(100, 9_900));
  t.same((await restart()).summaries(own), [["filled", 100, 0, false]]);
});

t.test("OM14: a crash before the comparison does not forget the gap", async (t) => {
  const { venue, fixture, place, crash, restart } = await open(t);
  const [own] = await place(BUY);
  crash();
  fixture.must(sell(100, 9_900));
  venue.skipBlocks();
  const { restingOrders } = venue;
  venue.restingOrders = () => new Promise(() => {});
  const second = await startManager(t, venue, { log: t.comment });
  await until(() => second.orders.isRebuilding);
  await second.store.committed();
  second.crash();
  venue.restingOrders = restingOrders;
  t.same((await restart()).summaries(own), [["unknown", 0, 0, true]]);
});

for (const hasReceipts of [false, true])
  t.test(`OM14: a request that ran in the gap is never rejected, ${hasReceipts ? "with" : "without"} its receipt`, async (t) => {
    const { venue, fixture, orders, place, crash, restart } = await open(t);
    const [replaced] = await place(BUY);
    fixture.must(sell(100, 10_000));
    venue.isPaused = true;
    orders.replace(replaced, { terms: { ...BUY, price: 9_901, size: 70 }, data: "" });
    const placed = [BUY, { ...BUY, price: 10_000 }, STOP].map((terms) => orders.place({ terms, data: "" }).order);
    await until(() => venue.signed.filter(({ isSubmitted }) => isSubmitted).length === 5);
    crash();
    venue.block();
    venue.skipBlocks();
    venue.hasLostResults = !hasReceipts;
    const { summaries } = await restart();
    t.same(summaries(replaced, ...placed), [
      ["open", 0, 70, false],
      ["open", 0, 100, false],
      ["unknown", 0, 0, true],
      ["open", 0, 100, false],
    ]);
    t.same([fixture.sizeOf("alice"), venue.signed.length], [100, 5]);
  });

for (const version of [2, 3]) {
  for (const lots of [40, 100])
    t.test(`OM14: on version ${version}, a stop protects the ${lots} lots that its entry has filled in the gap`, async (t) => {
      const { venue, fixture, place, crash, restart } = await open(t, version);
      const [entry, stop] = await place(BUY, STOP);
      crash();
      fixture.must(sell(lots, 9_900));
      venue.skipBlocks();
      const { orders, manager, summaries } = await restart();
      await orders.replace(orders.get(stop.id), { terms: { ...STOP, size: lots, price: 9_690 }, data: "" }).result;
      await orders.cancel(orders.get(entry.id), { data: "" }).result;
      await until(() => orders.due.size === 0);
      fixture.second({ [BTC]: 9_750 }, [["carol", order("buy", 500, 9_750, { mode: "postOnly" })]]);
      await manager.reach(fixture.ledger.height);
      t.same([fixture.sizeOf("alice"), summaries(stop)], [0, [["filled", lots, 0, false]]]);
    });

  t.test(`OM14: on version ${version}, a stop-limit that was placed and has fired in the gap is open, and can be cancelled`, async (t) => {
    const { venue, fixture, orders, crash, restart } = await open(t, version);
    fixture.trade("alice", "bob", 500);
    venue.isPaused = true;
    const { order: stop } = orders.place({ terms: { ...STOP, mode: "limit", price: 9_790 }, data: "" });
    await until(() => venue.signed[0]?.isSubmitted);
    crash();
    venue.block();
    fixture.second({ [BTC]: 9_750 });
    venue.skipBlocks();
    Object.assign(venue, { isPaused: false, hasLostResults: true });
    const next = await restart();
    t.same(next.summaries(stop), [["open", 0, 100, false]]);
    venue.hasLostResults = false;
    t.same([await next.orders.cancel(next.orders.get(stop.id), { data: "" }).result, venue.openOrders], [undefined, []]);
  });

  t.test(`OM14: on version ${version}, stops that have fired in the gap`, async (t) => {
    const { venue, fixture, place, crash, restart } = await open(t, version);
    fixture.trade("alice", "bob", 500);
    const all = [];
    for (const more of [{ price: 9_600 }, {}, { mode: "limit", price: 9_790 }]) all.push(...(await place({ ...STOP, ...more })));
    crash();
    fixture.second({ [BTC]: 9_750 }, [["carol", order("buy", 130, 9_750, { mode: "postOnly" })]]);
    venue.skipBlocks();
    const resting = ["open", 0, 100, false];
    t.same((await restart()).summaries(...all), [["unknown", 0, 0, true], ["open", 0, 70, true], resting]);
  });
}
