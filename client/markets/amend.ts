/** X16: amending cancels an order and places it again under its id, in one transaction. That fails if the order has traded meanwhile. */

import { ORDER_ID_MAX } from "../../types/markets/markets.ts";
import { subaccountRoute } from "../../types/markets/routes.ts";
import { formatPrice, formatSize } from "../catalog.ts";
import { checkKeys, inputError } from "../modules/errors.ts";
import type { OperationOptions } from "../modules/interface.ts";
import { type MarketsContext, type OfSubaccount, orUndefined, SEND_KEYS, wholeNumberOf } from "./context.ts";
import { notSent, type OrderResult, placeDecimalOrder } from "./orders.ts";

/** Give `price`, `size` or both. The order keeps its side, its expiry, post-only and reduce-only. It loses its place in the queue. */
export interface Amendment extends OfSubaccount, OperationOptions {
  readonly id: number;
  readonly price?: string | undefined;
  /** The size that is open afterwards. */
  readonly size?: string | undefined;
}

export async function amend(context: MarketsContext, request: Amendment): Promise<OrderResult> {
  const { old, order } = await amendedOf(context, request);
  return placeDecimalOrder(context, old.side, order, old);
}

/** The open order, and the request that replaces it. */
export async function amendedOf(context: MarketsContext, request: Amendment) {
  checkKeys(request, ["id", "price", "size", "subaccount", ...SEND_KEYS], 'amend({ id, price: "99.50" })');
  const { id, price, size, ...how } = request;
  wholeNumberOf(id, "id", ORDER_ID_MAX);
  if (price === undefined && size === undefined) throw inputError("Give a new price, a new size, or both.");
  const { owner, number } = await context.tradedFor(request);
  const held = await context.client.read(async (rpc) => orUndefined(await rpc.call(subaccountRoute, { id: owner, number })));
  const old = held?.orders.find((each) => each.id === id);
  if (old === undefined) throw notSent("orderNotFound", `The subaccount has no open order ${id}. It may have been filled or cancelled.`);
  const market = await context.market(old.market);
  const terms = { price: price ?? formatPrice(market, old.price), size: size ?? formatSize(market, old.size), tillMs: old.tillMs };
  return {
    market,
    old,
    order: { ...how, ...terms, id, market: old.market, mode: old.isPostOnly === true ? "postOnly" : "limit" } as const,
  };
}
