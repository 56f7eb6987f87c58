/** The guards' part of the simulator: bots, the model with its invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import { useSecondKey } from "./scripts.ts";
import { createTestOracle } from "./test_oracle.ts";
import { guardsGenesis, PARAMETERS, startGuardsWorkload } from "./workload.ts";

export const sim: ModuleSim = {
  parameters: PARAMETERS,
  genesis: guardsGenesis,
  startWorkload: startGuardsWorkload,
  createTestOracle,
  directory: import.meta.dirname,
  scripts: (context) => [useSecondKey(context)],
};
