/** Every story that can be played by its name. */

import { PRUNE_AND_CRASH } from "./prune_and_crash.ts";
import { RETIRED_KEY_SCENARIOS } from "./retired_key_scenarios.ts";
import { type EpochScenarioResult, playEpochScenario } from "./run_scenario.ts";
import { EPOCH_SCENARIOS } from "./scenarios.ts";

export interface PlayableScenario {
  readonly name: string;
  readonly about: string;
  run(): Promise<EpochScenarioResult>;
}

export const PLAYBILL: readonly PlayableScenario[] = [
  ...[...EPOCH_SCENARIOS, ...RETIRED_KEY_SCENARIOS].map((scenario) => ({
    name: scenario.name,
    about: scenario.about,
    run: async () => playEpochScenario(scenario),
  })),
  PRUNE_AND_CRASH,
];
