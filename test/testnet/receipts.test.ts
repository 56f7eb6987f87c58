/** A chain that has a root over results and no market: a light client and the gateway prove how a transaction ended. */

import { setTimeout as pause } from "node:timers/promises";
import t from "tap";
import { accountFromSeed, createGateway, createLightClient, createRpc, createTrader, transfer } from "../../client/index.ts";
import { startTestnet } from "../../scripts/entries/testnet.ts";

t.setTimeout(120_000);

t.test("X59: startTestnet certifies results by default: a payment that failed is proven to have failed", async (t) => {
  await using testnet = await startTestnet({ validators: 1 });
  const [payer, payee] = testnet.accounts;
  const rpc = createRpc({ baseUrl: testnet.urls[0] ?? "", deadlineMs: 30_000 });
  const [chain, account] = [await rpc.genesis(), payer && accountFromSeed(payer.seed)];
  if (!chain.ok || account === undefined || payee === undefined) throw new Error("a testnet answers, and has accounts");
  const { chainId } = chain.value;
  t.match(await rpc.sealing(), { value: { type: "live" } }, "a test can seal at once");
  const operations = [transfer({ to: payee.id, asset: 1, amount: 2n ** 100n })];
  const result = await createTrader({ rpc, chainId, account }).send(operations);
  const history = await untilFound(async () => {
    const page = await rpc.history({ account: account.id });
    return page.ok ? page.value.transactions[0] : undefined;
  });
  if (result.type !== "executed") throw new Error(result.type);
  const { height, code, operationCodes, operationCodeNames } = result.status;
  t.same(operationCodeNames, ["insufficientFunds"]);

  const light = createLightClient({ rpc, chainId });
  const receipt = await untilFound(async () => {
    const proven = await light.receipt(history.hash);
    return !proven.ok && proven.reason === "notCertified" ? undefined : proven;
  });
  t.match(receipt, { ok: true, value: { height, codes: { code, operationCodes } } });
  t.match(await light.content(history.hash), { ok: true, value: { sender: account.id, operations } });
  const gateway = createGateway({ nodes: testnet.urls, chainId, deadlineMs: 30_000 });
  const answer = await gateway.fetch(new Request(`http://edge.invalid/v1/transactions/${history.hash}`));
  t.match(await answer.json(), { proven: { height, code, operationCodes } });
});

async function untilFound<Value>(look: () => Promise<Value | undefined>): Promise<Value> {
  for (; ; await pause(100)) {
    const found = await look();
    if (found !== undefined) return found;
  }
}
