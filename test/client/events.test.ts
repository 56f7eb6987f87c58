/** Following a node's own handlers over both kinds of connection, which break: every event once, in order, without a gap. */

import t, { type Test } from "tap";
import { followEventsOf } from "../../client/events.ts";
import { type ChainEvent, type FollowEventsOptions, followEvents } from "../../client/index.ts";
import { failureResponse, pruned } from "../../node/rpc/http/errors.ts";
import { type RpcServer, startRpcServer } from "../../node/rpc/http/server.ts";
import { Height } from "../../types/ids.ts";
import { growing, PAYEE, sender } from "../node/rpc/growing_node.ts";

async function serve(t: Test, app: ReturnType<typeof growing>["app"], port = 0): Promise<RpcServer> {
  const server = await startRpcServer({ app, host: "127.0.0.1", port, origins: [], connectionsMax: 10 });
  t.teardown(() => server.stop());
  return server;
}

/** What proxies make of sockets that they do not know. */
class NoSocket extends EventTarget {
  onclose: (() => void) | undefined;
  constructor() {
    super();
    setTimeout(() => this.onclose?.(), 1);
  }
  close(): void {}
}

async function take(count: number, options: FollowEventsOptions, onEvent: (event: ChainEvent) => unknown): Promise<readonly string[]> {
  const reported: string[] = [];
  for await (const event of followEvents(options)) {
    reported.push(event.type === "refused" ? "refused" : `${event.type} ${event.height}`);
    await onEvent(event);
    if (reported.length === count) break;
  }
  return reported;
}

const EXPECTED = Array.from({ length: 6 }, (_, index) => [`receipt ${index + 1}`, `block ${index + 1}`]).flat();

for (const [kind, Socket] of [
  ["a WebSocket", undefined],
  ["server-sent events where sockets fail", NoSocket as unknown as typeof WebSocket],
] as const) {
  t.test(`followEvents: over ${kind}, a node that goes away and comes back`, async (t) => {
    const { app, grow } = growing();
    grow(3);
    let server = await serve(t, app);
    const port = Number(new URL(server.url).port);
    const reported = await take(EXPECTED.length, { baseUrl: server.url, from: Height.of(1), WebSocket: Socket }, async (event) => {
      if (event.type !== "receipt" || event.height !== 3) return;
      await server.stop();
      grow(6);
      server = await serve(t, app, port);
    });
    t.same(reported, EXPECTED);
  });
}

t.test("followEvents: from the next block on; only what concerns an account; until it is aborted", async (t) => {
  const { app, grow } = growing();
  grow(4);
  const { url: baseUrl } = await serve(t, app);
  setTimeout(() => grow(5), 300);
  t.same(
    await take(1, { baseUrl, types: ["receipt"], account: PAYEE }, (event) => t.match(event, { sender: sender?.id, codeName: "code7" })),
    ["receipt 5"],
  );
  const ending = new AbortController();
  setTimeout(() => ending.abort(), 100);
  t.same(await take(1, { baseUrl, account: PAYEE, from: Height.of(90), signal: ending.signal }, () => undefined), []);
});

t.test("followEvents: a node without these blocks says so, and it ends", async (t) => {
  const { url: baseUrl } = await serve(t, growing(40).app);
  const reported = await take(9, { baseUrl, from: Height.of(3) }, (event) =>
    t.match(event, { failure: { type: "refused", code: "pruned", history: { oldestHeight: 40 }, message: /no blocks below 40/ } }),
  );
  t.same(reported, ["refused"]);
});

t.test("followEvents: without `from`, it outlasts a proxy that answers for a restarting node", async (t) => {
  const answers = [new Response("no route", { status: 404 }), new Response("<html>"), Response.json({ executedHeight: 2 })];
  const { app, grow } = growing();
  grow(3);
  const { url: baseUrl } = await serve(t, app);
  const proxied: FollowEventsOptions["fetch"] = async (url, init) => answers.shift() ?? fetch(url, init);
  t.same(await take(1, { baseUrl, fetch: proxied, types: ["block"] }, () => undefined), ["block 3"]);
});

/** Follows from block 3. Each node has the blocks from `first` to `last`, and is of no use after those. */
async function followRanges(...nodes: { first: number; last: number }[]): Promise<unknown[]> {
  async function fetch(url: string): Promise<Response> {
    const { pathname, searchParams } = new URL(url);
    const [{ first, last }, height] = [nodes[pathname.split("/")[1]], Number(searchParams.get("from"))];
    if (height < first) return failureResponse(pruned(height, { oldestHeight: first, peers: [] }));
    if (height > last) return new Response("", { status: 401 });
    return new Response(`event: block\ndata: ${JSON.stringify({ height, hash: "11".repeat(32), timeMs: 1, transactionCount: 0 })}\n\n`);
  }
  // A password rules out WebSockets.
  const sources = nodes.map((_, at) => ({ baseUrl: `http://user:password@node.invalid/${at}` }));
  const events = await Array.fromAsync(followEventsOf(sources, { from: 3, fetch }));
  return events.map(({ height, failure }) => height ?? `refused ${failure.history?.oldestHeight ?? failure.httpStatus}`);
}

t.test("CL13: a stream returns to a node that has only lacked earlier blocks", async (t) => {
  t.same(await followRanges({ first: 4, last: 5 }, { first: 1, last: 3 }), [3, 4, 5, "refused 401"]);
});

t.test("CL13: if no node has the next block, the refusal names the earliest that one has", async (t) => {
  t.same(await followRanges(...[20, 10, 30].map((first) => ({ first, last: 40 }))), ["refused 10"]);
});
