/** The gateway's session layer, its connections and its options. */

import t from "tap";
import { Gateway } from "../../../integrations/fix/gateway.ts";
import { formatTime, frameOf, nextFrame, parseTime } from "../../../integrations/fix/message.ts";
import { readListening } from "../../../integrations/fix/run.ts";
import { until } from "./ledger_venue.ts";
import { LIMIT, serveGateway } from "./served_gateway.ts";

const PASSWORD = "correct horse battery";
const again = () => ({ PossDupFlag: "Y", OrigSendingTime: formatTime(Date.now() - 1_000) });

t.test("nextFrame, parseTime: every prefix is incomplete, garbage is skipped, and only real times are read", async (t) => {
  const frame = frameOf("35=0\x01");
  t.equal(frame, "8=FIX.4.4\x019=5\x0135=0\x0110=163\x01");
  t.ok([...frame].every((_, length) => nextFrame(frame.slice(0, length)).type === "incomplete"));
  for (const bad of ["88=x", frame.replace("163", "164"), frame.replace("9=5", "9=6"), frame.replace("4.4", "4.2")])
    t.strictSame(nextFrame(bad + frame), { type: "garbled", length: bad.length });
  const times = ["20260228-01:02:03", "20260228-01:02:03.004567", "20260230-01:02:03", "20260228", undefined];
  t.strictSame(times.map(parseTime), [1772240523000, 1772240523004, Number.NaN, Number.NaN, Number.NaN]);
});

t.test("FX4: after a restart reports come again as they were, with gap fills between them", async (t) => {
  const served = await serveGateway(t);
  const first = await served.logon();
  const { SendingTime, ...report } = await first.ask("D", { ...LIMIT, ClOrdID: "a" });
  await served.restart();
  const client = await served.logon();
  const gapFill = { type: "4", GapFillFlag: "Y", PossDupFlag: "Y" };
  t.hasStrict(await client.ask("2", { BeginSeqNo: 1, EndSeqNo: 0 }), { ...gapFill, MsgSeqNum: "1", NewSeqNo: report.MsgSeqNum });
  t.hasStrict(await client.read(), { ...report, PossDupFlag: "Y", OrigSendingTime: SendingTime });
  const last = await client.read();
  t.hasStrict(last, { ...gapFill, MsgSeqNum: String(Number(report.MsgSeqNum) + 1) });
  t.ok(Number(last.NewSeqNo) > Number(client.logon.MsgSeqNum));
  t.hasStrict(await client.ask("2", { BeginSeqNo: 999, EndSeqNo: 0 }), { type: "3", RefTagID: "7" });
});

t.test("FX4: a long resend has every report once and in order", async (t) => {
  const client = await (await serveGateway(t)).logon();
  client.socket.write(Array.from({ length: 256 }, (_, at) => client.encode("H", { ClOrdID: `o${at}` })).join(""));
  const readReports = async () => {
    const names = [];
    while (names.length < 256) names.push(...[await client.read()].flatMap(({ ClOrdID }) => ClOrdID ?? []));
    return names;
  };
  const sent = await readReports();
  client.send("2", { BeginSeqNo: 1, EndSeqNo: 0 });
  t.strictSame(await readReports(), sent);
});

t.test("FX4: a reset of the numbers repeats the reports that were not confirmed, and only those", async (t) => {
  const served = await serveGateway(t);
  const first = await served.logon();
  await first.confirm(await first.ask("D", { ...LIMIT, ClOrdID: "a" }));
  const { ExecID } = await first.ask("D", { ...LIMIT, ClOrdID: "b" });
  await served.restart();
  const Text = `MsgSeqNum too low, expecting ${served.next} but received 1`;
  served.next = 1;
  t.match((await served.logon()).logon, { type: "5", Text });
  served.next = 1;
  const client = await served.logon({ ResetSeqNumFlag: "Y" });
  t.hasStrict(client.logon, { type: "A", MsgSeqNum: "1", ResetSeqNumFlag: "Y" });
  t.hasStrict(await client.read(), { MsgSeqNum: "2", ExecID, PossResend: "Y" });
});

t.test("FX3: a garbled order leaves a gap, and all that follows waits for the resend", async (t) => {
  const served = await serveGateway(t);
  const client = await served.logon();
  client.socket.write(client.encode("D", { ...LIMIT, ClOrdID: "a" }).replace("Price=100", "Price=900"));
  client.send("D", { ...LIMIT, ClOrdID: "b" });
  t.hasStrict(await client.ask("0"), { type: "2", BeginSeqNo: "2", EndSeqNo: "0" });
  t.hasStrict(await client.ask("D", { ...LIMIT, ClOrdID: "a", MsgSeqNum: 2, ...again() }), { ClOrdID: "a", Price: "100" });
  t.hasStrict(await client.ask("D", { ...LIMIT, ClOrdID: "b", MsgSeqNum: 3, ...again() }), { ClOrdID: "b", ExecType: "0" });
  client.send("4", { MsgSeqNum: 4, GapFillFlag: "Y", NewSeqNo: 5, ...again() });
  t.hasStrict(await client.ask("4", { MsgSeqNum: 1, NewSeqNo: 2 }), { type: "3", RefTagID: "36" });
  t.hasStrict(await client.ask("D", { ...LIMIT, ClOrdID: "c", PossDupFlag: "Y" }), { type: "3", RefTagID: "122", RefSeqNum: "5" });
  t.hasStrict(await client.ask("D", { ...LIMIT, ClOrdID: "c".repeat(65) }), { type: "3", RefTagID: "11" });
  t.match([await client.ask("0", { MsgSeqNum: 2 }), await client.read()], [{ type: "5", Text: /too low/ }, "closed"]);
  t.equal(served.venue.signed.length, 2);
});

