/** Counted nonces and awaited proofs, against a real validator whose heartbeat is too long to help. */

import t from "tap";
import { createClient, createRpc, createTrader, type Fetch, placeOrder, submitAndFollow } from "../../../../client/index.ts";
import { accountFromSeed } from "../../../../client/keys.ts";
import { loadSodiumSealer } from "../../../../client/runtime_sealer.ts";
import { nobleSealing, sealTransaction } from "../../../../client/seal.ts";
import { createSender } from "../../../../client/sender.ts";
import { DEFAULT_PARAMETERS } from "../../../../node/config/genesis_file.ts";
import { jsonOf, until } from "../../../../test/support/local_nodes.ts";
import { startShopChain } from "../../../../test/support/shop_chain.ts";
import { createDevAccounts } from "../../../../testnet/network/dev_chain.ts";
import { FEE_ASSET } from "../../../../testnet/network/parameters.ts";
import { sealedEnvelopeCodec } from "../../../../types/sealing/envelope.ts";
import { admitAsset, deposit, openMarket, openSubaccount } from "../../../client/market_operations.ts";
import { markets } from "../../../client/markets/index.ts";

t.setTimeout(240_000);

// An idle node requests a header by itself, which would hide a read that requests none. So only the test of that rule fires its timer.
let fireIdleTimer: () => void;
const realSetTimeout = globalThis.setTimeout;
globalThis.setTimeout = (run, ...rest) => {
  if (run.name !== "noteQuiet") return realSetTimeout(run, ...rest);
  fireIdleTimer = run;
};
t.teardown(() => Object.assign(globalThis, { setTimeout: realSetTimeout }));

const parameters = { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 600_000, sealingSuite: nobleSealing().suite };
const chain = { plan: undefined, receipts: true, devName: "orders", extraAssets: { count: 2, owners: 2 }, parameters };
const { chainId, accounts, node } = await startShopChain(t, chain);
const [alice, bob] = accounts;
const rpc = createRpc({ baseUrl: node.rpcUrl, deadlineMs: 60_000 });
const FOLLOW = { deadlineMs: 60_000, pauseMsMin: 10, pauseMsMax: 100 };
const OPEN = { isSealed: false };
const RAN = { type: "executed", status: { code: 0 } };
const traderOf = (account, own = rpc) => createTrader({ rpc: { ...own }, chainId, account, deadlineMs: 60_000 });
let lastId = 0;
const order = (side: "buy" | "sell") => [placeOrder({ market: 1, side, price: 100_000, size: 200, id: ++lastId })];

t.test("a market opens, and both accounts deposit", async (t) => {
  const venue = accountFromSeed(createDevAccounts()[0].seed);
  const listing = [1, 2].map((asset) => admitAsset({ asset, grainDigits: 0, unit: 1e6 }));
  t.match(await traderOf(venue).send([...listing, openMarket({ market: 1, base: 2, quote: 1, lot: 1_000, tickValue: 1 })]), RAN);
  for (const account of accounts)
    t.match(await traderOf(account).send([openSubaccount(), ...[1, 2].map((asset) => deposit({ asset, grains: 1e13 }))]), RAN);
  // Without heartbeats, only transactions take the chain to the height at which its sealing key begins.
  await until("there is a sealing key", async () => {
    await traderOf(bob).send([deposit({ asset: 1, grains: 1 })]);
    return (await rpc.sealing()).value?.type === "live";
  });
});

t.test("CL28 CL31 CL32: buy: is sealed and proven without a heartbeat, has its fill, and then the chain rests", async (t) => {
  t.match(await traderOf(bob).send(order("sell"), OPEN), RAN);
  const asked: string[] = [];
  const counting: Fetch = (url, init) => {
    asked.push(new URL(url).pathname);
    return fetch(url, init);
  };
  const client = createClient({
    url: node.rpcUrl,
    chainId,
    account: alice,
    fetch: counting,
    deadlineMs: 60_000,
    requestDeadlineMs: 60_000,
  });
  const bought = await client.use(markets).markets.buy({ market: 1, size: "0.2", price: "100" });
  t.match(bought, { status: "filled", receipt: { proven: "result", status: { lane: "sealed" } } });
  t.equal(asked.filter((path) => path.includes("/orders/")).length, 0, "the fill came with the proof");
  const { height, hash } = bought.receipt;
  for (let count = 0; count < 10; count++) t.ok((await rpc.receiptProof(hash, { waitMs: 50 })).ok);
  t.equal((await jsonOf(node, "status")).executedHeight, height + 1);
});

t.test("CL32: a read without a wait asks for the header too", async (t) => {
  const sender = createSender({ rpc: { ...rpc }, chainId, account: bob, deadlineMs: 60_000 });
  const transaction = await sender.prepare([deposit({ asset: 1, grains: 1 })], { isSealed: true });
  const { status } = await sender.follow(transaction, { via: rpc });
  await until("there is a proof", async () => (await rpc.receiptProof(transaction.hash)).ok);
  t.equal((await jsonOf(node, "status")).executedHeight, status.height + 1);
});

t.test("CL32: on an idle chain, a program's first proven read has another program's unproven sealed transaction", async (t) => {
  const sender = createSender({ rpc: { ...rpc }, chainId, account: bob, deadlineMs: 60_000 });
  const transaction = await sender.prepare([deposit({ asset: 1, grains: 1 })], { isSealed: true });
  const { status } = await sender.follow(transaction, { via: rpc });
  t.equal((await jsonOf(node, "status")).executedHeight, status.height);
  fireIdleTimer();
  await until("a header follows without any read of a proof", async () => (await jsonOf(node, "status")).executedHeight > status.height);
  t.ok((await createRpc({ baseUrl: node.rpcUrl, deadlineMs: 60_000 }).receiptProof(transaction.hash)).ok);
});

