/** What a caller is told while its nodes lag, lie or lose transactions. Each node is a real ledger and RPC in this process. A node that
 *  lags is a second one that has executed less. */

import t, { type Test } from "tap";
import { envelopeOf } from "../../client/follow.ts";
import {
  cancelAllOrders,
  createGateway,
  createRpc,
  createTrader,
  followEvents,
  margin,
  markets,
  testnetAccount,
} from "../../client/index.ts";
import { BTC } from "../../exchange/modules/margin/test/margin_fixture.ts";
import { FAST, openVenue } from "../../exchange/test/integrations/ccxt/local_venue.ts";
import { createNativeClient } from "../support/native_client.ts";

t.setTimeout(240_000);

const URLS = ["http://first.invalid", "http://second.invalid"];
const OPEN = { sealed: false, ...FAST };
const BID = { market: "BTC-PERP", size: "1", price: "98", id: 7, ...OPEN };
const CANCEL = { id: 7, subaccount: 1, ...FAST };
const CANCEL_ALL = [cancelAllOrders({ subaccount: 1 })];
const account = testnetAccount(1);

let aheadMs = 0;
const now = performance.now.bind(performance);
t.intercept(performance, "now", { value: () => now() + aheadMs });

async function openNode(t: Test) {
  const venue = openVenue(t, { revision: 2, version: 2 });
  await venue.clientOf(1).margin.deposit({ amount: "100000", ...FAST });
  return { ...venue, fetch: venue.configOf(1).options.client.fetch };
}

async function openPair(t: Test) {
  const [first, second] = [await openNode(t), await openNode(t)];
  return { first, second, fetch: (url, init) => (url.startsWith(URLS[0]) ? first : second).fetch(url, init) };
}

const botOf = (fetch, options = {}) =>
  createNativeClient({ url: URLS, account, fetch, ...options })
    .use(markets)
    .use(margin);
const bidsOf = async (bot, how?) => (await bot.read((rpc) => rpc.book({ market: BTC, depth: 1 }), how)).bids.length;
const down = () => Promise.reject(new Error("down"));

/** Lets `respond` answer the next `count` requests that match. */
function divert(node, { route, count, respond }): void {
  let left = count;
  node.faults.answer = (url, init) => (route.test(`${init.method} ${url}`) && left-- > 0 ? respond(url, init) : undefined);
}

t.test("CL15: behind a load balancer, no response from before the client's write counts", async (t) => {
  const { first, second } = await openPair(t);
  const bot = botOf(first.fetch, { url: URLS[0] });
  await bot.margin.buy(BID);
  divert(first, { route: /book/, count: 3, respond: second.fetch });
  t.equal(await bidsOf(bot), 1);
});

t.test("CL43: a read leaves a node that says it is late, and takes its response if no other node responds", async (t) => {
  const { first, second, fetch } = await openPair(t);
  await second.clientOf(1).margin.buy(BID);
  const bot = botOf(fetch);
  t.equal(await bidsOf(bot), 0, "no claim takes a client from a node that works");
  first.faults.progress = { isLate: true };
  t.equal(await bidsOf(bot), 1);
  t.equal(await bidsOf(botOf(fetch)), 1, "a new client");
  first.faults.progress = { isLate: true, height: 10 ** 9 };
  t.equal(await bidsOf(botOf(fetch)), 1, "a false height keeps nobody");
  second.faults.answer = down;
  t.equal(await bidsOf(botOf(fetch)), 0);
});

t.test("CL43: a client that only sends drafts with a current node", async (t) => {
  const { first, second, fetch } = await openPair(t);
  const bot = botOf(fetch);
  await bot.chain();
  Object.assign(first.faults, { progress: { isLate: true }, held: [] });
  for (let blocks = 0; blocks < 20; blocks++) second.fixture.run();
  const [{ height }, expiries] = [second.fixture.ledger, []];
  await bot.send(CANCEL_ALL, { ...OPEN, expiresAfter: 8, onSigned: ({ bytes }) => void expiries.push(envelopeOf(bytes).expiryHeight) });
  t.strictSame([expiries, first.faults.held], [[height + 8], []]);
});

t.test("CL43: a transaction goes on to the next node when its holder becomes late", async (t) => {
  const { first, fetch } = await openPair(t);
  const onSigned = () => void Object.assign(first.faults, { progress: { isLate: true }, held: [] });
  t.match(await botOf(fetch, { requestDeadlineMs: 600_000 }).send(CANCEL_ALL, { ...OPEN, onSigned }), { ok: true });
  t.equal(first.faults.held.length, 1);
});

