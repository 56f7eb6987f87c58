/** The RPC's server below its routes: offers of an upgrade, keep-alive, and the limit of connections. */

import t, { type Test } from "tap";
import { createRpcApp } from "../../../node/rpc/app.ts";
import { startRpcServer } from "../../../node/rpc/http/server.ts";
import { until } from "../../p2p/support.ts";
import { upgradeTo } from "../../support/hostile/requests.ts";
import { hostedWith } from "../../support/modules.ts";
import { connectRaw } from "../../support/raw_client.ts";
import { fakeCore, HASH } from "./fake_core.ts";
import { rethrow } from "./growing_node.ts";

t.setTimeout(120_000);

const H2C = "Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABk\r\n";
const request = (line: string, headers = ""): string => `${line} HTTP/1.1\r\nHost: localhost\r\n${headers}\r\n`;

async function serve(t: Test, connectionsMax: number): Promise<number> {
  const app = createRpcApp({ modules: hostedWith(), core: fakeCore(), requestsMax: 100, onError: rethrow });
  const server = await startRpcServer({ app, host: "127.0.0.1", port: 0, origins: [], connectionsMax });
  t.teardown(() => server.stop());
  return Number(new URL(server.url).port);
}

t.test("Z2: requests that offer h2c, each is answered over HTTP/1.1 on one connection, and its reset harms nobody", async (t) => {
  const port = await serve(t, 4);
  const client = await connectRaw(t, port, request("GET /health", H2C));
  t.match(await client.untilText(/alive/), /^HTTP\/1\.1 200 /);
  client.socket.write(`${request("POST /v1/transactions", `${H2C}Content-Type: application/octet-stream\r\nContent-Length: 3\r\n`)}abc`);
  t.match(await client.untilText(new RegExp(HASH)), /HTTP\/1\.1 202 /);
  client.socket.resetAndDestroy();
  t.match(await (await connectRaw(t, port, request("GET /health"))).untilText(/alive/), /^HTTP\/1\.1 200 /);
});

t.test("Z2: a request for a WebSocket without Connection: Upgrade or with a bad host, 400", async (t) => {
  const port = await serve(t, 4);
  const proxied = await connectRaw(t, port, request("GET /v1/events", "Upgrade: websocket\r\n"));
  t.match(await proxied.untilText(/\}\}/), /^HTTP\/1\.1 400 .*if a proxy stands in front/s);
  const astray = await connectRaw(t, port, "GET /v1/events HTTP/1.1\r\nHost: [\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
  t.match(await astray.untilText(/\r\n\r\n/), /^HTTP\/1\.1 400 /);
});

t.test("Z3: a refused WebSocket whose client never closes, the server closes the socket", async (t) => {
  const client = await connectRaw(t, await serve(t, 4), upgradeTo("/v1/events?from=x"));
  t.match(await client.untilText(/\r\n\r\n/), /^HTTP\/1\.1 400 /);
  // Only a closed socket answers a write with a reset.
  await until("a write is reset", () => client.socket.destroyed || (client.socket.write("x") && false));
});

t.test("startRpcServer: keep-alive lasts longer than the 60 s for which proxies reuse a connection", async (t) => {
  const client = await connectRaw(t, await serve(t, 4), request("GET /health"));
  t.match(await client.untilText(/alive"/), /keep-alive: timeout=75\r\n/i);
});

t.test("Z3: at the limit of connections, the one that is idle longest makes room, and followers never do", async (t) => {
  const port = await serve(t, 4);
  const stream = await connectRaw(t, port, request("GET /v1/events?from=1"));
  const socket = await connectRaw(t, port, upgradeTo("/v1/events?from=1"));
  await Promise.all([stream.untilText(/event: block/), socket.untilText(/"type":"block"/)]);
  const slow = await connectRaw(t, port, "GET /hea");
  const idle = await connectRaw(t, port, request("GET /health"));
  await idle.untilText(/alive"/);
  for (const replaced of [slow, idle]) {
    t.notOk(replaced.isEnded);
    await (await connectRaw(t, port, request("GET /v1/events?from=1"))).untilText(/event: block/);
    await replaced.untilEnded();
  }
  await (await connectRaw(t, port, request("GET /health"))).untilEnded();
  t.strictSame([stream.isEnded, socket.isEnded], [false, false]);
});

t.test("Z4: followers get half of few connections, and a HEAD request takes none of their places", async (t) => {
  const app = createRpcApp({ modules: hostedWith(), core: fakeCore(), requestsMax: 100, connectionsMax: 4, onError: rethrow });
  const responses: Response[] = [];
  for (const method of ["HEAD", "HEAD", "GET", "GET", "GET"]) responses.push(await app.request("/v1/events", { method }));
  t.strictSame(
    responses.map(({ status }) => status),
    [200, 200, 200, 200, 503],
  );
  await Promise.all(responses.map(async ({ body }) => body?.cancel()));
});
