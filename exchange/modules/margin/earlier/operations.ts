/** Runs the operations that arrive in an encoding of version 1, with the errors that they had there (X240). */

import type { Announced } from "../../../types/venue/announcement.ts";
import { margin } from "../api.ts";
import type { Outcome } from "../state/context.ts";
import type { Store } from "../state/store.ts";
import { type Call, isMalformedTier, meaningOf } from "./wire.ts";

/** Runs what the call means. Before revision 1, the special market numbers are just markets that do not exist. */
export function runTranslated({ context, pools }: Store, call: Call, run: (call: Call) => Outcome): Outcome {
  const { profitWaits, derivativeFeeTiers } = context.changes;
  if (derivativeFeeTiers && isMalformedTier(call) && context.venue.isApproved()) return "badTerms";
  const meant = meaningOf(call);
  if (meant.name === "setFeeTier" || meant.name === "removeFeeTier") return run(derivativeFeeTiers ? meant : call);
  if (meant.name === "setProfitWait" || meant.name === "freezeProfits") return run(profitWaits && pools.size > 0 ? meant : call);
  return run(meant);
}

/** What an announcement will do, if it is margin's. */
export function announcedCallOf({ module, operation, payload }: Announced): Call | undefined {
  const layout = module === margin.id ? Object.values(margin.operations)[operation] : undefined;
  const input = layout?.decode(payload, 0);
  return input && meaningOf({ name: layout?.name, input } as Call);
}
