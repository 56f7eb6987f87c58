/** A node's order links on a real server, with a fake core whose validation results and blocks the test chooses. */

import { setTimeout as sleep } from "node:timers/promises";
import t, { type Test } from "tap";
import { hashTransaction } from "../../../crypto/hashes.ts";
import { OwnerEvents } from "../../../exchange/modules/markets/node/owner_events.ts";
import { encodeMarketEvent } from "../../../exchange/types/markets/market_event.ts";
import { ORDER_LINK_LIMITS, type OrderLinkLimits } from "../../../node/orders/limits.ts";
import { OrderLinks } from "../../../node/orders/order_links.ts";
import { createRpcApp } from "../../../node/rpc/app.ts";
import { startRpcServer } from "../../../node/rpc/http/server.ts";
import { concatBytes } from "../../../types/bytes.ts";
import { LINK_MESSAGE_BYTES_MAX } from "../../../types/rpc/order_link.ts";
import { openLink } from "../../support/link_client.ts";
import { BUSY, EXPIRED, fakeCore, header, hex } from "../rpc/fake_core.ts";

const [A, B, C] = [1, 2, 3].map((byte) => new Uint8Array(100).fill(byte));
const [MAKER, TAKER] = [hex("aa"), hex("bb")];
const OWNERS = [undefined, { owner: MAKER, number: 0 }, { owner: TAKER, number: 7 }, { owner: MAKER, number: 1 }];
const party = (subaccount: number) => ({ subaccount, id: 1, fee: 0, left: 0 });
const fill = (buyer: number, seller: number) =>
  encodeMarketEvent({ type: "fill", market: 1, price: 5, size: 1, taker: "buy", buyer: party(buyer), seller: party(seller) });

async function until(isTrue: () => boolean): Promise<void> {
  while (!isTrue()) await sleep(2);
}

async function startNode(t: Test, limits: Partial<OrderLinkLimits> = {}, change = {}) {
  const [requests, refusals, statuses, acceptedAt] = [[], new Map(), new Map(), new Map()];
  const core = fakeCore({
    async submit(transactions) {
      requests.push(transactions.length);
      const hashes = transactions.map(hashTransaction);
      for (const hash of hashes) if (!statuses.has(hash)) acceptedAt.set(hash, performance.now());
      return hashes.map((hash) => ({ hash, refusal: refusals.get(hash) }));
    },
    acceptedAtMs: (hash) => acceptedAt.get(hash),
    transaction: (hash) => statuses.get(hash) ?? { status: "pending" },
    describeCode: (code) => `name${code}`,
    ...change,
  });
  const links = new OrderLinks(core, { ...ORDER_LINK_LIMITS, ...limits });
  const events = new OwnerEvents(() => undefined, { heightsMax: 4, bytesMax: 2 ** 30 });
  const modules = [{ name: "markets", service: undefined, node: { orderEvents: () => events } }];
  const app = createRpcApp({ core: { ...core, orderLinks: links }, modules, requestsMax: 9, onError: t.error });
  const server = await startRpcServer({ app, host: "127.0.0.1", port: 0, origins: ["https://wallet.example"], connectionsMax: 100 });
  t.teardown(() => server.stop());
  let height = 1;
  events.note({ height, timeMs: 0, events: new Uint8Array(0) }, {});
  function execute({ receipts = [], fills = [], sealedCount = 0, ...rest }) {
    events.note({ height: ++height, timeMs: 0, events: concatBytes(fills) }, { subaccountAt: (slot) => OWNERS[slot] });
    links.onExecuted([{ header: { ...header, height, sealedCount }, receipts, ...rest }]);
  }
  const open = (query = "", headers = {}) => openLink(`${server.url}/v1/orders${query}`, headers);
  return { url: server.url, core, links, requests, refusals, statuses, execute, open };
}

const receipt = (bytes: Uint8Array, code = 0, operationCodes = [0]) => ({ hash: hashTransaction(bytes), code, operationCodes });

t.test("OL2, OL3: each transaction gets one outcome under its number, and a block's results come with their lane", async (t) => {
  const { core, links, requests, refusals, execute, open } = await startNode(t);
  const link = await open("?acks=1");
  t.strictSame(link.hello, { type: "hello", chainId: core.chainId, height: 1, openMax: 2_048 });
  const [D, E] = [Uint8Array.of(4), Uint8Array.of(5)];
  refusals.set(hashTransaction(B), { ...BUSY, retryAfterMs: 70 });
  link.send(A, B, C, D, E, A);
  t.strictSame((await link.take(6))[1], { type: "refused", number: 1, ...BUSY, retryAfterMs: 70 });
  t.strictSame(requests, [6]);
  links.onDropped(hashTransaction(D), EXPIRED);
  execute({ receipts: [receipt(A), receipt(C, 101, [0, 7]), receipt(B), receipt(E, 101, [128])], sealedCount: 1 });
  const names = { codeName: "name101", operationCodeNames: ["name0", "name7"] };
  t.strictSame(await link.take(5), [
    { type: "dropped", number: 3, ...EXPIRED },
    { type: "result", number: 0, height: 2, position: 0, lane: 1, code: 0, codes: [0] },
    { type: "result", number: 5, height: 2, position: 0, lane: 1, code: 0, codes: [0] },
    { type: "result", number: 2, height: 2, position: 0, lane: 0, code: 101, codes: [0, 7], ...names },
    { type: "result", number: 4, height: 2, position: 2, lane: 0, code: 101, codes: [128] },
  ]);
  link.send(C);
  await link.take(1);
  execute({ built: { builder: MAKER, value: 9n }, bundle: [{ result: { isIncluded: true, receipts: [receipt(C)] } }] });
  t.match(await link.take(1), [{ number: 6, lane: 2, builder: MAKER, paid: "9" }]);
  t.strictSame([links.open.count, links.open.outcomes], [0, { executed: 5, refused: 1, dropped: 1 }]);
});

