/** The part of rollups in the simulator: honest and dishonest parties, models, invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import { SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import { rollups } from "../api.ts";
import { castOf } from "./parties.ts";
import { collectDebt } from "./scripts.ts";
import { RollupTestOracle } from "./test_oracle.ts";
import { PARAMETERS, startRollupWorkload } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: PARAMETERS,
  genesis: (keys) => (namesModule(keys.scenario, rollups.name) ? { spenders: Object.values(castOf(keys)) } : undefined),
  startWorkload: (context) =>
    context.nodes && namesModule(context.scenario, rollups.name) ? startRollupWorkload(context, context.nodes) : undefined,
  createTestOracle: (context) => new RollupTestOracle(context, SECOND_ASSET),
  scripts: (context) => [collectDebt(context)],
};
