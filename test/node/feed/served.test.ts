/** The feed of real nodes, through a gateway on this runtime. */

import { once } from "node:events";
import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import { Hono } from "hono";
import t from "tap";
import { WebSocketServer } from "ws";
import { FeedClient } from "../../../client/feed/feed_client.ts";
import { createClient, createGateway, margin, markets } from "../../../client/index.ts";
import { NodeFeed } from "../../../node/feed/feed.ts";
import { serveFeed } from "../../../node/feed/routes.ts";
import { absent, failureResponse, notFound } from "../../../node/rpc/http/errors.ts";
import { mountRoutes } from "../../../node/rpc/http/serve.ts";
import { startRpcServer } from "../../../node/rpc/http/server.ts";
import { CORES_VARIABLE } from "../../../node/threads/count.ts";
import { startTestnet } from "../../../scripts/entries/testnet.ts";
import { FEED_LIMITS } from "../../../types/feed/fan_out.ts";
import { BOOK } from "./fixture.ts";

t.setTimeout(600_000);
const FAST = { prove: false, sealed: false };

async function until(isTrue): Promise<void> {
  for (let tries = 0; !(await isTrue()); tries++) {
    if (tries === 1_500) throw new Error(`it never came true: ${isTrue}`);
    await pause(100);
  }
}

async function serveGateway(gateway, ends: DisposableStack): Promise<string> {
  if (globalThis.Deno !== undefined) {
    const server = globalThis.Deno.serve({ hostname: "127.0.0.1", port: 0, onListen: () => undefined }, gateway.fetch);
    ends.defer(() => void server.shutdown());
    return `http://127.0.0.1:${server.addr.port}`;
  }
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0, path: "/v1/feed", maxPayload: 1_024 });
  server.on("connection", (page, { socket }) => gateway.passFeed(page, socket.remoteAddress));
  ends.defer(() => server.close());
  await once(server, "listening");
  return `http://127.0.0.1:${server.address().port}`;
}

function openPage(url: string, topics, ends: DisposableStack) {
  const client = new FeedClient({ patienceMs: 60_000 });
  const page = {};
  client.useNodes([url]);
  ends.defer(() => client.useNodes([]));
  for (const [name, topic] of Object.entries(topics))
    client.follow(topic, (text) => Object.assign(page, { [name]: text && JSON.parse(text) }));
  return page;
}

for (const cores of [1, 8]) {
  t.test(`PF1, PF5, PF10: on ${cores} cores, pages get each kind of change through one connection to the node`, async (t) => {
    process.env[CORES_VARIABLE] = `${cores}`;
    t.teardown(() => delete process.env[CORES_VARIABLE]);
    await using net = await startTestnet({ validators: 1, module: "margin" });
    using ends = new DisposableStack();
    const [url] = net.urls;
    const metrics = async () => (await fetch(`${url}/metrics`)).text();
    t.equal((await metrics()).includes('thread="ledger"'), cores > 1);
    const [venue, alice] = [0, 5].map((index) => createClient({ url, account: net.accounts[index] }).use(markets).use(margin));
    await venue.markets.admit({ asset: "USD", minimum: "10", ...FAST });
    await venue.markets.createAsset({ symbol: "ACME", decimals: 6, ...FAST });
    await venue.markets.open({ symbol: "ACME/USD", tick: "0.01", lot: "1", ...FAST });
    await venue.markets.deposit({ amount: "100", asset: "ACME", ...FAST });
    await alice.markets.deposit({ amount: "500", asset: "USD", ...FAST });
    await alice.markets.buy({ market: "ACME/USD", price: "10", size: "5", ...FAST });

    const topics = {
      head: "/head",
      book: BOOK,
      trades: "/v1/markets/1/fills?count=26",
      candles: "/v1/markets/1/candles?span=1d&count=10",
      tickers: "/v1/tickers",
      balance: `/v1/accounts/${alice.account}?asset=1`,
      fills: `/v1/accounts/${alice.account}/trades?subaccount=0&count=50`,
    };
    const gateway = await serveGateway(createGateway({ nodes: [url], chainId: net.chainId }), ends);
    const pages = [0, 1, 2].map(() => openPage(gateway, topics, ends));
    const untilAll = (isTrue) => until(() => pages.every((page) => Object.keys(topics).every((name) => page[name]) && isTrue(page)));
    await untilAll(({ head, book }) => head.certificate !== undefined && book.bids[0].size === 5);
    t.match(await metrics(), /^sealstone_page_feed_connections 1$.*^sealstone_page_feed_topics 7$/ms);

    // Alice sends nothing from here on.
    const before = BigInt(pages[0].balance.record.available);
    await venue.markets.sell({ market: "ACME/USD", price: "10", size: "2", ...FAST });
    await untilAll(({ book, trades, candles }) => book.bids[0].size === 3 && trades.fills.length === 1 && candles.candles.length === 1);
    await untilAll(({ tickers, fills }) => tickers.tickers[0].high === 1_000 && JSON.stringify(fills).includes('"size":2'));
    await venue.pay({ to: alice.account, amount: "7", asset: "USD", ...FAST });
    await untilAll(({ balance }) => BigInt(balance.record.available) === before + 7_000_000n);

    const cachingOf = async (path, headers) => (await fetch(url + path, { headers })).headers.get("cache-control");
    const ofPage = { origin: "http://localhost:8000" };
    t.same(
      [await cachingOf(BOOK, ofPage), await cachingOf(BOOK, {}), await cachingOf(topics.balance, ofPage)],
      ["max-age=0, s-maxage=1", null, null],
    );
    t.equal((await fetch(`${url}/v1/feed`)).status, 400);
    ends.dispose();
    await until(async () => /^sealstone_page_feed_connections 0$.*^sealstone_page_feed_held_bytes 0$/ms.test(await metrics()));
  });
}

