/** KN5: the faults that real processes suffer only under `chaos --kernel`. */

import type { FaultAction, Scenario } from "./manifest.ts";

export const isPowerCut = (action: FaultAction): boolean => action.type === "crash" && action.isPowerCut === true;

export const needsKernel = (action: FaultAction): boolean => isPowerCut(action) || action.type === "deadName";

/** Why the simulator cannot run this cluster. Undefined if it can. */
export function findUnsimulated({ faults, workload }: Pick<Scenario, "faults" | "workload">): string | undefined {
  if (workload.consistency !== undefined) return "workload.consistency: needs chaos on real processes: simulated validators have no RPC";
  const index = faults.findIndex(({ action }) => action.type === "deadName");
  return index < 0 ? undefined : `faults[${index}]: deadName needs chaos --kernel: simulated validators have no names`;
}
