/** FF15: reads from the executed plans the height from which fast finality is on. Checks nothing; the auditor checks their results. */

import { isFastFinality } from "../../crypto/planned_finality.ts";
import { hasFastFinality, isFastFromGenesis } from "../scenario/finality.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { CheckedCluster, Checker } from "./checker.ts";
import { createPlannedHeight } from "./planned_height.ts";

export interface FastActivation extends Checker {
  /** Undefined while no plan switches it on. */
  readonly fastFromHeight: () => number | undefined;
}

export function createFastActivation(cluster: Pick<CheckedCluster, "honest">, scenario: Scenario): FastActivation {
  const isFromGenesis = isFastFromGenesis(scenario);
  const { fromHeight, observe } = createPlannedHeight(cluster, isFastFinality);
  return {
    invariant: "validity",
    interests: !isFromGenesis && hasFastFinality(scenario) ? ["saved"] : [],
    fastFromHeight: isFromGenesis ? () => 0 : fromHeight,
    observe,
  };
}
