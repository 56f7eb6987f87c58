/** A bot whose node still responds while it executes no blocks. The nodes run in this process, and the test moves the clock. */

import { setTimeout as pause } from "node:timers/promises";
import t, { type Test } from "tap";
import { followEventsOf } from "../../client/events.ts";
import { cancelOrder, createRpc, createTrader, placeOrder, testnetAccount } from "../../client/index.ts";
import { createOrderAges } from "../../client/order_age.ts";
import { BTC } from "../../exchange/modules/margin/test/margin_fixture.ts";
import { FAST, openVenue } from "../../exchange/test/integrations/ccxt/local_venue.ts";
import { createNativeClient } from "../support/native_client.ts";

t.setTimeout(240_000);

const URLS = ["http://first.invalid", "http://second.invalid"];

/** Reserved nonces belong to the process, so the clock goes on from one test to the next. */
let aheadMs = 0;

/** Returns the function that moves the clock ahead. */
function mockClock(t: Test): (ms: number) => void {
  const now = performance.now.bind(performance);
  t.intercept(performance, "now", { value: () => now() + aheadMs });
  return (ms) => {
    aheadMs += ms;
  };
}

async function openNode(t: Test) {
  const venue = openVenue(t, { revision: 2, version: 2 });
  await venue.clientOf(1).margin.deposit({ amount: "100000", ...FAST });
  return { ...venue, fetch: venue.configOf(1).options.client.fetch };
}

t.test("CL13: reads leave a node of an earlier release that stands still, but only for one that is further", async (t) => {
  const advance = mockClock(t);
  const [first, second] = [await openNode(t), await openNode(t)];
  async function fetch(url, init) {
    const { body, status } = await (url.startsWith(URLS[0]) ? first : second).fetch(url, init);
    return new Response(body, { status });
  }
  const bot = createNativeClient({ url: URLS, account: testnetAccount(1), fetch });
  async function pollBid(node?): Promise<number> {
    for (let polls = 0; polls < 3; polls++) {
      advance(10_000);
      node?.fixture.run();
      await readBid();
    }
    return readBid();
  }
  const readBid = async () => (await bot.read((rpc) => rpc.book({ market: BTC, depth: 1 }))).bids[0]?.price;
  const bid = (node, price: string) => node.clientOf(1).margin.buy({ market: "BTC-PERP", size: "1", price, sealed: false, ...FAST });
  await bid(first, "98");
  t.equal(await pollBid(), 9_800, "the chain has halted, and the second node is behind");
  await bid(second, "99");
  for (let blocks = 0; blocks < 10; blocks++) second.fixture.run();
  t.equal(await pollBid(first), 9_800, "a claim to be further takes no client from a node that works");
  t.equal(await pollBid(), 9_900);
});

t.test("CL13: a stream leaves a node that repeats its height", async (t) => {
  const advance = mockClock(t);
  const blockAt = (height: number) =>
    `event: block\ndata: ${JSON.stringify({ height, hash: "11".repeat(32), timeMs: 1, transactionCount: 0 })}\n\n`;
  /** The first node has block 5, and recovers with block 7 after a keep-alive. */
  async function* stalling() {
    yield Buffer.from(blockAt(5));
    await pause(1);
    advance(15_000);
    yield Buffer.from(`id: 5\n\n${blockAt(7)}`);
  }
  async function secondEventWith(respond: () => Response, types?) {
    const fetch = async (url: string) =>
      url.startsWith(URLS[0]) ? new Response(url.includes("from=5") ? ReadableStream.from(stalling()) : blockAt(7)) : respond();
    // A password rules out WebSockets.
    const sources = URLS.map((url) => ({ baseUrl: url.replace("//", "//user:password@") }));
    for await (const event of followEventsOf(sources, { from: 5, types, fetch }))
      if (event.height !== 5) return event.height ?? event.failure.code;
  }
  const refusal = (code: string, status: number) => () => Response.json({ error: { code, canRetry: false } }, { status });
  t.equal(await secondEventWith(() => new Response(blockAt(6))), 6);
  t.equal(await secondEventWith(refusal("pruned", 410)), "pruned", "the chain has gone on, and nobody has the events");
  t.equal(await secondEventWith(refusal("notFound", 404), ["depth", "block"]), "notFound");
  t.equal(await secondEventWith(refusal("notFound", 404)), 7, "the second node may only lack a history");
  t.equal(await secondEventWith(refusal("unauthorized", 401)), 7, "an unusable second node does not end it");
});

