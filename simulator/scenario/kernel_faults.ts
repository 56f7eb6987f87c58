/** KN5: the faults that real processes suffer only under `chaos --kernel`. */

import type { FaultAction, Scenario } from "./manifest.ts";

export const isPowerCut = (action: FaultAction): boolean => action.type === "crash" && action.isPowerCut === true;

export const needsKernel = (action: FaultAction): boolean => isPowerCut(action) || action.type === "deadName";

/** Why the simulator cannot run this cluster's faults. Undefined if it can. */
export function findUnsimulated({ faults }: Pick<Scenario, "faults">): string | undefined {
  const index = faults.findIndex(({ action }) => action.type === "deadName");
  return index < 0 ? undefined : `faults[${index}]: deadName needs chaos --kernel: simulated validators have no names`;
}
