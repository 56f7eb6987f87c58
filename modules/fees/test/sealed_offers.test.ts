/** What the SDK seals through a node that lies about fees or refuses falsely, against one real validator. */

import t from "tap";
import { envelopeOf } from "../../../client/follow.ts";
import { cancelOrder, createClient, createLightClient, createRpc, createTrader, placeOrder } from "../../../client/index.ts";
import { createFloorCache } from "../../../client/sealing_terms.ts";
import { createSender } from "../../../client/sender.ts";
import { hashTransaction } from "../../../crypto/hashes.ts";
import { libraryErrorOf } from "../../../exchange/integrations/ccxt/errors.ts";
import { failureOfTrade } from "../../../exchange/modules/markets/commands/raw_text.ts";
import { until } from "../../../test/support/local_nodes.ts";
import { startShopChain } from "../../../test/support/shop_chain.ts";
import { FEE_ASSET } from "../../../testnet/network/parameters.ts";
import { sealedEnvelopeCodec } from "../../../types/sealing/envelope.ts";
import { planned } from "./fee_fixture.ts";

t.setTimeout(240_000);

const planOf = (floors) => ({ name: "genesis", sequence: 0, height: 0, modules: [planned(floors)] });
const { chainId, accounts, node } = await startShopChain(t, { plan: planOf({ sealedFloor: 2 }) });
const [alice, bob] = accounts;
const FLOORS = { transaction: 10, gas: 3, sealed: 2, blob: 0 };
const ZERO = { transaction: 0, gas: 0, sealed: 0, blob: 0 };
const PATIENT = { chainId, account: alice, deadlineMs: 120_000 };
const PAYMENT = { to: bob.id, amount: 1n };
const ORDER = [placeOrder({ market: 1, side: "buy", price: 1, size: 1, id: 1 })];
const rpc = createRpc({ baseUrl: node.rpcUrl, deadlineMs: 60_000 });
await until("there is a sealing key", async () => (await rpc.sealing()).value?.type === "live");

/** `respond` may give a response in place of the node's. */
function behind(respond) {
  const envelopes = new Map();
  async function lying(url, init) {
    const envelope = init.body instanceof Uint8Array ? sealedEnvelopeCodec.decode(init.body) : undefined;
    if (envelope?.ok) envelopes.set(envelope.value.sealedHash, envelope.value);
    return (await respond(url, init)) ?? fetch(url, init);
  }
  const client = createClient({ ...PATIENT, url: node.rpcUrl, requestDeadlineMs: 60_000, fetch: lying });
  const trader = createTrader({ ...PATIENT, rpc: createRpc({ baseUrl: node.rpcUrl, deadlineMs: 60_000, fetch: lying }) });
  return { client, trader, sent: (field) => [...envelopes.values()].map((each) => each[field]) };
}

const refusing = (code) => (_, init) =>
  init.method === "POST" ? Response.json({ error: { code, canRetry: false } }, { status: 422 }) : undefined;

t.test("FE19: a node that quotes prices of 0 gets one envelope, which covers the floors and runs", async (t) => {
  const { client, sent } = behind(async (url, init) => {
    if (!url.includes("/v1/fees")) return undefined;
    return Response.json({ ...(await (await fetch(url, init)).json()), floors: ZERO, prices: ZERO, advised: ZERO, advisedSealed: ZERO });
  });
  t.match(await client.pay(PAYMENT), { proven: "result" });
  await t.rejects(client.pay({ ...PAYMENT, fee: 20n }), { type: "notSent", reason: "feeTooLow", mayBePublic: false });
  t.same(sent("fee"), [21]);
});

