/** The fees' part of the simulator: spam, a model with invariants, and planted bugs. */

import type { ModuleSim } from "../../../chaos/module_sim.ts";
import { besideModel } from "./beside_model.ts";
import { createTestOracle } from "./test_oracle.ts";
import { combinedParametersOf, hasFees, PARAMETERS, spammersOf, startSpam } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: PARAMETERS,
  parametersOf: combinedParametersOf,
  movesPrices: true,
  genesis: (keys) => (hasFees(keys.scenario) ? { feePayers: spammersOf(keys) } : undefined),
  startWorkload: (context) => (hasFees(context.scenario) ? startSpam(context) : undefined),
  createTestOracle,
  besideModel,
};
