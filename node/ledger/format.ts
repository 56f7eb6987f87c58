/** EL2: what the main thread keeps of an application that runs on another: the functions that need no state. */

import { chainIdOf, useHashPairs } from "../../crypto/hashes.ts";
import { createLedgerFormat } from "../../ledger/format.ts";
import { createNullApplication } from "../../ledger/null_application.ts";
import type { ApplicationFormat } from "../../types/application_view.ts";
import { loadPairHasher } from "../machine/pair_hasher.ts";
import type { LedgerOptions } from "./interface.ts";

export async function loadFormat(
  { genesis, modules: entries, log }: LedgerOptions,
  { takesCandidates }: Pick<ApplicationFormat, "takesCandidates">,
): Promise<ApplicationFormat> {
  const chainId = chainIdOf(genesis);
  const hasher = await loadPairHasher(log);
  useHashPairs(hasher.hashPairs);
  if (genesis.application === "null") return createNullApplication({ chainId });
  // Only a module with its own kinds of transaction has code that is needed here.
  const loading = entries.map(async ({ api, isPrivileged, state }) =>
    (api.legacy?.transactionKinds?.length ?? 0) > 0 ? (await state()).state : { api, isPrivileged: isPrivileged === true },
  );
  return { ...createLedgerFormat({ genesis, chainId, hasher, modules: await Promise.all(loading) }), takesCandidates };
}
