/** Claims: money that is set aside for a payee, because it did not fit the bucket or could not be refunded (BR7, BR33). */

import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { bridges } from "../api.ts";
import { LISTED_MAX } from "../wire/terms.ts";
import { type BridgesContext, clockOf, type End, entriesOf, type Input, type Outcome, runningEndOf, saveEnd } from "./context.ts";
import { type Route, routeOf, saveRoute } from "./routes.ts";

type Claim = ValuesOf<typeof bridges.tables.claims.value>;

/** The caller saves the end and the route. */
export function openClaim(end: End, route: Route, owed: Omit<Claim, "asset" | "dueMs">): void {
  const { context, bridge, record } = end;
  const dueMs = owed.isRefund ? 0 : clockOf(context).disputeMs + context.parameters.holdMs;
  const key = { bridge, claim: record.nextClaim++ };
  const claim = { ...owed, asset: route.asset, dueMs };
  context.tables.claims.put(key, claim);
  route.claimed += owed.amount;
  record.openClaims++;
  if (!owed.isRefund) record.heldClaims++;
  context.emit.claimOpened({ ...key, ...claim });
}

export function payClaim(context: BridgesContext, key: Input<"claim">): Outcome {
  const end = runningEndOf(context, key.bridge);
  if (typeof end === "string") return end;
  const claim = context.tables.claims.get(key);
  if (claim === undefined) return "claimNotFound";
  if (!isDue(end, claim)) return "claimNotDue";
  context.bank.pay(claim);
  // A refund has kept its packet's row, and so its deposit, until now (BR37).
  if (claim.isRefund && context.changes.pricedBridgeQueues) context.tables.outbox.delete({ bridge: key.bridge, packet: claim.packet });
  const route = removeClaim(end, key.claim, claim);
  if (!route.isHome) route.held += claim.amount;
  saveRoute(end, route);
  saveEnd(end);
  context.emit.claimPaid({ ...key, ...claim });
  return "ok";
}

/** BR7: a limit of 0 stops held claims until the venue raises it. */
export function isDue(end: Pick<End, "context" | "bridge">, { asset, dueMs, isRefund }: Claim): boolean {
  if (dueMs > clockOf(end.context).disputeMs) return false;
  return isRefund || !end.context.changes.zeroLimitHoldsClaims || routeOf(end, asset)?.size !== 0n;
}

/** BR34: drops the held claims in a range of numbers, and returns how many. On the source chain their money returns to the escrow. */
export function voidClaims(end: End, range: { readonly voidFrom: number; readonly voidTo: number }): number {
  const { context, bridge } = end;
  let voided = 0;
  for (let from = range.voidFrom; from < range.voidTo;) {
    const entries = entriesOf(context.tables.claims, { bridge, claim: from }, LISTED_MAX);
    for (const { key, value: claim } of entries) {
      if (key.claim >= range.voidTo || claim.isRefund) continue;
      const route = removeClaim(end, key.claim, claim);
      if (route.isHome) route.held += claim.amount;
      route.receivedTotal = BigInt.asUintN(128, route.receivedTotal - claim.amount);
      saveRoute(end, route);
      voided++;
    }
    from = (entries.at(-1)?.key.claim ?? range.voidTo) + 1;
  }
  return voided;
}

function removeClaim(end: End, number: number, { asset, amount, isRefund }: Claim): Route {
  const route = routeOf(end, asset) as Route;
  end.context.tables.claims.delete({ bridge: end.bridge, claim: number });
  route.claimed -= amount;
  end.record.openClaims--;
  if (!isRefund) end.record.heldClaims--;
  return route;
}
