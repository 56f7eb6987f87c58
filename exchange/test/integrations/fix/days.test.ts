/** The gateway across the reset time, with the clock of this process moved. */

import { join } from "node:path";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t from "tap";
import { BOB } from "../../../../test/ledger/ledger_fixture.ts";
import { formatTime, parseTime } from "../../../integrations/fix/message.ts";
import { readResetTime } from "../../../integrations/fix/trading_day.ts";
import { takes } from "../../../modules/markets/test/market_fixture.ts";
import { until } from "./ledger_venue.ts";
import { LIMIT, serveGateway } from "./served_gateway.ts";

const MIDNIGHT_MS = Date.UTC(2028, 0, 1);
const DAY_MS = 86_400_000;
const cancelOf = (OrigClOrdID, ClOrdID) => ({ OrigClOrdID, ClOrdID, Symbol: "ETH/USD", Side: "1" });

/** A minute before midnight, order "1" is filled and order "2" works. `at` sets the clock, in ms from midnight. */
async function evening(t, { logon = {}, ...options } = {}) {
  const { now } = Date;
  t.teardown(() => Object.assign(Date, { now }));
  const at = (ms) => Object.assign(Date, { now: () => MIDNIGHT_MS + ms });
  at(-60_000);
  const served = await serveGateway(t, { dayOf: readResetTime("00:00"), ...options });
  const client = await served.logon(logon);
  const sell = (lots) => served.venue.run({ open: [[BOB, takes(1, "sell", 100, lots)]] });
  await client.ask("D", { ...LIMIT, ClOrdID: "1", TransactTime: formatTime(Date.now()) });
  await client.ask("D", { ...LIMIT, ClOrdID: "2" });
  sell(100);
  const fill = await client.read();
  async function logOut() {
    const count = served.lines.length;
    client.send("5");
    await until(() => served.lines.slice(count).some((line) => line.includes("has ended")));
  }
  function logonAt(next, fields) {
    served.next = next;
    return served.logon(fields);
  }
  return { served, client, fill, at, sell, logOut, logonAt };
}

t.test("FX11: readResetTime: a day begins at that time of its zone, also when the clocks change", async (t) => {
  const starts = {
    "00:00": ["2028-02-29T00:00Z", "2028-03-01T00:00Z", "2029-01-01T00:00Z"],
    "17:00 America/New_York": ["2027-03-13T22:00Z", "2027-03-14T21:00Z", "2027-11-06T21:00Z", "2027-11-07T22:00Z"],
    " 9:15:30  Asia/Kolkata": ["2027-06-01T03:45:30Z"],
  };
  for (const [text, times] of Object.entries(starts)) {
    const dayOf = readResetTime(text);
    for (const time of times) t.equal(dayOf(Date.parse(time)) - dayOf(Date.parse(time) - 1), 1, `${text}: ${time}`);
  }
  t.equal(readResetTime("never")(MIDNIGHT_MS), readResetTime("never")(0));
  for (const text of ["", "24:00", "17", "5pm", "17:00 New York", "17:00 Mars/Base"]) t.throws(() => readResetTime(text), /--reset-time/);
  t.equal(parseTime("20161231-23:59:60.5001"), Date.UTC(2016, 11, 31, 23, 59, 59, 500), "a leap second");
});

t.test("FX11, FX12: an engine starts at 1 after midnight, keeps its orders, and gets only the fills that it may lack", async (t) => {
  const { served, client, fill, at, sell, logOut, logonAt } = await evening(t, { cancelOnDisconnect: true });
  // A TestRequest has its own number as its id, and confirms the reports below it.
  await client.confirm(fill);
  sell(10);
  const { ExecID } = await client.read();
  at(900);
  await logOut();
  sell(20);
  const next = await logonAt(1);
  t.hasStrict(next.logon, { type: "A", MsgSeqNum: "1", ResetSeqNumFlag: undefined });
  t.hasStrict(await next.read(), { MsgSeqNum: "2", ExecID, PossResend: "Y" });
  t.hasStrict(await next.read(), { LastQty: "0.20", CumQty: "0.30", PossResend: undefined });
  t.hasStrict(await next.ask("H", { ClOrdID: "2" }), { ExecType: "I", OrdStatus: "1" });
  t.equal(served.venue.signed.length, 2, "nothing is cancelled");
  await next.hangUp();
  t.match((await logonAt(1)).logon, { type: "5", Text: /too low/ }, "a day has one such reset");
});

