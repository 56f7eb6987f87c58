/** Orders through the gateway, on the real ledger. One lot is 0.01 ETH, and one tick 1 USD. */

import t from "tap";
import { ALICE, BOB, CAROL } from "../../../../test/ledger/ledger_fixture.ts";
import { serve, setAgent } from "../../../client/market_operations.ts";
import { formatTime } from "../../../integrations/fix/message.ts";
import { cancelAll, rests, takes } from "../../../modules/markets/test/market_fixture.ts";
import { LedgerVenue, until } from "./ledger_venue.ts";
import { LIMIT, serveGateway } from "./served_gateway.ts";

const sell = (venue, lots, price = 100) => venue.run({ open: [[BOB, takes(1, "sell", price, lots)]] });
const cancelOf = (OrigClOrdID, ClOrdID) => ({ OrigClOrdID, ClOrdID, Symbol: "ETH/USD", Side: "1" });

async function withOrder(t, options) {
  const served = await serveGateway(t, options);
  const client = await served.logon();
  return { served, client, venue: served.venue, placed: await client.ask("D", { ...LIMIT, ClOrdID: "a" }) };
}

t.test("FX2, FX5: an order is filled in part, replaced, filled again and cancelled, under one OrderID", async (t) => {
  const { client, venue, placed } = await withOrder(t);
  const { OrderID } = placed;
  t.hasStrict(placed, { type: "8", ExecType: "0", OrdStatus: "0", ClOrdID: "a", LeavesQty: "1.00", CumQty: "0.00", Price: "100" });
  sell(venue, 30);
  const fill = await client.read();
  t.hasStrict(fill, { OrderID, ExecType: "F", OrdStatus: "1", LastQty: "0.30", LastPx: "100", LeavesQty: "0.70", LastLiquidityInd: "1" });
  t.hasStrict(await client.ask("G", { ...LIMIT, ...cancelOf("a", "small"), OrderQty: "0.3" }), { type: "9", CxlRejResponseTo: "2" });
  const replaced = await client.ask("G", { ...LIMIT, ...cancelOf("a", "b"), OrderQty: "02.", Price: "104.000" });
  t.hasStrict(replaced, { OrderID, ExecType: "5", OrdStatus: "1", ClOrdID: "b", OrigClOrdID: "a", LeavesQty: "1.70", CumQty: "0.30" });
  t.match(venue.openOrders, [{ price: 104, size: 170, id: Number(replaced.SecondaryOrderID) }]);
  sell(venue, 10);
  t.hasStrict(await client.read(), { ClOrdID: "b", LastPx: "104", CumQty: "0.40", AvgPx: "101" });
  t.hasStrict(await client.ask("F", cancelOf("a", "old")), { type: "9", CxlRejReason: "1", OrdStatus: "1" });
  const cancelled = await client.ask("F", cancelOf("b", "c"));
  t.hasStrict(cancelled, { OrderID, ExecType: "4", OrdStatus: "4", ClOrdID: "c", OrigClOrdID: "b", LeavesQty: "0.00", CumQty: "0.40" });
  t.hasStrict(await client.ask("F", cancelOf("b", "d")), { type: "9", CxlRejReason: "0", OrdStatus: "4" });
  t.hasStrict(await client.ask("F", cancelOf("none", "e")), { type: "9", CxlRejReason: "1", OrderID: "NONE" });
  t.hasStrict(await client.ask("H", { ClOrdID: "a" }), { ExecType: "I", OrdStatus: "4", CumQty: "0.40" });
  t.hasStrict(await client.ask("H", { ClOrdID: "none" }), { ExecType: "I", OrdStatus: "8", OrdRejReason: "5" });
  t.strictSame(venue.openOrders, []);
});

