/** The part of statements in the simulator: account holders, a model with invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../simulator/module_sim.ts";
import { namesModule } from "../../../simulator/modules/named.ts";
import { statements } from "../api.ts";
import { createTestOracle } from "./test_oracle.ts";
import { holdersOf, PARAMETERS, startStatementWorkload } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: PARAMETERS,
  genesis: (keys) => (namesModule(keys.scenario, statements.name) ? { spenders: holdersOf(keys) } : undefined),
  startWorkload: (context) => (namesModule(context.scenario, statements.name) ? startStatementWorkload(context) : undefined),
  createTestOracle,
};
