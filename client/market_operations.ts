/** Operations on markets, by name. Prices are in ticks, sizes in lots, money in grains, times in ms of block time (0: no end). Nothing here says whether an
 *  operation will succeed: the ledger does. `subaccount`: left out, 0. */

import "./codecs.ts";

import type { AccountId, Height } from "../types/ids.ts";
import { encodeMarketOperation, isEncodable, type MarketOperation, type OrderMode } from "../types/markets/market_operation.ts";
import { type AgentRights, ALL_MARKETS, ORDER_ID_MAX, type Side } from "../types/markets/markets.ts";
import type { Operation } from "../types/transactions/transaction.ts";
import { linked } from "./operations.ts";

interface OfSubaccount {
  readonly subaccount?: number | undefined;
}

interface OfMarket extends OfSubaccount {
  readonly market: number;
}

export interface NewOrder extends OfMarket {
  readonly side: Side;
  readonly price: number;
  readonly size: number;
  /** Any number that no other open order of the subaccount has. */
  readonly id: number;
  /** Left out: limit. */
  readonly mode?: OrderMode | undefined;
  readonly tillMs?: number | undefined;
}

export interface OrderName extends OfMarket {
  readonly id: number;
  /** Only if so much is still open. */
  readonly openSize?: number | undefined;
}

export interface Quote extends OfMarket {
  /** 0 to 15; left out: 0. */
  readonly layer?: number | undefined;
  readonly bid?: Offer | undefined;
  readonly ask?: Offer | undefined;
  /** At least that of the last quote of the subaccount. */
  readonly number: number;
  readonly tillMs?: number | undefined;
}

interface Offer {
  readonly price: number;
  readonly size: number;
}

export const openSubaccount = ({ subaccount = 0 }: OfSubaccount = {}): Operation => encode({ type: "subaccountOpen", subaccount });
export const closeSubaccount = ({ subaccount = 0 }: OfSubaccount = {}): Operation => encode({ type: "subaccountClose", subaccount });

interface Money extends OfSubaccount {
  readonly asset: number;
  readonly grains: number;
}

/** From the sender's account into the markets. */
export const deposit = ({ subaccount = 0, ...money }: Money): Operation => encode({ type: "deposit", subaccount, ...money });
export const withdraw = ({ subaccount = 0, ...money }: Money): Operation => encode({ type: "withdraw", subaccount, ...money });

export function placeOrder({ subaccount = 0, mode = "limit", tillMs = 0, ...order }: NewOrder): Operation {
  return encode({ type: "place", subaccount, mode, tillMs, ...order });
}

export function cancelOrder({ subaccount = 0, openSize = 0, ...order }: OrderName): Operation {
  return encode({ type: "cancel", subaccount, openSize, ...order });
}

/** Both or neither: where a trade comes between, name the size that must still be open. */
export function replaceOrder(old: OrderName, order: NewOrder): readonly Operation[] {
  return linked([cancelOrder(old), placeOrder(order)]);
}

/** Left out, `market` is all of them, and `sides` both. */
export function cancelAllOrders({
  subaccount = 0,
  market = ALL_MARKETS,
  sides = "both",
}: Partial<OfMarket> & { readonly sides?: Side | "both" } = {}): Operation {
  return encode({ type: "cancelAll", subaccount, market, sides });
}

/** All orders of the subaccount are cancelled above this height, unless it is moved on before. Undefined: they are not. */
export function cancelAfter({ subaccount = 0, height }: OfSubaccount & { readonly height: Height | undefined }): Operation {
  return encode({ type: "cancelAfter", subaccount, height: height ?? 0 });
}

/** Replaces both sides of a layer; a side that is left out is empty afterwards. */
export function quoteLayer({ subaccount = 0, layer = 0, bid, ask, tillMs = 0, market, number }: Quote): Operation {
  const sides = { bid: bid?.price ?? 0, bidSize: bid?.size ?? 0, ask: ask?.price ?? 0, askSize: ask?.size ?? 0 };
  return encode({ type: "quote", subaccount, layer, tillMs, market, number, ...sides });
}

/** Lets a key that serves this subaccount trade or cancel there. Left out, `market` is all of them. */
export function setAgent(
  given: OfSubaccount & {
    readonly key: AccountId;
    readonly rights: AgentRights;
    readonly market?: number | undefined;
    readonly tillMs?: number | undefined;
  },
): Operation {
  const { subaccount = 0, market = ALL_MARKETS, tillMs = 0, key, rights } = given;
  return encode({ type: "agentSet", subaccount, market, tillMs, key, rights });
}

/** From now on the sender trades for this subaccount of somebody else; undefined: for its own ones. */
export function serve(given: (OfSubaccount & { readonly owner: AccountId }) | undefined): Operation {
  return encode({ type: "agentServe", subaccount: given?.subaccount ?? 0, owner: given?.owner ?? NOBODY });
}

const NOBODY = "0".repeat(64) as AccountId;

/** What no encoding could carry is refused when it is signed, as with all operations ("operationOutOfRange"). */
function encode(operation: MarketOperation): Operation {
  const isInRange = isEncodable(operation) && !("id" in operation && operation.id >= ORDER_ID_MAX);
  return isInRange
    ? encodeMarketOperation(operation)
    : { ...encodeMarketOperation({ type: "subaccountOpen", subaccount: 0 }), reference: Number.NaN };
}
