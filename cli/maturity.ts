/** MK61: the level of maturity that the commands show for a module. */

import { declarationHashOf } from "../crypto/table_proof.ts";
import { LISTED_MODULES } from "../modules/list.ts";
import { isDeferred } from "../node/modules/entry.ts";
import { declaredVersionsOf } from "../types/modules/declaration.ts";
import { isMaturity, type Maturity } from "../types/modules/maturity.ts";

interface Served {
  readonly id: number;
  readonly declarationHash: string;
  readonly declaration?: { readonly maturity?: string | undefined };
}

/** The node's word, since its release is the one that runs. No node serves the declaration of a module with a legacy placement. Then it is
 *  this release's level for the same declaration, or null. */
export function maturityOf({ id, declarationHash, declaration }: Served): Maturity | null {
  if (isMaturity(declaration?.maturity)) return declaration.maturity;
  const imported = LISTED_MODULES.flatMap((entry) => (isDeferred(entry) ? (entry.placed ?? []) : entry.api));
  return imported.flatMap(declaredVersionsOf).find((api) => api.id === id && declarationHashOf(api) === declarationHash)?.maturity ?? null;
}
