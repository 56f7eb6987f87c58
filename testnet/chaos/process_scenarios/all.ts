/** All process scenarios, in the order in which they are listed. */

import { badBlob, withhold } from "./blobs.ts";
import { fullNodeJoins } from "./full_node_joins.ts";
import { hostilePrograms } from "./hostile_programs.ts";
import { moveCrash } from "./move_crash.ts";
import { oneKeyTwice } from "./one_key_twice.ts";
import { operatorGone } from "./operator_gone.ts";
import { poisonedForecast } from "./poisoned_forecast.ts";
import { releaseUpgrade } from "./release_upgrade.ts";
import { falseClaim, haltInDispute, sequencerGone } from "./rollups.ts";
import type { ProcessScenario } from "./scenario.ts";
import { staleClose } from "./stale_close.ts";

export const PROCESS_SCENARIOS: readonly ProcessScenario[] = [
  fullNodeJoins,
  oneKeyTwice,
  poisonedForecast,
  releaseUpgrade,
  withhold,
  badBlob,
  moveCrash,
  staleClose,
  operatorGone,
  hostilePrograms,
  falseClaim,
  sequencerGone,
  haltInDispute,
];