t.test("FX5: a fill that overtakes a replacement fails it, and one that overtakes a cancel makes it too late", async (t) => {
  const { client, venue } = await withOrder(t);
  venue.isPaused = true;
  client.send("G", { ...LIMIT, ...cancelOf("a", "b"), Price: "101" });
  t.hasStrict(await client.ask("F", cancelOf("a", "c")), { type: "9", CxlRejReason: "3" });
  await until(() => venue.pending.length);
  sell(venue, 40);
  venue.block();
  t.match([await client.read(), await client.read()], [{ LastQty: "0.40" }, { type: "9", OrdStatus: "1", Text: "openSizeDiffers" }]);
  client.send("F", cancelOf("a", "d"));
  await until(() => venue.pending.length);
  sell(venue, 60);
  t.match([await client.read(), await client.read()], [{ OrdStatus: "2" }, { type: "9", ClOrdID: "d", CxlRejReason: "0", OrdStatus: "2" }]);
});

t.test("a cancel right behind its order waits for it, and the chain's own ends are reported", async (t) => {
  const { client, venue } = await withOrder(t);
  client.socket.write(client.encode("D", { ...LIMIT, ClOrdID: "b" }) + client.encode("F", cancelOf("b", "c")));
  t.match([await client.read(), await client.read()], [{ ExecType: "0" }, { ExecType: "4", ClOrdID: "c" }]);
  await client.ask("D", { ...LIMIT, ClOrdID: "d", TimeInForce: "6", ExpireTime: formatTime(venue.fixture.timeMs + 5_000) });
  venue.run({ afterMs: 5_000 });
  t.hasStrict(await client.read(), { ClOrdID: "d", ExecType: "C", OrdStatus: "C" });
  venue.run({ open: [[ALICE, cancelAll()]] });
  t.hasStrict(await client.read(), { ClOrdID: "a", ExecType: "4", Text: "cancelled: It was cancelled on the chain." });
  venue.run({ open: [[BOB, rests(2, "sell", 100, 5_000)]] });
  await client.ask("D", { ...LIMIT, ClOrdID: "e", ExecInst: "6" });
  t.match([await client.read(), venue.signed.at(-1).options.sealed], [{ ExecType: "4", Text: /^wouldTake/ }, false]);
  await client.ask("D", { ...LIMIT, ClOrdID: "f", OrdType: "1", Price: undefined, OrderQty: "60" });
  t.hasStrict(await client.read(), { LastQty: "50.00", LastLiquidityInd: "2", Commission: "2.25" });
  t.match(await client.read(), { ExecType: "4", Text: /^unfilled/ });
  t.equal(venue.signed.at(-1).options.sealed, undefined, "the client seals it");
});

t.test("FX7, FX9: an order that cannot be placed as it is written is rejected, and says why", async (t) => {
  const { client, venue } = await withOrder(t);
  const cases = [
    [{ Symbol: "DOGE/USD" }, "1", /DOGE/],
    [{ Price: "100.5" }, "99", /100.*101/],
    [{ OrderQty: "-1" }, "99", /size/],
    [{ OrderQty: "9".repeat(30) }, "99", /size/],
    [{ Price: "0" }, "99", /price/],
    [{ OrderQty: undefined }, "99", /OrderQty/],
    [{ Price: undefined }, "99", /needs a Price/],
    [{ OrdType: "1", Price: undefined }, "99", /empty/],
    [{ OrdType: "4" }, "11", /OrdType/],
    [{ Side: "5" }, "11", /Side/],
    [{ MaxFloor: "1" }, "11", /MaxFloor/],
    [{ Currency: "USD" }, "11", /counts in ETH/],
    [{ ExecInst: "E" }, "11", /perpetuals/],
    [{ ExecInst: "6 G" }, "11", /ExecInst/],
    [{ ExecInst: "6", TimeInForce: "3" }, "11", /post-only/],
    [{ TimeInForce: "2" }, "11", /TimeInForce/],
    [{ TimeInForce: "6" }, "99", /ExpireTime/],
    [{ Account: "desk" }, "15", /number of a subaccount/],
    [{ PossDupFlag: "Y", OrigSendingTime: formatTime(Date.now() - 60_000) }, "8", /older than 30 s/],
    [{ Account: "7" }, "15", /subaccountNotFound/],
    [{ OrderQty: "1000000" }, "3", /freeTooLow/],
  ];
  for (const [at, [fields, reason, Text]] of cases.entries()) {
    const report = await client.ask("D", { ...LIMIT, ClOrdID: `r${at}`, ...fields });
    t.match(report, { ExecType: "8", OrdStatus: "8", OrdRejReason: new RegExp(`^${reason}$`), Text }, JSON.stringify(fields));
  }
  t.hasStrict(await client.ask("V", {}), { type: "j", RefMsgType: "V", BusinessRejectReason: "3" });
  t.strictSame([venue.signed.length, venue.openOrders.length], [3, 1]);
});

