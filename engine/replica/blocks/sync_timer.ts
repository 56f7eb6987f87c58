/** The catch-up timer. */

import { armTimer, type Context, finalHeadOf } from "../context.ts";

/** Schedules a retry after a missing or invalid response, so that an immediate failure does not cause a tight loop. */
export function armSync(context: Context): void {
  if (context.armed.has("sync")) return;
  context.blocks.catchUp.mark = { finalHeight: finalHeadOf(context).height, executedHeight: context.blocks.execution.final.height };
  armTimer(context, "sync", context.config.syncDelayMs);
}
