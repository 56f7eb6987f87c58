/** MK61: the level of maturity that the commands show for a module. */

import { declarationHashOf } from "../crypto/table_proof.ts";
import { withAllVersions } from "../ledger/upgrades/known_modules.ts";
import { MODULES } from "../modules/index.ts";
import { isMaturity, type Maturity } from "../types/modules/maturity.ts";

interface Served {
  readonly id: number;
  readonly declarationHash: string;
  readonly declaration?: { readonly maturity?: string | undefined };
}

/** The node's word, since its release is the one that runs. An older node has none, and no node serves the declaration of a module that
 *  genesis has activated. Then it is this release's level for the same declaration, or null. */
export function maturityOf({ id, declarationHash, declaration }: Served): Maturity | null {
  if (isMaturity(declaration?.maturity)) return declaration.maturity;
  const known = withAllVersions(MODULES).find(({ api }) => api.id === id && declarationHashOf(api) === declarationHash);
  return known?.api.maturity ?? null;
}
