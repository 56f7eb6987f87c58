/** The order manager with its SQLite file, on the real ledger. The marks begin at 10,000 ticks. */

import { setImmediate as nextTurn } from "node:timers/promises";
import t from "tap";
import { MAY_BE_PUBLIC } from "../../../../client/exposure.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import { isLive } from "../../../integrations/orders/order.ts";
import { reductionEndOf } from "../../../integrations/orders/reductions.ts";
import { TRIGGER_WAIT_MS_MAX } from "../../../modules/margin/client/pending_entries.ts";
import { BTC, order } from "../../../modules/margin/test/margin_fixture.ts";
import { until } from "../fix/ledger_venue.ts";
import { BUY, MarginVenue, startManager } from "./margin_venue.ts";

const EXIT = { ...BUY, side: "sell", mode: "immediateOrCancel", isReduceOnly: true };
const STOP = { ...EXIT, price: 9_500, trigger: { kind: "stop", price: 9_900 } };
const PROFIT = { ...EXIT, price: 10_100, trigger: { kind: "takeProfit", price: 10_200 } };

const bracketOf = (orders, terms) =>
  orders.placeBracket({ terms, data: "entry" }, [
    { terms: STOP, data: "stop" },
    { terms: PROFIT, data: "profit" },
  ]);
const resultsOf = (submitted) => Promise.all(submitted.map(({ result }) => result));

t.test(
  "OM2, OM3, OM4, OM5: a result follows the block's matching, and an order keeps its id and its sums when it is replaced",
  async (t) => {
    const venue = new MarginVenue(t);
    const { orders, updates, crash } = await startManager(t, venue);
    venue.fixture.must(["bob", order("sell", 30, 10_000)]);
    const { order: own, result } = orders.place({ terms: { ...BUY, price: 10_000 }, clientId: "a", data: "first" });
    t.equal(await result, undefined);
    t.hasStrict(own, { state: "open", filledLots: 30, filledValue: 300_000 });
    const { id: firstId } = own.placement;
    t.match(await orders.place({ terms: BUY, clientId: "a", data: "again" }).result, { reason: "duplicate" });
    t.match(await orders.replace(own, { terms: { ...BUY, size: 30 }, data: "small" }).result, { text: /must exceed/ });
    const replaced = orders.replace(own, { terms: { ...BUY, mode: "postOnly" }, clientId: "b", data: "second" });
    t.match(await orders.cancel(own, { data: "" }).result, { reason: "pending" });
    await replaced.result;
    t.match(venue.openOrders, [{ price: 9_900, size: 70 }]);
    t.equal(await orders.cancel(own, { data: "" }).result, undefined);
    for (const found of [orders.named("a"), orders.named("b"), orders.ofChainId(firstId), orders.get(own.id)])
      t.hasStrict(found, { id: own.id, state: "canceled", filledLots: 30 });
    t.strictSame(updates, ["first accepted", "first fill", "first refused", "second accepted", "second ended cancelled"]);
    t.strictSame([venue.signed[0].options.sealed, venue.signed[1].options.sealed], [undefined, false], "only a taker is sealed");
    crash();
  },
);

t.test("OM6: a stop that fires while the gateway is down is filled, and the other exit ends with the position", async (t) => {
  const venue = new MarginVenue(t);
  const first = await startManager(t, venue);
  venue.fixture.must(["bob", order("sell", 100, 10_000), order("buy", 100, 9_800)]);
  const all = bracketOf(first.orders, { ...BUY, price: 10_000 });
  t.strictSame([await resultsOf(all), venue.signed.length], [[undefined, undefined, undefined], 1]);
  await first.store.committed();
  first.crash();
  venue.fixture.second({ [BTC]: 9_850 });
  const { orders, updates, crash } = await startManager(t, venue);
  await until(() => orders.live.size === 0);
  t.strictSame(updates.toSorted(), ["profit ended positionClosed", "stop fill", "stop triggered"]);
  t.hasStrict(orders.get(all[1].order.id), { state: "filled", filledValue: 980_000 });
  crash();
});

