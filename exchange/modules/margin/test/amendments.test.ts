/** Version 3 on the real ledger: amending triggers, cancelling them by id, and the events of their changes. */

import t from "tap";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { TriggerLog } from "../node/trigger_log.ts";
import { BTC, ETH, type FixtureOptions, idOf, MarginFixture, nextMarginOf, op, order } from "../sim/fixture.ts";
import { triggerHistoryRoute } from "../wire/history_routes.ts";
import { NO_TRIGGER_OPTIONS } from "../wire/trigger_options.ts";
import { indexedFixture } from "./indexed_fixture.ts";

const ENTRY = 2 ** 40;
const TERMS = { ...NO_TRIGGER_OPTIONS, id: 1, market: BTC, triggerPrice: 9_800, limit: 9_700, persists: true };
const EXIT = { isExit: true, entryId: ENTRY };
const stop = (fields = {}) => op("placeTriggerOrder", { ...TERMS, side: "sell", kind: "stop", isReduceOnly: true, size: 500, ...fields });
const amend = (fields = {}) => op("amendTrigger", { ...TERMS, openSize: 0, size: 0, coveredMin: 0, ...fields });
const entry = (size: number, id = ENTRY) => order("buy", size, 9_990, { id });
const CANCEL_ENTRY = { type: "cancel", subaccount: 0, market: BTC, id: ENTRY, openSize: 300 } as const;
const triggersOf = (fixture: MarginFixture) => fixture.health("alice").triggers;

/** Alice is long 1,000 lots. */
function long(options: FixtureOptions = {}, fixture = new MarginFixture({ revision: 2, ...options })): MarginFixture {
  fixture.open("alice", 1_000).open("bob", 50_000).trade("alice", "bob", 1_000);
  return fixture;
}

/** She also has an entry of 500 with two exits, which has filled 200. */
function withBracket(options: FixtureOptions = {}): MarginFixture {
  const fixture = long(options);
  fixture.must(["alice", entry(500), stop(EXIT), stop({ ...EXIT, id: 2, kind: "takeProfit", triggerPrice: 10_500 })]);
  fixture.must(["bob", order("sell", 200, 9_990)]);
  return fixture;
}

/** The lots that her stops sell into a deep book. A twin from a snapshot must reach the same roots. */
function stoppedLots(fixture: MarginFixture): number {
  const before = fixture.sizeOf("alice");
  fixture.addTwin();
  fixture.must(["alice", { type: "cancelAll", subaccount: 0, market: BTC, sides: "buy" }], ["bob", order("buy", 5_000, 9_750)]);
  fixture.second({ [BTC]: 9_750 });
  return before - fixture.sizeOf("alice");
}

/** The changes of triggers and the fills of a block, in the order that `marketIndex` gives. */
function linesOf({ events, marketEvents }): string[] {
  const changes = events
    .filter(({ name }) => name === "triggerUpdated")
    .map(({ marketIndex, id, change, why, size }) => [marketIndex - 0.5, `${id} ${change} ${change === "ended" ? why : size}`]);
  const fills = marketEvents.flatMap(({ type, size }, index) => (type === "fill" ? [[index, `fill ${size}`]] : []));
  return [...changes, ...fills].sort(([left], [right]) => left - right).map(([, line]) => line);
}

t.test("X340: an amended exit keeps its bracket, and closes the lots that it covered", async (t) => {
  const moved = op("moveExits", { market: BTC, entryId: ENTRY, newEntryId: ENTRY + 1 });
  for (const [name, operations, size, covered] of [
    ["another price", [amend({ triggerPrice: 9_790 })], 500, 200],
    ["cut to what has filled", [amend({ openSize: 500, size: 200 })], 200, 200],
    ["cut below that", [amend({ size: 150 })], 150, 150],
    ["cut and grown", [amend({ size: 150 }), amend({ size: 400, coveredMin: 200 })], 400, 200],
    ["grown beyond its entry", [amend({ size: 600 })], 600, 300],
    ["grown with a replaced entry", [CANCEL_ENTRY, entry(700, ENTRY + 1), moved, amend({ size: 900 })], 900, 200],
    ["left as it is by a smaller entry", [CANCEL_ENTRY, entry(100), amend()], 500, 200],
  ]) {
    const fixture = withBracket();
    fixture.must(["alice", ...operations]);
    const [{ pendingSize = 0, ...shown }] = triggersOf(fixture);
    t.same([shown.id, shown.size, shown.size - pendingSize, stoppedLots(fixture)], [1, size, covered, covered], name);
    t.equal(triggersOf(fixture)[0]?.size ?? 0, Math.max(0, 200 - covered), "its sibling has what is left");
  }
});

