/** Gives a small disk to each validator whose disk is to fill up, if the machine allows it. That disk ends with the process and holds
 *  only a short run's blocks. Other validators get a simulated "no space" error. */

import { heldBy } from "../../../chaos/faults/traits.ts";
import type { FaultAction } from "../../../chaos/scenario/manifest.ts";
import type { ScenarioPart } from "./part.ts";

const SHORT_MS = 60_000;

const restartedBy = (action: FaultAction): number | undefined => (action.type === "diskError" ? action.validator : heldBy(action));

export const disksPart: ScenarioPart = {
  obstacles: () => [],
  chaos({ faults: all, phases }) {
    // Any validator may be the leader.
    if (all.some(({ action, targets }) => targets !== undefined && restartedBy(action) !== undefined)) return { smallDisks: [] };
    const faults = all.filter(({ targets }) => targets === undefined);
    const ending = faults.map(({ action }) => restartedBy(action));
    const full = faults.flatMap(({ action }) =>
      action.type === "diskFull" && action.only === undefined && !ending.includes(action.validator) ? [action.validator] : [],
    );
    return { smallDisks: phases.faultsMs <= SHORT_MS ? [...new Set(full)] : [] };
  },
};