t.test("CL43: a client leaves a node at which a transaction has timed out, and not because its caller gave up", async (t) => {
  const { first, second, fetch } = await openPair(t);
  await second.clientOf(1).margin.buy(BID);
  first.faults.held = [];
  for (const [name, bids] of [
    ["AbortError", 0],
    ["TimeoutError", 1],
  ]) {
    const [bot, ending] = [botOf(fetch, { requestDeadlineMs: 600_000 }), new AbortController()];
    const onSigned = () => ending.abort(new DOMException("", name));
    await t.rejects(bot.send(CANCEL_ALL, { ...OPEN, onSigned, signal: ending.signal }), { reason: "aborted" });
    first.fixture.run();
    t.equal(await bidsOf(bot), bids, name);
  }
});

t.test("CL43: after a rejection, a client does not wait for a second node that hangs", async (t) => {
  const { first, second, fetch } = await openPair(t);
  const [bot, hanging] = [botOf(fetch, { requestDeadlineMs: 20_000 }), Promise.withResolvers()];
  let hasTimedOut = false;
  second.faults.answer = (_, { signal }) => {
    signal.addEventListener("abort", () => {
      hasTimedOut = true;
      hanging.resolve();
    });
    return hanging.promise.then(down);
  };
  const respond = () => Response.json({ error: { code: "nonceConflict", canRetry: false } }, { status: 422 });
  divert(first, { route: /POST.*transactions/, count: 1, respond });
  await t.rejects(bot.send(CANCEL_ALL, OPEN), { mayHappenUntil: "never" });
  await bot.send(CANCEL_ALL, OPEN);
  t.equal(hasTimedOut, false);
  hanging.resolve();
});

t.test("CL43: a node that was down in an earlier outage is asked in the next one", async (t) => {
  const { first, second, fetch } = await openPair(t);
  await second.clientOf(1).margin.buy(BID);
  const bot = botOf(fetch);
  [first.faults.progress, second.faults.answer] = [{ isLate: true }, down];
  t.equal(await bidsOf(bot), 0);
  [first.faults.progress, second.faults.answer] = [undefined, undefined];
  first.fixture.run();
  await bidsOf(bot);
  aheadMs += 3_600_000;
  first.faults.progress = { isLate: true };
  t.equal(await bidsOf(bot), 1);
});

t.test("CL43: a gateway passes on the height of a current node, also to pages", async (t) => {
  const { first, second, fetch } = await openPair(t);
  first.faults.progress = { isLate: true, height: 1 };
  const { chainId, height } = second.fixture.ledger;
  const { headers } = await createGateway({ nodes: URLS, chainId, fetch }).fetch(new Request(`${URLS[0]}/v1/modules`));
  t.strictSame([headers.get("sealstone-height"), headers.get("sealstone-late")], [`${height}`, null]);
  t.match(headers.get("access-control-expose-headers"), /sealstone-height, sealstone-late/);
});

t.test("CL44: a cancel ends an order that its node did not list, and only the chain says that there is none", async (t) => {
  const { first, second } = await openPair(t);
  await first.clientOf(1).margin.buy(BID);
  const bot = botOf(first.fetch, { url: URLS[0] });
  divert(first, { route: /subaccounts/, count: 3, respond: second.fetch });
  t.match(await bot.markets.cancel(CANCEL), { ok: true });
  t.equal(await bidsOf(bot), 0);
  await t.rejects(bot.markets.cancel(CANCEL), { type: "executed", reason: "orderNotFound" });
  divert(first, { route: /subaccounts/, count: 9, respond: () => new Response("", { status: 404 }) });
  await t.rejects(bot.markets.cancel(CANCEL), { reason: "unanswered" }, "a proxy's 404 is no empty subaccount");
});

t.test("CL44: the retry of a cancel for a guessed market goes on to the order's own market", async (t) => {
  const { first, second } = await openPair(t);
  await first.clientOf(1).margin.buy(BID);
  const [bot, ending] = [botOf(first.fetch, { url: URLS[0] }), new AbortController()];
  divert(first, { route: /subaccounts/, count: 1, respond: second.fetch });
  const error = await bot.markets.cancel({ ...CANCEL, signal: ending.signal, onSigned: () => ending.abort() }).catch((thrown) => thrown);
  t.equal(error.type, "unfinished");
  t.equal(
    await error.retry().then(
      ({ ok }) => ok,
      ({ reason }) => reason,
    ),
    true,
  );
  t.equal(await bidsOf(bot), 0);
});