t.test("X340: a refused amendment changes nothing, and an agent needs the right to trade", async (t) => {
  const fixture = long();
  const rights = { type: "agentSet", subaccount: 0, key: idOf("carol"), rights: "cancel", market: ALL_MARKETS, tillMs: 0 } as const;
  fixture.must(["carol", { type: "agentServe", owner: idOf("alice"), subaccount: 0 }], ["alice", rights]);
  fixture.must([
    "alice",
    stop(),
    stop({ id: 2, isReduceOnly: false, persists: false }),
    { type: "orderLimitSet", subaccount: 0, units: 600 },
  ]);
  const before = triggersOf(fixture);
  for (const [fields, code] of [
    [{ id: 3 }, "triggerNotFound"],
    [{ market: ETH }, "triggerNotFound"],
    [{ openSize: 499 }, "openSizeDiffers"],
    [{ limit: 0 }, "badTrigger"],
    [{ rests: true }, "badTrigger"],
    [{ id: 2 }, "badTrigger"],
    [{ id: 2, persists: false, size: 700 }, "badTrigger"],
    [{ triggerPrice: 10_000 }, "triggerReached"],
  ])
    t.equal(fixture.send("alice", amend(fields)), code, JSON.stringify(fields));
  t.equal(fixture.send("carol", amend({ size: 1 })), "noRight");
  t.same(triggersOf(fixture), before);
  fixture.must(["alice", { ...rights, rights: "trade" }], ["carol", amend({ size: 1 })]);
  t.same(fixture.second({ [BTC]: 9_800 }, [["alice", amend({ id: 2, persists: false, limit: 1 })]]).codes, ["triggerReached"]);
});

t.test("X340: a stop that has partly filled refuses its old size, and closes the rest at a wider limit", async (t) => {
  const fixture = long();
  fixture.must(["alice", stop()], ["bob", order("buy", 100, 9_750), order("buy", 900, 9_600)]);
  const [{ orderId }] = triggersOf(fixture);
  fixture.second({ [BTC]: 9_750 });
  t.equal(fixture.send("alice", amend({ openSize: 500, size: 450 })), "openSizeDiffers");
  t.equal(fixture.send("alice", amend({ persists: false })), "badTrigger");
  fixture.must(["alice", amend({ openSize: 400, limit: 9_600 })]);
  t.match(fixture.second().marketEvents, [{ type: "fill", size: 400, seller: { id: orderId } }]);
});

t.test("X340: an order that waits for an auction trades no more than its amended stop", async (t) => {
  const fixture = long();
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 3_500 }]);
  fixture.must(["alice", stop()], ["bob", order("buy", 900, 9_750)]);
  fixture.second({ [BTC]: 9_750 });
  fixture.must(["alice", amend({ openSize: 500, size: 100 })]);
  for (let second = 0; second < 4; second++) fixture.second();
  t.equal(fixture.sizeOf("alice"), 900);
});

t.test("X263, X340: a trigger that stops following keeps the size of its position, and loses its row of options", async (t) => {
  const fixture = long();
  fixture.must(["alice", stop({ followsPosition: true }), amend({ openSize: 1_000, persists: false })]);
  fixture.trade("alice", "bob", 100);
  t.equal(fixture.tables.triggerOptions.get({ owner: idOf("alice"), subaccount: 0, id: 1 }), undefined);
  t.equal(stoppedLots(fixture), 1_000);
});

t.test("X342: cancelTriggers ends the named ids in one market or in all", async (t) => {
  const fixture = long();
  fixture.must(["alice", ...[BTC, ETH, BTC, ETH].map((market, id) => stop({ id, market }))]);
  for (const [market, fromId, toId, code, left] of [
    [BTC, 1, 1, "triggerNotFound", "0,1,2,3"],
    [ALL_MARKETS, 1, 1, "ok", "0,2,3"],
    [BTC, 0, 2 ** 32 - 1, "ok", "3"],
  ])
    t.same(
      [fixture.send("alice", op("cancelTriggers", { market, fromId, toId })), `${triggersOf(fixture).map(({ id }) => id)}`],
      [code, left],
    );
});

