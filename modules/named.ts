/** The list of modules for a tool that knows which ones its chain and its user name. */

import { isDeferred, loadEntries } from "../node/modules/entry.ts";
import type { ModuleEntry } from "./entry.ts";
import { LISTED_MODULES } from "./list.ts";

/** The cluster's own modules, if `names` has no other. Otherwise, and without `names`, it imports all declarations. So a mistyped name
 *  is compared with every module. */
export async function modulesFor(names?: readonly unknown[]): Promise<readonly ModuleEntry[]> {
  const own = LISTED_MODULES.flatMap((entry) => (isDeferred(entry) ? [] : [entry]));
  return names?.every((name) => own.some(({ api }) => api.name === name)) === true ? own : loadEntries(LISTED_MODULES);
}
