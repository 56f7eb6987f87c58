/** The shards' part of the simulator: traders and a planner, a model with invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import { shards } from "../api.ts";
import { createTestOracle } from "./test_oracle.ts";
import { actorsOf, parametersOf, startShardsWorkload } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parametersOf,
  genesis: (keys) => (namesModule(keys.scenario, shards.name) ? { spenders: actorsOf(keys) } : undefined),
  startWorkload: (context) => (namesModule(context.scenario, shards.name) ? startShardsWorkload(context) : undefined),
  createTestOracle,
};
