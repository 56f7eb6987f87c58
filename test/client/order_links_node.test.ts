/** Order links to a real validator in this process: its admission control, its full blocks, and the dashboard's way onto a link. */

import { setImmediate } from "node:timers/promises";
import t from "tap";
import { cancelOrder, createClient, createRpc, gasSlot, placeOrder, transfer } from "../../client/index.ts";
import { accountFromSeed } from "../../client/keys.ts";
import { createLightClient } from "../../client/light_client.ts";
import { linkOffers } from "../../client/links/offer.ts";
import { LINK_TIMES } from "../../client/links/order_link.ts";
import { sealTransaction } from "../../client/seal.ts";
import { createSender } from "../../client/sender.ts";
import { OWN_RUNTIME } from "../../command/runtimes.ts";
import { hedgeOf } from "../../crypto/sealing/hedge.ts";
import { perform } from "../../exchange/modules/margin/panel/signing.ts";
import { FEE_ASSET } from "../../testnet/network/parameters.ts";
import { asciiBytes, concatBytes, fromHex, toHex } from "../../types/bytes.ts";
import { sealedEnvelopeCodec } from "../../types/sealing/envelope.ts";
import { signedTransactionCodec } from "../../types/transactions/transaction.ts";
import { openLink } from "../support/link_client.ts";
import { until } from "../support/local_nodes.ts";
import { startShopChain } from "../support/shop_chain.ts";

t.setTimeout(240_000);

const { chainId, seeds, node } = await startShopChain(t, { revision: 1, accounts: 3 });
const [payee, ...payers] = seeds.map(accountFromSeed);
const rpc = createRpc({ baseUrl: node.rpcUrl, deadlineMs: 120_000 });
const PATIENT = { chainId, deadlineMs: 120_000 };
const PAY = transfer({ to: payee.id, asset: FEE_ASSET, amount: 1n });
const paid = async () => (await rpc.account({ account: payee.id, asset: FEE_ASSET }, { nonces: 0 })).value.available;
await until("it seals", async () => (await rpc.sealing()).value?.type === "live");

async function counted(outcome: string): Promise<number> {
  const metrics = await (await fetch(`${node.rpcUrl}/metrics`)).text();
  return Number(new RegExp(`order_link_transactions_total{outcome="${outcome}"} (\\d+)`).exec(metrics)?.[1]);
}

t.test("OL9: an action of the dashboard takes the link", async (t) => {
  const act = { type: "trade", groups: [[{ type: "cancel", order: { market: 1, id: 1 } }]] };
  const task = { key: { type: "seed", seed: toHex(seeds[1]) }, subaccount: 0, act };
  // On a busy machine the link may open too late for the first one.
  for (let attempt = 0; attempt < 5 && (await counted("executed")) === 0; attempt++)
    await perform(task, { urls: [node.rpcUrl], chainId, checkpoint: "genesis" });
  t.ok((await counted("executed")) > 0);
});

t.test("C5: with a generator that gives only zeros, the trading page encrypts with a secret of its unreadable key", async (t) => {
  const pkcs8 = concatBytes([fromHex("302e020100300506032b657004220420"), seeds[1]]);
  const [{ id, sign }] = payers;
  const key = { type: "agent", id, owner: id, key: await crypto.subtle.importKey("pkcs8", pkcs8, "Ed25519", false, ["sign"]) };
  const generate = crypto.getRandomValues.bind(crypto);
  t.capture(crypto, "getRandomValues", (bytes) => (bytes.length === 64 ? bytes : generate(bytes)));
  const order = { market: 1, id: 1, side: "buy", price: 100, size: 5 };
  const act = { type: "trade", groups: [[{ type: "place", order }]] };
  await perform({ key, subaccount: 0, act }, { urls: [node.rpcUrl], chainId, checkpoint: "genesis" });

  let sent: Uint8Array;
  await until("the history has it", async () => {
    const [newest] = (await rpc.history({ account: id, count: 1 })).value.transactions;
    sent = newest && (await rpc.transactionBytes(newest.hash)).value;
    return sent !== undefined && sealedEnvelopeCodec.decode(sent).ok;
  });
  const { nonce, gasLimit, fee, expiryHeight } = sealedEnvelopeCodec.decode(sent).value;
  const sealingKey = await createLightClient({ rpc, chainId }).sealingKey((await rpc.sealing()).value.proof);
  const terms = { chainId, key: sealingKey.value, nonce, gasLimit, fee, expiryHeight, operations: [placeOrder(order)] };
  const bytesWith = (hedge) => toHex(sealTransaction({ ...terms, account: { id, sign, hedge } }).transaction.bytes);
  t.not(toHex(sent), bytesWith(undefined), "nobody can confirm a guess of the content");
  t.equal(toHex(sent), bytesWith(hedgeOf(sign(asciiBytes("sls/hedge-secret/1")).subarray(32))));
});

