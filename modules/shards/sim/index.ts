/** The shards' part of the simulator: traders and a planner, a model with invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../simulator/module_sim.ts";
import { namesModule } from "../../../simulator/modules/named.ts";
import { shards } from "../api.ts";
import { createFollower } from "./follower.ts";
import { actorsOf, parametersOf, startShardsTraffic } from "./traffic.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parametersOf,
  genesis: (keys) => (namesModule(keys.scenario, shards.name) ? { spenders: actorsOf(keys) } : undefined),
  startTraffic: (context) => (namesModule(context.scenario, shards.name) ? startShardsTraffic(context) : undefined),
  createFollower,
};