t.test("FX11: what the first Logon after midnight gets", async (t) => {
  const cases = {
    "an order has used up number 1": [{ next: 2 }, { type: "A", MsgSeqNum: "1" }, { type: "2", BeginSeqNo: "1" }],
    "the engine goes on": [{ next: 4 }, { type: "A", MsgSeqNum: /^(?!1$)/ }],
    "the engine has lost its last write": [{ next: 3 }, { type: "5" }],
    "the engine has used its numbers today": [{ next: 1, heartbeatMs: 11_000 }, { type: "5" }],
    "the engine was late to notice midnight": [{ next: 1, heartbeatMs: 900 }, { type: "A" }],
    never: [{ next: 1, dayOf: readResetTime("never") }, { type: "5" }],
  };
  for (const [title, [{ next, heartbeatMs, ...options }, logon, then]] of Object.entries(cases))
    await t.test(title, async (t) => {
      const { served, client, at, logonAt } = await evening(t, options);
      at(heartbeatMs ?? 0);
      if (heartbeatMs !== undefined) await client.ask("1", { TestReqID: "x" });
      await served.restart();
      at(20_000);
      const second = await logonAt(next);
      t.match(second.logon, logon);
      if (then !== undefined) t.match(await second.read(), then);
    });
});

t.test("FX12: the orders are cancelled unless the client comes back with a reset", async (t) => {
  const cases = {
    "it stays away": [{ logon: { HeartBtInt: "1" } }, ({ logOut }) => logOut()],
    "it goes on with its numbers": [{}, ({ logOut, served }) => logOut().then(() => served.logon())],
    "the gateway stops": [{}, ({ logOut, served }) => logOut().then(() => served.gateway.stop())],
    "the connection breaks": [{}, ({ client, logonAt }) => client.hangUp().then(() => logonAt(1))],
    "it logs out later": [{}, ({ at, logOut, logonAt }) => at(11_000) && logOut().then(() => logonAt(1))],
  };
  for (const [title, [options, act]] of Object.entries(cases))
    await t.test(title, async (t) => {
      const fixture = await evening(t, { cancelOnDisconnect: true, ...options });
      fixture.at(0);
      await act(fixture);
      await until(() => fixture.served.venue.openOrders.length === 0);
      t.equal(fixture.served.venue.signed.length, 3);
    });
});

/** Sends a request, and skips the reports that a reset repeats. */
async function responseTo(client, type, fields) {
  client.send(type, fields);
  return until(async () => [await client.read()].find(({ PossResend }) => PossResend === undefined));
}

t.test("FX3, FX14: ClOrdIDs are free on the next day, except that of a working order, and no duplicate shows a fill", async (t) => {
  const { served, client, at, sell, logonAt } = await evening(t);
  const refused = { ExecType: "8", OrdStatus: "8", OrdRejReason: "6", OrderID: "NONE", CumQty: "0", AvgPx: "0" };
  sell(10);
  await client.read();
  await client.ask("G", { ...LIMIT, ...cancelOf("2", "3") });
  await client.hangUp();
  const again = await logonAt(1, { ResetSeqNumFlag: "Y" });
  t.hasStrict(await responseTo(again, "D", { ...LIMIT, ClOrdID: "1" }), refused, "a reset within the day frees nothing");
  at(1_000);
  await served.restart();
  const next = await logonAt(1, { ResetSeqNumFlag: "Y" });
  const place = (ClOrdID, more) => responseTo(next, "D", { ...LIMIT, Price: "90", ClOrdID, ...more });
  const first = { TransactTime: formatTime(MIDNIGHT_MS - 60_000) };
  t.hasStrict(await responseTo(next, "H", { ClOrdID: "1" }), { ExecType: "I", OrdStatus: "2" });
  t.hasStrict(await place("1", first), refused, "yesterday's order again");
  t.hasStrict(await place("1", { ...first, PossResend: "Y" }), { ExecType: "I", OrdStatus: "2" });
  t.hasStrict(await place("1", { PossResend: "Y" }), refused);
  t.hasStrict(await place("3"), refused);
  t.hasStrict(await responseTo(next, "F", cancelOf("3", "4")), { ExecType: "4", CumQty: "0.10" });
  for (const name of "321") {
    const { OrderID, ...report } = await place(name);
    t.hasStrict(report, { ExecType: "0", CumQty: "0.00" });
    t.hasStrict(await place(name), { OrdRejReason: "6", OrderID });
  }
  t.equal(served.venue.openOrders.length, 3);
});

