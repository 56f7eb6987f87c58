/** The modules that a new chain may have. */

import { MODULES } from "../modules/index.ts";
import { withApplication } from "../node/modules/application_file.ts";
import { REVISION_MODULES } from "../types/modules/revision.ts";
import { LATEST_REVISION } from "../types/revisions.ts";

/** A file that gives parameters to the module `revision` gives them to the chosen one. */
export async function foundingModulesOf(revision: number | undefined, applicationFile: string | undefined) {
  const later: readonly unknown[] = REVISION_MODULES.slice(revision || LATEST_REVISION);
  return (await withApplication(MODULES, applicationFile)).filter(({ api }) => !later.includes(api));
}
