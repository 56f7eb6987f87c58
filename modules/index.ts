/** The modules of this release, in the order in which their hooks run. A new module adds one entry here. All parts but `api` are imported
 *  lazily, so a program loads only what it uses. */

import type { CommandsEntry } from "../node/cli/commands.ts";
import type { NodeModuleEntry } from "../node/modules/entry.ts";
import type { SimulatorModuleEntry } from "../simulator/module_sim.ts";

export type ModuleEntry = NodeModuleEntry & CommandsEntry & SimulatorModuleEntry;

export const MODULES: readonly ModuleEntry[] = [
  {
    api: { name: "markets" },
    sim: () => import("./markets/sim/index.ts"),
    commands: () => import("./markets/commands/index.ts"),
  },
  {
    api: { name: "members" },
    sim: () => import("./members/sim/index.ts"),
    commands: () => import("./members/commands/index.ts"),
  },
  {
    api: { name: "builders" },
    sim: () => import("./builders/sim/index.ts"),
    commands: () => import("./builders/commands/index.ts"),
  },
];
