/** EL2: what the main thread keeps of an application that runs on another: the functions that need no state. */

import { chainIdOf, useHashPairs } from "../../crypto/hashes.ts";
import { createLedgerFormat } from "../../ledger/format.ts";
import { createNullApplication } from "../../ledger/null_application.ts";
import { modulesOfManifest } from "../../ledger/snapshot.ts";
import type { ApplicationFormat } from "../../types/application_view.ts";
import { loadPairHasher } from "../machine/pair_hasher.ts";
import { createModuleLoader } from "../modules/loader.ts";
import type { LedgerOptions, NodeLedger } from "./interface.ts";

export async function loadFormat(
  { genesis, modules: entries, log }: LedgerOptions,
  { takesCandidates }: Pick<ApplicationFormat, "takesCandidates">,
): Promise<Pick<NodeLedger, "declareModulesOf"> & { readonly format: ApplicationFormat }> {
  const chainId = chainIdOf(genesis);
  const hasher = await loadPairHasher(log);
  useHashPairs(hasher.hashPairs);
  if (genesis.application === "null") return { format: createNullApplication({ chainId }), declareModulesOf: () => undefined };
  const loader = await createModuleLoader(entries);
  return {
    format: { ...createLedgerFormat({ genesis, chainId, hasher, modules: loader.states }), takesCandidates },
    declareModulesOf: (manifest) => loader.declareDue(modulesOfManifest(manifest)),
  };
}