t.test("OM6: a trigger is replaced and cancelled, and exits end with an unfilled entry or are refused with it", async (t) => {
  const venue = new MarginVenue(t);
  const { orders, updates, crash } = await startManager(t, venue);
  const all = bracketOf(orders, BUY);
  await resultsOf(all);
  const [entry, stop, profit] = all.map((each) => each.order);
  t.equal(await orders.replace(stop, { terms: { ...STOP, trigger: { kind: "stop", price: 9_700 } }, data: "moved" }).result, undefined);
  t.equal(await orders.cancel(profit, { data: "" }).result, undefined);
  t.match([stop.state, venue.fixture.health("alice").triggers], ["open", [{ triggerPrice: 9_700 }]]);
  orders.cancel(entry, { data: "" });
  await until(() => orders.live.size === 0);
  t.strictSame(updates.slice(3), ["moved accepted", "profit ended cancelled", "entry ended cancelled", "moved ended cancelled"]);
  const refused = bracketOf(orders, { ...BUY, size: 100_000_000 });
  t.equal((await resultsOf(refused)).filter(Boolean).length, 3);
  t.strictSame([orders.live.size, venue.fixture.health("alice").triggers], [0, []]);
  crash();
});

t.test("OM1: a crash before or after any commit neither loses nor doubles an order that was signed", async (t) => {
  const venue = new MarginVenue(t);
  for (let step = 0, hasCrashed = true; hasCrashed; step++) {
    let left = step;
    function change(store): void {
      const commit = store.commit.bind(store);
      store.commit = () => {
        if (left-- === 0) throw new Error("crash");
        commit();
        if (left-- === 0) throw new Error("crash");
      };
    }
    const first = await startManager(t, venue, { name: `${step}`, change });
    async function trade(): Promise<void> {
      const { order: own, result } = first.orders.place({ terms: BUY, clientId: "a", data: "" });
      await result;
      await first.orders.replace(own, { terms: { ...BUY, price: 9_901 }, data: "" }).result;
      await first.orders.place({ terms: STOP, clientId: "b", data: "" }).result;
      await first.store.committed();
    }
    await Promise.race([trade().catch(() => first.failed), first.failed]);
    first.crash();
    hasCrashed = left < 0;
    const { orders, crash } = await startManager(t, venue, { name: `${step}` });
    await until(() => orders.due.size === 0);
    const onChain = [...venue.openOrders, ...venue.fixture.health("alice").triggers].map(({ id }) => id);
    const known = [...orders.live.values()].map(({ placement }) => placement.id);
    t.strictSame(known, onChain, `step ${step}`);
    if (step > 0) t.ok(isLive(orders.named("a")));
    orders.abandon(orders.live.values());
    await until(() => orders.live.size === 0);
    crash();
  }
});

t.test("OM1: an order and a trigger whose transactions the node has forgotten are not rejected", async (t) => {
  const venue = Object.assign(new MarginVenue(t), { isPaused: true });
  const first = await startManager(t, venue);
  const ids = [BUY, STOP].map((terms) => first.orders.place({ terms, data: "" }).order.id);
  await until(() => venue.signed.filter(({ isSubmitted }) => isSubmitted).length === 2);
  first.crash();
  venue.block();
  venue.isForgetful = true;
  const { orders, crash } = await startManager(t, venue);
  await until(() => orders.due.size === 0);
  t.strictSame([orders.get(ids[0]).state, orders.get(ids[1]).state], ["open", "open"]);
  crash();
});

t.test("CL49: an encrypted order that has expired without a known result is said to be perhaps public", async (t) => {
  const venue = new MarginVenue(t);
  const lost = { type: "unfinished", reason: "resultLost", mayHappenUntil: 0, mayBePublic: true };
  venue.resume = () => Promise.reject(new ClientError("", lost));
  const { orders, crash } = await startManager(t, venue);
  t.match(await orders.place({ terms: BUY, data: "" }).result, { text: /has expired.*may be public/ });
  crash();
});

t.test("CL49: a node cannot replace the warning by refusing an order with the code of a trigger", async (t) => {
  const venue = new MarginVenue(t);
  const refused = { type: "unfinished", reason: "triggerNotFound", mayHappenUntil: "never", mayBePublic: true };
  venue.resume = () => Promise.reject(new ClientError(MAY_BE_PUBLIC, refused));
  const { orders, crash } = await startManager(t, venue);
  t.match(await orders.place({ terms: BUY, data: "" }).result, { text: /may be public/ });
  crash();
});

t.test("OM7, OM8: the orders of one turn share a commit, a stale one is not sent, and ended ones are forgotten", async (t) => {
  const venue = Object.assign(new MarginVenue(t), { isPaused: true });
  const { orders, store, crash } = await startManager(t, venue, { keptMax: 10 });
  const commits = t.capture(store, "commit", store.commit);
  const all = Array.from({ length: 50 }, () => orders.place({ terms: { ...BUY, mode: "immediateOrCancel" }, data: "" }));
  await until(() => venue.signed.filter(({ isSubmitted }) => isSubmitted).length === 50);
  t.equal(commits().length, 1);
  venue.block();
  await resultsOf(all);
  t.match(await orders.place({ terms: BUY, data: "", sentMs: Date.now() - 31_000 }).result, { reason: "stale" });
  t.strictSame([venue.signed.length, store.latestOrders(100).length], [50, 10]);
  crash();
});

