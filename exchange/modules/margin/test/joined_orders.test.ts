/** `joinOrders` with the methods that read before they sign, on a real validator whose responses reach the client one by one. */

import { setTimeout as pause } from "node:timers/promises";
import t from "tap";
import { createRpc, createTrader, placeOrder, testnetAccount } from "../../../../client/index.ts";
import { sealedEnvelopeCodec } from "../../../../types/sealing/envelope.ts";
import { FAST, serveVenue } from "./served_venue.ts";

t.setTimeout(240_000);

const SPOT = { market: "ETH/USD", size: "2", sealed: false, deposit: false, ...FAST };
const PERPETUAL = { market: "BTC-PERP", mode: "postOnly", ...FAST };

/** No two responses arrive in one turn of the event loop. */
function staggeredFetch(asked: string[]) {
  let last = Promise.resolve();
  return async (url, init) => {
    asked.push(String(url));
    const response = await fetch(url, init);
    last = last.then(() => pause(5));
    await last;
    return response;
  };
}

/** On a busy machine the price may be stale, which fails an order and still gives its receipt. */
const hashOf = (call) =>
  call.then(
    ({ receipt }) => receipt.hash,
    (error) => (error.reason === "marketClosed" ? error.receipt.hash : Promise.reject(error)),
  );

t.test("OL14: the orders and quotes of one turn share a signature, whenever their reads end", async (t) => {
  await using venue = await serveVenue();
  await venue.clientOf(0).margin.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
  await venue.clientOf(0).markets.open({ symbol: "ETH/USD", tick: "0.01", lot: "0.001", ...FAST });
  await venue.clientOf(1).margin.deposit({ amount: "5000", ...FAST });
  await venue.clientOf(1).markets.deposit({ amount: "5000", asset: "USD", ...FAST });
  await venue.setMark("50000.0");
  const asked: string[] = [];
  const { markets, margin } = venue.clientOf(1, { joinOrders: true, fetch: staggeredFetch(asked) });

  const mixed = [
    markets.buy({ ...SPOT, price: "9" }),
    markets.quote({ market: "ETH/USD", bid: { price: "8", size: "2" }, ...FAST }),
    margin.buy({ ...PERPETUAL, size: "0.01", price: "49000" }),
    margin.sell({ ...PERPETUAL, value: "600", price: "51000" }),
    margin.quote({ market: "BTC-PERP", bid: { price: "48900", size: "0.01" }, ...FAST }),
  ];
  const refused = t.rejects(markets.buy({ ...SPOT, market: "NO/USD", price: "9" }), { reason: "badInput" });
  const withDeposit = markets.sell({ ...SPOT, price: "99", deposit: true });
  const hashes = new Set(await Promise.all(mixed.map(hashOf)));
  t.equal(hashes.size, 1, "a call that fails or goes alone does not keep the others apart");
  t.notOk(hashes.has(await hashOf(withDeposit)));
  await refused;

  // By number, since the check of a symbol may read prices too.
  const { market } = await withDeposit;
  asked.length = 0;
  const slow = markets.buy({ ...SPOT, market, id: 7, size: "3", price: "9.1", deposit: true });
  const sameId = markets.buy({ ...SPOT, market, id: 7, price: "9.2", deposit: true }).catch((error) => error);
  t.match(await slow, { status: "open", remaining: "3.000" }, "the first call is executed first");
  t.match(await sameId, { reason: "orderExists", receipt: { hash: await hashOf(slow) } });
  t.equal(asked.filter((url) => /\/pretrade\b/.test(url)).length, 1);

  await t.test("CL66: encrypted orders share a ciphertext, and each has its own result", (t) => shareCiphertexts(t, venue, market));
  await t.test("CL69: a call with `join` stores, leaves and resumes alone", (t) => joinByCall(t, venue, market));
  await t.test("CL68: joined orders bring the gas for their account's size, and a lone one asks for none", (t) => addGas(t, venue));
});

async function shareCiphertexts(t, venue, market: number): Promise<void> {
  const { markets, margin } = venue.clientOf(1, { joinOrders: true });
  const order = { market, size: "2", price: "9" };
  const [first, failed, last] = await Promise.all([
    markets.buy({ ...order, id: 20 }),
    markets.buy({ ...order, id: 7 }).catch((error) => error),
    markets.buy({ ...order, id: 21, ...FAST }),
  ]);
  const { hash } = first.receipt;
  t.match(first, { status: "open", receipt: { proven: "result", results: ["ok"], status: { lane: "sealed", codeName: "ok" } } });
  t.match(failed, { reason: "orderExists", receipt: { hash, results: ["orderExists"] } });
  t.match(last, { status: "open", receipt: { hash, proven: "none" } }, "it does not wait for its neighbour's proof");
  t.match(await last.receipt.prove(), { proven: "result", results: ["ok"] });

  const bracket = { market: "BTC-PERP", size: "0.01", price: "49000", stopLoss: "45000", ...FAST };
  const hashes = await Promise.all([1, 2, 3, 4].map(() => hashOf(margin.buy(bracket))));
  t.equal(new Set(hashes).size, 1, "GW20: four stops of 64 gas fit beside their entries");

  const { chainId } = await venue.clientOf(1).chain();
  const rpc = createRpc({ baseUrl: venue.net.url, deadlineMs: 30_000 });
  const trader = createTrader({ rpc, chainId, account: testnetAccount(1), joinOrders: true });
  const sent = await Promise.all([7, 22].map((id) => trader.send([placeOrder({ market, side: "buy", price: 900, size: 2_000, id })])));
  const { height, index } = sent[0].status;
  t.match(sent, [
    { status: { lane: "sealed", operationCodeNames: ["orderExists"] } },
    { status: { height, index, codeName: "ok", operationCodeNames: ["ok"] } },
  ]);
}

