/** One entry of the list of modules, with all parts that a module may have. */

import type { SimulatorModuleEntry } from "../chaos/module_sim.ts";
import type { CommandsEntry } from "../command/sdk/commands.ts";
import type { ChangesEntry } from "../exchange/command/sdk/venue_changes.ts";
import type { VenueModuleEntry } from "../exchange/venue_file/venue.ts";
import type { PlannableEntry } from "../node/config/named_modules.ts";
import type { NodeModuleEntry } from "../node/modules/entry.ts";
import type { TestnetModuleEntry } from "../testnet/modules/module_testnet.ts";
import type { ChaosEntry } from "../testnet/scenarios/process_scenarios/all.ts";

export type ModuleEntry = NodeModuleEntry &
  Pick<PlannableEntry, "template"> &
  CommandsEntry &
  SimulatorModuleEntry &
  TestnetModuleEntry &
  ChaosEntry &
  VenueModuleEntry &
  ChangesEntry;
