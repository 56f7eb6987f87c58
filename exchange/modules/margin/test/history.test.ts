/** The history of margin accounts, read through the routes, against the ledger's own figures. */

import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { appOf, call, isFailure } from "../../../../test/node/rpc/fake_core.ts";
import { REVISIONS } from "../../../../types/revisions.ts";
import { orderHistoryRoute } from "../../../types/markets/history_routes.ts";
import { orderRoute } from "../../../types/markets/routes.ts";
import { margin } from "../api.ts";
import { MARGIN_FILE, MarginHistory } from "../node/history_store.ts";
import { marginTopics } from "../node/routes.ts";
import { activeOf, BTC, DOLLAR, ETH, idOf, op, order, type Plan, START_MS } from "../sim/fixture.ts";
import { contractHoursRoute, fundingPaymentsRoute, marginFillsRoute, triggerHistoryRoute } from "../wire/history_routes.ts";
import { HOUR_MS, indexedFixture } from "./indexed_fixture.ts";

const FEES = { takerPpm: 450, makerPpm: 0, rebatePpm: 70 };
const of = (name: string, more = {}) => ({ id: idOf(name), subaccount: 0, ...more });
const sum = (rows, pick: (row) => number): number => rows.reduce((total, row) => total + pick(row), 0);
const stop = (fields) =>
  op("placeTrigger", { id: 1, market: BTC, side: "sell", kind: "stop", isReduceOnly: true, limit: 1, size: 2 ** 30, ...fields });

/** Traders at all leverages, a thin book and a small backstop. The prices slide, jump down and jump up, across two ends of an hour. */
function crash(t, revision: number) {
  const traders = Array.from({ length: 24 }, (_, index) => `trader ${index}`);
  const made = indexedFixture(t, { revision, traders, fees: FEES, jump: "5%", limits: { settlingSeconds: 97 } });
  const { fixture, endHour } = made;
  fixture.addTwin();
  const stream = createStream(7, "history");
  const deposits = new Map([...traders.map((name) => [name, 1_000] as const), ["alice", 900_000], ["bob", 20_000], ["carol", 5_000]]);
  for (const [name, dollars] of deposits) fixture.open(name, dollars);
  fixture.must(...[BTC, ETH].map((market): Plan => ["venue", op("giveToFund", { market, grains: 300 * DOLLAR })]));
  fixture.must(["bob", op("setBackstop", { grains: 9_000 * DOLLAR })]);
  for (const [index, name] of traders.entries()) {
    for (const market of index % 3 === 0 ? [BTC, ETH] : [BTC]) {
      const size = Math.floor((1_003 + 331 * index) / (index % 3 === 0 ? 2 : 1));
      const price = 9_995 + stream.below(10);
      fixture.trade(...(index % 4 === 3 ? ["alice", name] : [name, "alice"]), size, { market, price });
    }
  }
  fixture.must([traders[1], stop({ triggerPrice: 9_800 })]);
  const quote = (market: number, size: number): Plan => {
    const { mark } = fixture.contract(market);
    const sides = { bid: mark - 9, bidSize: size, ask: mark + 11, askSize: size };
    return ["alice", { type: "quote", subaccount: 0, market, layer: 0, ...sides, tillMs: 0, number: 0 }];
  };
  function move(factor: number, seconds: number, depth: number): void {
    for (let second = 0; second < seconds; second++) {
      fixture.second(Object.fromEntries([BTC, ETH].map((market) => [market, Math.round(fixture.prices[market] * factor)])));
      const { mark } = fixture.contract();
      const side = stream.chance(0.5) ? "buy" : "sell";
      const taking = order(side, 20 + stream.below(280), mark + (side === "buy" ? 50 : -50), { mode: "immediateOrCancel" });
      const [failing] = fixture.query("takeovers", { count: 1 }).accounts;
      const takeover = failing && op("takeOver", { owner: failing.owner, target: 0, sharePpm: 500_000 });
      // The first takeover is rolled back with its chain.
      const undone = takeover?.map((slot) => ({ ...slot, flags: slot.flags | 1 }));
      const takeovers = takeover
        ? [
            ["carol", undone, op("withdraw", { grains: 2 ** 50 })],
            ["carol", takeover],
          ]
        : [];
      fixture.run([quote(BTC, depth), quote(ETH, depth), ["carol", taking], ...takeovers]);
    }
  }
  move(1, 12, 400);
  endHour();
  move(0.992, 14, 400);
  move(0.96, 8, 0);
  endHour();
  move(1.045, 16, 100);
  fixture.must(["venue", { type: "marketSet", market: ETH, state: "cancelsOnly" }, op("settleContract", { market: ETH })]);
  for (let second = 0; second < 3; second++) fixture.second();
  return { ...made, deposits };
}

