/** The gateway on a ledger with revision 1. quickfix.test.ts kills a real process. */

import t from "tap";
import { ALICE, BOB, CAROL } from "../../../../test/ledger/ledger_fixture.ts";
import { rests, takes } from "../../../modules/markets/test/market_fixture.ts";
import { LedgerVenue, until } from "./ledger_venue.ts";
import { LIMIT, serveGateway } from "./served_gateway.ts";

const timerOf = (venue) => venue.fixture.markets.subaccount({ owner: ALICE, number: 0 }).cancelAfterMs ?? 0;

async function withOrder(t, { venue = new LedgerVenue({ revision: 1 }), ...options } = {}) {
  const served = await serveGateway(t, { venue, cancelOnDisconnect: true, ...options });
  const client = await served.logon();
  return { served, client, venue, placed: await client.ask("D", { ...LIMIT, ClOrdID: "a" }) };
}

t.test("FX15: the chain ends the orders of a gateway that has crashed, and a restart reports it", async (t) => {
  const { served, venue } = await withOrder(t);
  await served.restart(() => {
    venue.run({ afterMs: 15_000 });
    t.strictSame(venue.openOrders, []);
  });
  t.match(await (await served.logon()).read(), { ClOrdID: "a", ExecType: "4", Text: /^silence/ });
});

t.test("FX15: the timer is renewed while there are orders, and cleared after the last one", async (t) => {
  const { client, venue } = await withOrder(t, { limits: { timerMs: 900 } });
  const first = timerOf(venue);
  await until(() => timerOf(venue) > first);
  await client.ask("F", { OrigClOrdID: "a", ClOrdID: "b", Symbol: "ETH/USD", Side: "1" });
  await until(() => timerOf(venue) === 0);
  t.hasStrict(await client.ask("D", { ...LIMIT, ClOrdID: "c" }), { ExecType: "0" });
  t.ok(timerOf(venue) > first, "it is set again before the next order");
});

t.test("FX15: after a long pause between blocks, the first order still has the whole timer", async (t) => {
  for (const idleMs of [14_000, 60_000]) {
    const venue = new LedgerVenue({ revision: 1 });
    const [run, startMs] = [venue.run.bind(venue), venue.fixture.timeMs];
    venue.run = (plan) => run(venue.fixture.timeMs === startMs ? { ...plan, afterMs: idleMs } : plan);
    await withOrder(t, { venue });
    t.equal(timerOf(venue), startMs + idleMs + 15_000, `after ${idleMs} ms`);
  }
});

t.test("FX15: a stop clears the timer, and so does a restart without cancel on disconnect", async (t) => {
  const { served, venue } = await withOrder(t);
  await served.restart(() => Object.assign(served.options, { cancelOnDisconnect: false }));
  await until(() => timerOf(venue) === 0);
  t.equal(venue.openOrders.length, 1);
  await served.restart(() => Object.assign(served.options, { cancelOnDisconnect: true }));
  const client = await served.logon();
  await client.read();
  await client.ask("D", { ...LIMIT, ClOrdID: "b" });
  t.ok(timerOf(venue) > 0);
  t.strictSame([await served.gateway.stop(), timerOf(venue)], [0, 0]);
});

t.test("FX15: while another program has an order in the subaccount there is no timer, so a crash leaves that order", async (t) => {
  const { served, venue } = await withOrder(t, { limits: { timerMs: 900 } });
  const other = (operation) => venue.run({ open: [[ALICE, operation]] });
  other(rests(7, "buy", 90, 100));
  await until(() => served.lines.some((line) => /orders of another program/.test(line)));
  t.equal(timerOf(venue), 0);
  other({ type: "cancel", subaccount: 0, market: venue.openOrders[0].market, id: 7, openSize: 0 });
  await until(() => timerOf(venue) > 0);
  other(rests(8, "buy", 90, 100));
  await until(() => timerOf(venue) === 0);
  await served.restart(() => venue.run({ afterMs: 15_000 }));
  await until(() => venue.openOrders.length < 2);
  t.match(venue.openOrders, [{ id: 8 }]);
});

t.test("FX15: another program's timer is neither replaced nor cleared", async (t) => {
  const venue = new LedgerVenue({ revision: 1 });
  const timeMs = venue.fixture.timeMs + 3_600_000;
  venue.run({ open: [[ALICE, { type: "cancelAfterTime", subaccount: 0, timeMs }]] });
  const { served, placed } = await withOrder(t, { venue });
  t.match([placed.ExecType, served.lines.at(-1)], ["0", /Another program has set it/]);
  t.strictSame([await served.gateway.stop(), timerOf(venue)], [0, timeMs]);
});

t.test("FX15: on a chain without the timer, orders go on and the log says so", async (t) => {
  const { served, placed } = await withOrder(t, { venue: new LedgerVenue() });
  t.equal(placed.ExecType, "0");
  t.match(served.lines.at(-1), /timer for subaccount 0 cannot be set/);
});

t.test("FX5: a replacement that only lowers OrderQty keeps its place", async (t) => {
  const { client, venue, placed } = await withOrder(t, { cancelOnDisconnect: false });
  venue.run({ open: [[CAROL, rests(1, "buy", 100, 100)]] });
  const replaced = await client.ask("G", { ...LIMIT, OrigClOrdID: "a", ClOrdID: "b", OrderQty: "0.6" });
  t.hasStrict(replaced, { ExecType: "5", LeavesQty: "0.60", SecondaryOrderID: placed.SecondaryOrderID });
  venue.run({ open: [[BOB, takes(1, "sell", 100, 60)]] });
  t.hasStrict(await client.read(), { ClOrdID: "b", ExecType: "F", OrdStatus: "2" });
});

t.test("FX16: after a gap, an order is restated or done for day, and no fill is made up", async (t) => {
  const { served, client, venue } = await withOrder(t, { cancelOnDisconnect: false });
  await client.ask("D", { ...LIMIT, ClOrdID: "b" });
  await served.restart(() => {
    venue.run({ open: [[BOB, takes(1, "sell", 100, 130)]] });
    venue.oldestHeight = venue.fixture.ledger.height + 1;
  });
  const next = await served.logon();
  const unfilled = { CumQty: "0.00", Text: /^historyGap/ };
  t.match(await next.read(), { ...unfilled, ClOrdID: "a", ExecType: "3", OrdStatus: "3", LeavesQty: "0.00" });
  t.match(await next.read(), { ...unfilled, ClOrdID: "b", ExecType: "D", LeavesQty: "0.70" });
  t.match(await next.ask("G", { ...LIMIT, OrigClOrdID: "b", ClOrdID: "c", Price: "99" }), { type: "9", Text: /not known/ });
  t.match(await next.ask("F", { ...LIMIT, OrigClOrdID: "b", ClOrdID: "d" }), { ...unfilled, ExecType: "4" });
  t.same(venue.openOrders, []);
});
