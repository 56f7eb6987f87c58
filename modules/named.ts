/** The list of modules for a tool that knows which ones its chain and its user name. */

import type { ApplicationEntry } from "../node/modules/application_file.ts";
import { isDeferred, loadEntries } from "../node/modules/entry.ts";
import type { ModuleEntry } from "./entry.ts";
import { LISTED_MODULES } from "./list.ts";

const OWN = LISTED_MODULES.flatMap((entry) => (isDeferred(entry) ? [] : [entry]));

/** The cluster's own modules, if `names` has no other. Otherwise, and without `names`, it imports all declarations. So a mistyped name
 *  is compared with every module. A name may also be an id. */
export async function modulesFor(names?: readonly unknown[]): Promise<readonly ModuleEntry[]> {
  return names?.every((name) => OWN.some(({ api }) => api.name === name || api.id === name)) === true ? OWN : loadEntries(LISTED_MODULES);
}

/** `modulesFor` with the application in `file`, which names the modules that it needs. */
export async function modulesWithApplication(file: string | undefined, names?: readonly unknown[]) {
  if (file === undefined) return modulesFor(names);
  const { withApplication } = await import("../node/modules/application_file.ts");
  // The heads show which modules it replaces or clashes with.
  const listed = await withApplication(LISTED_MODULES, file);
  const versions = listed.filter((entry): entry is ApplicationEntry => "application" in entry);
  const others = names?.filter((name) => !versions.some(({ api }) => api.name === name || api.id === name));
  const modules = await modulesFor(others?.concat(versions.flatMap(({ api }) => api.needs.map(({ id }) => id))));
  return [...modules.filter(({ state }) => listed.some((kept) => kept.state === state)), ...versions];
}

/** What the `modules` of a plan file or a template name, before they are checked. Undefined if they have weights of fees, which may
 *  name the operations of any module. */
export function namesOfEntries(json: unknown): readonly unknown[] | undefined {
  const entries = [json ?? []].flat().map(Object);
  return entries.some(({ parameters }) => Object(parameters).weights) ? undefined : entries.map(({ name }) => name);
}
