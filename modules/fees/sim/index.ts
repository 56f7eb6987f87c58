/** The fees' part of the simulator: spam, a model with invariants, and planted bugs. */

import type { ModuleSim } from "../../../simulator/module_sim.ts";
import { besideModel } from "./beside_model.ts";
import { createFollower } from "./follower.ts";
import { combinedParametersOf, hasFees, PARAMETERS, spammersOf, startSpam } from "./traffic.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: PARAMETERS,
  parametersOf: combinedParametersOf,
  movesPrices: true,
  genesis: (keys) => (hasFees(keys.scenario) ? { feePayers: spammersOf(keys) } : undefined),
  startTraffic: (context) => (hasFees(context.scenario) ? startSpam(context) : undefined),
  createFollower,
  besideModel,
};
