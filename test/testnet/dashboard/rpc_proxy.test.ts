/** The RPC at the dashboard's address, in front of servers that stand in for validators. */

import { once } from "node:events";
import { createServer, type IncomingMessage, type RequestOptions, request } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { buffer, text } from "node:stream/consumers";
import * as fc from "fast-check";
import t, { type Test } from "tap";
import { WebSocket, WebSocketServer } from "ws";
import { RPC_LIMITS } from "../../../node/limits.ts";
import { openDashboard } from "../../../testnet/dashboard/server.ts";

const UPGRADE = "connection: upgrade\r\nupgrade: websocket\r\nsec-websocket-version: 13\r\nsec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==\r\n";

/** Says who it is and what it was asked. `/v1/events` is a stream that never ends, and `/v1/refuse` is refused unread. */
async function startValidator(t: Test, name: string) {
  const streamEnded = Promise.withResolvers<void>();
  const server = createServer(async (asked, response) => {
    if (asked.url === "/v1/refuse") return void response.writeHead(413).end("too large");
    if (asked.url === "/v1/events") {
      response.once("close", streamEnded.resolve);
      return void response.writeHead(200, { "content-type": "text/event-stream" }).write(`id: ${asked.headers["last-event-id"]}\n\n`);
    }
    const body = await buffer(asked).catch(() => []);
    response.writeHead(202, { "retry-after": "7" }).end(`${name} ${asked.method} ${asked.url} ${body.length}`);
  });
  const sockets = new WebSocketServer({ server });
  sockets.on("connection", (socket, { url }) => {
    socket.on("error", () => socket.terminate());
    socket.on("message", (message) => socket.send(`${name} ${url} ${String(message)}`));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const kill = (): void => {
    server.close();
    server.closeAllConnections();
    for (const socket of sockets.clients) socket.terminate();
  };
  t.teardown(kill);
  return { rpc: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, kill, streamEnded: streamEnded.promise };
}

async function startFixture(t: Test, started?: Promise<void>) {
  const [a, b] = [await startValidator(t, "a"), await startValidator(t, "b")];
  const rpcs: (string | undefined)[] = [a.rpc, b.rpc];
  const healthy = [true, true];
  const isHealthy = (validator: number): boolean => healthy[validator] === true;
  const dashboard = await openDashboard({
    validators: 2,
    rpcOf: (validator) => rpcs[validator],
    isHealthy,
    started,
    ports: [0],
  });
  t.teardown(() => dashboard.close());
  const port = Number(new URL(dashboard.address).port);
  const open = (path: string, options: RequestOptions = {}, body?: Uint8Array): Promise<IncomingMessage> =>
    new Promise((resolve, reject) => {
      request({ host: "127.0.0.1", port, path, agent: false, ...options }, resolve)
        .on("error", reject)
        .end(body);
    });
  const ask = async (...args: Parameters<typeof open>): Promise<string> => {
    const response = await open(...args);
    return `${response.statusCode} ${await text(response)}`;
  };
  return { a, b, rpcs, healthy, dashboard, port, open, ask };
}

async function openSocket(port: number): Promise<WebSocket> {
  const socket = new WebSocket(`ws://127.0.0.1:${port}/v1/events?from=1`);
  await once(socket, "open");
  return socket;
}

async function echoOf(socket: WebSocket): Promise<string> {
  socket.send("hello");
  return String((await once(socket, "message"))[0]);
}

t.test("TN16: requests reach a validator as they are, however a script has joined the printed URL and a path", async (t) => {
  const { ask, open } = await startFixture(t);
  for (const path of ["/v1/blocks?from=1&count=5", "/metrics", "/health", "/ready"]) t.equal(await ask(path), `202 a GET ${path} 0`);
  t.equal(await ask("//v1/status"), "202 a GET /v1/status 0");
  t.equal(await ask("/", { headers: { accept: "application/json, */*" } }), "202 a GET /v1/status 0");
  t.notMatch(await ask("/", { headers: { accept: "*/*" } }), /GET \/v1/, "otherwise that is the page");
  const large = new Uint8Array(3_000_000);
  for (const headers of [{}, { "transfer-encoding": "chunked" }, { expect: "100-continue" }])
    t.equal(await ask("/v1/transactions/batch", { method: "POST", headers }, large), "202 a POST /v1/transactions/batch 3000000");
  t.equal(await ask("/v1/refuse", { method: "POST" }, new Uint8Array(1_000)), "413 too large");
  t.equal((await open("/v1/status")).resume().headers["retry-after"], "7");
  const h2c = { connection: "Upgrade, HTTP2-Settings", upgrade: "h2c", "http2-settings": "AAMAAABkAAQAoAAAAAIAAAAA" };
  t.equal(await ask("/v1/status", { headers: h2c }), "202 a GET /v1/status 0", "as curl --http2 and Java ask");
  t.match(await ask("/v1/status", { headers: { host: "venue.example" } }), /^403 /, "TN14 holds here too");
  t.match(await ask("/metricsx", { method: "POST" }), /^405 /);
});

t.test("OL13: an order link reaches the live validator, or the one that the dashboard's own page names", async (t) => {
  const { port } = await startFixture(t);
  async function echoAt(path: string, origin: string): Promise<string> {
    const socket = new WebSocket(`ws://127.0.0.1:${port}${path}`, { origin });
    await once(socket, "open");
    return echoOf(socket).finally(() => socket.terminate());
  }
  const own = `http://127.0.0.1:${port}`;
  t.equal(await echoAt("/v1/orders?acks=1", own), "a /v1/orders?acks=1 hello");
  t.equal(await echoAt("/nodes/1/v1/orders?acks=1", own), "b /v1/orders?acks=1 hello");
  await t.rejects(echoAt("/nodes/1/v1/orders", "https://venue.example"), /403/);
  await t.rejects(echoAt("/nodes/2/v1/orders", own), /503/);
});

t.test("TN16: a request waits for the start, and goes to the validator that runs then", async (t) => {
  const started = Promise.withResolvers<void>();
  const { ask, rpcs, b } = await startFixture(t, started.promise);
  rpcs.fill(undefined);
  const asked = ask("/v1/status");
  t.match(await ask("/site.json"), /^200 /, "the page does not wait");
  rpcs[1] = b.rpc;
  started.resolve();
  t.equal(await asked, "202 b GET /v1/status 0");
});

t.test("TN16: pipelined requests have a limit, and give their places back with their connection", async (t) => {
  const started = Promise.withResolvers<void>();
  const { ask, port, rpcs, a } = await startFixture(t, started.promise);
  const socket = connect(port, "127.0.0.1");
  const pipelined = "GET /v1/status HTTP/1.1\r\nhost: localhost\r\n\r\n".repeat(RPC_LIMITS.requestsMax);
  await new Promise((resolve) => socket.write(pipelined, resolve));
  // Each way there and back lets the server read a part of them.
  for (let round = 0; round < 10; round++) await ask("/site.json");
  t.match(await ask("/v1/status"), /^502 .*requests are open/);
  socket.destroy();
  rpcs.fill(undefined);
  started.resolve();
  await ask("/site.json");
  rpcs[0] = a.rpc;
  t.equal(await ask("/v1/status"), "202 a GET /v1/status 0");
});

t.test("TN16: streams and sockets flow, and end with their client, their validator or the testnet", async (t) => {
  const { a, open, port, dashboard } = await startFixture(t);
  const stream = await open("/v1/events", { headers: { "last-event-id": "5" } });
  t.equal(String((await once(stream, "data"))[0]), "id: 5\n\n");
  stream.destroy();
  await a.streamEnded;
  const [orphan, first] = [await open("/v1/events"), await openSocket(port)];
  t.equal(await echoOf(first), "a /v1/events?from=1 hello");
  a.kill();
  await Promise.all([once(first, "close"), t.rejects(text(orphan))]);
  const second = await openSocket(port);
  t.equal(await echoOf(second), "b /v1/events?from=1 hello");
  dashboard.close();
  await once(second, "close");
});

t.test("TN16: the next validator takes over, also before the testnet knows of a death, and keeps the requests", async (t) => {
  const { a, b, ask, rpcs, port } = await startFixture(t);
  a.kill();
  t.equal(await ask("/v1/transactions", { method: "POST" }, new Uint8Array(9)), "202 b POST /v1/transactions 9");
  rpcs[0] = (await startValidator(t, "restarted")).rpc;
  t.equal(await ask("/v1/status"), "202 b GET /v1/status 0");
  b.kill();
  t.equal(await ask("/v1/status"), "202 restarted GET /v1/status 0");
  rpcs.fill(undefined);
  t.match(await ask("/v1/status"), /^503 .*no validator of this testnet runs/);
  await t.rejects(openSocket(port), /503/);
});

t.test("TN16: the address leaves an unhealthy validator and ends its streams, unless no other is better", async (t) => {
  const { ask, dashboard, healthy, port } = await startFixture(t);
  const socket = await openSocket(port);
  healthy.fill(false);
  dashboard.review();
  t.equal(await ask("/v1/status"), "202 a GET /v1/status 0");
  t.equal(await echoOf(socket), "a /v1/events?from=1 hello");
  healthy[1] = true;
  dashboard.review();
  await once(socket, "close");
  t.equal(await ask("/v1/status"), "202 b GET /v1/status 0");
  healthy[0] = true;
  dashboard.review();
  t.equal(await ask("/v1/status"), "202 b GET /v1/status 0", "it does not go back without need");
});

t.test("openDashboard: malformed, truncated and reset requests and upgrades end nothing", async (t) => {
  const { ask, port } = await startFixture(t);
  const line = fc.constantFrom(
    "GET /v1/events",
    "POST /v1/transactions",
    "POST /control",
    "GET /",
    "GET //[",
    "CONNECT a:1",
    "GET /v1/\u00ff",
  );
  const host = fc.constantFrom("127.0.0.1", "127.0.0.1", "127.0.0.1", "localhost:99999999", "venue.example");
  const headers = fc.constantFrom(
    "",
    UPGRADE,
    "connection: upgrade\r\nupgrade: websocket\r\n",
    "connection: upgrade\r\nupgrade: h2c\r\n",
    "content-length: 100000\r\n",
    "transfer-encoding: chunked\r\n",
    "trailer: x\r\nx: \u00ff\r\n",
    `x: ${"x".repeat(20_000)}\r\n`,
  );
  const ending = fc.constantFrom("truncated", "resetAtOnce", "resetLater", "closed");
  const seed = 25;
  t.comment(`seed ${seed}`);
  for (const [first, name, more, tail, end] of await fc.sample(fc.tuple(line, host, headers, fc.uint8Array(), ending), {
    seed,
    numRuns: 300,
  })) {
    const bytes = Buffer.concat([Buffer.from(`${first} HTTP/1.1\r\nhost: ${name}\r\n${more}\r\n`, "latin1"), tail]);
    const socket = connect(port, "127.0.0.1").on("error", () => undefined);
    await once(socket, "connect");
    await new Promise((resolve) => socket.write(end === "truncated" ? bytes.subarray(0, bytes.length >> 1) : bytes, resolve));
    // Another request's way there and back gives the server time to act on this one.
    if (end === "resetLater" || end === "closed") await ask("/v1/status");
    if (end === "closed" || socket.destroyed) socket.destroy();
    else socket.resetAndDestroy();
  }
  t.equal(await ask("/v1/status"), "202 a GET /v1/status 0");
  t.match(await ask("//["), /^400 /);
});