t.test("CL43: a stream does not wait in silence at a height that a current node refutes", async (t) => {
  const advance = mockClock(t);
  /** The first node reports `claimed` and dies. The second has block 6, and repeats any height that it is asked for, as nodes do. */
  async function endOf({ claimed, from = 5, headers = {} }) {
    const ended = new AbortController();
    let connections = 0;
    async function fetch(url: string) {
      if (url.startsWith(URLS[0]) && connections > 0) throw new Error("down");
      if (url.endsWith("/status")) return Response.json({}, { headers: { "sealstone-height": "6", ...headers } });
      if (++connections === 5) ended.abort();
      advance(15_000);
      return new Response(`id: ${claimed}\n\n`);
    }
    const sources = URLS.map((url) => ({ baseUrl: url.replace("//", "//user:password@"), heartbeatMs: 1_000 }));
    return (await Array.fromAsync(followEventsOf(sources, { from, fetch, signal: ended.signal })))[0]?.failure.type;
  }
  t.equal(await endOf({ claimed: 10 ** 9 }), "malformed");
  t.equal(await endOf({ claimed: 6 }), undefined);
  t.equal(await endOf({ claimed: 9, headers: { "sealstone-late": "1" } }), undefined, "a late node refutes nothing");
  t.equal(await endOf({ claimed: 99, from: 100 }), undefined, "the caller may wait for a later block");
});

t.test("OL12: a link for events ends when its node's height stands still, also with one address", async (t) => {
  const advance = mockClock(t);
  const [taken, ended] = [[], new AbortController()];
  async function* heights() {
    for (const height of [5, 5, 6, 6, 6, 6, 7]) {
      advance(5_000);
      taken.push(height);
      yield { type: "upTo", height };
    }
  }
  const openLink = async () => (taken.length === 0 ? { events: heights() } : ended.abort());
  await Array.fromAsync(followEventsOf([{ baseUrl: URLS[0], openLink }], { from: 5, signal: ended.signal }));
  t.strictSame(taken, [5, 5, 6, 6, 6]);
});

const orderOf = (id: number) => placeOrder({ subaccount: 1, market: BTC, id, side: "buy", price: 9_900, size: 100, mode: "postOnly" });

t.test("CL25: a queue that moves drops no order, and an outage drops no cancel", async (t) => {
  const advance = mockClock(t);
  const ages = createOrderAges(600_000);
  const checks = [orderOf(1), cancelOrder({ market: BTC, id: 1 })].map((each) => ages.enter([each]));
  const tooOld = () => checks.map((check) => check());
  for (let results = 0; results < 5; results++) {
    advance(300_000);
    ages.noteExecuted();
  }
  t.strictSame(tooOld(), [false, false]);
  advance(700_000);
  t.strictSame(tooOld(), [true, false]);
});

const SENDERS = {
  createClient({ fetch }) {
    const client = createNativeClient({
      url: URLS[0],
      account: testnetAccount(1),
      join: false,
      fetch,
      deadlineMs: 600_000,
      requestDeadlineMs: 600_000,
    });
    return { inFlight: 64, send: (order) => client.send([order], { sealed: false, ...FAST }).catch((error) => error) };
  },
  createTrader({ fetch, fixture }) {
    const rpc = createRpc({ baseUrl: URLS[0], deadlineMs: 600_000, fetch });
    const trader = createTrader({ rpc, chainId: fixture.ledger.chainId, account: testnetAccount(1), join: false, deadlineMs: 600_000 });
    return { inFlight: 112, send: (order) => trader.send([order], { isSealed: false }) };
  },
};

for (const [name, create] of Object.entries(SENDERS))
  t.test(`CL25: ${name} signs no order that has waited out a halt`, async (t) => {
    const advance = mockClock(t);
    const node = await openNode(t);
    // The nonces of earlier tests expire.
    advance(3_600_000);
    const { inFlight, send } = create(node);
    node.faults.held = [];
    const calls = Array.from({ length: 120 }, (_, at) => send(orderOf(at + 1)));
    while (node.faults.held.length < inFlight) await pause(10);
    advance(3_600_000);
    node.release({ executes: true });
    const results = await Promise.all(calls);
    t.equal(results.filter(({ type, reason }) => type === "notSent" && reason === "waitedTooLong").length, 120 - inFlight);
    t.equal((await send(orderOf(121))).type, "executed");
    const { bids } = await node.clientOf(1).read((rpc) => rpc.book({ market: BTC, depth: 1 }));
    t.equal(bids[0].orders, inFlight + 1);
  });