t.test("FX11, FX14: a file of release 0.3.0 opens, and its day is that of its last report", async (t) => {
  const { served, at, logonAt } = await evening(t);
  await served.restart(() => {
    const file = new DatabaseSync(join(served.options.directory, "fix.sqlite"));
    file.exec("UPDATE settings SET value = json_remove(value, '$.usedMs', '$.firstNameOfDay') WHERE name = 'counters'");
    file.close();
  });
  t.match((await logonAt(1)).logon, { type: "5", Text: /too low/ });
  at(DAY_MS);
  const next = await logonAt(1);
  t.hasStrict(await responseTo(next, "D", { ...LIMIT, ClOrdID: "1" }), { ExecType: "0" });
  t.hasStrict(await responseTo(next, "F", cancelOf("2", "3")), { ExecType: "4" });
});

t.test("FX14: yesterday's order is a duplicate also after it was replaced", async (t) => {
  const { client, at, logonAt } = await evening(t);
  const first = { ...LIMIT, ClOrdID: "a", TransactTime: formatTime(Date.now()) };
  await client.ask("D", first);
  at(-5_000);
  await client.ask("G", { ...LIMIT, ClOrdID: "b", OrigClOrdID: "a", TransactTime: formatTime(Date.now()) });
  await client.hangUp();
  at(1_000);
  const next = await logonAt(1);
  t.hasStrict(await responseTo(next, "D", first), { ExecType: "8", OrdRejReason: "6" });
  t.hasStrict(await responseTo(next, "D", { ...first, TransactTime: formatTime(Date.now()) }), { ExecType: "0" });
});

t.test("FX13: NextExpectedMsgSeqNum brings what was missed, and stands for a ResendRequest in the response", async (t) => {
  const { served, client, logonAt } = await evening(t);
  await client.hangUp();
  const second = await served.logon({ NextExpectedMsgSeqNum: "2" });
  t.hasStrict(second.logon, { type: "A", NextExpectedMsgSeqNum: "5" });
  const again = [];
  while (Number(again.at(-1)?.NewSeqNo ?? 0) <= Number(second.logon.MsgSeqNum)) again.push(await second.read());
  t.strictSame(
    again.flatMap(({ ExecType, PossDupFlag }) => (ExecType === undefined ? [] : ExecType + PossDupFlag)),
    ["0Y", "0Y", "FY"],
  );
  await second.hangUp();
  const refusal = (await logonAt(5, { NextExpectedMsgSeqNum: "99" })).logon;
  t.match(refusal, { type: "5", Text: /789/ });
  const third = await logonAt(6, { NextExpectedMsgSeqNum: String(Number(refusal.MsgSeqNum) + 1) });
  t.hasStrict(third.logon, { type: "A", NextExpectedMsgSeqNum: "5" });
  third.send("4", { MsgSeqNum: 5, GapFillFlag: "Y", NewSeqNo: 7, PossDupFlag: "Y" });
  t.hasStrict(await third.ask("H", { ClOrdID: "2" }), { ExecType: "I" }, "nothing came in between");
});
