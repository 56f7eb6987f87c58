/** All epoch scenarios that can be run by name. */

import type { SimulatedModule } from "../module_sim.ts";
import { PRUNE_AND_CRASH } from "./prune_and_crash.ts";
import { RETIRED_KEY_SCENARIOS } from "./retired_key_scenarios.ts";
import { type EpochScenarioResult, playEpochScenario } from "./run_scenario.ts";
import { EPOCH_SCENARIOS } from "./scenarios.ts";

export interface PlayableScenario {
  readonly name: string;
  readonly about: string;
  run(modules: readonly SimulatedModule[]): Promise<EpochScenarioResult>;
}

export const EPOCH_CATALOG: readonly PlayableScenario[] = [
  ...[...EPOCH_SCENARIOS, ...RETIRED_KEY_SCENARIOS].map((scenario) => ({
    name: scenario.name,
    about: scenario.about,
    run: async (modules: readonly SimulatedModule[]) => playEpochScenario(scenario, modules),
  })),
  PRUNE_AND_CRASH,
];
