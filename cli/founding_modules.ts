/** The modules that a new chain may have. */

import { modulesWithApplication } from "../modules/named.ts";
import { REVISION_MODULES } from "../types/modules/revision.ts";
import { LATEST_REVISION } from "../types/revisions.ts";

/** A file that gives parameters to the module `revision` gives them to the chosen one. `names` are all that
 *  the chain names, if they are known. */
export async function foundingModulesOf(revision: number | undefined, applicationFile: string | undefined, names?: readonly unknown[]) {
  const later: readonly unknown[] = REVISION_MODULES.slice(revision || LATEST_REVISION);
  return (await modulesWithApplication(applicationFile, names)).filter(({ api }) => !later.includes(api));
}
