/** The part of namespaces in the simulator: writers, a model, invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../chaos/module_sim.ts";
import { namesModule } from "../../../chaos/modules/named.ts";
import { namespaces } from "../api.ts";
import { model } from "./model.ts";
import { createTestOracle } from "./test_oracle.ts";
import { PARAMETERS, startNamespaceWorkload, writersOf } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: PARAMETERS,
  model,
  genesis: (keys) => (namesModule(keys.scenario, namespaces.name) ? { spenders: writersOf(keys) } : undefined),
  // The clients of `runScenario` are the module's only users.
  startWorkload: (context) =>
    namesModule(context.scenario, namespaces.name) && context.scenario.workload.hasOutsideClients !== true
      ? startNamespaceWorkload(context)
      : undefined,
  createTestOracle,
};
