/** X16: amending cancels an order and places it again under its id, in one transaction. X238: a smaller size alone only reduces it.
 *  Both fail if the order has traded meanwhile. */

import { asInput } from "../../../client/modules/assets.ts";
import { checkKeys, inputError } from "../../../client/modules/errors.ts";
import type { OperationOptions } from "../../../client/modules/interface.ts";
import { ORDER_ID_MAX } from "../../types/markets/markets.ts";
import { subaccountRoute } from "../../types/markets/routes.ts";
import { formatPrice, formatSize, parsePrice, parseSize } from "../catalog.ts";
import { cancelOrder } from "../market_operations.ts";
import { decimalOf, type MarketsContext, type OfSubaccount, orUndefined, SEND_KEYS } from "./context.ts";
import { featuresOf } from "./features.ts";
import { type OrderResult, orderIdOf, outcomeOf, placeDecimalOrder } from "./orders.ts";
import { orderNotFound, provenOrder } from "./proven_order.ts";
import { isReduction } from "./reduction.ts";

/** Give `price`, `size` or both. The order keeps its side, its expiry, post-only and reduce-only. From revision 1 on, a smaller size at
 *  the same price keeps its place in the queue. Any other change loses it. */
export interface Amendment extends OfSubaccount, OperationOptions {
  readonly id: number;
  readonly price?: string | undefined;
  /** The size that is open afterwards. */
  readonly size?: string | undefined;
}

export async function amend(context: MarketsContext, request: Amendment): Promise<OrderResult> {
  const amended = await amendedOf(context, request);
  const { old, order, keptSize } = amended;
  if (keptSize !== undefined) return { ...(await reduce(context, amended, [])), deposited: undefined };
  return placeDecimalOrder(context, old.side, order, old);
}

/** X238: sends the reduction, and `more` in the same transaction. */
export async function reduce(
  context: MarketsContext,
  { market, owner, old, keptSize, how }: Awaited<ReturnType<typeof amendedOf>>,
  more: Parameters<MarketsContext["send"]>[0],
) {
  const reduction = cancelOrder({ subaccount: owner.number, market: old.market, id: old.id, openSize: old.size, keptSize });
  const receipt = await context.send([reduction, ...more], how);
  return { ...(await outcomeOf(context, market, { ...owner, id: old.id, side: old.side, height: receipt.height })), receipt };
}

/** The open order, and the request that replaces it. `keptSize` is defined if the chain can reduce the order instead. */
export async function amendedOf(context: MarketsContext, request: Amendment) {
  checkKeys(request, ["id", "price", "size", "subaccount", ...SEND_KEYS], 'amend({ id, price: "99.50" })');
  const { id, price, size, subaccount, ...how } = request;
  orderIdOf(id);
  if (price === undefined && size === undefined) throw inputError("Give a new price, a new size, or both.");
  const { owner, number } = await context.tradedFor(request);
  const held = await context.client.read(async (rpc) => orUndefined(await rpc.call(subaccountRoute, { id: owner, number })));
  const old = held?.orders.find((each) => each.id === id);
  if (old === undefined) throw orderNotFound(id);
  const market = await context.market(old.market);
  const terms = { price: price ?? formatPrice(market, old.price), size: size ?? formatSize(market, old.size), tillMs: old.tillMs };
  const ticks = asInput(() => parsePrice(market, decimalOf(terms.price, "price")));
  const lots = asInput(() => parseSize(market, decimalOf(terms.size, "size")));
  const isInPlace = isReduction(old, { ...old, price: ticks, size: lots }) && (await featuresOf(context)).shrinking;
  // CL60: the cancel names the market and the open size. All else that the replacement takes over needs a proof.
  if (context.client.provesTerms && (!isInPlace || price !== undefined)) await provenOrder(context.client, { owner, number, id }, old);
  if (!isInPlace && id >= ORDER_ID_MAX) throw inputError("The order of a trigger can only be reduced. Cancel it, and place a new order.");
  return {
    market,
    owner: { owner, number },
    old,
    keptSize: isInPlace ? lots : undefined,
    how,
    order: { ...how, ...terms, subaccount, id, market: old.market, mode: old.isPostOnly === true ? "postOnly" : "limit" } as const,
  };
}
