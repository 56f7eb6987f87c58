/** `GET /v1/barrier` at four real validators in this process. The partition drops what validator 3 receives, and all requests. */

import { join } from "node:path";
import t from "tap";
import { accountFromSeed, createClient } from "../../../client/index.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { DEFAULT_PARAMETERS } from "../../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { createNetwork } from "../../../p2p/network.ts";
import { writeNetworkFiles } from "../../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../../testnet/network/parameters.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { createFolder } from "../../applications/folder.ts";
import { jsonOf, startLocal, until } from "../../support/local_nodes.ts";

t.setTimeout(300_000);

const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
const parameters = { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 600_000 };
const directory = join(createFolder(t).path, "network");
const files = await writeNetworkFiles({
  directory,
  validators: 4,
  builders: 0,
  application: "ledger",
  revision: LATEST_REVISION,
  accounts: 2,
  parameters,
  bls,
  sealing,
});

let isSplit = false;
const openNetworkOf = (index: number) => (options) => {
  const { handlers } = options;
  const onMessage = (...received) => (isSplit && index === 3 ? undefined : handlers.onMessage(...received));
  const onRequest = (...received) => (isSplit ? Promise.reject(new Error("split")) : handlers.onRequest(...received));
  return createNetwork({ ...options, handlers: { ...handlers, onMessage, onRequest } });
};
const nodes = await Promise.all(
  files.validators.map(({ configPath }, index) => startLocal(t, configPath, { openNetwork: openNetworkOf(index) })),
);
const [payer, payee] = files.accounts.map(({ seed }) => accountFromSeed(seed));
const client = createClient({ url: nodes[0].rpcUrl, chainId: chainIdOf(files.genesis), account: payer, deadlineMs: 100_000 });
const pay = () => client.pay({ to: payee.id, amount: "1", sealed: false, prove: false });

/** A busy machine may need more than the route's 2 s. */
async function barrierAt(node): Promise<number> {
  let height = 0;
  await until("the barrier ends", async () => {
    const answer = await node.rpc.barrier();
    if (answer.ok) height = answer.value.height;
    return answer.ok;
  });
  return height;
}

t.test("CL75: a barrier at any validator includes another's write, and makes no block", async (t) => {
  const { height } = await pay();
  const heights = await Promise.all(nodes.map(barrierAt));
  t.ok(Math.min(...heights) >= height);
  const { executedHeight } = await jsonOf(nodes[0], "status");
  for (const node of nodes) t.equal(await barrierAt(node), executedHeight);
});

t.test("CL75: a validator that is cut off gives no height, and after the partition one that includes what it missed", async (t) => {
  isSplit = true;
  const { height } = await pay();
  t.ok((await barrierAt(nodes[1])) >= height);
  const response = await fetch(`${nodes[3].rpcUrl}/v1/barrier`);
  t.match([response.status, await response.json()], [503, { error: { code: "noQuorum", canRetry: true } }]);
  t.ok((await jsonOf(nodes[3], "status")).executedHeight < height, "a plain read there is stale");
  isSplit = false;
  t.ok((await barrierAt(nodes[3])) >= height);
});