/** A node with a feed and a height, and no chain. */
async function serveBareFeed(ends: DisposableStack) {
  const ledger = { height: 10 };
  const feed = new NodeFeed({ ledger, certified: () => undefined, limits: FEED_LIMITS });
  const app = new Hono().get("/v1/status", (context) => context.json({ executedHeight: ledger.height }));
  app.get("/v1/accounts/:id/agents", () => failureResponse(absent("markets", "this chain has no markets", "")));
  app.get("/v1/accounts/:id/orders", () => failureResponse(notFound("this node keeps no history", "")));
  mountRoutes(app, [serveFeed({ feed })]);
  feed.readFrom(app.fetch);
  const server = await startRpcServer({ app, host: "127.0.0.1", port: 0, origins: [], connectionsMax: 4 });
  ends.defer(() => void server.stop());
  return { ...server, ledger, feed };
}

t.test("PF7: pages take no connection from the RPC", async (t) => {
  using ends = new DisposableStack();
  const { url, feed } = await serveBareFeed(ends);
  for (let count = 0; count < 8; count++) {
    const page = openPage(url, { head: "/head" }, ends);
    await until(() => page.head);
  }
  t.same([feed.fanOut.size.connections, (await fetch(`${url}/v1/status`)).status], [8, 200]);
});

t.test("PF1, CL51: what the chain lacks is null, and what only the node lacks has to be polled", async (t) => {
  using ends = new DisposableStack();
  const { url } = await serveBareFeed(ends);
  const account = `/v1/accounts/${"ab".repeat(32)}`;
  const page = openPage(url, { agents: `${account}/agents`, orders: `${account}/orders?subaccount=0&count=50` }, ends);
  await until(() => "agents" in page && "orders" in page);
  t.strictSame(page, { agents: null, orders: undefined });
});

t.test("PF10: a gateway leaves a node that stands still, and one that ends", async (t) => {
  using ends = new DisposableStack();
  const nodes = [await serveBareFeed(ends), await serveBareFeed(ends)];
  const gateway = createGateway({ nodes: nodes.map(({ url }) => url), chainId: "00".repeat(32) });
  const page = openPage(await serveGateway(gateway, ends), { head: "/head" }, ends);
  await until(() => page.head?.height === 10);
  const [other, first] = nodes.toSorted((left, right) => left.feed.fanOut.size.connections - right.feed.fanOut.size.connections);
  other.ledger.height = 20;
  await until(() => page.head?.height === 20);
  first.ledger.height = 21;
  await other.stop();
  await until(() => page.head?.height === 21);
  t.equal(first.feed.fanOut.size.connections, 1);
});
