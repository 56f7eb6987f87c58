/** Keeps a killed validator of `expectStateSync` down until it is far enough behind for a state sync. A scenario gives the outage as a
 *  time, and how many blocks real processes make in it depends on the machine. */

import type { ScheduleParts } from "./fault_schedule.ts";
import type { ProcessPlan } from "./plan.ts";
import { sleepUntil } from "./waiting.ts";

const LOOK_INTERVAL_MS = 100;

export function prolongForStateSync(
  { scenario, faults, settleMsMax }: Pick<ProcessPlan, "scenario" | "faults" | "settleMsMax">,
  { finalHeight, signal, healNow }: { finalHeight(): Promise<number>; readonly signal: AbortSignal; readonly healNow: AbortSignal },
): ScheduleParts["prolong"] {
  const { joiningLead, commonHeightsApart = 0 } = scenario.protocol;
  return ({ fault: { action } }) => {
    if (joiningLead === undefined || action.type !== "crash" || scenario.expectStateSync?.includes(action.validator) !== true)
      return undefined;
    // Another fault of the same process would be missed meanwhile.
    if (faults.filter(({ process }) => process === action.validator).length > 1) return undefined;
    // If the testnet cannot be asked, the run is ending for another reason.
    const heightNow = (): Promise<number> => finalHeight().catch(() => Number.NaN);
    const killedAt = heightNow();
    return async () => {
      const untilMs = performance.now() + settleMsMax;
      const farHeight = (await killedAt) + joiningLead + commonHeightsApart;
      while ((await heightNow()) < farHeight && performance.now() < untilMs && !signal.aborted && !healNow.aborted)
        await sleepUntil(performance.now() + LOOK_INTERVAL_MS, signal, healNow);
    };
  };
}
