/** VD5 on real processes: waits until every honest validator has voted and led a final block again. A suspension lasts a number of views,
 *  and an idle chain has only one in each heartbeat, so clients keep the chain busy meanwhile. */

import type { LiveStatus } from "../control/status.ts";
import { type Audit, WRITTEN_US } from "./audit.ts";
import type { Clients } from "./clients.ts";
import type { ProcessPlan } from "./plan.ts";
import { createProgressDeadline, LOOK_INTERVAL_MS } from "./progress_deadline.ts";
import { sleepUntil } from "./waiting.ts";

export interface ParticipationParts {
  readonly audit: Pick<Audit, "exempt" | "isAwaitingParticipation">;
  readonly clients: Pick<Clients, "keepBusy">;
  readonly look: () => Promise<Pick<LiveStatus, "finalHeight" | "validators">>;
  readonly signal: AbortSignal;
}

/** Call once the run has settled, when every validator that will run again does. The checker bounds the wait by views. */
export async function awaitParticipation(
  { settleMsMax, chaos }: Pick<ProcessPlan, "settleMsMax" | "chaos">,
  { audit, clients, look, signal }: ParticipationParts,
): Promise<void> {
  // A run can settle right after a restart, or with the first block of a new validator set. The audit reads either of these later, and
  // only then awaits that validator.
  await sleepUntil(performance.now() + WRITTEN_US / 1_000, signal);
  const deadline = createProgressDeadline(settleMsMax);
  const { validators } = await look();
  audit.exempt({ taken: chaos.exempt ?? [], down: validators.flatMap(({ validator, state }) => (state === "up" ? [] : validator)) });
  while (!deadline.isOver && audit.isAwaitingParticipation()) {
    clients.keepBusy(true);
    await sleepUntil(performance.now() + LOOK_INTERVAL_MS, signal);
    deadline.observe((await look()).finalHeight);
  }
  clients.keepBusy(false);
}
