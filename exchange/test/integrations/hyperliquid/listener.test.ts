/** The listener and its sockets, in front of an API that echoes. */

import { once } from "node:events";
import { request, Server } from "node:http";
import { text } from "node:stream/consumers";
import { setImmediate as nextTurn } from "node:timers/promises";
import t, { type Test } from "tap";
import { listen } from "../../../integrations/hyperliquid/listener.ts";
import { LIMITS } from "../../../integrations/hyperliquid/requests.ts";
import { connect } from "./bot.ts";

const JSON_TYPE = { "content-type": "application/json" };
/** Deno replaces parts of `node:http` and `ws` by its own, whose clients cannot send these headers or stop reading. */
const ON_NODE = { skip: "Deno" in globalThis && "it needs Node's own clients" };

async function open(t: Test, stream = async (_send, _signal): Promise<void> => {}) {
  const seen = [];
  const lines = [];
  const respond = async (kind, json) => seen.push(kind) && (json.fails ? { status: 503, body: "down" } : { status: 200, body: json });
  const { port, close } = await listen({ respond, streamOf: () => stream, log: (line) => lines.push(line) }, 0);
  t.teardown(close);
  async function post(headers: object, body = "{}", method = "POST"): Promise<string> {
    const [response] = await once(request({ host: "127.0.0.1", port, path: "/info", method, headers }).end(body), "response");
    t.notOk(response.headers["access-control-allow-origin"]);
    if (response.statusCode === 403) t.equal(response.headers.connection, "close", "a page cannot hold the connections");
    return `${response.statusCode} ${await text(response)}`;
  }
  return { seen, lines, port, post, url: `ws://127.0.0.1:${port}/ws` };
}

t.test("HG16: no other origin's page gets through, by HTTP or by a socket", ON_NODE, async (t) => {
  const { seen, port, post, url } = await open(t);
  const foreign = [
    { origin: "https://page.example" },
    { origin: "null" },
    { origin: `http://127.0.0.1:${port + 1}` },
    { host: `page.example:${port}`, origin: `http://page.example:${port}` },
    { host: "127.0.0.1.page.example" },
  ];
  for (const headers of foreign) {
    t.match(await post({ ...JSON_TYPE, ...headers }), /^403/);
    await t.rejects(connect(url, { headers }), /403/);
  }
  t.match(await post({ "content-type": "text/plain; application/json" }), /^415/);
  t.match(await post({}), /^415/);
  t.match(await post(JSON_TYPE, "", "OPTIONS"), /^404/);
  t.same(seen, []);
  t.equal(await post({ "content-type": "Application/JSON; charset=utf-8", host: `localhost:${port}` }), "200 {}");
  using _own = await connect(url, { origin: `http://127.0.0.1:${port}` });
});

t.test("HG16: the gateway binds 127.0.0.1 only", ON_NODE, async (t) => {
  const calls = t.capture(Server.prototype, "listen", Server.prototype.listen);
  await open(t);
  t.same(
    calls().map(({ args }) => args),
    [[0, "127.0.0.1"]],
  );
});

t.test("HG11: bodies, sockets and subscriptions have limits", async (t) => {
  const { post, url } = await open(t);
  t.match(await post(JSON_TYPE, " ".repeat(LIMITS.requestBytes + 1)), /^413/);
  t.match(await post(JSON_TYPE, "{"), /^422/);
  const [client] = await Promise.all(Array.from({ length: LIMITS.sockets }, () => connect(url)));
  await t.rejects(connect(url), /429/);
  for (let coin = 0; coin <= LIMITS.subscriptions; coin++) client.send({ method: "subscribe", subscription: { type: "bbo", coin } });
  t.match(await client.next("error"), /more than 256/);
  client.send({ method: "subscribe", subscription: { type: "bbo", coin: 0 } });
  t.match(await client.next("error"), /^Already subscribed: \{/);
  client.send({ method: "subscribe", subscription: { ...Array(LIMITS.subscriptionFields).fill(0), type: "bbo" } });
  t.match(await client.next("error"), /at most \d+ fields/);
  client.send({ method: "post", id: 1, request: { type: "action", payload: { fails: true } } });
  t.same(await client.next("post"), { id: 1, response: { type: "action", payload: { status: "err", response: "down" } } });
});

t.test("HG11: a socket that does not read is closed, and its streams end", ON_NODE, async (t) => {
  const ended = Promise.withResolvers<void>();
  const { url } = await open(t, async (send, signal) => {
    while (!signal.aborted) await nextTurn(send("l2Book", "x".repeat(2 ** 19)));
    ended.resolve();
  });
  const client = await connect(url);
  client.socket.pause();
  client.send({ method: "subscribe", subscription: { type: "l2Book" } });
  await ended.promise;
  client.socket.resume();
  t.match(await once(client.socket, "close"), [1006]);
});

t.test("HG11: a stream that would have a gap closes its socket", async (t) => {
  const { url } = await open(t, () => Promise.reject(new Error("pruned")));
  const client = await connect(url);
  client.send({ method: "subscribe", subscription: { type: "trades" } });
  t.match(await once(client.socket, "close"), [1013]);
});

t.test("HG10: a refusal on a socket repeats its request, and is logged once", async (t) => {
  const { url, lines } = await open(t);
  using client = await connect(url);
  for (const id of [1, 2]) {
    client.send({ method: "listen", id });
    t.same(JSON.parse(/\{.*\}/.exec(await client.next("error"))[0]), { method: "listen", id });
  }
  t.match(lines, { length: 1, 0: /refused: Invalid message/ });
});
