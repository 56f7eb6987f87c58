/** The codec on jspurefix, and `sealstone fix` as a process between QuickFIX and a real validator. `.ci/run` installs both libraries. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import * as fc from "fast-check";
import t from "tap";
import { serve, setAgent } from "../../../../client/index.ts";
import { testnetSeed } from "../../../../client/testnet.ts";
import { commandLineOf, OWN_RUNTIME } from "../../../../command/runtimes.ts";
import { blocksOf } from "../../../../scripts/docs/blocks.ts";
import { BOB } from "../../../../test/ledger/ledger_fixture.ts";
import { findLibrary, loadCodec } from "../../../integrations/fix/codec.ts";
import { frameOf } from "../../../integrations/fix/message.ts";
import { readResetTime } from "../../../integrations/fix/trading_day.ts";
import { FAST, serveVenue, until } from "../../../modules/margin/test/served_venue.ts";
import { takes } from "../../../modules/markets/test/market_fixture.ts";
import { buildInitiator, hasQuickFix, startInitiator } from "./quickfix.ts";
import { serveGateway } from "./served_gateway.ts";

t.setTimeout(240_000);

const skip = OWN_RUNTIME === "deno" ? "run on Node" : findLibrary() === undefined && "jspurefix is not installed";
const noQuickFix = skip || (!hasQuickFix() && "QuickFIX is not installed");
const building = noQuickFix ? undefined : buildInitiator(t.testdir());
const [OWNER, OTHER, AGENT] = [5, 6, 7];
const PASSWORD = "0123456789abcdef";
const BUY = "55=ETH/USD|54=1|40=2|59=1";
const HEADER = "49=A|56=B|34=1|52=20260101-00:00:00";
const ORDER = `35=D|${HEADER}|11=a|55=ETH/USD|54=1|60=20260101-00:00:00|38=0.10000000000000001|40=2`;

t.test("loadCodec: without the library it says what to install", { skip: findLibrary() !== undefined && "it is installed" }, (t) =>
  t.rejects(loadCodec(), { code: "environment", message: /sealstone install jspurefix/ }),
);

t.test("FX9: decode keeps decimals as text, names the first violation, and survives any fields", { skip }, async (t) => {
  const codec = await loadCodec();
  const decode = (text) => codec.decode(frameOf(`${text}|`.replaceAll("|", "\x01")));
  const grouped = decode(`${ORDER}|453=2|448=x|447=D|452=1|448=y|447=D|452=3|18=6 E`);
  t.hasStrict(grouped, { type: "D", violation: undefined, fields: { OrderQty: "0.10000000000000001", ExecInst: "6 E" } });
  const logon = { type: "A", fields: { NextExpectedMsgSeqNum: "2" } };
  t.hasStrict(decode(`35=A|${HEADER}|98=0|108=30|789=2`), { ...logon, violation: undefined }, "FX13");
  t.match(codec.encode(logon), "789=2");
  const cases = [
    [ORDER.replace("|54=1", ""), "missingTag", 54],
    [`${ORDER}|31=5`, "foreignTag", 31],
    [`${ORDER}|9999=5`, "foreignTag", 9999],
    [`${ORDER}|44=`, "emptyValue", 44],
    [`${ORDER}|44=1e3`, "wrongFormat", 44],
    [`${ORDER}|44=1,5`, "wrongFormat", 44],
    [`${ORDER}|354=3|355=abc`, undefined, undefined],
    [`${ORDER}|354=6|355=a|44=5`, "wrongFormat", 355],
    [`${ORDER}|59=X`, "wrongValue", 59],
    [`${ORDER}|38=2`, "repeatedTag", 38],
    [`35=ZZ|${HEADER}`, "unknownType", 35],
    [ORDER.replace("35=D", "35=NewOrderSingle"), "unknownType", 35],
    [`${ORDER}|x44=5`, "other", undefined],
    [`${ORDER}|10=000|44=5`, "other", undefined],
  ];
  for (const [text, reason, tag] of cases) {
    const { violation, fields } = decode(text);
    t.strictSame([violation?.reason, violation?.tag, fields.MsgSeqNum], [reason, tag, "1"], text.slice(-20));
  }
  const tag = fc.constantFrom(8, 9, 10, 35, 11, 453, 448, 802, 523, 78, 79, 354, 355, 627, 628, 93, 89, 711, 311, 0, "", "x");
  const extra = fc.array(fc.tuple(tag, fc.constantFrom("", "1", "2", "-1", "999999999", "a", "=")), { maxLength: 8 });
  const isSound = (fields) =>
    decode(ORDER + fields.map((field) => `|${field.join("=")}`).join("")).type === "D" && decode(ORDER).violation === undefined;
  await fc.assert(fc.property(extra, isSound), { seed: 1, numRuns: 500 });
});

t.test("sealstone fix: QuickFIX trades with an agent's key", { skip: noQuickFix }, async (t) => {
  const folder = t.testdir({ "fix.password": PASSWORD });
  writeFileSync(join(folder, "agent.seed"), Buffer.from(testnetSeed(AGENT)).toString("hex"));
  await using venue = await serveVenue();
  const [owner, other] = await openMarkets(venue);
  const [command, settings] = blocksOf("exchange/docs/build/fix.md").map(({ text }) => text);
  const args = command.split("npx sealstone ").at(-1).trim().split(" ");
  // Without this flag of the manual, the orders stay.
  const staying = args.filter((each) => each !== "--cancel-on-disconnect");
  let gateway = await startGateway(t, { folder, venue, args: [...staying, "--port", "0"] });
  const { port } = gateway;
  t.match(gateway, { host: "127.0.0.1", owner: owner.account });
  const program = await building;
  const initiate = () => startInitiator({ program, folder, password: PASSWORD, settings: settings.replace("9878", port) });
  let client = initiate();
  t.teardown(() => client.kill());
  await client.take({ direction: "logon" });
  const sell = (size) => other.markets.sell({ market: "ETH/USD", size, price: "99", mode: "immediateOrCancel", sealed: false, ...FAST });

  await tradeSpot(t, { client, sell });
  t.match(await (await fetch(`${venue.net.url}/metrics`)).text(), /order_links [1-9]/, "FX2: over order links");

  t.comment("FX1, FX2, FX6: the gateway is killed with orders on their way, and misses a fill and an order");
  for (const name of "ghij") client.send(`35=D|11=${name}|${BUY}|38=1|44=98|18=6`);
  client.send("35=H|11=j|55=ETH/USD|54=1");
  await client.take({ 11: "j", 150: "I" });
  await gateway.end("SIGKILL");
  await sell("1");
  client.send(`35=D|11=k|${BUY}|38=1|44=97`);
  gateway = await startGateway(t, { folder, venue, args: [...staying, "--port", String(port)] });
  t.hasStrict(await client.take({ 11: "b" }), { 150: "F", 32: "1.000", 14: "1.500" });
  for (const name of "ghijk") await client.take({ 11: name, 150: "0" });
  t.strictSame((await owner.markets.orders()).map(({ price }) => Number(price)).sort(), [100.5, 97, 98, 98, 98, 98]);
  const earlier = client.all;

  t.comment("FX4, FX6: the client has lost what it received, and its next crash cancels its orders");
  await client.kill();
  const numbers = join(folder, "store/FIX.4.4-CLIENT-SEALSTONE.seqnums");
  writeFileSync(numbers, readFileSync(numbers, "utf8").replace(/: \d+/, ": 0000000001"));
  client = initiate();
  await client.take({ 11: "k", 150: "0", 43: "Y" });
  const fillsOf = (all) => all.filter((each) => each[150] === "F").map((each) => each[17]);
  t.strictSame([fillsOf(earlier).length, fillsOf(client.all)], [2, fillsOf(earlier)]);
  t.equal(await gateway.end("SIGTERM"), 0);
  await client.take({ 35: "5" });
  gateway = await startGateway(t, { folder, venue, args: [...args, "--port", String(port)] });
  for (const name of "bghijk") await client.take({ 11: name, 150: "4" });
  client.send(`35=D|11=l|${BUY}|38=1|44=97`);
  await client.take({ 11: "l", 150: "0" });

  t.comment("FX15: the chain cancels the order of a gateway that was killed");
  await gateway.end("SIGKILL");
  await until(async () => (await owner.markets.orders()).length === 0);
  gateway = await startGateway(t, { folder, venue, args: [...args, "--port", String(port)] });
  t.match(await client.take({ 11: "l", 150: "4" }), { 58: /^silence/ });

  t.comment("X70: a perpetual, once the agent serves the margin account");
  await authorize(venue, 1);
  await tradePerpetual(t, { client, owner, other });
  await client.kill();
  await until(async () => (await owner.margin.orders()).length === 0);
  const rejects = [...earlier, ...client.all].filter((each) => each.direction === "out" && each[35] === "3");
  t.strictSame(rejects, [], "QuickFIX has rejected nothing");
  t.equal(await gateway.end("SIGINT"), 0);
});

t.test("FX11, FX12, FX14: with the manual's settings, QuickFIX keeps its orders across midnight", { skip: noQuickFix }, async (t) => {
  const [program, codec, { now }] = [await building, await loadCodec(), Date];
  t.teardown(() => Object.assign(Date, { now }));
  const midnightMs = Date.UTC(2040, 0, 1);
  let aheadMs = midnightMs - 110_000 - now();
  Date.now = () => now() + aheadMs;
  const { venue, port, options } = await serveGateway(t, { codec, cancelOnDisconnect: true, dayOf: readResetTime("00:00") });
  const settings = blocksOf("exchange/docs/build/fix.md")[1].text.replace("9878", port);
  const client = startInitiator({ program, folder: options.directory, password: PASSWORD, settings, aheadMs });
  t.teardown(() => client.kill());
  const sell = (lots) => venue.run({ open: [[BOB, takes(1, "sell", 100, lots)]] });
  await client.take({ direction: "logon" });
  for (const name of "12") {
    client.send(`35=D|11=${name}|${BUY}|38=1|44=100`);
    await client.take({ 11: name, 150: "0" });
  }
  sell(100);
  const fill = await client.take({ 11: "1", 150: "F" });
  await until(() => client.all.some((each) => each.direction === "out" && Number(each[112]) > Number(fill[34])));

  aheadMs = midnightMs - now();
  client.setClock(aheadMs);
  await client.take({ direction: "out", 35: "5" });
  sell(30);
  await client.take({ direction: "logon" });
  t.hasStrict(await client.take({ 11: "2", 150: "F" }), { 32: "0.30", 39: "1" });
  client.send(`35=D|11=1|${BUY}|38=1|44=90`);
  t.hasStrict(await client.take({ 11: "1" }), { 150: "0", 44: "90" });
  const received = (tag, value) => client.all.filter((each) => each.direction === "in" && each[tag] === value);
  t.strictSame([received(35, "A").map((each) => each[34]), received(150, "F").length, venue.openOrders.length], [["1", "1"], 2, 2]);
});

async function tradeSpot(t, { client, sell }) {
  client.send(`35=D|11=a|${BUY}|38=2|44=100`);
  t.hasStrict(await client.take({ 11: "a" }), { 150: "0", 151: "2.000" });
  await sell("0.5");
  t.hasStrict(await client.take({ 11: "a" }), { 150: "F", 32: "0.500", 31: "100.00", 151: "1.500" });
  client.send(`35=G|11=b|41=a|${BUY}|38=3|44=100.5`);
  t.hasStrict(await client.take({ 11: "b" }), { 150: "5", 44: "100.50", 151: "2.500" });
  client.send(`35=D|11=c|${BUY}|38=9000|44=100`);
  t.match(await client.take({ 11: "c" }), { 150: "8", 103: "3", 58: /freeTooLow/ });
  client.send("35=F|11=d|41=c|55=ETH/USD|54=1");
  t.hasStrict(await client.take({ 11: "d" }), { 35: "9", 102: "0" });
  client.send(`35=D|11=e|${BUY}|38=1e3|44=100`);
  t.hasStrict(await client.take({ 35: "3" }), { 371: "38", 373: "6" });
  client.send("35=q|11=f|530=7");
  t.hasStrict(await client.take({ 35: "j" }), { 372: "q", 380: "3" });
}

async function tradePerpetual(t, { client, owner, other }) {
  await other.margin.sell({ market: "BTC-PERP", size: "0.1", price: "50010", mode: "postOnly", ...FAST });
  client.send("35=D|11=n|55=BTC-PERP|54=1|40=1|38=0.1");
  t.hasStrict(await client.take({ 11: "n", 150: "F" }), { 39: "2", 31: "50010.0", 851: "2" });
  client.send("35=D|11=o|55=BTC-PERP|54=2|40=2|38=0.5|44=50100|18=6 E");
  t.hasStrict(await client.take({ 11: "o", 150: "D" }), { 38: "0.100", 151: "0.100", 378: "5" });
  t.equal((await owner.margin.orders()).length, 1);
}

async function openMarkets(venue) {
  const [operator, owner, other] = [0, OWNER, OTHER].map(venue.clientOf);
  await operator.markets.open({ symbol: "ETH/USD", tick: "0.01", lot: "0.001", ...FAST });
  await operator.margin.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
  const deposits = [owner, other].map((client) => client.margin.deposit({ amount: "5000", ...FAST }));
  await Promise.all([...deposits, owner.markets.deposit({ asset: "USD", amount: "5000", ...FAST }), venue.setMark("50000.0")]);
  await authorize(venue, 0);
  return [owner, other];
}

async function authorize({ clientOf }, subaccount) {
  const [owner, agent] = [OWNER, AGENT].map(clientOf);
  await agent.send([serve({ owner: owner.account, subaccount })], { sealed: false, ...FAST });
  await owner.send([setAgent({ key: agent.account, rights: "trade", subaccount })], { sealed: false, ...FAST });
}

async function startGateway(t, { folder, venue, args }) {
  const line = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", [...args, "--json"]);
  const env = { ...process.env, ...line.env, SEALSTONE_NODE: venue.net.url };
  const child = spawn(line.command, line.args, { cwd: folder, env, stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(child, "exit");
  async function end(signal) {
    child.kill(signal);
    return (await exited)[0];
  }
  t.teardown(() => end("SIGKILL"));
  const [output] = await Promise.race([once(child.stdout, "data"), exited]);
  if (!Buffer.isBuffer(output)) throw new Error(`the gateway ended with ${output}`);
  return { ...JSON.parse(output), end };
}
