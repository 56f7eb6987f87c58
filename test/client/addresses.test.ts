/** What stands between a client and its node: passwords, redirects, `Retry-After`, and addresses that are none. The proxy is a real server on loopback. */

import { Hono } from "hono";
import t from "tap";
import { retryAfterMsOf } from "../../client/http.ts";
import {
  type ChainEvent,
  createGateway,
  createRpc,
  type Fetch,
  type FollowEventsOptions,
  followEvents,
  Height,
} from "../../client/index.ts";
import { startRpcServer } from "../../node/rpc/http/server.ts";
import type { ChainId } from "../../types/ids.ts";
import { growing } from "../node/rpc/growing_node.ts";

const node = growing();
node.grow(2);
let redirectsFollowed = 0;
const AUTHORIZATION = `Basic ${Buffer.from("alice:sésame/@").toString("base64")}`;
const app = new Hono()
  .all("/moved/*", (context) => context.redirect("/elsewhere", 302))
  .all("/elsewhere", (context) => context.json({ count: ++redirectsFollowed }))
  .all("/page/*", (context) => context.html("<p>Welcome</p>"))
  .use("/guarded/*", async ({ req }, next) =>
    req.header("authorization") === AUTHORIZATION ? next() : new Response(null, { status: 401 }),
  )
  .route("/guarded", node.app);
const server = await startRpcServer({ app, host: "127.0.0.1", port: 0, origins: [], connectionsMax: 100 });
t.teardown(() => server.stop());
const { host } = new URL(server.url);
const GUARDED = `http://alice:sésame%2F@@${host}/guarded`;

async function firstEvent(options: FollowEventsOptions): Promise<ChainEvent | undefined> {
  for await (const event of followEvents(options)) return event;
  return undefined;
}

const statusAt = (baseUrl: string, fetch?: Fetch) => createRpc({ baseUrl, deadlineMs: 60_000, fetch }).status();

t.test("CL12: user and password of an address are sent as basic authentication", async (t) => {
  t.match(await statusAt(GUARDED), { ok: true, value: { executedHeight: 2 } });
  t.match(await firstEvent({ baseUrl: GUARDED, from: Height.of(1), types: ["block"] }), { type: "block", height: 1 });
});

t.test("CL12: no failure repeats a password, also of an address that does not parse", async (t) => {
  const telling: Fetch = (url) => Promise.reject(new TypeError(`cannot fetch ${url}`));
  for (const address of [
    "http://alice:secret@n.invalid",
    "alice:secret@n.invalid",
    "http://alice:secret@",
    "http://alice:secret/x@n.invalid",
    "http://alice:1/secret@n.invalid",
  ]) {
    const gateway = createGateway({ nodes: [address], chainId: "00".repeat(32) as ChainId, fetch: telling });
    const reported = await (await gateway.fetch(new Request("http://edge.invalid/v1/status"))).text();
    t.match(reported, /noProvenAnswer/);
    t.notMatch(`${reported} ${JSON.stringify(await statusAt(address, telling))}`, /secret/, address);
  }
});

t.test("CL12: a redirect is refused and not followed, also the opaque one of a browser", async (t) => {
  const refused = { failure: { type: "malformed", message: /redirects/ } };
  t.match(await statusAt(`${server.url}/moved`), refused);
  const opaque = Object.defineProperties(new Response(null), {
    type: { value: "opaqueredirect" },
    status: { value: 0 },
    ok: { value: false },
  });
  t.match(await statusAt("http://n.invalid", async () => opaque), refused);
  t.equal(redirectsFollowed, 0);
});

t.test("CL4: followEvents: what asking again cannot mend ends it with a refusal, with and without `from`", async (t) => {
  const cases = [
    [`${server.url}/guarded`, { type: "refused", httpStatus: 401 }],
    [`${server.url}/nothing`, { type: "refused", httpStatus: 404 }],
    [`${server.url}/moved`, { type: "malformed", message: /redirects/ }],
    [`${server.url}/page`, { type: "malformed" }],
    [host, { code: "badAddress", message: /such as http/ }],
    [`alice:secret@${host}`, { code: "badAddress" }],
  ] as const;
  for (const from of [undefined, Height.of(1)])
    await Promise.all(
      cases.map(async ([baseUrl, failure]) => t.match(await firstEvent({ baseUrl, from }), { type: "refused", failure }, baseUrl)),
    );
  t.match(await firstEvent({ baseUrl: GUARDED, from: -1 as Height }), {
    type: "refused",
    failure: { code: "badRequest", message: /from/ },
  });
});

t.test("CL5: Retry-After is read in both forms and honoured for a minute at most; the body is more exact", async (t) => {
  const date = "Thu, 01 Jan 2026 00:00:00 GMT";
  for (const [text, retryAfterMs, waitMs] of [
    ["7", undefined, 7_000],
    ["1", 40, 40],
    ["999999999999999999999", undefined, 60_000],
    ["1", 10 ** 9, 60_000],
    ["Thu, 01 Jan 2026 00:00:09 GMT", undefined, 9_000],
    ["Wed, 31 Dec 2025 00:00:00 GMT", undefined, 0],
    ["-5", undefined, 0],
    ["soon", undefined, 0],
  ] as const) {
    const busy = async () => Response.json({ error: { retryAfterMs } }, { status: 503, headers: { "retry-after": text, date } });
    const answer = await statusAt("http://n.invalid", busy);
    t.equal(answer.ok ? undefined : retryAfterMsOf(answer.failure), waitMs, text);
  }
});

t.test("CL5: followEvents: it pauses for the Retry-After of a busy node", async (t) => {
  const real = globalThis.setTimeout;
  t.teardown(() => void Object.assign(globalThis, { setTimeout: real }));
  for (const from of [undefined, Height.of(1)]) {
    const ending = new AbortController();
    let asked = 0;
    // The pause is recognised by its length, and ends the test.
    const timer = (run: () => void, ms: number) => real(ms === 37_000 ? () => ending.abort() : run, ms === 37_000 ? 0 : ms);
    Object.assign(globalThis, { setTimeout: timer });
    const busy = async () => new Response(null, { status: ++asked === 1 ? 429 : 400, headers: { "retry-after": "37" } });
    t.equal(await firstEvent({ baseUrl: "http://a:b@n.invalid", from, fetch: busy, signal: ending.signal }), undefined);
    t.equal(asked, 1);
  }
});
