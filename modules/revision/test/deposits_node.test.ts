/** Deposits as a user sees them, on a real validator. */

import t from "tap";
import { createClient, pend, voidPending } from "../../../client/index.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";
import { startShopChain } from "../../../test/support/shop_chain.ts";
import { FEE_ASSET } from "../../../testnet/network/parameters.ts";

t.test("RW2, RW4: a user sees a deposit before paying it, and gets it back", async (t) => {
  const { node, accounts } = await startShopChain(t);
  const [payer, payee] = accounts.map((account) => createClient({ url: node.rpcUrl, account }));
  const before = await payer.deposits();
  t.has(before, { prices: { pendings: { units: 1_000n, rows: 0, rowsMax: 2 ** 25 } }, locked: { units: 0n, rows: 0 } });
  const online = (...words) => runSealstone(...words, "--node", node.rpcUrl);
  t.match((await online("module", "shop", "offer", "--help")).stdout, /a new row locks a deposit until it is removed: .*\sin\sshop\./s);
  const pending = pend({ to: payee.account, asset: FEE_ASSET, amount: 5n, timeToLiveMs: 0 });
  t.has(await payer.deposits({ operations: [pending, pending] }), {
    recordDeposit: 1_000n,
    needed: { units: 2_000n },
    locked: { rows: 0 },
  });
  await t.rejects(createClient({ url: node.rpcUrl }).deposits({ operations: [pending] }), { reason: "badInput" });
  await t.rejects(payer.deposits({ operations: [] }), { reason: "badInput" });
  const { nonce, height } = await payer.send([pending], { sealed: false });
  t.has(await payee.deposits({ account: payer.account, minHeight: height }), { locked: { units: 1_000n, rows: 1 } });
  t.has((await online("account", "balance", payer.account, "--json")).json, { deposits: { units: "1000", rows: 1 } });
  const metrics = await (await fetch(`${node.rpcUrl}/metrics`)).text();
  for (const line of ['records{table="pendings"} 1', 'records{table="depositRecords"} 1', 'row_deposit{table="pendings"} 1000'])
    t.ok(metrics.includes(`sealstone_ledger_${line}\n`), line);
  await payee.send([voidPending({ payer: payer.account, nonce, index: 0 })], { sealed: false });
  t.has(await payee.deposits({ account: payer.account }), { locked: { units: 0n, rows: 0 } });
  await t.rejects(payer.deposits({ account: "me" }), { reason: "badInput" });
  t.equal((await createClient({ url: node.rpcUrl }).deposits()).locked, undefined);
});