t.test("FE16: a node that advises or quotes far more than it can prove gets a few times the floors, or nothing", async (t) => {
  const high = { transaction: 5_000, gas: 1_500, sealed: 1_000, blob: 0 };
  const quoting = (lie) =>
    behind(async (url, init) =>
      url.includes("/v1/fees") ? Response.json({ ...(await (await fetch(url, init)).json()), ...lie }) : undefined,
    );
  const advising = quoting({ advised: high, advisedSealed: high });
  t.match(await advising.client.pay(PAYMENT), { ok: true });
  t.same(advising.sent("fee"), [4 * 21]);
  await t.rejects(quoting({ prices: high }).client.pay(PAYMENT), { type: "notSent", reason: "feeAboveCap" });
});

t.test("FE16: prices that pass the cap after the client has read them give the same reason as those that it has seen", async (t) => {
  const high = { transaction: 5_000, gas: 1_500, sealed: 1_000, blob: 0 };
  let hasRisen = false;
  async function rising(url, init) {
    hasRisen ||= init.method === "POST";
    if (!hasRisen || !url.includes("/v1/fees")) return refusing("feeTooLow")(url, init);
    return Response.json({ ...(await (await fetch(url, init)).json()), isDynamic: true, prices: high });
  }
  const connect = () => behind(rising).client;
  const payment = { ...PAYMENT, sealed: false, prove: false, feeCap: 100n };
  await t.rejects(connect().pay(payment), { type: "unfinished", reason: "feeAboveCap", mayHappenUntil: "never" });
  hasRisen = false;
  const inDoubt = { reason: "feeTooLow", mayHappenUntil: Number, advice: /above your cap/ };
  await t.rejects(connect().pay({ ...payment, prove: true }), inDoubt, "CL17: the node may have kept it, so it does not count as unsent");
});

t.test("FE19: floors below those of genesis count only with a proof, and others cause no request", async (t) => {
  const { genesis } = (await rpc.genesis()).value;
  const quote = (await rpc.fees()).value;
  const light = createLightClient({ rpc, chainId, ageMsMax: 600_000 });
  const beforePlan = { ...genesis, plan: planOf({ transactionFloor: 500 }) };
  await until("the floors are proven", async () => (await createFloorCache(rpc, light)(beforePlan, quote)).transaction < 500);
  t.same(await createFloorCache(rpc, light)(beforePlan, { ...quote, prices: ZERO }), FLOORS);
  const misleading = { call: (route, input) => rpc.call(route, { ...input, dimension: "blob" }) };
  t.match(await createFloorCache(misleading, light)(beforePlan, quote), { transaction: 500 });
  t.same(await createFloorCache({ call: () => t.fail("no request") }, light)(genesis, quote), FLOORS);
});

t.test("CL49: after any refusal there is no second envelope, and each front end says that the first may be public", async (t) => {
  const library = { OperationRejected: RangeError };
  for (const code of ["feeTooLow", "nonceReplayed", "expired"]) {
    const { client, trader, sent } = behind(refusing(code));
    const error = await client.pay(PAYMENT).catch((each) => each);
    t.match(error, { reason: code, isRejected: true, mayBePublic: true, message: /may be public/, advice: /may be public/ });
    t.type(libraryErrorOf(library, error), library.OperationRejected, "CCXT's bots do not repeat this class");
    const result = await trader.send(ORDER);
    t.match(result, { type: "failed", mayBePublic: true });
    t.match(failureOfTrade(result, node.rpcUrl).message, /may be public/);
    t.equal(sent("nonce").length, 2, code);
  }
  const open = await behind(refusing("expired"))
    .client.pay({ ...PAYMENT, sealed: false })
    .catch((each) => each);
  t.same([open.mayBePublic, /public/.test(open.message)], [false, false]);
});

/** A node that accepts the first transaction, loses it, and refuses all repetitions as too low. `respond` gets all other requests. */
function dropping(respond = () => undefined) {
  const hashes = [];
  const { client } = behind((url, init) => {
    if (init.method !== "POST") return respond(url, hashes);
    const hash = hashTransaction(init.body);
    if (hashes.includes(hash)) return refusing("feeTooLow")(url, init);
    return hashes.push(hash) === 1 ? Response.json({ hash, status: "accepted" }, { status: 202 }) : undefined;
  });
  return { hashes, pay: (more) => client.pay({ ...PAYMENT, sealed: false, prove: false, ...more }).catch((error) => error) };
}

