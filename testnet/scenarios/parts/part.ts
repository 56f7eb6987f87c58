/** A part of a scenario, other than its faults, on real processes. Each has a file here and a line in `all.ts`. */

import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import type { ChaosRun } from "../../control/chaos_run.ts";
import type { FaultCommand } from "../../control/commands.ts";

export interface ScenarioPart {
  /** What cannot be done, one line each, as `path: why`. */
  obstacles(scenario: Scenario): readonly string[];
  /** The testnet's settings for this part. Called only if there are no obstacles. */
  chaos?(scenario: Scenario): Partial<ChaosRun>;
  /** Faults that are active for the whole run. Called only if there are no obstacles. */
  setup?(scenario: Scenario): readonly FaultCommand[];
}

/** Returns the text as an obstacle if the condition holds. */
export const obstacleIf = (isThere: boolean, text: string): readonly string[] => (isThere ? [text] : []);
