/** The proofs of unencrypted transactions, at a real validator whose heartbeat is too long to help. */

import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { createClient } from "../../../client/index.ts";
import { QUIET_MS } from "../../../engine/replica/blocks/awaited_header.ts";
import { DEFAULT_PARAMETERS } from "../../../node/config/genesis_file.ts";
import { FEE_ASSET } from "../../../testnet/network/parameters.ts";
import { jsonOf } from "../../support/local_nodes.ts";
import { startShopChain } from "../../support/shop_chain.ts";

t.setTimeout(120_000);

const parameters = { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 600_000 };
const { chainId, accounts, node } = await startShopChain(t, { receipts: true, parameters });
const client = createClient({ url: node.rpcUrl, chainId, account: accounts[0] });
const payment = { to: accounts[1].id, amount: "1", sealed: false };

async function restingHeight(): Promise<number> {
  await sleep(3 * QUIET_MS);
  return (await jsonOf(node, "status")).executedHeight;
}

t.test("CL32: one empty block follows an unencrypted payment whose proof is awaited, and none follows another", async (t) => {
  for (let count = 0; count < 3; count++) {
    const receipt = await client.pay(payment);
    t.equal(receipt.proven, "result");
    t.equal(await restingHeight(), receipt.height + 1);
  }
  const { height } = await client.pay({ ...payment, prove: false });
  t.equal(await restingHeight(), height);
});

t.test("CL32: a proven balance includes an unproven payment, whether it is read at once or on the quiet chain", async (t) => {
  for (const pauseMs of [0, 3 * QUIET_MS]) {
    const { height } = await client.pay({ ...payment, prove: false });
    await sleep(pauseMs);
    t.equal((await client.balance()).height, height);
    t.equal(await restingHeight(), height + 1);
  }
});