t.test("CL15: a false height delays no cancel, and reads only until a current node refutes it", async (t) => {
  const { first, second, fetch } = await openPair(t);
  await second.clientOf(1).margin.buy(BID);
  const bot = botOf(fetch);
  const lie = async (url, init) => Response.json({ ...(await (await first.fetch(url, init)).json()), height: 10 ** 9 });
  divert(first, { route: /GET.*transactions/, count: 1, respond: lie });
  t.match(await bot.send(CANCEL_ALL, OPEN), { height: 10 ** 9 });
  first.faults.answer = down;
  second.faults.progress = { isLate: true };
  t.match(await bot.markets.cancel(CANCEL), { ok: true });
  second.faults.answer = () => {
    aheadMs += 4_000;
  };
  await t.rejects(bidsOf(bot), { reason: "behind" }, "a late node refutes nothing");
  Object.assign(second.faults, { progress: undefined, answer: undefined });
  second.fixture.run();
  t.equal(await bidsOf(bot), 0);
});

t.test("CL45: a trader sends again what its node has lost", async (t) => {
  const node = await openNode(t);
  const rpc = createRpc({ baseUrl: URLS[0], deadlineMs: 60_000, fetch: node.fetch });
  let submissions = 0;
  const submit = async (bytes) => (submissions++ === 0 ? { ok: true } : rpc.submit(bytes));
  const trader = createTrader({ rpc: { ...rpc, submit }, chainId: node.fixture.ledger.chainId, account });
  t.match([await trader.send(CANCEL_ALL), submissions], [{ type: "executed" }, 2]);
});

t.test('CL45: a trader does not say "never" of what a busy gateway has passed on', async (t) => {
  const { first, second, fetch } = await openPair(t);
  const { chainId, height } = first.fixture.ledger;
  second.faults.answer = () => new Response("", { status: 429 });
  const gateway = createGateway({ nodes: URLS, chainId, fetch });
  const through = (url, init) => (init.method === "POST" ? gateway.fetch(new Request(url, init)) : fetch(url, init));
  const rpc = createRpc({ baseUrl: URLS[0], deadlineMs: 60_000, fetch: through });
  const { mayHappenUntil } = await createTrader({ rpc, chainId, account, deadlineMs: 1 }).send(CANCEL_ALL);
  t.strictSame([mayHappenUntil, first.fixture.ledger.height], [height + 300, height + 1]);
});

t.test('CL17: a rejection is not "never" if the question after it has sent the bytes again, without a reply', async (t) => {
  const node = await openNode(t);
  const replies = [
    () => new Response("", { status: 429 }),
    () => Response.json({ error: { code: "unknownSender", canRetry: false } }, { status: 422 }),
    (url, init) => node.fetch(url, init).then(down),
  ];
  divert(node, { route: /POST.*transactions/, count: replies.length, respond: (url, init) => replies.shift()(url, init) });
  const { height } = node.fixture.ledger;
  const told = await botOf(node.fetch, { url: URLS[0] })
    .send(CANCEL_ALL, OPEN)
    .catch((error) => error);
  t.strictSame([told.mayHappenUntil ?? told.type, node.fixture.ledger.height], ["executed", height + 1]);
});

t.test("CL17: an expired transaction is lost only if no node has its blocks", async (t) => {
  const { first, second, fetch } = await openPair(t);
  const signed = [];
  await botOf(fetch).send(CANCEL_ALL, { ...OPEN, expiresAfter: 2, onSigned: ({ bytes }) => void signed.push(bytes) });
  await second.clientOf(1).resume(signed[0], FAST);
  for (let blocks = 0; blocks < 3; blocks++) for (const { fixture } of [first, second]) fixture.run();
  second.skipBlocks();
  t.match(await botOf(fetch, { url: URLS.toReversed() }).resume(signed[0], FAST), { ok: true });
  first.skipBlocks();
  await t.rejects(botOf(fetch).resume(signed[0], FAST), { reason: "resultLost", mayHappenUntil: envelopeOf(signed[0]).expiryHeight });
});

t.test("CL13: a stream that has worked outlasts a proxy's 404 and its page, and ends on the node's refusal", async (t) => {
  const blockAt = (height: number) =>
    new Response(`event: block\ndata: ${JSON.stringify({ height, hash: "11".repeat(32), timeMs: 1, transactionCount: 0 })}\n\n`);
  const responses = [
    blockAt(5),
    new Response("", { status: 404 }),
    new Response("<p>", { headers: { "content-type": "text/html" } }),
    blockAt(6),
    Response.json({ error: { code: "pruned", canRetry: false } }, { status: 404 }),
  ];
  // A password rules out WebSockets.
  const events = followEvents({ baseUrl: "http://user:password@first.invalid", from: 5, fetch: async () => responses.shift() });
  t.strictSame(await Array.fromAsync(events, (event) => event.height ?? event.failure.code), [5, 6, "pruned"]);
});
