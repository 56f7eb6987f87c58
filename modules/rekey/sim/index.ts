/** The part of key changes in the simulator: owners and a thief, a model with invariants, and planted bugs. */

import type { ModuleSim } from "../../../chaos/module_sim.ts";
import { namesModule } from "../../../chaos/modules/named.ts";
import { rekey } from "../api.ts";
import { createTestOracle } from "./test_oracle.ts";
import { ownersOf, startKeyWorkload } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  genesis: (keys) => (namesModule(keys.scenario, rekey.name) ? { spenders: ownersOf(keys) } : undefined),
  startWorkload: (context) => (namesModule(context.scenario, rekey.name) ? startKeyWorkload(context) : undefined),
  createTestOracle,
};
