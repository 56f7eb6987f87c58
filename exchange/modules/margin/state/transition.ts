/** How a venue gets segregated margin: from its beginning (X420), or by a switch with a last day (X425). */

import { TRANSITION_DAYS_MAX } from "../wire/contracts.ts";
import type { Outcome } from "./context.ts";
import type { Store } from "./store.ts";

const DAY_MS = 86_400_000;

/** Acts on the plan's parameter. Throws, which drops the plan, if traders would get no notice. */
export function beginSegregated(store: Store): void {
  const { parameters, changes, tables, markets } = store.context;
  if (parameters.margin !== "segregated" || store.isSegregated) return;
  if (!changes.segregatedMargin) throw new Error("segregated margin needs revision 3; raise the revision in the same plan");
  if (tables.accounts.count > tables.funds.count)
    throw new Error('margin has accounts, so a plan cannot make it "segregated"; announce segregateMargin with a last day');
  markets.marginTerms.segregate(0);
}

/** A second announcement moves the last day, until that has come. */
export function segregateMargin(store: Store, lastDayMs: number): Outcome {
  const { changes, block, emit, markets } = store.context;
  if (!changes.segregatedMargin) return "revisionTooLow";
  if (store.isPastLastDay) return "alreadySegregated";
  if (lastDayMs <= block.timeMs || lastDayMs > block.timeMs + TRANSITION_DAYS_MAX * DAY_MS) return "badLastDay";
  markets.marginTerms.segregate(lastDayMs);
  emit.marginSegregated({ lastDayMs });
  return "ok";
}
