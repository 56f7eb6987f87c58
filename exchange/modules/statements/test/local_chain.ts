/** One real validator with statements in this process, for tests and the bench. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { accountFromSeed, createClient, statements } from "../../../../client/index.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { DEFAULT_PARAMETERS } from "../../../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../../node/machine/sealing_backend.ts";
import { jsonOf, startLocal, until } from "../../../../test/support/local_nodes.ts";
import { writeNetworkFiles } from "../../../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../../../testnet/network/parameters.ts";
import { statements as api } from "../api.ts";

/** `t` needs only `teardown`, whose steps must run last first. */
export async function startChain(t: { teardown(step: () => unknown): void }, accounts: number) {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-statements-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const plan = async () => ({ name: "genesis", sequence: 0, height: 0, modules: [plannedModuleOf(api, { watchDeposit: 5n })] });
  const network = { validators: 1, builders: 0, accounts, takesBids: false, application: "ledger", receipts: true, plan } as const;
  const parameters = { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 100 };
  const files = await writeNetworkFiles({ directory, ...network, parameters, bls, sealing });
  const node = await startLocal(t as Parameters<typeof startLocal>[0], files.validators[0]?.configPath ?? "");
  await until("a block is final", async () => Number((await jsonOf(node, "status")).finalHeight) > 0);
  const connect = (options = {}) => createClient({ url: node.rpcUrl, bls, ...options }).use(statements);
  const seeds = files.accounts.map(({ seed }) => seed);
  return { directory, url: node.rpcUrl, connect, seeds, clients: seeds.map((seed) => connect({ account: accountFromSeed(seed) })) };
}