async function addGas(t, venue): Promise<void> {
  const reported = [];
  async function asLargeAccount(url, init) {
    const response = await fetch(url, init);
    if (!url.includes("/pretrade?")) return response;
    const json = await response.json();
    reported.push(json.orderWork);
    return Response.json({ ...json, orderWork: 160 });
  }
  const client = venue.clientOf(1, { fetch: asLargeAccount });
  const { market } = await client.margin.contract("BTC-PERP");
  const terms = { subaccount: 1, market, side: "buy", price: 98_000, size: 1, mode: "immediateOrCancel" };
  const gasLimits = new Map();
  const onSigned = ({ hash, bytes }) => gasLimits.set(hash, sealedEnvelopeCodec.decode(bytes).value.gasLimit);
  const send = (id: number) =>
    hashOf(client.send([placeOrder({ ...terms, id })], { join: {}, onSigned, ...FAST }).then((receipt) => ({ receipt })));
  await send(100);
  t.strictSame(reported, []);
  gasLimits.clear();
  await Promise.all(Array.from({ length: 16 }, (_, at) => send(101 + at)));
  t.strictSame(reported, [10]);
  t.strictSame([...gasLimits.values()], [17], "16 orders of 20 gas have one gas slot");
}

async function joinByCall(t, venue, market: number): Promise<void> {
  const client = venue.clientOf(1);
  const stored = new Map();
  const send = (id: number, options = {}) =>
    client.send([placeOrder({ market, side: "buy", price: 900, size: 2_000, id })], {
      join: {},
      onSigned: (signed) => stored.set(id, signed),
      ...options,
    });
  const refuse = (message: string) => () => {
    throw new Error(message);
  };
  const leaving = new AbortController();
  const calls = [send(7), send(30), send(31, { join: { check: refuse("unwanted") } }), send(33, { signal: leaving.signal })].map((call) =>
    call.catch((error) => error),
  );
  leaving.abort();
  const [failed, placed, ...left] = await Promise.all(calls);
  t.match([failed, placed], [{ reason: "orderExists" }, { hash: failed.receipt.hash, results: ["ok"] }]);
  t.match(left, [{ message: "unwanted" }, { type: "notSent" }]);
  const open = await client.markets.orders();
  t.strictSame(
    open.flatMap(({ id }) => (id >= 30 && id < 40 ? id : [])),
    [30],
  );

  const resume = (id: number, part = stored.get(id).part) => venue.clientOf(1).resume(stored.get(id).bytes, { part });
  t.match(await resume(30), { hash: placed.hash, proven: "result", results: ["ok"] });
  await t.rejects(resume(7), { reason: "orderExists" });
  await t.rejects(resume(30, { first: 3, count: 1 }), { reason: "badInput" });

  const versions = [];
  const [unstored, beside] = await Promise.allSettled([
    send(35, { onSigned: () => pause(1).then(refuse("disk full")) }),
    send(34, { onSigned: (signed) => versions.push(signed) }),
  ]);
  t.match([unstored, beside], [{ reason: { message: "disk full" } }, { value: { results: ["ok"], hash: versions[1].hash } }]);
  t.strictSame(versions[1].part, versions[0].part);
  t.equal(sealedEnvelopeCodec.decode(versions[0].bytes).value.nonce, beside.value.nonce, "the version with both calls cannot run too");
  const none = await Promise.allSettled([37, 38].map((id) => send(id, { onSigned: refuse(`no ${id}`) })));
  t.match(none, [{ reason: { message: "no 37" } }, { reason: { message: "no 38" } }]);
  const join = { group: {} };
  const grouped = await Promise.allSettled([send(32, { join }), send(39, { join, onSigned: refuse("no stop") }), send(40)]);
  t.match(grouped, [{ reason: { message: "no stop" } }, { reason: { message: "no stop" } }, { value: { results: ["ok"] } }]);
  const ids = (await client.markets.orders()).map(({ id }) => id);
  t.strictSame(
    ids.filter((id) => id > 30 && id < 40),
    [34],
    "a call whose onSigned throws is not sent, nor is its group, and its neighbour is",
  );

  const late = new AbortController();
  const [aborted, neighbour] = await Promise.all([
    send(7, { signal: late.signal, onSigned: () => late.abort() }).catch((error) => error),
    send(36),
  ]);
  t.equal(aborted.transaction.hash, neighbour.hash, "after onSigned, an abort leaves the one transaction");
  await t.rejects(venue.clientOf(1).resume(aborted.transaction), { reason: "orderExists" });
  t.match(await venue.clientOf(1).resume(stored.get(36)), { results: ["ok"] }, "a transaction carries its part");
}
