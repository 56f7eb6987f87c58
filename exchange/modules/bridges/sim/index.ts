/** The bridges' part of the simulator: clients and relayers between two clusters, a model, invariants, scenarios and planted bugs. */

import type { ModuleSim, SimulatedModule } from "../../../../chaos/module_sim.ts";
import type { MutationCase } from "../../../../chaos/modules/mutation_hooks.ts";
import { findScenario } from "../../../../chaos/scenario/library.ts";
import { runScenario } from "../../../../simulator/run.ts";
import { bridgeGenesis, PARAMETERS } from "./cast.ts";
import { connectBridge } from "./connect.ts";
import { limitAndPause } from "./scripts.ts";
import { extendSeed } from "./seeds.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: PARAMETERS,
  genesis: bridgeGenesis,
  connectClusters: (run) => connectBridge(run)?.hooks,
  extendSeed,
  scripts: (context) => [limitAndPause(context)],
  mutationCase,
};

const SCENARIOS = ["relayers", "peer_epochs", "peer_forks", "home_down"];

/** The chaos scenarios come before the seeds. */
function mutationCase(index: number, modules: readonly SimulatedModule[]): MutationCase | undefined {
  const name = SCENARIOS[index];
  const found = name === undefined ? undefined : findScenario(name, modules);
  if (name === undefined || found?.ok !== true) return undefined;
  return {
    name: { index, name, replay: ["scripts/simulate.ts", "--scenario", name] },
    run: () => runScenario(found.scenario, { modules }).violation,
  };
}
