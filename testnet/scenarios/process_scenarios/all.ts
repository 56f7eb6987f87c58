/** All process scenarios, in the order in which they are listed. */

import { fullNodeJoins } from "./full_node_joins.ts";
import { hungDisk } from "./hung_disk.ts";
import { oneKeyTwice } from "./one_key_twice.ts";
import { releaseUpgrade } from "./release_upgrade.ts";
import { resentVotes } from "./resent_votes.ts";
import type { ProcessScenario } from "./scenario.ts";
import { STANDBY_SCENARIOS } from "./standby/scenarios.ts";

/** The part of an entry of the module list that chaos runs need. */
export interface ChaosEntry {
  readonly chaos?: () => Promise<{ readonly chaos: readonly ProcessScenario[] }>;
}

/** Those that need no module. */
export const PROCESS_SCENARIOS: readonly ProcessScenario[] = [
  fullNodeJoins,
  oneKeyTwice,
  releaseUpgrade,
  hungDisk,
  resentVotes,
  ...STANDBY_SCENARIOS,
];

export async function loadProcessScenarios(entries: readonly ChaosEntry[]): Promise<readonly ProcessScenario[]> {
  const parts = await Promise.all(entries.map(({ chaos }) => chaos?.()));
  return [...PROCESS_SCENARIOS, ...parts.flatMap((part) => part?.chaos ?? [])];
}
