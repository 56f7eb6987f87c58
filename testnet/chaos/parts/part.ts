/** A part of a scenario, other than its faults, on real processes. Each has a file here and a line in `all.ts`. */

import type { Scenario } from "../../../simulator/scenario/manifest.ts";
import type { FaultCommand } from "../../control/commands.ts";
import type { ChaosRun } from "../../control/live_testnet.ts";

export interface ScenarioPart {
  /** What cannot be done, one line each, as `path: why`. */
  obstacles(scenario: Scenario): readonly string[];
  /** What the testnet has to be told before it starts; asked only when there are no obstacles. */
  drill?(scenario: Scenario): Partial<ChaosRun>;
  /** Faults in force from the start to the end of the run; asked only when there are no obstacles. */
  setup?(scenario: Scenario): readonly FaultCommand[];
}

/** The text where the condition holds. */
export const obstacleIf = (isThere: boolean, text: string): readonly string[] => (isThere ? [text] : []);