t.test("OM5: a smaller size keeps its place, and a fill on the way fails it", async (t) => {
  const venue = new MarginVenue(t);
  const { orders, updates, crash } = await startManager(t, venue);
  const { order: own, result } = orders.place({ terms: BUY, data: "first" });
  await result;
  venue.fixture.must(["carol", order("buy", 100, BUY.price)]);
  t.equal(await orders.replace(own, { terms: { ...BUY, size: 80 }, data: "second" }).result, undefined);
  venue.isPaused = true;
  const overtaken = orders.replace(own, { terms: { ...BUY, size: 50 }, data: "third" });
  await until(() => venue.signed[2]?.isSubmitted);
  venue.fixture.must(["bob", order("sell", 50, BUY.price)]);
  venue.block();
  t.match(await overtaken.result, { reason: "openSizeDiffers" });
  t.hasStrict(own, { filledLots: 50, placement: { size: 80 } });
  t.strictSame([updates, venue.signed[1].options.sealed], [["first accepted", "second accepted", "second fill", "second refused"], false]);
  crash();
});

t.test("OM6: a stop-limit rests after a gap, is filled later, and is cancelled by its order's id", async (t) => {
  const venue = new MarginVenue(t);
  const { orders, updates, crash } = await startManager(t, venue);
  venue.fixture.trade("alice", "bob", 100);
  const { order: stop, result } = orders.place({ terms: { ...STOP, price: 9_890, mode: "limit" }, data: "stop" });
  await result;
  venue.fixture.second({ [BTC]: 9_800 });
  venue.fixture.must(["bob", order("buy", 40, 9_890)]);
  await until(() => stop.filledLots === 40);
  t.equal(await orders.cancel(stop, { data: "" }).result, undefined);
  t.strictSame([updates, venue.openOrders], [["stop accepted", "stop triggered", "stop fill", "stop ended cancelled"], []]);
  crash();
});

t.test("OM10: a reduce-only order that has closed a smaller position is filled, and one that finds none ends with it", async (t) => {
  const venue = new MarginVenue(t);
  const { orders, updates, crash } = await startManager(t, venue);
  venue.fixture.trade("alice", "bob", 100);
  const resting = orders.place({ terms: { ...EXIT, price: 10_100, mode: "limit" }, data: "limit" });
  const stop = orders.place({ terms: { ...STOP, size: 300 }, data: "stop" });
  await resultsOf([resting, stop]);
  venue.fixture.must(["bob", order("buy", 30, 10_100), order("buy", 300, 9_800)]);
  venue.fixture.second({ [BTC]: 9_850 });
  await until(() => !isLive(stop.order));
  t.hasStrict(stop.order, { state: "filled", why: undefined, filledLots: 70, placement: { size: 70 } });
  venue.fixture.must(["carol", order("buy", 100, 10_100)]);
  await until(() => !isLive(resting.order));
  t.hasStrict(resting.order, { state: "canceled", why: "positionClosed", filledLots: 30, placement: { size: 100 } });
  t.strictSame(updates.slice(-3), ["stop fill", "stop restated", "limit ended positionClosed"]);
  crash();
});

t.test("OM10: a take-profit that fires before its entry has traded does not end for lack of money", async (t) => {
  const venue = new MarginVenue(t);
  const { orders, crash } = await startManager(t, venue);
  const terms = { ...EXIT, price: 10_000, trigger: { kind: "takeProfit", price: 10_100 } };
  const [entry, exit] = orders.placeBracket({ terms: BUY, data: "entry" }, [{ terms, data: "exit" }]);
  await resultsOf([entry, exit]);
  venue.fixture.must(["bob", order("buy", 300, 10_050)]);
  venue.fixture.second({ [BTC]: 10_150 });
  await until(() => !isLive(exit.order));
  t.hasStrict(exit.order, { state: "canceled", why: "positionClosed", filledLots: 0 });
  crash();
});

t.test("OM10: a reduce-only order that leaves a position behind is not filled", async (t) => {
  const fill = { height: 5, event: 2, id: 7, side: "sell", size: 40, startPosition: 100 };
  const gone = { height: 5, index: 3, id: 7, side: "sell" };
  const cases = [
    [[fill], undefined],
    [[{ ...fill, event: 4, id: 8, startPosition: 60, size: 60 }, fill], undefined],
    [[], undefined],
    [[{ ...fill, startPosition: 40 }], "filled"],
    [[{ ...fill, id: 8, size: 150 }], "positionClosed"],
    [[{ ...fill, id: null, event: null, size: 100 }], "positionClosed"],
  ];
  for (const [fills, end] of cases) t.equal(reductionEndOf(gone, { fills, next: null, knownFromMs: 1 }), end);
  t.equal(reductionEndOf(gone, { fills: [], next: "more", knownFromMs: 0 }), undefined);
});

