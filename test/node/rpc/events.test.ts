/** Following a node: every final block from a height on, once and in order, at the reader's own pace; and the questions of supervisors. */

import { request } from "node:http";
import t from "tap";
import { RPC_LIMITS } from "../../../node/limits.ts";
import { createRpcApp } from "../../../node/rpc/app.ts";
import type { NodeCore } from "../../../node/rpc/core.ts";
import { startRpcServer } from "../../../node/rpc/http/server.ts";
import { FOLLOWERS_MAX } from "../../../node/rpc/routes/events.ts";
import { hostedWith } from "../../support/modules.ts";
import { fakeCore, hex } from "./fake_core.ts";
import { growing, PAYEE, rethrow, sender } from "./growing_node.ts";

async function* textsOf(response: Response): AsyncGenerator<string> {
  for await (const bytes of response.body ?? []) yield new TextDecoder().decode(bytes);
}

async function take(texts: AsyncGenerator<string>): Promise<string> {
  return String((await texts.next()).value);
}

t.test("GET /v1/events: each final block once and in order, with its receipts before it", async (t) => {
  const { app, grow } = growing();
  const response = await app.request("/v1/events?from=1");
  t.equal(response.headers.get("content-type"), "text/event-stream");
  const texts = textsOf(response);
  t.match(await take(texts), /^event: receipt\ndata: \{"height":1,.*"code":7.*\}\n\nid: 1\nevent: block\ndata: \{.*\}\n\n$/);
  grow(3);
  let reported = "";
  while (!reported.includes("\nid: 3\n")) reported += await take(texts);
  const waiting = take(texts);
  grow(4);
  reported += await waiting;
  t.same(reported.match(/(?<=\nid: )\d+/g), ["2", "3", "4"]);
  await texts.return(undefined);
});

t.test("GET /v1/events: who comes again goes on behind the last event that it has seen", async (t) => {
  const { app, grow } = growing();
  grow(5);
  const texts = textsOf(await app.request("/v1/events?from=1&types=block", { headers: { "last-event-id": "4" } }));
  t.match(await take(texts), /^id: 5\n/);
  await texts.return(undefined);
});

t.test("GET /v1/events?account: receipts of what the account sent or got, and no others", async (t) => {
  const { app } = growing();
  const texts = textsOf(await app.request(`/v1/events?from=1&types=receipt&account=${PAYEE}`));
  t.match(
    await take(texts),
    new RegExp(`^event: receipt\\ndata: .*"sender":"${sender?.id}".*\\n\\nid: 1\\n\\n$`),
    "with the height to go on from",
  );
  await texts.return(undefined);
  const others = textsOf(await app.request(`/v1/events?from=1&account=${hex("0c")}`));
  t.match(await take(others), /^id: 1\n/, "blocks alone");
  await others.return(undefined);
});

t.test("GET /v1/events: what cannot be followed, refused with what can", async (t) => {
  const { app } = growing(40);
  const cases: readonly (readonly [query: string, status: number, message: RegExp])[] = [
    ["from=0", 400, /from must be a height/],
    ["from=soon", 400, /from must be a height/],
    ["types=block,money", 400, /types must be some of block, receipt/],
    ["account=bob", 400, /account must be 64 lower-case hex digits/],
    ["from=39", 404, /no blocks below 40/],
  ];
  for (const [query, status, message] of cases) {
    const response = await app.request(`/v1/events?${query}`);
    t.equal(response.status, status, query);
    t.match(await response.text(), message);
  }
});

/** What a socket tells until it has told so many events. */
function listen(url: string, count: number): Promise<readonly { readonly type: string; readonly height: number }[]> {
  const observed: { readonly type: string; readonly height: number }[] = [];
  const socket = new WebSocket(url.replace("http", "ws"));
  return new Promise((resolve, reject) => {
    socket.onmessage = ({ data }) => {
      observed.push(...(JSON.parse(String(data)) as typeof observed));
      if (observed.length < count) return;
      socket.close();
      resolve(observed);
    };
    socket.onclose = ({ code, reason }) => reject(new Error(`${code} ${reason}`));
    socket.onerror = () => reject(new Error("the socket failed"));
  });
}

