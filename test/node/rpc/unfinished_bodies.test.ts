/** The bound on request bodies that are still arriving: its rules, and the figures of the manual on real listeners. */

import { IncomingMessage } from "node:http";
import * as fc from "fast-check";
import t from "tap";
import { createGateway } from "../../../client/gateway.ts";
import { OWN_RUNTIME } from "../../../command/paths.ts";
import { RPC_LIMITS } from "../../../node/limits.ts";
import { createRpcApp } from "../../../node/rpc/app.ts";
import { unfinishedBodies } from "../../../node/rpc/http/incoming_body.ts";
import { startRpcServer } from "../../../node/rpc/http/server.ts";
import { blocksOf } from "../../../scripts/docs/blocks.ts";
import { SMALL_BODY_BYTES_MAX, UnfinishedBodies } from "../../../types/collections/unfinished_bodies.ts";
import { CHAIN, until } from "../../p2p/support.ts";
import { hostedWith } from "../../support/modules.ts";
import { holds } from "../../support/property.ts";
import { connectRaw } from "../../support/raw_client.ts";
import { fakeCore } from "./fake_core.ts";
import { rethrow } from "./growing_node.ts";

t.setTimeout(120_000);

const KIB = 1_024;
const MIB = KIB * KIB;
const stated = blocksOf("docs/reference/resources.md").find(({ markers }) => markers["tested-by"]?.endsWith("unfinished_bodies.test.ts"));
const boundMib = Number(/(\d+) MiB +all unfinished request bodies/.exec(stated.text)[1]);

/** `send` begins a body with so many KiB. `dropped` has their names. */
function share(boundKib: number) {
  const bodies = new UnfinishedBodies(boundKib * KIB);
  const dropped: string[] = [];
  function send(name: string, address: string, kib: number) {
    const body = bodies.begin({ address, lengthMax: MIB, onEnd: (result) => result === "dropped" && dropped.push(name) });
    body.add(new Uint8Array(kib * KIB));
    return body;
  }
  return { bodies, dropped, send };
}

t.test("Z11: stalled bodies of many addresses fill the bound, the oldest large one makes room, and never a small one", async (t) => {
  const { bodies, dropped, send } = share(1_100);
  const all = [send("cancel", "a", 16), ...Array.from({ length: 11 }, (_, at) => send(`stalled ${at}`, `${at}`, 96))];
  all.push(send("batch", "b", 128));
  t.same(dropped, ["stalled 0", "stalled 1"]);
  for (const body of all) body.end();
  t.same([bodies.bytes, dropped.length], [0, 2]);
  t.ok(RPC_LIMITS.connectionsMax * SMALL_BODY_BYTES_MAX <= (boundMib * MIB) / 2, "small bodies fill at most half");
});

t.test("Z11: a fast sender at one address drops only its own bodies", async (t) => {
  const { dropped, send } = share(1_000);
  send("slow", "a", 96);
  for (let count = 0; count < 30; count++) send("flood", "b", 96);
  t.same(dropped, new Array(21).fill("flood"));
});

t.test("Z11: a body that comes byte by byte holds at most twice its bytes, and is whole", async (t) => {
  const bodies = new UnfinishedBodies(MIB);
  const sent = Uint8Array.from({ length: 1_000 }, (_, index) => index % 251);
  const results = [];
  const body = bodies.begin({ address: "", lengthMax: MIB, onEnd: (result) => results.push(result) });
  const excess = Array.from(sent, (byte, index) => {
    body.add(Uint8Array.of(byte));
    return bodies.bytes - 2 * (index + 1);
  });
  body.end();
  body.end("broken");
  t.same([Math.max(...excess) <= 0, results], [true, [sent]]);
});

t.test("Z11: bodies in parts of any size, each that ends has exactly its own bytes, also in the blocks of dropped ones", async (t) => {
  const parts = fc.array(fc.tuple(fc.nat(3), fc.oneof(fc.nat(9), fc.nat(70 * KIB))), { maxLength: 30, size: "max" });
  const property = fc.property(parts, (sent) => {
    const bodies = new UnfinishedBodies(300 * KIB);
    const clients = Array.from({ length: 4 }, (_, index) => {
      const client = { parts: [], result: undefined };
      const onEnd = (result) => Object.assign(client, { result });
      return Object.assign(client, { body: bodies.begin({ address: `${index}`, lengthMax: 250 * KIB, onEnd }) });
    });
    for (const [at, [index, length]] of sent.entries()) {
      clients[index].parts.push(Buffer.alloc(length, `${at} of ${index}`));
      clients[index].body.add(clients[index].parts.at(-1));
      if (bodies.bytes > 300 * KIB) return false;
    }
    for (const { body } of clients) body.end();
    return bodies.bytes === 0 && clients.every(({ parts, result }) => typeof result === "string" || Buffer.concat(parts).equals(result));
  });
  await holds(t, property, 100);
});