t.test("OL8: bytes that were executed before get their result, and those that the pool lost silently are reported", async (t) => {
  const { statuses, open } = await startNode(t, { keepAliveMs: 20 });
  const link = await open();
  const outcome = async () => {
    for (;;) for (const seen of await link.take(1)) if (seen.type !== "height") return seen;
  };
  const place = { lane: "open", position: 4, builder: undefined, paid: 0n };
  statuses.set(hashTransaction(A), { status: "final", height: 1, place, code: 0, operationCodes: [0] });
  link.send(A, B);
  t.match(await outcome(), { type: "result", number: 0, height: 1, position: 4 });
  statuses.set(hashTransaction(B), { status: "unknown", refusal: undefined });
  t.match(await outcome(), { type: "dropped", number: 1, code: "forgotten", canRetry: true });
});

t.test("OL3, OL8: a link gets its account's events once each, from any height that is held", async (t) => {
  const { execute, open } = await startNode(t);
  const live = await open(`?account=${MAKER}`);
  execute({ fills: [fill(2, 2), fill(2, 1), fill(1, 3)] });
  execute({ fills: [fill(2, 2)] });
  execute({ fills: [fill(3, 2)] });
  const expected = [
    { type: "event", height: 2, index: 1, owners: ["bbbb/7", "aaaa/0"] },
    { type: "event", height: 2, index: 2, owners: ["aaaa/0", "aaaa/1"] },
    { type: "height", height: 2 },
    { type: "event", height: 4, index: 0, owners: ["aaaa/1", "bbbb/7"] },
    { type: "height", height: 4 },
  ];
  t.strictSame(await live.take(5), expected);
  t.strictSame(await (await open(`?account=${MAKER}&from=1`)).take(5), expected);
  const ahead = await open(`?account=${MAKER}&from=6`);
  for (const _ of [5, 6]) execute({ fills: [fill(1, 2)] });
  t.match(await ahead.take(1), [{ height: 6 }], "a node that is behind waits for the height");
  await t.rejects(open(`?account=${MAKER}&from=2`), /404/);
  await t.rejects(open("?from=6"), /400/);
});

t.test("OL7: a client that reads slowly gets every event, or is told that they are no longer held", async (t) => {
  const { links, execute, open } = await startNode(t, { backlogBytes: 1_000 });
  const link = await open(`?account=${MAKER}`);
  execute({ fills: new Array(3_000).fill(fill(1, 2)) });
  await Promise.resolve();
  t.ok(links.unsentBytes < 40_000, "the rest waits in the block");
  t.ok((await link.take(3_000)).every(({ index }, position) => index === position));
  execute({ fills: new Array(3_000).fill(fill(1, 2)) });
  for (let count = 0; count < 4; count++) execute({});
  t.equal(await link.closed, 1013);
  t.equal(links.ends.get("behind"), 1);
});

t.test("OL7: open transactions are bounded for each link, and a full node leaves each link a minimum", async (t) => {
  const { links, open } = await startNode(t, { openMax: 3, allOpenMax: 3, openMin: 1 });
  const [first, second] = [await open(), await open()];
  first.send(A, A, A, A);
  t.match(await first.take(1), [{ type: "refused", number: 3, code: "busy", retryAfterMs: 50 }]);
  second.send(B, C);
  t.match(await second.take(1), [{ type: "refused", number: 1 }]);
  first.socket.close();
  await until(() => links.count === 1);
  t.equal(links.open.count, 1);
});

t.test("W2: while admission is closed, only a large message is refused unread", async (t) => {
  const { requests, open } = await startNode(t, {}, { closedTo: () => BUSY });
  const link = await open("?acks=1");
  link.send(new Uint8Array(17_000));
  link.send(A);
  t.match(await link.take(2), [{ type: "refused", number: 0 }, { type: "accepted" }]);
  t.strictSame(requests, [1]);
});

t.test("OL7: malformed and long messages, silence and unread results end a link", async (t) => {
  const { links, open } = await startNode(t, { unsentBytesMax: 10_000, openMax: 0 });
  for (const [message, code] of [
    ["text", 1008],
    [new Uint8Array(0), 1008],
    [Uint8Array.of(1, 9, 0, 0, 1), 1008],
    [Uint8Array.of(6, 0, 0, 0), 1008],
    [concatBytes(new Array(1_025).fill(Uint8Array.of(1, 0, 0, 0))), 1008],
    [new Uint8Array(LINK_MESSAGE_BYTES_MAX + 1), 1009],
  ]) {
    const link = await open();
    link.socket.send(message);
    t.equal(await link.closed, code);
  }
  const flooding = await open();
  flooding.send(...new Array(1_024).fill(A));
  await flooding.closed;
  await until(() => links.count === 0);
  t.match([Object.fromEntries(links.ends), links.unsentBytes], [{ malformed: 5, slow: 1 }, 0]);

  const strict = await startNode(t, { keepAliveMs: 10, silenceMsMax: 50 });
  const silent = await strict.open();
  silent.socket.pause();
  await until(() => strict.links.ends.get("silent") === 1);
  silent.socket.terminate();
});

t.test("OL1: origins, the limit of links, and a request that is no upgrade", async (t) => {
  const { url, open } = await startNode(t, { linksMax: 2 });
  t.match(await (await fetch(`${url}/v1/orders`)).json(), { error: { code: "badRequest", advice: /proxy/ } });
  await t.rejects(open("", { origin: "https://other.example" }), /403/);
  for (const origin of ["https://wallet.example", url]) t.match((await open("", { origin })).hello, { type: "hello" });
  await t.rejects(open(), /503/);
});
