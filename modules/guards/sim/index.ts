/** The guards' part of the simulator: bots, the model with its invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../simulator/module_sim.ts";
import { createFollower } from "./follower.ts";
import { useSecondKey } from "./scripts.ts";
import { guardsGenesis, PARAMETERS, startGuardsTraffic } from "./traffic.ts";

export const sim: ModuleSim = {
  parameters: PARAMETERS,
  genesis: guardsGenesis,
  startTraffic: startGuardsTraffic,
  createFollower,
  directory: import.meta.dirname,
  scripts: (context) => [useSecondKey(context)],
};