async function serve(t, connectionsMax: number): Promise<number> {
  const app = createRpcApp({ modules: hostedWith(), core: fakeCore(), requestsMax: connectionsMax, onError: rethrow });
  const server = await startRpcServer({ app, host: "127.0.0.1", port: 0, origins: ["*"], connectionsMax });
  t.teardown(() => server.stop());
  return Number(new URL(server.url).port);
}

const post = (path: string, length: number): string =>
  `POST ${path} HTTP/1.1\r\nHost: localhost\r\nOrigin: http://page\r\nContent-Type: application/octet-stream\r\nContent-Length: ${length}\r\n\r\n`;

t.test("Z11: more unfinished batches than the bound holds, the oldest get busy, others are served, and nothing stays", async (t) => {
  const port = await serve(t, RPC_LIMITS.connectionsMax);
  const cancel = await connectRaw(t, port, `${post("/v1/transactions", 3)}a`);
  await until("the cancel has begun", () => unfinishedBodies.bytes === 1);
  const almost = new Uint8Array(MIB - 1);
  const stalled = [];
  for (let count = 1; count <= boundMib + 1; count++) {
    const client = await connectRaw(t, port, post("/v1/transactions/batch", MIB));
    client.socket.write(almost);
    stalled.push(client);
    if (count <= 2) await until("it is held", () => unfinishedBodies.bytes >= count * almost.length);
  }
  for (const client of stalled.slice(0, 2)) t.match(await client.untilText(/\}\}/), /^HTTP\/1\.1 503 .*"busy"/s);
  t.ok(unfinishedBodies.bytes <= boundMib * MIB);
  cancel.socket.write("bc");
  t.match(await cancel.untilText(/\}/), /^HTTP\/1\.1 202 /);
  const last = stalled.at(-1);
  last.socket.write("x");
  t.match(await last.untilText(/\}\}/), /is no batch of transactions/, "the newest is read to its end");
  for (const { socket } of stalled) socket.destroy();
  await t.resolves(until("nothing is held", () => unfinishedBodies.bytes === 0));
});

t.test("Z11: unfinished bodies on all connections, the oldest makes room for a cancel", async (t) => {
  const port = await serve(t, 4);
  const stalled = [];
  for (let count = 1; count <= 4; count++) {
    stalled.push(await connectRaw(t, port, `${post("/v1/transactions", 3)}a`));
    await until("it has begun", () => unfinishedBodies.bytes === count);
  }
  const cancel = await connectRaw(t, port, `${post("/v1/transactions", 3)}abc`);
  t.match(await cancel.untilText(/\}/), /^HTTP\/1\.1 202 /);
  await stalled[0].untilEnded();
});

t.test(
  "Z11: on Deno, large parts are freed at once, whether a route reads the body or not",
  { skip: OWN_RUNTIME !== "deno" },
  async (t) => {
    const port = await serve(t, 4);
    const { push } = IncomingMessage.prototype;
    t.teardown(() => Object.assign(IncomingMessage.prototype, { push }));
    let parts = [];
    IncomingMessage.prototype.push = function (part) {
      parts.push({ part, length: part?.length ?? 0 });
      return push.call(this, part);
    };
    const length = 256 * KIB;
    const heads = [post("/v1/transactions/batch", length), post("/nowhere", length), post("/health", length).replace("POST", "GET")];
    for (const head of heads) {
      parts = [];
      const client = await connectRaw(t, port, Buffer.concat([Buffer.from(head), new Uint8Array(length)]));
      await client.untilText(/\}/);
      await until("every part was seen", () => parts.reduce((sum, each) => sum + each.length, 0) === length);
      await t.resolves(until("none is kept", () => parts.every(({ part }) => (part?.length ?? 0) <= SMALL_BODY_BYTES_MAX)));
    }
  },
);

t.test("Z11: a gateway has the same bound", async (t) => {
  const gateway = createGateway({ nodes: [], chainId: CHAIN });
  const almost = new Uint8Array(MIB);
  const controllers = [];
  const responses = Array.from({ length: boundMib + 1 }, () => {
    const body = new ReadableStream({ start: (controller) => void controllers.push(controller) });
    controllers.at(-1).enqueue(almost);
    return gateway.fetch(new Request("http://gateway/v1/transactions/batch", { method: "POST", body, duplex: "half" }));
  });
  t.match(await (await responses[0]).json(), { error: { code: "busy", canRetry: true } });
  for (const controller of controllers) controller.error(new Error("reset"));
  t.same(new Set((await Promise.all(responses.slice(1))).map(({ status }) => status)), new Set([400]));
});