t.test("FX1: a crash before or after a transaction reaches a node places the order once", async (t) => {
  for (const moment of ["unsigned", "signed", "submitted", "executed"]) {
    await t.test(moment, async (t) => {
      const served = await serveGateway(t);
      const { venue } = served;
      const { served: ask } = venue;
      Object.assign(venue, { isPaused: true, isCutOff: moment === "signed" });
      const asked = Promise.withResolvers();
      if (moment === "unsigned") venue.served = () => new Promise(asked.resolve);
      (await served.logon()).send("D", { ...LIMIT, ClOrdID: "a" });
      await (moment === "unsigned" ? asked.promise : until(() => venue.signed.length));
      await served.restart(() => {
        if (moment === "executed") venue.block();
        Object.assign(venue, { isPaused: false, isCutOff: false, served: ask });
      });
      const client = await served.logon();
      t.hasStrict(await client.read(), { ExecType: "0", ClOrdID: "a" });
      t.strictSame([venue.signed.length, venue.openOrders.length], [1, 1]);
    });
  }
});

t.test("FX3: an order that is sent again, before or after a restart, is not placed again", async (t) => {
  const { served, venue, placed } = await withOrder(t);
  await served.restart();
  const client = await served.logon();
  client.send("D", { ...LIMIT, ClOrdID: "a", MsgSeqNum: 2, PossDupFlag: "Y" });
  const first = { OrderID: placed.OrderID, OrdStatus: "0" };
  t.hasStrict(await client.ask("D", { ...LIMIT, ClOrdID: "a", PossResend: "Y" }), { ...first, ExecType: "I" });
  t.hasStrict(await client.ask("D", { ...LIMIT, ClOrdID: "a" }), { ...first, ExecType: "8", OrdRejReason: "6" });
  t.hasStrict(await client.ask("F", cancelOf("a", "a")), { ...first, type: "9", CxlRejReason: "6" });
  t.equal(venue.signed.length, 1);
});

t.test("FX2: fills while the gateway is down, and while its client is away, are each reported once", async (t) => {
  const { served, venue } = await withOrder(t);
  await served.restart(() => sell(venue, 10));
  sell(venue, 20);
  const client = await served.logon();
  t.match([await client.read(), await client.read()], [{ CumQty: "0.10" }, { CumQty: "0.30" }]);
  await served.restart(() => sell(venue, 70));
  t.hasStrict(await (await served.logon()).read(), { LastQty: "0.70", CumQty: "1.00", OrdStatus: "2" });
});

t.test("FX6: a disconnect, a crash and a stop cancel the session's orders, pending ones too, and no others", async (t) => {
  const { served, client, venue } = await withOrder(t, { cancelOnDisconnect: true });
  const onlyForeign = () => until(() => venue.openOrders.map(({ id }) => id).join() === "9" && venue.pending.length === 0);
  venue.run({ open: [[ALICE, rests(9, "buy", 95, 100)]] });
  venue.isPaused = true;
  client.send("D", { ...LIMIT, ClOrdID: "b" });
  await until(() => venue.pending.length);
  await client.hangUp();
  venue.isPaused = false;
  const second = await served.logon();
  const reports = [await second.read(), await second.read(), await second.read()];
  t.strictSame(reports.map(({ ClOrdID, ExecType }) => ClOrdID + ExecType).sort(), ["a4", "b0", "b4"]);
  await second.ask("D", { ...LIMIT, ClOrdID: "c" });
  await served.restart();
  await onlyForeign();
  const third = await served.logon();
  t.hasStrict(await third.read(), { ClOrdID: "c", Text: "cancelled: It was cancelled on disconnect." });
  await third.ask("D", { ...LIMIT, ClOrdID: "d" });
  t.strictSame([await served.gateway.stop(), (await third.read()).type, venue.openOrders.length], [0, "5", 1]);
});