t.test("OL10: a burst that admission control refuses in part is executed over the link, each transaction once", async (t) => {
  // The node shares this thread, so on a busy machine the link would open too late, and the burst would take HTTP.
  for (const name of ["firstWaitMs", "openingMsMax", "holdingIdleMs"]) t.intercept(LINK_TIMES, name, { value: LINK_TIMES.idleMs });
  const [before, executed, sends] = [await paid(), await counted("executed"), []];
  const own = createRpc({ baseUrl: node.rpcUrl, deadlineMs: 120_000 });
  for (const account of payers) {
    const sender = createSender({ rpc: own, account, ...PATIENT });
    for (let count = 0; count < 100; count++) {
      const transaction = await sender.prepare([PAY], { isSealed: true, expiresAfter: 1_000 });
      sends.push(() => sender.follow(transaction, { via: own }));
    }
  }
  // An idle node admits one request whole, so the rest comes in the following turns.
  const sent = sends.splice(0, 120).map((send) => send());
  while (sends.length > 0) sent.push(...(await setImmediate(sends.splice(0, 10))).map((send) => send()));
  const results = await Promise.all(sent);
  t.strictSame(new Set(results.map(({ status }) => status?.codeName)), new Set(["ok"]));
  t.strictSame([(await paid()) - before, (await counted("executed")) - executed], [200n, 200]);
  // On Deno the rest arrives in one piece, often after the node has finished the first request.
  if (OWN_RUNTIME === "node") t.ok((await counted("refused")) > 0, "the node was busy");
});

t.test("GW18, OL8: blockFull comes over a link as over HTTP, and its sealed content is not signed again", async (t) => {
  const client = createClient({ url: node.rpcUrl, account: payers[0], ...PATIENT, requestDeadlineMs: 120_000 });
  const [signed, receipts, before] = [[], [], await paid()];
  const how = { feeCap: 10n ** 9n, onSigned: (each) => signed.push(each) };
  const send = () => client.send([PAY, gasSlot(40_000)], how).catch((error) => error.receipt ?? Promise.reject(error));
  // A sealed lane has work for two of these.
  for (let round = 0; round < 5 && receipts.every(({ ok }) => ok); round++) receipts.push(...(await Promise.all([send(), send(), send()])));
  const full = receipts.find(({ ok }) => !ok);
  t.match(full, { reason: "blockFull", proven: "result" });
  t.strictSame(full.status, (await rpc.transaction(full.hash)).value);
  t.strictSame([signed.length, Number((await paid()) - before)], [receipts.length, receipts.filter(({ ok }) => ok).length]);

  const link = await openLink(`${node.rpcUrl}/v1/orders`);
  link.send(signed.find(({ hash }) => hash === full.hash).bytes);
  t.match(await link.take(1), [{ type: "result", height: full.height, codeName: "blockFull" }], "the same bytes get the same result");
  link.socket.close();
});

t.test("OL4: with an open link, a sender asks for neither height nor prices, however long it pauses", async (t) => {
  t.intercept(LINK_TIMES, "holdingIdleMs", { value: LINK_TIMES.idleMs });
  const own = createRpc({ baseUrl: node.rpcUrl, deadlineMs: 120_000 });
  const [status, fees] = [t.capture(own, "status", own.status), t.capture(own, "fees", own.fees)];
  const sender = createSender({ rpc: own, account: payers[1], ...PATIENT });
  const prepare = () => sender.prepare([cancelOrder({ market: 1, id: 1 })], { isSealed: false });
  await sender.follow(await prepare(), { via: own });
  const first = await prepare();
  const pushed = () => linkOffers.get(own.submit).link.prices;
  const sinceMs = performance.now();
  const isRecent = () => performance.now() - pushed()?.atMs < 300;
  await until("the responses are too old", () => performance.now() > sinceMs + 5_000 && isRecent());
  t.ok(status().length > 0 && fees().length > 0);
  t.strictSame({ ...pushed().quote, height: 0 }, { ...(await rpc.fees()).value, height: 0 });
  await until("a record is recent", isRecent);
  const later = await prepare();
  t.strictSame([status(), fees()], [[], []]);
  const expiryOf = ({ bytes }) => signedTransactionCodec.decode(bytes).value.payload.expiryHeight;
  t.ok(expiryOf(later) > expiryOf(first), "it has a later height");
});
