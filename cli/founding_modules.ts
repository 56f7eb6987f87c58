/** The modules that a new chain may have. */

import { modulesWithApplication } from "../modules/named.ts";
import { withRevisionLast } from "../node/config/genesis_revision.ts";

/** `names` are all that the chain names, if they are known. */
export async function foundingModulesOf(revision: number | undefined, applicationFile: string | undefined, names?: readonly unknown[]) {
  return withRevisionLast(revision, await modulesWithApplication(applicationFile, names));
}
