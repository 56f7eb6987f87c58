/** Which declarations a node decodes long operations by. */

import type { ModulesReader } from "../../ledger/modules/reader.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";

/** The active versions, then earlier ones. Undefined on a chain that has never had an upgrade plan: there, all responses stay as they were before
 *  long operations existed. */
export function declarationsOf(reader: ModulesReader | undefined): readonly ModuleApi[] | undefined {
  if (reader === undefined || (reader.active.length === 0 && reader.upgrades.nextSequence === 1)) return undefined;
  const active = reader.active.map(({ api }) => api);
  const earlier = reader.known.filter((api) => active.some(({ id, version }) => id === api.id && version > api.version));
  return [...active, ...earlier.toReversed()];
}
