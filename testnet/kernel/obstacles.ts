/** TN10: what `--kernel` cannot do, beyond what no real process can. */

import { defaultDurationMsOf, keptDownBy } from "../../chaos/faults/traits.ts";
import type { Fault, Scenario } from "../../chaos/scenario/manifest.ts";
import { unfoldFaults } from "../../chaos/scenario/unfold.ts";
import { obstacleIf } from "../scenarios/parts/part.ts";

/** One line each, as `path: why`. */
export function kernelObstacles(scenario: Scenario): readonly string[] {
  return [...obstacleIf(scenario.clusters !== undefined, "clusters: --kernel runs one cluster"), ...startsOnFullDisk(scenario)];
}

/** A validator refuses to start on a disk that is really full, which would count as a crash. */
function startsOnFullDisk(given: Scenario): readonly string[] {
  const { scenario, origins } = unfoldFaults(given);
  const { faults, phases } = scenario;
  /** The leader can be any validator. */
  const mayShareValidator = (left: Fault, right: Fault): boolean =>
    (left.targets ?? right.targets) !== undefined ||
    ("validator" in left.action && "validator" in right.action && left.action.validator === right.action.validator);
  /** A trigger can come at any time. */
  function spanOf({ when, action, forMs = defaultDurationMsOf(action) ?? phases.faultsMs }: Fault) {
    if (when.on !== "time") return { beginMs: 0, endMsMin: 0, endMsMax: phases.faultsMs };
    const endMs = Math.min(phases.faultsMs, when.atMs + forMs);
    return { beginMs: when.atMs, endMsMin: endMs, endMsMax: endMs };
  }
  const lines = faults.flatMap((fault, index) => {
    if (keptDownBy(fault.action) === undefined || fault.isPermanent === true) return [];
    const { endMsMin, endMsMax } = spanOf(fault);
    const meets = (other: Fault): boolean => spanOf(other).beginMs <= endMsMax && endMsMin <= spanOf(other).endMsMax;
    const full = faults.findIndex((other) => other.action.type === "diskFull" && mayShareValidator(fault, other) && meets(other));
    return obstacleIf(full >= 0, `faults[${origins[index]}]: its validator cannot start while faults[${origins[full]}] may fill the disk`);
  });
  return [...new Set(lines)];
}
