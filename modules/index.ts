/** The modules of this release, in the order in which their hooks run. A new module adds one entry here. All parts but `api` are imported
 *  lazily, so a program loads only what it uses. */

import type { CommandsEntry } from "../node/cli/commands.ts";
import type { NodeModuleEntry } from "../node/modules/entry.ts";

export type ModuleEntry = NodeModuleEntry & CommandsEntry;

export const MODULES: readonly ModuleEntry[] = [
  {
    api: { name: "markets" },
    commands: () => import("./markets/commands/index.ts"),
  },
  {
    api: { name: "members" },
    commands: () => import("./members/commands/index.ts"),
  },
  {
    api: { name: "builders" },
    commands: () => import("./builders/commands/index.ts"),
  },
];
