/** The SDK's end of an order link, and a gateway's relay, against a server whose records the test writes. */

import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import t, { type Test } from "tap";
import { type WebSocket, WebSocketServer } from "ws";
import { createLinkRelay } from "../../client/links/gateway.ts";
import { LINK_TIMES, OrderLink } from "../../client/links/order_link.ts";
import { linkUrlOf } from "../../client/links/send.ts";
import { openEventLink } from "../../exchange/client/link_events.ts";
import { recordsIn } from "../../types/rpc/order_link.ts";
import { openLink } from "../support/link_client.ts";

const CHAIN = "ab".repeat(32);
const HOW = { patienceMs: 20_000 };
const open = (id: number) => Uint8Array.of(1, id);
const u32 = (value: number) => Buffer.from(Uint32Array.of(value).buffer);
const record = (type: number, ...parts: Buffer[]) => Buffer.concat([u32(type + 256 * Buffer.concat(parts).length), ...parts]);
const json = (value: object) => Buffer.from(JSON.stringify(value));
const hello = (chain = CHAIN, openMax = 2_048) => record(2, Buffer.from(chain, "hex"), u32(1), u32(0), u32(openMax));
const refused = (number: number, code: string, retryAfterMs?: number) => record(4, u32(number), json({ code, retryAfterMs }));
const result = (number: number, code = 0, ...details: Buffer[]) =>
  record(6, u32(number), u32(9), u32(0), u32(3), Buffer.of(0, code, 1, 0, code), ...details);

async function until(isTrue: () => boolean): Promise<void> {
  while (!isTrue()) await sleep(2);
}

async function startNode(t: Test, greeting: Buffer | null = hello(), times = {}) {
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  await once(server, "listening");
  t.teardown(() => {
    for (const socket of server.clients) socket.terminate();
    server.close();
  });
  const [sockets, ids, sizes, paths]: [WebSocket[], number[], number[], string[]] = [[], [], [], []];
  server.on("connection", (socket, { url }) => {
    sockets.push(socket);
    paths.push(url);
    if (greeting === null) return;
    socket.send(greeting);
    socket.on("message", (message: Buffer) => {
      sizes.push(message.length);
      for (const { start } of recordsIn(new DataView(message.buffer, message.byteOffset, message.length), 1_024))
        ids.push(message[start + 1]);
    });
  });
  const url = `127.0.0.1:${server.address().port}`;
  const patient = { ...LINK_TIMES, firstWaitMs: 20_000, openingMsMax: 20_000, holdingIdleMs: 20_000, ...times };
  const link = new OrderLink({ url: `ws://${url}`, chainId: () => CHAIN, times: patient });
  const answer = (...records: Buffer[]) => sockets.at(-1).send(Buffer.concat(records));
  return {
    url: `http://${url}`,
    server,
    sockets,
    ids,
    sizes,
    paths,
    link,
    answer,
    got: (count: number) => until(() => ids.length >= count),
  };
}

t.test("OL9: a result ends a transaction; after anything else HTTP takes over, knowing whether the node may have it", async (t) => {
  const { link, ids, sizes, sockets, answer, got } = await startNode(t);
  const ending = new AbortController();
  const hows = [HOW, { ...HOW, isUrgent: true }, HOW, HOW, HOW, { ...HOW, signal: ending.signal }, HOW];
  const sent = hows.map((how, id) => link.send(open(id), how));
  await got(7);
  t.strictSame([ids, sizes], [[0, 1, 2, 3, 4, 5, 6], [42]], "one message, in the order of the calls");
  const names = { codeName: "blockFull", operationCodeNames: ["x"], advice: "again" };
  answer(
    record(99),
    result(77),
    result(0),
    result(1, 120, json(names)),
    result(2, 130),
    refused(3, "expired"),
    record(5, u32(4), json({})),
  );
  ending.abort();
  await Promise.all([sent[0], sent[5]]);
  t.strictSame(await link.send(open(7), { patienceMs: 1 }), { type: "late" });
  sockets[0].terminate();
  const [first, second, ...others] = await Promise.all(sent);
  const place = { type: "executed", height: 9, lane: "open", position: 3, builder: undefined, paid: 0n };
  t.strictSame(first, { ...place, code: 0, codeName: "ok", operationCodes: [0], operationCodeNames: ["ok"] });
  t.strictSame(second, { ...place, code: 120, operationCodes: [120], ...names });
  t.strictSame(
    others.map(({ type }) => type),
    ["inDoubt", "unsent", "inDoubt", "inDoubt", "inDoubt"],
  );
  t.equal(link.send(open(8), HOW), undefined, "a broken link is not opened at once");
});

t.test("OL9: a link that has brought no result while a transaction waited is closed, and one that has stays", async (t) => {
  const { link, answer, got } = await startNode(t);
  const first = link.send(open(0), HOW);
  await got(1);
  const late = link.send(open(1), { patienceMs: 200 });
  answer(result(0));
  await Promise.all([first, late]);
  const waiting = link.send(open(2), { patienceMs: 2_000 });
  t.ok(waiting, "the node works");
  t.strictSame([await link.send(open(3), { patienceMs: 1 }), await waiting], [{ type: "late" }, { type: "inDoubt" }]);
});

