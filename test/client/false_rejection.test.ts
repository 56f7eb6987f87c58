/** CL17: a node that rejects a payment keeps its bytes, and can submit them. The validator is real, and the client's `fetch` lies. */

import t from "tap";
import { accountFromSeed, generateSeed } from "../../client/index.ts";
import { createNativeClient } from "../support/native_client.ts";
import { startShopChain } from "../support/shop_chain.ts";

t.setTimeout(240_000);

const { chainId, accounts, node } = await startShopChain(t);
const [alice] = accounts;
const PATIENT = { url: node.rpcUrl, chainId, account: alice, deadlineMs: 120_000, requestDeadlineMs: 60_000 };
const honest = createNativeClient(PATIENT);
const unitsOf = async (account: string) => (await honest.balance({ account })).units;

/** Makes a payment whose bytes the node rejects, however often it gets them. Other transactions pass. */
async function payRejected({ client = {}, payment = {}, hasHistory = true, count = 1 } = {}) {
  let kept: Buffer | undefined;
  const lying = async (address, init) => {
    if (address.endsWith("/batch") || (!hasHistory && address.includes("/history")))
      return Response.json({ error: { code: "notServed" } }, { status: 404 });
    if (!address.endsWith("/v1/transactions")) return fetch(address, init);
    kept ??= Buffer.from(init.body);
    if (!kept.equals(init.body)) return fetch(address, init);
    return Response.json({ error: { code: "badSignature", canRetry: false } }, { status: 422 });
  };
  const to = accountFromSeed(generateSeed()).id;
  const payer = createNativeClient({ ...PATIENT, fetch: lying, ...client });
  const pay = () => payer.pay({ to, open: true, amount: 1n, ...payment }).catch((thrown) => thrown);
  const errors = await Promise.all(Array.from({ length: count }, pay));
  return { error: errors[0], errors, to, payer };
}

/** A wallet that signs only once. */
function decliningWallet() {
  let left = 1;
  return { id: alice.id, sign: async (message) => (left-- > 0 ? alice.sign(message) : Promise.reject(new Error("declined"))) };
}

t.test("CL17: a rejection is thrown with its reason, and retry() finds the payment that the node has submitted anyway", async (t) => {
  const { error, to } = await payRejected();
  t.match(error, { reason: "badSignature", isRejected: true, mayHappenUntil: Number, message: /was rejected.*call retry\(\)/ });
  await honest.resume(error.transaction.bytes);
  t.match(await error.retry(), { hash: error.transaction.hash, proven: "result" });
  t.equal(await unitsOf(to), 1n);
});

t.test('CL17: retry() says "never" once an empty transaction has the nonce, also at a node without history', async (t) => {
  const { error } = await payRejected({ hasHistory: false, payment: { sealed: false } });
  await t.rejects(error.retry(), { reason: "badSignature", mayHappenUntil: "never" });
  t.match(await node.rpc.submit(error.transaction.bytes), { ok: false, failure: { code: /^nonce/ } });
});

t.test('CL17: joined calls share one empty transaction, and each gets "never", also later', async (t) => {
  let signatures = 0;
  const account = { id: alice.id, sign: (message) => ++signatures && alice.sign(message) };
  const { errors } = await payRejected({ hasHistory: false, client: { account }, count: 5 });
  const retry = (error, options) => error.retry(options).catch(({ mayHappenUntil }) => mayHappenUntil);
  const impatient = retry(errors[0], { signal: AbortSignal.timeout(30) });
  t.same(await Promise.all(errors.slice(1, 4).map((error) => retry(error))), ["never", "never", "never"]);
  await impatient;
  t.same([await retry(errors[4]), await retry(errors[0]), signatures], ["never", "never", 2]);
});

t.test('CL17: retry() says "never" if a later payment has the nonce', async (t) => {
  const { error, to } = await payRejected({ client: { account: decliningWallet() } });
  await honest.pay({ to, open: true, amount: 5n });
  await t.rejects(error.retry(), { reason: "badSignature", mayHappenUntil: "never" });
  t.equal(await unitsOf(to), 5n);
});

t.test("CL17: without a proof the payment stays open, and ends as resultLost after its expiry", async (t) => {
  const client = () => ({ account: decliningWallet() });
  const { error: open } = await payRejected({ hasHistory: false, client: client() });
  await t.rejects(open.retry(), { reason: "badSignature", mayHappenUntil: open.mayHappenUntil });
  const { error } = await payRejected({ hasHistory: false, client: client(), payment: { sealed: false, expiresAfter: 1 } });
  await honest.barrier();
  await honest.barrier();
  await t.rejects(error.retry(), { reason: "resultLost", mayHappenUntil: error.mayHappenUntil });
});

t.test("CL17: a caller that trusts its node, or asks for no proof, gets the node's word", async (t) => {
  for (const given of [{ client: { chainId: undefined } }, { payment: { prove: false } }])
    t.match((await payRejected(given)).error, { reason: "badSignature", isRejected: true, mayHappenUntil: "never" });
});
