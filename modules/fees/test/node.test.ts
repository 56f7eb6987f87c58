/** Real validators and a builder with a target of two transactions a second, and the senders that this project ships. */

import process from "node:process";
import t from "tap";
import { createRpc } from "../../../client/index.ts";
import { startTestnet } from "../../../scripts/entries/testnet.ts";
import { until } from "../../../test/support/local_nodes.ts";
import { createNativeClient } from "../../../test/support/native_client.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";
import { startFlood } from "../../../testnet/flood/flood.ts";

t.setTimeout(240_000);

const testnet = await startTestnet({ validators: 1, builders: 1, feeTarget: 2 });
t.teardown(() => testnet.stop());
const { url, accounts } = testnet;
const rpc = createRpc({ baseUrl: url, deadlineMs: 30_000 });
const payment = { to: accounts[1].id, amount: "1", asset: "USD", prove: false };
const balanceOf = async ({ id }) => (await rpc.account({ account: id, asset: 1 }, { nonces: 0 })).value.available;

/** Raises the price by ten seconds' worth of excess for each 20 payments. */
const burst = (length) => {
  const client = createNativeClient({ url, account: accounts[2] });
  return Promise.all(Array.from({ length }, () => client.pay({ ...payment, sealed: false, fee: 10_000n })));
};

t.test("TN31: the flood of a chain with a target counts the transfers that were executed", async (t) => {
  const { genesis } = (await rpc.genesis()).value;
  const spammers = accounts.slice(8, 12).map(({ id, seed }) => ({ account: id, seed, firstNonce: 0 }));
  const targets = () => [{ validator: 0, rpc: url }];
  const flood = startFlood({ files: { genesis }, accounts: spammers, targets, nowMs: () => performance.now() });
  await until("a transfer is executed", async () => flood.openTransactions() > 0).finally(() => flood.stop());
  const windows = await Promise.all(
    spammers.map(async ({ account }) => (await rpc.account({ account, asset: 1 }, { nonces: 0 })).value.nonces),
  );
  t.equal(
    flood.openTransactions(),
    windows.reduce((sum, { base, used }) => sum + base + used.length, 0),
  );
});

t.test("FE3, FE17, FE18: a payment that prices have outrun is signed again, and runs once", async (t) => {
  const account = accounts[3];
  const before = await balanceOf(account);
  let versions = 0;
  const onSigned = () => versions++ === 0 && burst(24);
  // A signer whose key the SDK does not hold adds a random amount to its offer (CL20).
  await createNativeClient({ url, account: account.seed }).pay({ ...payment, sealed: false, onSigned });
  const fee = before - (await balanceOf(account)) - 1_000_000n;
  t.ok(versions > 1, "it was signed again");
  t.ok(fee > 5n && fee <= 5n * 1_024n, `it paid ${fee}, more than the floors`);
});

t.test("FE4, CL49: a sealed payment that prices have outrun is not signed again, and the caller's next one runs", async (t) => {
  // After the last burst the advice looks so far ahead that another burst would not outrun it.
  async function withoutAdvice(address, init) {
    const response = await fetch(address, init);
    if (!address.includes("/v1/fees") || onSigned.calls.length > 0) return response;
    const quote = await response.json();
    return Response.json({ ...quote, advised: quote.prices, advisedSealed: quote.prices });
  }
  const client = createNativeClient({ url, account: accounts[4], fetch: withoutAdvice });
  const onSigned = t.captureFn(() => burst(24));
  await t.rejects(client.pay({ ...payment, onSigned }), { reason: "feeTooLow", mayBePublic: true });
  t.equal(onSigned.calls.length, 1);
  t.match(await client.pay(payment), { ok: true });
});

t.test("FE16: neither the SDK nor a command sends anything above the cap", async (t) => {
  await burst(30);
  const before = await balanceOf(accounts[5]);
  await t.rejects(createNativeClient({ url, account: accounts[5], feeCap: "0.000005" }).pay(payment), { reason: "feeAboveCap" });
  const pay = () => runSealstone("pay", "--to", accounts[1].id, "--amount", "1", "--from", "5", "--node", url, "--json");
  process.env.SEALSTONE_FEE_CAP = "0.000005";
  t.match(await pay().finally(() => delete process.env.SEALSTONE_FEE_CAP), { code: 1, stderr: /above your cap/ });
  t.equal(await balanceOf(accounts[5]), before);
  t.equal((await pay()).code, 0);
});

t.test("FE2: prices are still high after a restart, and `sealstone fees` shows them", async (t) => {
  await burst(84);
  await testnet.kill(0);
  await testnet.restart(0);
  const { json } = await runSealstone("fees", "--node", url, "--json");
  t.match(json, { isDynamic: true, floors: { transaction: 2 }, targets: { transaction: 2 } });
  t.ok(json.prices.transaction > 2);
});
