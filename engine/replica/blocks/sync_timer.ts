/** The timer of catching up. */

import { armTimer, type Context, finalHeadOf } from "../context.ts";

/** Something did not come, or came wrong: it is asked for again when the timer fires, so that a failure at once is no loop. */
export function armSync(context: Context): void {
  if (context.armed.has("sync")) return;
  context.blocks.catchUp.mark = { finalHeight: finalHeadOf(context).height, executedHeight: context.blocks.execution.final.height };
  armTimer(context, "sync", context.config.syncDelayMs);
}
