/** The part of statements in the simulator: account holders, a model with invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../simulator/module_sim.ts";
import { namesModule } from "../../../simulator/modules/named.ts";
import { statements } from "../api.ts";
import { createFollower } from "./follower.ts";
import { holdersOf, PARAMETERS, startStatementTraffic } from "./traffic.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: PARAMETERS,
  genesis: (keys) => (namesModule(keys.scenario, statements.name) ? { spenders: holdersOf(keys) } : undefined),
  startTraffic: (context) => (namesModule(context.scenario, statements.name) ? startStatementTraffic(context) : undefined),
  createFollower,
};
