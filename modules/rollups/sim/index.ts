/** The part of rollups in the simulator: honest and dishonest parties, models, invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../simulator/module_sim.ts";
import { namesModule } from "../../../simulator/modules/named.ts";
import { SECOND_ASSET } from "../../../simulator/workload/genesis.ts";
import { rollups } from "../api.ts";
import { RollupFollower } from "./follower.ts";
import { castOf } from "./parties.ts";
import { collectDebt } from "./scripts.ts";
import { PARAMETERS, startRollupTraffic } from "./traffic.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: PARAMETERS,
  genesis: (keys) => (namesModule(keys.scenario, rollups.name) ? { spenders: Object.values(castOf(keys)) } : undefined),
  startTraffic: (context) =>
    context.nodes && namesModule(context.scenario, rollups.name) ? startRollupTraffic(context, context.nodes) : undefined,
  createFollower: (context) => new RollupFollower(context, SECOND_ASSET),
  scripts: (context) => [collectDebt(context)],
};