t.test("OM8: with `eventsWaitMs`, orders that follow each other take one sync each, and a restart finds the last result", async (t) => {
  const venue = new MarginVenue(t);
  const onCommitted = t.captureFn(() => {});
  const first = await startManager(t, venue, { eventsWaitMs: 600_000, onCommitted });
  const commits = t.capture(first.store, "commit", first.store.commit);
  for (let count = 0; count < 3; count++) {
    await first.orders.place({ terms: BUY, data: "" }).result;
    await nextTurn();
  }
  t.strictSame([commits().length, onCommitted.calls.length > 3], [3, true]);
  first.crash();
  const { orders, crash } = await startManager(t, venue);
  await until(() => orders.due.size === 0);
  t.strictSame([orders.live.size, venue.openOrders.length], [3, 3]);
  crash();
});

/** The first `count` streams fail as behind a proxy that responds with 404, or with the node's own `code`. */
function refuseStreams(venue: MarginVenue, { count, code = "http404" }): { tries: number } {
  const [seen, watch] = [{ tries: 0 }, venue.watch.bind(venue)];
  const cause = { type: "refused", httpStatus: 404, code, message: "Not found" };
  venue.watch = async function* (options) {
    if (++seen.tries <= count) throw new ClientError("crash", { type: "read", reason: "unanswered", cause });
    yield* watch(options);
  };
  return seen;
}

t.test("OM2: a proxy's 404 for the first stream ends the gateway only the third time, and the node's own at once", async (t) => {
  const venue = new MarginVenue(t);
  refuseStreams(venue, { count: 2 });
  const { orders, crash, failed } = await startManager(t, venue);
  t.equal(await Promise.race([orders.place({ terms: BUY, data: "" }).result, failed]), undefined);
  crash();
  for (const [code, tries] of Object.entries({ http404: 3, notFound: 1 })) {
    const seen = refuseStreams(venue, { count: 9, code });
    await (await startManager(t, venue, { name: code })).failed;
    t.equal(seen.tries, tries, code);
  }
});

t.test("OM16: a new or larger stop waits for earlier takers, but not for later ones or past its limit", async (t) => {
  const venue = new MarginVenue(t);
  const { orders, crash } = await startManager(t, venue);
  const stops = [1, 2].map(() => orders.place({ terms: STOP, data: "" }));
  await resultsOf(stops);
  const [moved, grown] = stops.map((each) => each.order);
  venue.isPaused = true;
  const entry = orders.place({ terms: BUY, data: "" });
  await until(() => entry.order.request.signed);
  const waiting = [orders.place({ terms: STOP, data: "" }), orders.replace(grown, { terms: { ...STOP, size: 200 }, data: "" })];
  orders.replace(moved, { terms: { ...STOP, trigger: { kind: "stop", price: 9_800 } }, data: "" });
  await until(() => moved.request.signed);
  t.notOk(waiting.some(({ order }) => order.request.signed));
  await until(() => Date.now() > grown.request.sentMs);
  venue.block();
  const later = orders.place({ terms: BUY, data: "" });
  await until(() => waiting.every(({ order }) => order.request.signed));
  t.equal(later.order.state, "pending");
  const sentMs = Date.now() - TRIGGER_WAIT_MS_MAX + 50;
  const stuck = orders.place({ terms: BUY, data: "", sentMs });
  const last = orders.place({ terms: STOP, data: "", sentMs });
  await until(() => last.order.request.signed);
  t.match([stuck.order.state, venue.signed.at(-1).options], ["pending", { sealed: false }]);
  crash();
});

t.test("OM1: an order that a node rejects and runs is reported as accepted", async (t) => {
  const venue = Object.assign(new MarginVenue(t), { provesTerms: true });
  const send = venue.send.bind(venue);
  venue.send = async (...given) => {
    venue.isForgetful = true;
    await send(...given).catch(() => undefined);
    venue.isForgetful = false;
    const retry = () => venue.resume(Uint8Array.of(0, 0));
    throw new ClientError("refused", { type: "unfinished", reason: "insufficientForFee", isRejected: true, retry });
  };
  const { orders, updates, crash } = await startManager(t, venue);
  t.equal(await orders.place({ terms: BUY, data: "bid" }).result, undefined);
  t.strictSame([updates, venue.openOrders.length], [["bid accepted"], 1]);
  crash();
});
