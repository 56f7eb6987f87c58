/** Converts the orders in a file of format 1, which the gateway wrote before it used the order layer. */

import type { MarketTerms } from "../../client/catalog.ts";
import type { State } from "../orders/order.ts";
import type { Placement } from "../orders/terms.ts";
import type { Fields } from "./message.ts";
import type { Order, Request } from "./order.ts";

interface OldPlacement extends Pick<Placement, "id" | "market" | "subaccount"> {
  readonly units: MarketTerms;
  readonly lots: number;
  /** Undefined for a market order. */
  readonly ticks?: number;
}

interface OldRequest extends Pick<Request, "type" | "sentMs"> {
  readonly fields: Fields;
  readonly signed?: { readonly bytes: string; readonly placement: OldPlacement };
}

interface OldOrder extends Pick<Order, "id" | "filledLots" | "filledValue" | "mustCancel"> {
  readonly fields: Fields;
  readonly status: Exclude<State, "pending" | "open"> | "pendingNew" | "new" | "partial";
  readonly placement?: OldPlacement;
  readonly request?: OldRequest;
  readonly cancelRequest?: OldRequest;
}

/** That format has neither the fees nor the times of an order, and no report needs them. */
export function upgradeOrder(json: string): Order {
  const { fields, status, placement, request, cancelRequest, ...same } = JSON.parse(json) as OldOrder;
  return {
    ...same,
    clientId: fields.ClOrdID ?? "",
    data: { fields, units: placement?.units },
    state: status === "pendingNew" ? "pending" : status === "new" || status === "partial" ? "open" : status,
    ...(placement && { placement: placementOf(placement, fields) }),
    fees: 0,
    createdMs: 0,
    updatedMs: 0,
    request: request && requestOf(request),
    cancelRequest: cancelRequest && requestOf(cancelRequest),
  };
}

function requestOf({ type, fields, sentMs, signed }: OldRequest): Request {
  const request = { type, sentMs, clientId: fields.ClOrdID ?? "", data: { fields, units: signed?.placement.units } };
  return signed ? { ...request, signed: { bytes: signed.bytes, placement: placementOf(signed.placement, fields), height: 0 } } : request;
}

/** Its mode and expiry are not stored. They only decide whether a smaller size keeps its place (OM5), which this `tillMs` prevents. */
function placementOf({ id, market, subaccount, lots, ticks = 0 }: OldPlacement, { Side }: Fields): Placement {
  const side = Side === "1" ? "buy" : "sell";
  return { id, market, subaccount, side, price: ticks, size: lots, mode: "limit", isReduceOnly: false, tillMs: -1 };
}
