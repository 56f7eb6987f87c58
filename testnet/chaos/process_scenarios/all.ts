/** All drills of processes, in the order of a list. */

import { fullNodeJoins } from "./full_node_joins.ts";
import { oneKeyTwice } from "./one_key_twice.ts";
import { releaseUpgrade } from "./release_upgrade.ts";
import type { ProcessScenario } from "./scenario.ts";

export const PROCESS_SCENARIOS: readonly ProcessScenario[] = [fullNodeJoins, oneKeyTwice, releaseUpgrade];