for (const revision of REVISIONS) {
  t.test(`X233, X234: a crash in revision ${revision}: fills, fees and funding explain each account's equity to the grain`, async (t) => {
    const { fixture, node, deposits } = crash(t, revision);
    const all = [];
    let funded = 0;
    for (const [name, dollars] of deposits) {
      const fills = (await node.list(marginFillsRoute, "fills", of(name, { count: 7 }))).reverse();
      const paid = sum(await node.list(fundingPaymentsRoute, "payments", of(name, { count: 2 })), (each) => each.paid);
      const { equity, positions } = fixture.health(name);
      const realised = sum(fills, ({ profit, fee, payment }) => profit - fee + payment);
      t.equal(dollars * DOLLAR + realised - paid + sum(positions, ({ profit }) => profit), equity, name);
      const held = { [BTC]: 0, [ETH]: 0 };
      const starts = fills.map(({ market, side, size }) => {
        const start = held[market];
        held[market] += side === "buy" ? size : -size;
        return start;
      });
      t.same([fills.map(({ startPosition }) => startPosition), held[BTC], held[ETH]], [starts, fixture.sizeOf(name), 0]);
      all.push(...fills);
      funded += Number(paid !== 0);
    }
    const kinds = ["bankrupt", "deleveraged", "liquidation", "settled", "taken", "takeover", "trade", "trigger"];
    t.same([...new Set(all.map(({ kind }) => kind))].sort(), kinds, "the scenario has every kind");
    t.equal(funded, deposits.size, "and every account has funding");
    const id = activeOf(fixture.ledger, margin).account;
    for (const subaccount of [0, 1, 2]) all.push(...(await node.list(marginFillsRoute, "fills", { id, subaccount })));
    t.same([sum(all, ({ payment }) => payment), sum(all, ({ side, size }) => (side === "buy" ? size : -size))], [0, 0], "with the funds");

    const forced = all.find(({ kind }) => kind === "liquidation");
    const orders = await node.list(orderHistoryRoute, "orders", { id: forced.owner, subaccount: 0, count: 3 });
    const own = all.filter(({ owner, id }) => owner === forced.owner && id !== null);
    t.ok(orders.some(({ origin }) => origin === "liquidation"));
    t.same(
      [sum(orders, (each) => each.filledSize), sum(orders, (each) => each.fees)],
      [sum(own, ({ size }) => size), sum(own, ({ fee }) => fee)],
    );
    const [fired] = await node.list(triggerHistoryRoute, "triggers", of("trader 1"));
    t.match(fired, { id: 1, why: "fired", terms: { kind: "stop", triggerPrice: 9_800 } });
    const filledSize = sum(all, ({ id, size }) => (id === fired.orderId ? size : 0));
    t.match(await node.get(orderRoute, { id: idOf("trader 1"), number: 0, order: fired.orderId }), { side: "sell", filledSize });
    node.stop();
  });
}

/** Alice holds a long through three hours, and changes it in the third. `paidAt` has what the ledger says at the end of each hour. */
function threeHours(t) {
  const made = indexedFixture(t, { fees: FEES });
  const { fixture, endHour } = made;
  fixture.open("alice", 50_000).open("bob", 50_000).trade("alice", "bob", 33_333);
  fixture.must(["alice", stop({ triggerPrice: 9_000 })]);
  const paid = () => fixture.health("alice").positions[0].fundingPaid;
  const paidAt = [];
  const snapshots = [];
  for (const mark of [10_100, 9_900, 10_050]) {
    for (let second = 0; second < 5; second++) fixture.second({ [BTC]: mark });
    snapshots.push(fixture.ledger.snapshot());
    if (paidAt.length < 2) endHour();
    else {
      // X42: after the grace period the contract trades in auctions.
      fixture.must(["alice", order("sell", 11_111, mark)], ["bob", order("buy", 11_111, mark)]);
      for (let second = 0; second < 7; second++) fixture.second();
    }
    paidAt.push(paid());
  }
  fixture.must(["alice", op("cancelTrigger", { market: BTC, id: 1 })]);
  const payments = paidAt.map((total, hour) => ({ startMs: START_MS + hour * HOUR_MS, paid: total - (paidAt[hour - 1] ?? 0) })).reverse();
  return { ...made, payments, snapshots };
}

const everything = async (node) => ({
  fills: await node.get(marginFillsRoute, of("alice")),
  funding: await node.get(fundingPaymentsRoute, of("alice")),
  triggers: await node.get(triggerHistoryRoute, of("alice")),
  orders: await node.get(orderHistoryRoute, of("alice")),
  hours: await node.get(contractHoursRoute, { market: BTC }),
});