t.test("a wrong header, a wrong Logon and silence each end the session with a Logout", async (t) => {
  const served = await serveGateway(t);
  for (const [fields, SessionRejectReason] of [
    [{ SenderCompID: "OTHER" }, "9"],
    [{ SendingTime: formatTime(Date.now() - 3_600_000) }, "10"],
  ]) {
    const client = await served.logon();
    t.match([await client.ask("0", fields), await client.read()], [{ type: "3", SessionRejectReason }, { type: "5" }]);
  }
  t.match((await served.logon({ HeartBtInt: "0", MsgSeqNum: served.next })).logon, { type: "5", Text: /HeartBtInt/ });
  const client = await served.logon({ HeartBtInt: "1" });
  const last = await until(async () => [await client.read()].find(({ type }) => type !== "0"));
  t.match(last, { type: "5", Text: /did not answer/ });
});

t.test("FX10: nobody without the password gets a response, uses up a number or disturbs the session", async (t) => {
  const served = await serveGateway(t, { password: PASSWORD, cancelOnDisconnect: true });
  const valid = { MsgSeqNum: 1, Password: PASSWORD };
  for (const fields of [{ Password: undefined }, { Password: `${PASSWORD}!`, ResetSeqNumFlag: "Y" }, { SenderCompID: "OTHER" }])
    t.equal((await served.logon({ ...valid, ...fields })).logon, "closed");
  t.equal(await (await served.connect()).ask("D", { ...LIMIT, ...valid, ClOrdID: "a" }), "closed");
  const page = await served.connect();
  page.socket.write(`POST / HTTP/1.1\r\n\r\n${page.encode("A", { ...valid, EncryptMethod: "0", HeartBtInt: "30" })}`);
  t.equal(await page.read(), "closed");
  const client = await served.logon({ Password: PASSWORD });
  t.hasStrict(client.logon, { type: "A", MsgSeqNum: "1" });
  await client.ask("D", { ...LIMIT, ClOrdID: "a" });
  t.equal((await served.logon(valid)).logon, "closed", "nor does a second Logon");
  t.hasStrict(await client.ask("H", { ClOrdID: "a" }), { OrdStatus: "0" });
  t.equal(served.venue.signed.length, 1);
});

t.test("FX8: connections, the wait for a Logon, messages and unconfirmed reports are bounded", async (t) => {
  await t.test("the wait", async (t) => {
    t.equal(await (await (await serveGateway(t, { limits: { logonMs: 1 } })).connect()).read(), "closed");
  });
  const served = await serveGateway(t, { limits: { strangersMax: 1, backlogMax: 1, logonMs: 1e9 } });
  const idle = await served.connect();
  const client = await served.logon();
  t.equal(await idle.read(), "closed");
  const report = await client.ask("H", { ClOrdID: "a" });
  t.match(await client.ask("D", { ...LIMIT, ClOrdID: "a" }), { type: "3", Text: /unconfirmed/ });
  await client.confirm(report);
  t.hasStrict(await client.ask("D", { ...LIMIT, ClOrdID: "a" }), { ExecType: "0" });
  client.socket.write("8=FIX.4.4\x019=4097\x01");
  t.equal(await client.read(), "closed");
});

t.test("the data directory serves one gateway at a time, and one session", async (t) => {
  const { options, gateway } = await serveGateway(t);
  t.throws(() => new Gateway(options), /another gateway uses it/);
  gateway.close();
  t.throws(() => new Gateway({ ...options, clientCompId: "OTHER" }), /client's CompID is CLIENT, not OTHER/);
});

t.test("FX10: readListening: any address but loopback needs a password, however its file is saved", async (t) => {
  const files = { plain: `${PASSWORD}\n`, windows: Buffer.from(`\ufeff${PASSWORD}\r\n`, "utf16le"), bom: `\ufeff${PASSWORD}` };
  const folder = t.testdir({ ...files, empty: "", two: `${PASSWORD}\nmore` });
  const read = (choice, environment = {}) =>
    readListening({ host: "::", port: "1", compId: "A", clientCompId: "B", ...choice }, environment);
  for (const host of ["0.0.0.0", "::", "192.0.2.1"]) await t.rejects(read({ host }), /give --password-file/);
  for (const host of ["127.0.0.1", "localhost", "::1"]) t.equal((await read({ host })).password, undefined);
  for (const name of Object.keys(files)) t.equal((await read({ passwordFile: `${folder}/${name}` })).password, PASSWORD);
  t.equal((await read({}, { SEALSTONE_FIX_PASSWORD: PASSWORD })).password, PASSWORD);
  for (const name of ["empty", "two"]) await t.rejects(read({ passwordFile: `${folder}/${name}` }), /one line of 16/);
  for (const choice of [{ host: "" }, { host: "127.example" }, { port: "65536" }, { compId: "A B" }]) await t.rejects(read(choice), /must/);
});