t.test("X340, X342, FE7: a cancel by id has priority if it would succeed, and an amendment has none", async (t) => {
  const fixture = long();
  fixture.must(["alice", stop()]);
  const cancels = [1, 2].map((fromId) => op("cancelTriggers", { market: ALL_MARKETS, fromId, toId: 2 }));
  const hasPriority = (bytes: Uint8Array) => fixture.ledger.plain.priorityClaims(bytes, 0, bytes.length)?.[0] !== undefined;
  t.same(
    [...cancels, amend()].map((operation) => hasPriority(fixture.bytesOf(["alice", operation]))),
    [true, false, false],
  );
});

t.test("X341: a firing precedes its fills, and what a fill causes follows it, also for triggers of version 2", async (t) => {
  const fixture = withBracket({ version: 2 });
  t.equal(fixture.send("alice", amend()), "unknownOperation");
  t.same(linesOf(fixture.must(["bob", order("sell", 100, 9_990)])), ["fill 100"]);
  fixture.upgrade(nextMarginOf(fixture.ledger));
  t.same(linesOf(fixture.must(["alice", amend({ size: 400 }), { ...CANCEL_ENTRY, openSize: 200 }])), [
    "1 amended 400",
    "1 resized 300",
    "2 resized 300",
  ]);
  fixture.must(["bob", order("buy", 100, 9_760), order("buy", 900, 9_750)]);
  t.same(linesOf(fixture.second({ [BTC]: 9_750 })), [
    "1 fired 300",
    "fill 100",
    "1 resized 200",
    "2 resized 200",
    "fill 200",
    "1 ended fired",
    "2 ended cancelled",
  ]);
});

t.test("X241, X340: a stop-limit of version 1 is amended while its row still waits for the migration", async (t) => {
  const fixture = long({ version: 1, limits: { migratedMax: 0 } });
  const old = { ...TERMS, side: "sell", kind: "stop", isReduceOnly: true, size: 500, limit: 2 ** 31 + 9_700 } as const;
  fixture.must(["alice", op("placeTrigger", old)]);
  for (const _ of [2, 3]) fixture.upgrade(nextMarginOf(fixture.ledger));
  fixture.must(["alice", amend({ size: 300, persists: false, rests: true })]);
  t.equal(stoppedLots(fixture), 300);
});

t.test("X233, OL15: a node has the changes after a restart, and says when it lacks them", async (t) => {
  const { fixture, node, join } = indexedFixture(t, { revision: 2 });
  long({}, fixture).must(["alice", stop(), amend({ size: 300, triggerPrice: 9_790 })]);
  const { height } = fixture.ledger;
  const changesAt = ({ services }, name = "alice") => services.margin.triggers.at(height, idOf(name));
  const live = changesAt(node);
  t.match(live, [
    { change: "placed", size: 500, entryId: null },
    { change: "amended", size: 300, why: null, index: 1 },
  ]);
  t.same(changesAt(node, "bob"), []);
  stoppedLots(fixture);
  const { triggers } = await node.get(triggerHistoryRoute, { id: idOf("alice"), subaccount: 0 });
  t.match(triggers, [{ orderId: live[0].orderId, terms: { size: 300, triggerPrice: 9_790 } }]);
  node.stop();
  const [restarted, synced] = ["first", "other"].map((folder) => join(folder, fixture.ledger.snapshot()));
  t.strictSame([changesAt(restarted), changesAt(synced)], [live, undefined]);
  const refusal = async () => (await synced.app.request(`/v1/events?types=trigger&from=${height}`)).text();
  t.match(await refusal(), /busy/, "it knows only with the next block where its history begins");
  fixture.run();
  synced.follow();
  t.match(await refusal(), `knows triggers from height ${fixture.ledger.height} on`);
  for (const each of [restarted, synced]) each.stop();
});

t.test("OL15: without a history, the oldest changes are forgotten and never reported as none", async (t) => {
  const fixture = long();
  const log = new TriggerLog(fixture.ledger, () => undefined, 2);
  const heights = [[stop()], [amend()], [entry(100)], [amend()]].map((operations) => {
    const { result } = fixture.must(["alice", ...operations]);
    log.note({ height: fixture.ledger.height, timeMs: fixture.timeMs }, result);
    return fixture.ledger.height;
  });
  t.strictSame(
    heights.map((height) => log.at(height, undefined)?.length),
    [undefined, 1, 0, 1],
  );
});