t.test("GET /v1/events over WebSocket: the same events, from any height on, and refusals before it opens", async (t) => {
  const { app, grow } = growing();
  grow(3);
  const server = await startRpcServer({ app, host: "127.0.0.1", port: 0, origins: [], connectionsMax: 10 });
  t.teardown(() => server.stop());
  const url = `${server.url}/v1/events`;
  const reported = listen(`${url}?from=2`, 6);
  setTimeout(() => grow(4), 50);
  t.match(await reported, [
    { type: "receipt", height: 2, sender: sender?.id },
    { type: "block", height: 2 },
    { type: "receipt", height: 3 },
    { type: "block", height: 3 },
    { type: "receipt", height: 4 },
    { type: "block", height: 4 },
  ]);
  const certified = await listen(`${url}?from=3&types=finality`, 3);
  t.match(certified[0], { certificate: /^[0-9a-f]+$/, header: /^[0-9a-f]+$/ });
  // A write that has used up its time ends after height 3, with an `upTo` of its own.
  t.match(certified.map(({ type, height }) => `${type} ${height}`).join(", "), /^finality 3, (upTo 3, )?finality 4, upTo 4$/);
  await t.rejects(listen(`${url}?from=soon`, 1));
});

t.test(
  "GET /v1/events over WebSocket: whoever talks is disconnected; pages that the configuration does not list are refused",
  async (t) => {
    const { app } = growing();
    const server = await startRpcServer({ app, host: "127.0.0.1", port: 0, origins: ["https://wallet.example"], connectionsMax: 10 });
    t.teardown(() => server.stop());
    const talking = new WebSocket(`${server.url.replace("http", "ws")}/v1/events`);
    talking.onopen = () => talking.send("hello");
    t.equal(await new Promise((resolve) => (talking.onclose = ({ code }) => resolve(code))), 1003);
    const statusFor = (origin: string) =>
      new Promise((resolve) => {
        const headers = {
          upgrade: "websocket",
          connection: "upgrade",
          "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==",
          "sec-websocket-version": "13",
          origin,
        };
        const asked = request(`${server.url}/v1/events`, { headers }).end();
        asked.once("response", (response) => resolve(response.statusCode));
        asked.once("upgrade", (response, socket) => {
          socket.destroy();
          resolve(response.statusCode);
        });
      });
    t.equal(await statusFor("https://wallet.example"), 101);
    t.equal(await statusFor("https://other.example"), 403);
  },
);

t.test("GET /v1/events: with all followers that there may be, one more is told so, and others are served", async (t) => {
  const app = createRpcApp({ modules: hostedWith(), core: fakeCore(), requestsMax: RPC_LIMITS.requestsMax, onError: rethrow });
  const server = await startRpcServer({ app, host: "127.0.0.1", port: 0, origins: [], connectionsMax: RPC_LIMITS.connectionsMax });
  t.teardown(() => server.stop());
  const statusAt = (path: string) =>
    new Promise((resolve) => {
      const asked = request(`${server.url}${path}`, { agent: false }).end();
      asked.on("response", (response) => resolve(response.statusCode)).on("error", () => resolve("cut off"));
    });
  const statuses = new Set<unknown>();
  // In groups that fit the queue of the listening socket.
  for (let count = 0; count < FOLLOWERS_MAX; count += 64)
    for (const status of await Promise.all(Array.from({ length: 64 }, () => statusAt("/v1/events?from=1")))) statuses.add(status);
  t.same([...statuses, await statusAt("/v1/events?from=1"), await statusAt("/health")], [200, 503, 200]);
});

t.test("GET /health and /ready: alive always; ready with the newest blocks and others around", async (t) => {
  const peer = (finalHeight: number, validator?: number) =>
    ({ validator, status: { finalHeight } }) as unknown as NodeCore["peers"][number];
  const ask = async (change: Partial<NodeCore>, path: string) => {
    const views = { ...fakeCore().views, executedAtMs: performance.now() };
    const response = await createRpcApp({
      modules: hostedWith(),
      core: fakeCore({ views, ...change }),
      requestsMax: 4,
      onError: rethrow,
    }).request(path);
    return [response.status, await response.text()] as const;
  };
  t.match(await ask({ peers: [] }, "/health"), [200, /alive/]);
  t.match(await ask({ peers: [] }, "/ready"), [503, /no other node is connected/]);
  t.match(await ask({ peers: [peer(33, 1), peer(33, 2)] }, "/ready"), [200, /"height":1/]);
  t.match(await ask({ peers: [peer(34, 1), peer(1e6, 2)] }, "/ready"), [503, /at height 1, 33 behind/]);
  const liars = [peer(1e6, 1), peer(1, 2), peer(1e6), peer(1e6), peer(1e6)];
  t.match(await ask({ peers: liars }, "/ready"), [200, /"height":1/], "one validator of four and any number of full nodes may lie");
  t.match(
    await ask({ peers: liars, views: fakeCore().views }, "/ready"),
    [503, /999999 behind/],
    "it has executed nothing since its start",
  );
  const stateSync = { progress: { phase: "loading", height: 4_096 } };
  t.match(await ask({ peers: liars, stateSync }, "/ready"), [503, /4095 behind/], "a certified snapshot is ahead");
});
