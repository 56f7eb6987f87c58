/** TN10: what `--kernel` cannot do, beyond what no real process can. */

import type { Fault, FaultType, Scenario } from "../../simulator/scenario/manifest.ts";
import { kindOf } from "../chaos/kinds/all.ts";
import { obstacleIf } from "../chaos/parts/part.ts";

/** One line each, as `path: why`. */
export function kernelObstacles(scenario: Scenario): readonly string[] {
  return [...obstacleIf(scenario.clusters !== undefined, "clusters: --kernel runs one cluster"), ...startsOnFullDisk(scenario)];
}

const restarts = (type: FaultType): boolean => kindOf(type)?.takesProcess === true && type !== "pause";

/** A validator refuses to start on a disk that is really full, which would count as a crash. */
function startsOnFullDisk({ faults, phases }: Scenario): readonly string[] {
  /** A trigger can come at any time. */
  function spanOf({ when, action, forMs = kindOf(action.type)?.lastsMs ?? phases.faultsMs }: Fault) {
    if (when.on !== "time") return { beginMs: 0, endMsMin: 0, endMsMax: phases.faultsMs };
    const endMs = Math.min(phases.faultsMs, when.atMs + forMs);
    return { beginMs: when.atMs, endMsMin: endMs, endMsMax: endMs };
  }
  return faults.flatMap((fault, index) => {
    const { action } = fault;
    if (!("validator" in action) || !restarts(action.type)) return [];
    const { endMsMin, endMsMax } = spanOf(fault);
    const full = faults.findIndex(
      (other) =>
        other.action.type === "diskFull" &&
        other.action.validator === action.validator &&
        spanOf(other).beginMs <= endMsMax &&
        endMsMin <= spanOf(other).endMsMax,
    );
    return obstacleIf(full >= 0, `faults[${index}]: validator ${action.validator} cannot start while faults[${full}] may fill its disk`);
  });
}
