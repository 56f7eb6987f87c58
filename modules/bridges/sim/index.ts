/** The bridges' part of the simulator: clients and relayers between two clusters, a model, invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../simulator/module_sim.ts";
import { bridgeGenesis, PARAMETERS } from "./cast.ts";
import { connectBridge } from "./connect.ts";
import { MUTANTS } from "./mutants.ts";
import { extendSeed } from "./seeds.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: PARAMETERS,
  genesis: bridgeGenesis,
  connectClusters: (run) => connectBridge(run)?.hooks,
  extendSeed,
  mutants: MUTANTS,
};
