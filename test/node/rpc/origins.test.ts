/** Programs in browsers: a page's script reads the RPC's responses when the configuration names where the page is from. */

import { once } from "node:events";
import { get } from "node:http";
import process from "node:process";
import t, { type Test } from "tap";
import { listen } from "../../../exchange/modules/channels/node/listener.ts";
import { whyForeignHost } from "../../../node/rpc/http/host_check.ts";
import { startRpcServer } from "../../../node/rpc/http/server.ts";
import { serveProgramMetrics } from "../../../node/rpc/metrics/program_server.ts";
import { appOf } from "./fake_core.ts";

const WALLET = "https://wallet.example";

async function serve(t: Test, origins: readonly string[]): Promise<string> {
  const app = appOf({ submit: async () => [] });
  const server = await startRpcServer({ app, host: "127.0.0.1", port: 0, origins, connectionsMax: 10 });
  t.teardown(() => server.stop());
  return server.url;
}

/** What a browser is told for a page of `origin`, at each path that clients use. */
async function allowedFor(url: string, origin: string): Promise<readonly (string | null)[]> {
  const ask = { "access-control-request-method": "POST", "access-control-request-headers": "content-type" };
  const answers = await Promise.all([
    fetch(`${url}/v1/status`, { headers: { origin } }),
    fetch(`${url}/v1/none`, { headers: { origin } }),
    fetch(`${url}/v1/transactions`, { method: "OPTIONS", headers: { origin, ...ask } }),
  ]);
  for (const answer of answers) await answer.arrayBuffer();
  return answers.map(({ headers }) => headers.get("access-control-allow-origin"));
}

t.test("startRpcServer: pages of the configured origins may read every response, refusals included", async (t) => {
  const url = await serve(t, [WALLET, "http://localhost:5173"]);
  t.same(await allowedFor(url, WALLET), [WALLET, WALLET, WALLET]);
  t.same(await allowedFor(url, "https://other.example"), [null, null, null]);
  const preflight = await fetch(`${url}/v1/transactions`, { method: "OPTIONS", headers: { origin: WALLET } });
  t.equal(preflight.status, 204);
  t.match(preflight.headers.get("access-control-allow-methods"), /POST/);
  t.match(preflight.headers.get("access-control-allow-headers"), /content-type/i);
  t.match(preflight.headers.get("access-control-allow-headers"), /last-event-id/i, "a reader of events sends it when it resumes");
  const post = { method: "POST", headers: { origin: WALLET, "content-type": "application/octet-stream" }, body: new Uint8Array(0) };
  const refused = await fetch(`${url}/v1/transactions`, post);
  t.equal(refused.headers.get("access-control-allow-origin"), WALLET);
  t.match(refused.headers.get("access-control-expose-headers"), /retry-after.*sealstone-height.*sealstone-late/i);
  t.match(await refused.json(), { error: { code: "busy" } });
});

t.test('startRpcServer: "*" lets any page in, no origin none', async (t) => {
  t.same(await allowedFor(await serve(t, ["*"]), WALLET), ["*", "*", "*"]);
  t.same(await allowedFor(await serve(t, []), WALLET), [null, null, null]);
});

const UPGRADE = {
  connection: "Upgrade",
  upgrade: "websocket",
  "sec-websocket-version": "13",
  "sec-websocket-key": btoa("0123456789abcdef"),
};

async function statusOf(url: string, headers: Record<string, string>): Promise<number> {
  const request = get(url, { headers, agent: false });
  const [{ statusCode, socket }] = await Promise.race([once(request, "response"), once(request, "upgrade")]);
  request.on("error", () => undefined);
  socket.destroy();
  return statusCode;
}

t.test("Z12: on loopback, every server refuses a foreign host name, also for a WebSocket", async (t) => {
  const local = { host: "127.0.0.1", port: 0 };
  const rpc = await serve(t, ["*"]);
  const metrics = await serveProgramMetrics(() => undefined, local);
  const channels = await listen({ ...local, connectionsMax: 4, handle: async () => ({}), onFailure: t.error });
  t.teardown(() => Promise.all([metrics.close(), channels.close()]));
  const cases = [
    [`${rpc}/v1/status`, {}, 200],
    [`${rpc}/v1/status`, { origin: "http://page.example" }, 200],
    [`${rpc}/v1/events`, UPGRADE, 101],
    [`http://127.0.0.1:${metrics.port}/metrics`, {}, 200],
    [channels.url.replace("ws", "http"), {}, 426],
    [channels.url.replace("ws", "http"), UPGRADE, 101],
  ] as const;
  for (const [url, headers, served] of cases) {
    const statuses = [await statusOf(url, { ...headers, host: "page.example" }), await statusOf(url, { ...headers, host: "localhost" })];
    t.same(statuses, [403, served], url);
  }
});

t.test("Z12: whyForeignHost, by the name, the connection's address and the operator's list", async (t) => {
  const isServed = (host: string | undefined, localAddress: string | undefined) =>
    whyForeignHost({ headers: { host }, socket: { localAddress } }, "Own.example") === undefined;
  const own = ["127.0.0.2:1", "10.0.0.1", "[::1]:8080", "LOCALHOST:80", "own.example:1", "sealstone", undefined];
  const foreign = [
    "page.example",
    "127.0.0.1.page.example",
    "localhost.page.example:1",
    "sealstone:8080",
    "[page]",
    "localhost:1@page",
    "",
  ];
  for (const address of ["127.0.0.1", "::1", "::ffff:127.0.0.1", undefined])
    t.same(
      [...own, ...foreign].filter((host) => isServed(host, address)),
      own,
      address,
    );
  t.ok(isServed("full-1.internal:8080", "10.0.0.1"), "another address has names that the server cannot know");
  process.env.SEALSTONE_HOST_NAMES = "v0, RPC.example";
  t.teardown(() => delete process.env.SEALSTONE_HOST_NAMES);
  for (const address of ["127.0.0.1", "172.17.0.2"])
    t.same(
      ["v0:8080", "rpc.example", "localhost", "page.example"].map((host) => isServed(host, address)),
      [true, true, true, false],
    );
});