t.test("X234: funding, marks and open interest by hour, and the filters", async (t) => {
  const { node, payments } = threeHours(t);
  const { funding, hours, fills } = await everything(node);
  t.match(funding, { knownFromMs: 0, next: null, payments: { length: 3, ...payments } });
  t.same(
    funding.payments.map(({ size }) => size),
    [22_222, 33_333, 33_333],
  );
  t.match(hours.hours, [
    { startMs: START_MS, open: 10_000, high: 10_100, low: 10_000, close: 10_100, openInterest: 33_333, isComplete: true },
    { low: 9_900, close: 9_900, isComplete: true },
    { close: 10_050, openInterest: 22_222, isComplete: false },
  ]);
  const { paid, ratePpb } = funding.payments[1];
  t.ok(Math.abs(paid / ((33_333 * 9_900 * 100 * ratePpb) / 1e9) - 1) < 0.02, "the payment is the rate times the value");
  const second = { fromMs: START_MS + HOUR_MS, toMs: START_MS + 2 * HOUR_MS - 1 };
  t.same((await node.get(fundingPaymentsRoute, of("alice", second))).payments, [funding.payments[1]]);
  t.same((await node.get(fundingPaymentsRoute, of("alice", { market: ETH }))).payments, []);
  t.same((await node.get(contractHoursRoute, { market: BTC, fromMs: 1, count: 1 })).hours, [hours.hours[0]]);
  t.same((await node.get(contractHoursRoute, { market: BTC, count: 1 })).hours, [hours.hours[2]]);
  const [closing, opening] = fills.fills;
  t.match(closing, { side: "sell", role: "both", startPosition: 33_333, profit: 11_111 * 50 * 100, fee: 2_121_645 });
  for (const [filter, expected] of [
    [{ fromMs: closing.timeMs }, [closing]],
    [{ toMs: closing.timeMs - 1 }, [opening]],
    [{ fromMs: opening.timeMs, toMs: opening.timeMs }, [opening]],
    [{ market: BTC, count: 1 }, [closing, opening]],
    [{ market: ETH }, []],
  ])
    t.same(await node.list(marginFillsRoute, "fills", of("alice", filter)), expected, JSON.stringify(filter));
  t.match(marginTopics.eventsAt(node.services.margin, closing.height, "marginFill"), [{ accounts: [idOf("bob")] }, { fields: closing }]);
  isFailure(t, await call(node.app, "/v1/margin/contracts/1/hours"), { status: 404, code: "notFound" });
  isFailure(t, await call(appOf(), `/v1/margin/accounts/${idOf("alice")}/0/fills`), { status: 404, code: "notFound" });
  node.stop();
});

t.test("X233: a node that replays blocks from a snapshot has each entry once", async (t) => {
  const { node, join, snapshots } = threeHours(t);
  const before = join("crashed");
  before.follow(100);
  before.stop();
  const after = join("crashed", snapshots[0]);
  after.follow();
  t.same(await everything(after), await everything(node));
  for (const each of [node, after]) each.stop();
});

t.test("X233, X234: after state sync and after pruning, a node has whole hours and says from when on", async (t) => {
  const { node, join, snapshots, fixture, folder } = threeHours(t);
  const whole = await everything(node);
  const early = join("synced");
  early.follow(14);
  early.stop();
  const synced = join("synced", snapshots[1]);
  isFailure(t, await call(synced.app, `/v1/margin/accounts/${idOf("alice")}/0/fills`), { status: 503, code: "busy" });
  synced.follow();
  const { fills, funding, triggers, orders, hours } = await everything(synced);
  t.same([fills.fills, orders.orders], [whole.fills.fills.slice(0, 1), whole.orders.orders.slice(0, 1)]);
  t.ok(fills.knownFromMs > START_MS + HOUR_MS && orders.knownFromMs === fills.knownFromMs);
  t.same([funding.payments, funding.knownFromMs], [whole.funding.payments.slice(0, 1), START_MS + 2 * HOUR_MS]);
  t.match(triggers.triggers, [{ why: "cancelled", terms: null }]);
  t.same([hours.hours.map(({ isComplete }) => isComplete), hours.hours[2]], [[false, false, false], whole.hours.hours[2]]);

  node.stop();
  const history = MarginHistory.open({ file: `${folder}/first/${MARGIN_FILE}`, chainId: fixture.ledger.chainId });
  while (history.forgetSome(20));
  const restarted = join("first", fixture.ledger.snapshot());
  const pruned = await everything(restarted);
  t.same([pruned.fills.fills, pruned.funding.payments], [whole.fills.fills.slice(0, 1), whole.funding.payments.slice(0, 2)]);
  t.same([pruned.fills.knownFromMs, history.timeAt(19), pruned.hours], [history.timeAt(20), undefined, whole.hours]);
  history.close();
  for (const each of [restarted, synced]) each.stop();
});

t.test("X233, X260: the fills of a short that trades with itself name their own orders", async (t) => {
  const { fixture, node } = indexedFixture(t, { revision: 2 });
  fixture.open("alice", 5_000).open("bob", 5_000).trade("alice", "bob", 1_000);
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 500 }]);
  fixture.second({}, [["bob", order("buy", 100, 10_000, { id: 901 }), order("sell", 100, 10_000, { id: 902 })]]);
  t.match(await node.list(marginFillsRoute, "fills", of("bob")), [
    { side: "buy", id: 901 },
    { side: "sell", id: 902 },
  ]);
  node.stop();
});