t.test("OL12: a link for events gives every height, however long a message is", async (t) => {
  const heights = (...list: number[]) => Buffer.concat(list.map((height) => record(8, u32(height), u32(0))));
  async function seenOf(...messages: Buffer[]): Promise<number[]> {
    const { url, server } = await startNode(t);
    server.on("connection", (socket) => {
      for (const message of messages) socket.send(message);
      socket.close();
    });
    const seen = [];
    for await (const { height } of openEventLink(url, 1, { account: CHAIN, types: ["fill"] }).events) seen.push(height);
    return seen;
  }
  t.strictSame(await seenOf(...[5, 5, 6].map((height) => heights(height))), [5, 5, 6]);
  const long = Buffer.alloc(12 * 200_000);
  for (let at = 0; at < 200_000; at++) long.writeUInt32LE(at, long.writeUInt32LE(8 + 256 * 8, 12 * at));
  t.equal((await seenOf(long)).length, 200_000);
});

t.test("OL10: a busy node gets the same bytes after its wait, no more than it has admitted, and cancels at once", async (t) => {
  const { link, ids, answer, got } = await startNode(t);
  const sent = Array.from({ length: 30 }, (_, id) => link.send(open(id), HOW));
  await got(30);
  answer(...Array.from({ length: 20 }, (_, at) => refused(10 + at, "busy", 60)), result(0));
  await sent[0];
  const startMs = performance.now();
  sent.push(link.send(open(30), HOW), link.send(open(31), { ...HOW, isUrgent: true }), link.send(Uint8Array.of(2, 32), HOW));
  await got(33);
  t.ok(performance.now() - startMs > 30);
  await sleep(80);
  t.strictSame(ids.slice(30), [31, 32, 10, 11], "other lanes pass, and the window has 10 and an eighth");
  for (let answered = 1; answered < 53; answered++) {
    await got(answered + 1);
    answer(result(answered));
  }
  t.ok((await Promise.all(sent)).every(({ type }) => type === "executed"));
  t.strictSame(
    ids.slice(32),
    Array.from({ length: 21 }, (_, at) => 10 + at),
  );
});

t.test("OL7, OL10: messages stay below 16 KiB, and the node's bound keeps room for a cancel", async (t) => {
  const { link, ids, sizes, sockets, got } = await startNode(t, hello(CHAIN, 16));
  const sent = Array.from({ length: 20 }, (_, id) => link.send(Uint8Array.of(1, id, ...new Uint8Array(2_000)), HOW));
  sent.push(link.send(open(99), { ...HOW, isUrgent: true }));
  await got(16);
  t.strictSame(
    [ids.slice(14), sizes.map((size) => size <= 16_384)],
    [
      [14, 99],
      [true, true],
    ],
  );
  sockets[0].close();
  t.equal((await Promise.all(sent)).filter(({ type }) => type === "unsent").length, 5);
});

t.test("OL9: another chain, nonsense or no hello get no transaction", async (t) => {
  for (const [greeting, times] of [
    [hello("cd".repeat(32))],
    [Buffer.of(2, 9)],
    [result(0)],
    [null, { firstWaitMs: 30, openingMsMax: 90 }],
  ]) {
    const { link, ids } = await startNode(t, greeting, times);
    t.strictSame([await link.send(open(1), HOW), link.send(open(2), HOW), ids], [{ type: "unsent" }, undefined, []]);
  }
  const baseUrl = "https://node.example/path/";
  t.equal(linkUrlOf({ baseUrl }), "wss://node.example/path/v1/orders");
  for (const change of [{ fetch }, { orderLinks: false }, { baseUrl: "https://a:b@node.example" }, { baseUrl: "node" }])
    t.equal(linkUrlOf({ baseUrl, ...change }), undefined);
});

t.test("OL11: an idle link closes, and opens again beside the next transaction", async (t) => {
  const { link, server, sockets, answer, got } = await startNode(t, hello(), { idleMs: 20, holdingIdleMs: 20 });
  const sent = link.send(open(1), HOW);
  await got(1);
  answer(result(0));
  await sent;
  await until(() => server.clients.size === 0);
  t.equal(link.send(open(2), HOW), undefined);
  await until(() => sockets.length === 2);
});

t.test("OL13: a gateway passes a link on to the first node that greets, and ends it with that node", async (t) => {
  const [mute, node, front] = [await startNode(t, null), await startNode(t), await startNode(t, null)];
  mute.server.on("connection", (socket) => socket.close());
  const relay = createLinkRelay([mute.url, node.url], 20_000);
  front.server.on("connection", (socket, { url }) => relay.pass(socket, url));
  const link = await openLink(`${front.url}/v1/orders?acks=1`);
  link.send(open(5));
  await node.got(1);
  node.answer(result(0));
  t.match([link.hello, await link.take(1), node.paths], [{ chainId: CHAIN }, [{ type: "result", height: 9 }], ["/v1/orders?acks=1"]]);
  node.sockets[0].terminate();
  t.equal(await link.closed, 4013);
  const second = await openLink(`${front.url}/v1/orders`);
  second.socket.send("text");
  t.equal(await second.closed, 4008);
  await until(() => node.server.clients.size === 0);
});
