/** CF5 Keeps a validator of `expectStateSync` down until it is far enough behind for a state sync, and its peers have a snapshot for it.
 *  A scenario gives the outage as a time, and how many blocks real processes make in it depends on the machine. */

import type { FaultType } from "../../chaos/scenario/manifest.ts";
import type { LiveStatus } from "../control/status.ts";
import type { ScheduleParts } from "./fault_schedule.ts";
import type { ProcessPlan } from "./plan.ts";
import { createProgressDeadline } from "./progress_deadline.ts";
import { sleepUntil } from "./waiting.ts";

const LOOK_INTERVAL_MS = 100;
/** After these the validator has no block. */
const EMPTYING: readonly FaultType[] = ["wipe", "lateStart"];

type Chain = Pick<LiveStatus, "finalHeight" | "canDecide">;

interface OutageParts {
  look(): Promise<Chain>;
  /** Called if the outage ends before the validator is far enough behind. */
  onTooShort(validator: number): void;
  readonly signal: AbortSignal;
  readonly healNow: AbortSignal;
}

export function prolongForStateSync(
  { scenario, faults, settleMsMax }: Pick<ProcessPlan, "scenario" | "faults" | "settleMsMax">,
  { look, onTooShort, signal, healNow }: OutageParts,
): ScheduleParts["prolong"] {
  const { joiningLead, commonHeightsApart = 0 } = scenario.protocol;
  // Of several outages of one validator, a wipe is the one that is meant, and otherwise the longest.
  const outageOf = (validator: number) => {
    const own = faults.filter(({ process }) => process === validator);
    const kills = own.filter(({ fault }) => fault.action.type === "crash").toSorted((left, right) => right.lastsMs - left.lastsMs);
    return own.findLast(({ fault }) => EMPTYING.includes(fault.action.type)) ?? kills[0];
  };
  const outages = new Set(scenario.expectStateSync?.map(outageOf));
  return (planned) => {
    if (joiningLead === undefined || !outages.has(planned)) return undefined;
    // If the testnet cannot be asked, the run is ending for another reason.
    const chainNow = (): Promise<Chain> => look().catch(() => ({ finalHeight: Number.NaN, canDecide: false }));
    const killedAt = EMPTYING.includes(planned.fault.action.type) ? undefined : chainNow();
    const chainSoon = (): Promise<Chain> => sleepUntil(performance.now() + LOOK_INTERVAL_MS, signal, healNow).then(chainNow);
    return async (clock) => {
      const deadline = createProgressDeadline(settleMsMax);
      let chain = await clock.hold(chainNow());
      const farHeight = ((await killedAt)?.finalHeight ?? 0) + joiningLead + commonHeightsApart;
      while (chain.finalHeight < farHeight && !deadline.isOver && !healNow.aborted) {
        deadline.observe(chain.finalHeight);
        // Without a quorum the scenario goes on, since only the end of another fault brings more blocks.
        chain = await (chain.canDecide ? clock.hold(chainSoon()) : chainSoon());
      }
      if (chain.finalHeight < farHeight && planned.process !== undefined) onTooShort(planned.process);
    };
  };
}