t.test("FX6: a replacement that is stuck does not delay the cancel, and one that gets through is cancelled too", async (t) => {
  for (const isStuck of [true, false]) {
    await t.test(isStuck ? "stuck" : "gets through", async (t) => {
      const { served, client, venue } = await withOrder(t, { cancelOnDisconnect: true });
      venue.isPaused = true;
      client.send("G", { ...LIMIT, ...cancelOf("a", "b"), Price: "101" });
      const replacement = await until(() => venue.pending[0]);
      await client.hangUp();
      const second = await served.logon();
      t.equal(venue.pending.length, 2, "the cancel is on its way");
      replacement.isSubmitted = !isStuck;
      venue.isPaused = false;
      const reports = [await second.read(), await second.read()].map(({ ClOrdID, ExecType = "9" }) => ClOrdID + ExecType);
      t.strictSame([reports, venue.openOrders], [isStuck ? ["a4", "b9"] : ["b5", "b4"], []]);
    });
  }
});

t.test("FX6: an order whose session ends while a node drafts it is not sent", async (t) => {
  const served = await serveGateway(t, { cancelOnDisconnect: true });
  const { venue } = served;
  const [send, asked] = [venue.send.bind(venue), Promise.withResolvers()];
  venue.send = (...given) => new Promise(asked.resolve).then(() => send(...given));
  const client = await served.logon();
  client.send("D", { ...LIMIT, ClOrdID: "a" });
  const answer = await asked.promise;
  await client.hangUp();
  answer();
  t.match(await (await served.logon()).read(), { ExecType: "8", Text: /session ended/ });
  t.strictSame([venue.pending, venue.openOrders], [[], []]);
});

t.test("X10: an agent's key trades for the subaccount that it serves, and for no other", async (t) => {
  const venue = Object.assign(new LedgerVenue(), { signer: CAROL });
  venue.run({ open: [[CAROL, serve({ owner: ALICE })]] });
  venue.run({ open: [[ALICE, setAgent({ key: CAROL, rights: "trade" })]] });
  const { client } = await withOrder(t, { venue });
  t.equal(venue.openOrders.length, 1);
  t.hasStrict(await client.ask("D", { ...LIMIT, ClOrdID: "b", Account: "1" }), { OrdRejReason: "15" });
  venue.run({ open: [[CAROL, serve(undefined)]] });
  t.match(await client.ask("D", { ...LIMIT, ClOrdID: "c" }), { OrdRejReason: "15", Text: /no longer trades/ });
  t.match(await client.ask("F", cancelOf("a", "d")), { type: "9", OrdStatus: "0" });
});

t.test("FX8: orders and ClOrdIDs are bounded, and an open order outlives the forgotten ones", async (t) => {
  const { client } = await withOrder(t, { limits: { liveMax: 1, keptMax: 2 } });
  for (const ClOrdID of "bcd") t.hasStrict(await client.ask("D", { ...LIMIT, ClOrdID }), { OrdRejReason: "3" });
  t.hasStrict(await client.ask("H", { ClOrdID: "b" }), { OrderID: "NONE" });
  t.hasStrict(await client.ask("D", { ...LIMIT, ClOrdID: "a" }), { OrdRejReason: "6" });
  t.hasStrict(await client.ask("F", cancelOf("a", "e")), { ExecType: "4" });
});
