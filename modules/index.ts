/** The modules of this release, in the order in which their hooks run. A new module adds one entry here. All parts but `api` are imported
 *  lazily, so a program loads only what it uses. */

import type { NodeModuleEntry } from "../node/modules/entry.ts";

export type ModuleEntry = NodeModuleEntry;

export const MODULES: readonly ModuleEntry[] = [{ api: { name: "markets" } }, { api: { name: "members" } }, { api: { name: "builders" } }];
