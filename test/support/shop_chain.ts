/** One real validator in the test's own process, whose genesis activates version 1 of the shop. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Test } from "tap";
import { type Account, accountFromSeed } from "../../client/index.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { DEFAULT_PARAMETERS } from "../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { withApplication } from "../../node/modules/application_file.ts";
import { type NetworkPlan, writeNetworkFiles } from "../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../testnet/network/parameters.ts";
import { startLocal } from "./local_nodes.ts";
import { MODULES } from "./modules.ts";
import { shop } from "./shop_application.ts";

export const SHOP_FILE = join(PROJECT_ROOT, "test", "support", "shop_application.ts");

/** `start` starts the validator again after `stop`, on the same port. `changes` make another chain. */
export async function startShopChain(t: Test, changes: Partial<NetworkPlan> = {}, applicationFile = SHOP_FILE) {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-shop-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const files = await writeNetworkFiles({
    directory,
    validators: 1,
    builders: 0,
    takesBids: true,
    application: "ledger",
    plan: { name: "genesis", sequence: 0, height: 0, modules: [plannedModuleOf(shop)] },
    accounts: 2,
    parameters: { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 100, sealingSuite: sealing.suite },
    bls,
    sealing,
    ...changes,
  });
  const configFile = files.validators[0]?.configPath ?? "";
  const modules = await withApplication(MODULES, applicationFile);
  const start = () => startLocal(t, configFile, { modules });
  const seeds = files.accounts.map(({ seed }) => seed);
  const accounts = seeds.map(accountFromSeed) as [Account, Account];
  return { directory, configFile, chainId: chainIdOf(files.genesis), seeds, accounts, node: await start(), start };
}
