/** An order as Hyperliquid shows it, with its status. */

import { isLive, type Order, termsOf } from "../orders/order.ts";
import type { Placement, Terms } from "../orders/terms.ts";
import type { Listed, Listing } from "./listing.ts";
import { priceOf, sizeOf } from "./numbers.ts";
import type { ApiVersion } from "./requests.ts";
import type { Data } from "./store.ts";
import { omitsUnsetFields } from "./versions.ts";

/** An order of the gateway, of another program, or of the chain. */
export interface ShownOrder extends Pick<Order<unknown>, "id" | "clientId" | "state" | "why" | "filledLots" | "createdMs" | "updatedMs"> {
  readonly terms: Terms & Pick<Placement, "firedId" | "hasFired">;
}

/** A reduce-only trigger of this size closes whatever the position is when it fires. Clients give and see 0. */
export const WHOLE_POSITION = 2 ** 32 - 1;

/** The chain takes the fills of a sibling off that size. */
const isWholePosition = ({ trigger, size }: Terms): boolean => trigger !== undefined && size > WHOLE_POSITION / 2;

const TIMES_IN_FORCE = { limit: "Gtc", postOnly: "Alo", immediateOrCancel: "Ioc", fillOrKill: "Ioc" } as const;
const CANCELS: Readonly<Record<string, string>> = {
  silence: "scheduledCancel",
  sameOwner: "selfTradeCanceled",
  marketClosed: "delistedCanceled",
  settled: "delistedCanceled",
  positionClosed: "reduceOnlyCanceled",
  siblingFilled: "siblingFilledCanceled",
  wouldTake: "badAloPxRejected",
};
const REJECTIONS: Readonly<Record<string, string>> = {
  orderTooSmall: "minTradeNtlRejected",
  badTrigger: "badTriggerPxRejected",
  triggerReached: "badTriggerPxRejected",
};

/** The order's present version, without what it has traded under an earlier `oid` (HG18). */
export function shownOf(order: Order<Data>): readonly ShownOrder[] {
  const terms = termsOf(order);
  if (terms === undefined) return [];
  const { clientId, state, why, updatedMs, data } = order;
  const { timeMs: createdMs = order.createdMs, filledLots: earlier = 0 } = data.since ?? {};
  const size = isWholePosition(terms) ? terms.size : terms.size - earlier;
  const filledLots = order.filledLots - earlier;
  return [{ id: data.oid ?? order.id, clientId, state, why, filledLots, createdMs, updatedMs, terms: { ...terms, size } }];
}

/** The form of `orderStatus`, `historicalOrders` and `orderUpdates`. It leaves out orders in markets that are not listed. */
export function statusViewsOf(listing: Listing, orders: readonly ShownOrder[]) {
  return orders.flatMap((shown) => {
    const market = listing.ofMarket(shown.terms.market);
    return market === undefined
      ? []
      : [{ order: orderViewOf(market, shown), status: statusOf(market, shown), statusTimestamp: shown.updatedMs }];
  });
}

export type StatusView = ReturnType<typeof statusViewsOf>[number];

/** The form of an order in `openOrders` and `orderUpdates`. Under `/v2` it has no field that is unset (HG18). */
export function shortViewOf(order: StatusView["order"], version: ApiVersion): object {
  if (!omitsUnsetFields(version)) return order;
  const { cloid, reduceOnly, ...rest } = order;
  return { ...rest, ...(cloid !== null && { cloid }), ...(reduceOnly && { reduceOnly }) };
}

function orderViewOf(market: Listed, { id, clientId, terms, filledLots, createdMs }: ShownOrder) {
  const { side, price, mode, trigger } = terms;
  const isPositionTpsl = isWholePosition(terms);
  const size = isPositionTpsl ? filledLots : terms.size;
  const triggerPx = priceOf(market, trigger?.price ?? 0);
  const isBelow = (trigger?.kind === "stop") === (side === "sell");
  const kind = trigger?.kind === "stop" ? "Stop" : "Take Profit";
  return {
    coin: market.coin,
    side: side === "buy" ? "B" : "A",
    limitPx: priceOf(market, price),
    sz: sizeOf(market, size - filledLots),
    oid: id,
    timestamp: createdMs,
    triggerCondition: trigger === undefined ? "N/A" : `Price ${isBelow ? "below" : "above"} ${triggerPx}`,
    isTrigger: trigger !== undefined,
    triggerPx,
    children: [],
    isPositionTpsl,
    reduceOnly: terms.isReduceOnly,
    orderType: trigger === undefined ? "Limit" : `${kind} ${mode === "limit" ? "Limit" : "Market"}`,
    origSz: sizeOf(market, size),
    tif: trigger === undefined ? TIMES_IN_FORCE[mode] : null,
    cloid: clientId ?? null,
  };
}

/** HG8: an undecided order is open. */
function statusOf({ isContract }: Listed, order: ShownOrder): string {
  const { state, why = "", terms, filledLots } = order;
  if (isLive(order)) return terms.firedId === undefined && !terms.hasFired ? "open" : "triggered";
  if (state === "filled" || state === "unknown") return state;
  // HG12: this reason also ends a spot order whose rest is too small, and a reduce-only order with nothing to reduce.
  if (why === "money") return isContract && !terms.isReduceOnly ? "marginCanceled" : "canceled";
  if (state !== "rejected")
    return why === "unfilled" && filledLots === 0 && !terms.trigger ? "iocCancelRejected" : (CANCELS[why] ?? "canceled");
  if (why !== "freeTooLow") return REJECTIONS[why] ?? "rejected";
  if (!isContract) return "insufficientSpotBalanceRejected";
  return terms.isReduceOnly ? "reduceOnlyRejected" : "perpMarginRejected";
}