t.test("FE17, CL69: joined calls are raised although one has a signal, but not if one stores the bytes", async (t) => {
  const { pay, hashes } = dropping();
  const receipts = await Promise.all([pay({ signal: new AbortController().signal }), pay()]);
  for (const receipt of receipts) t.match(receipt, { ok: true, hash: hashes[1] });
  const stored = dropping();
  const errors = await Promise.all([stored.pay({ join: {}, onSigned() {} }), stored.pay()]);
  t.match([errors, stored.hashes.length], [[{ reason: "feeTooLow" }, { reason: "feeTooLow" }], 1]);
});

t.test("CL69: a call that has left never takes the result of the raised version, even if a node has confused the two", async (t) => {
  const stopping = new AbortController();
  let isConfused = true;
  const { pay } = dropping(async (url, [first, raised]) => {
    if (first !== undefined) stopping.abort();
    if (!isConfused || raised === undefined) return undefined;
    if (url.includes(raised)) return Response.json({ hash: raised, status: "unknown" });
    return url.includes(first) ? Response.json({ ...(await (await fetch(url.replace(first, raised))).json()), hash: first }) : undefined;
  });
  const [left, stayed] = await Promise.all([pay({ signal: stopping.signal }), pay()]);
  t.match([left, stayed], [{ reason: "aborted" }, { ok: true }]);
  isConfused = false;
  await t.rejects(left.retry({ prove: false }), { type: "unfinished" });
});

t.test("CL17, CL50: an order that its caller repeats after a refusal has the nonce of the first", async (t) => {
  const { trader } = behind(refusing("wrongSealingKey"));
  t.match(await behind(() => undefined).client.pay(PAYMENT), { ok: true });
  const nonces = new Set();
  for (let count = 0; count < 4; count++) nonces.add(envelopeOf((await trader.send(ORDER)).transaction.bytes).nonce);
  t.equal(nonces.size, 1);
});

t.test("CL50: a sealed cancel skips nonces like an order, also after an order that was resumed", async (t) => {
  const client = createClient({ ...PATIENT, account: bob, url: node.rpcUrl });
  const sender = createSender({ ...PATIENT, account: bob, rpc });
  const order = await sender.prepare(ORDER, { isSealed: true });
  await t.rejects(client.resume(order, { prove: false }), { type: "executed" });
  const cancel = await sender.prepare([cancelOrder({ market: 1, id: 1 })], { isSealed: true });
  t.ok(envelopeOf(cancel.bytes).nonce > envelopeOf(order.bytes).nonce + 1);
});

t.test("CL50: 64 orders that wait in a node's pool stay within the window, however often the account is read", async (t) => {
  const waiting = [];
  async function withWaiting(url, init) {
    if (!url.includes("/v1/accounts/")) return fetch(url, init);
    const json = await (await fetch(url, init)).json();
    return Response.json({ ...json, nonces: { ...json.nonces, used: [...json.nonces.used, ...waiting] } });
  }
  const pooling = createRpc({ baseUrl: node.rpcUrl, deadlineMs: 60_000, fetch: withWaiting });
  const sender = createSender({ ...PATIENT, rpc: pooling });
  while (waiting.length < 64) {
    waiting.push(envelopeOf((await sender.prepare(ORDER, { isSealed: true })).bytes).nonce);
    t.ok((await pooling.account({ account: alice.id, asset: FEE_ASSET }, { nonces: 0 })).value.nonces);
  }
  t.ok(waiting[63] - waiting[0] < 64 + 16, `they span ${waiting[63] - waiting[0] + 1} nonces`);
});
