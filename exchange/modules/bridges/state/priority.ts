/** BR74: the operations that stop a theft before its claims are due have priority, but only from the guardian or a key of the venue. */

import { decodedPriority, type Handlers } from "../../../../ledger/modules/interface.ts";
import type { bridges } from "../api.ts";
import type { BridgesContext } from "./context.ts";
import { findPausable } from "./governance.ts";
import { findFork } from "./light_client.ts";
import { routeOf } from "./routes.ts";

export function createPriorityReader(context: BridgesContext): NonNullable<Handlers<typeof bridges>["urgent"]> {
  const { venue } = context;
  return {
    pause: decodedPriority(context, "pause", ({ bridge }) =>
      venue.isGuardian() && typeof findPausable(context, bridge) !== "string" ? { key: `pause ${bridge}` } : undefined,
    ),
    limit: decodedPriority(context, "limit", ({ bridge, asset, size, ratePerSecond }) => {
      const route = venue.isGuardian() ? routeOf({ context, bridge }, asset) : undefined;
      if (route === undefined || size > route.size || ratePerSecond > route.ratePerSecond) return undefined;
      const hasEffect = size < route.size || ratePerSecond < route.ratePerSecond || route.raiseMs !== 0;
      return hasEffect ? { key: `limit ${bridge} ${asset}` } : undefined;
    }),
    // A hook cannot afford a pairing, so strangers could fill the key with false certificates.
    fork: decodedPriority(context, "fork", (input) => {
      const found = venue.isGuardian() || venue.isKey() ? findFork(context, input) : "notApproved";
      return typeof found === "string" || found.end.record.frozenMs !== 0 ? undefined : { key: `fork ${input.bridge}` };
    }),
  };
}
