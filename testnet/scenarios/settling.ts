/** CF6 Waits after the heal until the run has settled and every validator has caught up. The deadline follows the chain's progress, or
 *  that of the validators that still catch up. */

import type { LiveStatus } from "../control/status.ts";
import type { ProcessPlan } from "./plan.ts";
import { createProgressDeadline, LOOK_INTERVAL_MS } from "./progress_deadline.ts";
import { sleepUntil } from "./waiting.ts";

export interface SettlingParts {
  readonly isSettled: () => boolean;
  readonly look: () => Promise<Pick<LiveStatus, "finalHeight" | "validators">>;
  readonly signal: AbortSignal;
}

/** Resolves with the deadline by `performance.now()`, which has passed if the run did not settle. */
export async function settle(
  { settleMsMax, chaos }: Pick<ProcessPlan, "settleMsMax" | "chaos">,
  { isSettled, look, signal }: SettlingParts,
): Promise<number> {
  const deadline = createProgressDeadline(settleMsMax);
  const { finalHeight: healedHeight } = await look();
  /** By validator: the highest that it has reported, up to the height at the heal. */
  const reached = new Map<number, number>();
  for (;;) {
    const { finalHeight, validators } = await look();
    const owing = validators.filter(({ validator, state }) => state === "up" && chaos.exempt?.includes(validator) !== true);
    for (const row of owing)
      reached.set(row.validator, Math.min(healedHeight, Math.max(reached.get(row.validator) ?? 0, row.finalHeight ?? 0)));
    const isLevel = owing.every(({ validator }) => reached.get(validator) === healedHeight);
    // The chain's progress does not excuse a validator that is stuck.
    deadline.observe([...reached.values()].reduce((sum, height) => sum + height, isLevel ? finalHeight : 0));
    if ((isLevel && isSettled()) || deadline.isOver) return deadline.untilMs;
    await sleepUntil(performance.now() + LOOK_INTERVAL_MS, signal);
  }
}