t.test("CL28: buy: has the same outcome from a node that sends no status with the proof", async (t) => {
  const asked: string[] = [];
  const earlier: Fetch = (url, init) => {
    asked.push(new URL(url).pathname);
    return fetch(url.replace(/(\/proof\?.*)&order=\d+/, "$1"), init);
  };
  const outcomes = [];
  for (const own of [undefined, earlier]) {
    await traderOf(bob).send(order("sell"), OPEN);
    const client = createClient({ url: node.rpcUrl, chainId, account: alice, fetch: own, deadlineMs: 60_000, requestDeadlineMs: 60_000 });
    const { status, filled, remaining, averagePrice, fee } = await client
      .use(markets)
      .markets.buy({ market: 1, size: "0.2", price: "100" });
    outcomes.push({ status, filled, remaining, averagePrice, fee });
  }
  t.match(outcomes[0], { status: "filled", filled: "0.200" });
  t.strictSame(outcomes[1], outcomes[0]);
  t.equal(asked.filter((path) => path.includes("/orders/")).length, 1);
});

/** As another program would: this one does not learn of the nonce. It is sealed, so that its proof needs no heartbeat. */
async function useNextNonce(account = alice): Promise<void> {
  const { nonces } = await jsonOf(node, `accounts/${account.id}?asset=${FEE_ASSET}`);
  await useNonce(account, (nonces.used.at(-1) ?? nonces.base - 1) + 1);
}

async function useNonce(account, nonce: number): Promise<void> {
  const { key } = (await rpc.sealing()).value.proof;
  const unnoted = { ...account, id: "00".repeat(32), signingKey: account.id };
  const terms = { account: unnoted, chainId, key, nonce, expiryHeight: 900, gasLimit: 3, fee: 10_000, operations: order("buy") };
  const { transaction } = sealTransaction(terms);
  t.match(await submitAndFollow(rpc, transaction, FOLLOW), RAN);
}

t.test("CL26: an order whose counted nonce another program has used runs once, with the next nonce", async (t) => {
  const trader = traderOf(alice);
  const client = createClient({ url: node.rpcUrl, chainId, account: alice, deadlineMs: 60_000, requestDeadlineMs: 60_000 });
  const openOrders = async () => (await rpc.subaccount({ owner: alice.id, number: 0 })).value.orders.length;
  await trader.send(order("buy"), OPEN);
  const before = await openOrders();
  await useNextNonce();
  t.match(await trader.send(order("buy"), OPEN), { ...RAN, transaction: { hash: String } });
  const onSigned = t.captureFn(() => undefined);
  await client.send(order("buy"), { sealed: false, prove: false });
  await useNextNonce();
  t.match(await client.send(order("buy"), { sealed: false, prove: false, onSigned }), { results: ["ok"] });
  t.strictSame([onSigned.calls.length, await openOrders()], [2, before + 5]);
});

t.test("CL26, CL49: a sealed order is not signed again, although its nonce is proven to be taken", async (t) => {
  const sender = createSender({ rpc: { ...rpc }, chainId, account: bob, deadlineMs: 60_000 });
  const first = await sender.prepare(order("buy"), { isSealed: true });
  const ran = await sender.follow(first, { via: rpc });
  const draft = await sender.draft(order("buy"), { isSealed: true });
  const { nonce } = sealedEnvelopeCodec.decode((await draft.sign()).bytes).value;
  await useNonce(bob, nonce);
  t.notOk(await draft.settle({ ...ran, status: { ...ran.status, code: 1, codeName: "nonceReplayed" } }));
  t.notOk(await draft.settle({ type: "dropped", refusal: { code: "nonceReplayed" } }));
});

t.test("CL50: a sealed order runs although another program has taken the next nonce", async (t) => {
  const trader = traderOf(bob);
  t.match(await trader.send([deposit({ asset: 1, grains: 1 })]), RAN);
  t.match(await trader.send(order("buy")), RAN);
  await useNextNonce(bob);
  t.match(await trader.send(order("buy")), RAN);
});

t.test("CL26: a node that runs an order and says that its nonce was used gets no second one", async (t) => {
  let count = 0;
  async function submit(bytes: Uint8Array) {
    const answer = await rpc.submit(bytes);
    const failure = { type: "refused", httpStatus: 422, code: "nonceReplayed", canRetry: false, message: ".", advice: "." };
    return ++count === 1 ? answer : { ok: false, failure };
  }
  const trader = traderOf(alice, { ...rpc, submit });
  t.match(await trader.send(order("buy"), OPEN), RAN);
  t.match(await trader.send(order("buy"), OPEN), { type: "failed", failure: { code: "nonceReplayed" } });
  t.equal(count, 2);
});

t.test("CL29: libsodium seals to the same bytes as @noble/curves", async (t) => {
  const { key } = (await rpc.sealing()).value.proof;
  const terms = { account: bob, chainId, key, nonce: 1e6, expiryHeight: 9, gasLimit: 3, fee: 1, operations: order("buy") };
  const sealed = (suite) => sealTransaction({ ...terms, suite, randomness: new Uint8Array(64).fill(7) }).transaction.bytes;
  t.strictSame(sealed(await loadSodiumSealer()), sealed(nobleSealing()));
});
