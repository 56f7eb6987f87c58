/** Constructors for market operations. Prices are in ticks, sizes in lots, money in scaled base units, and times in ms of block time (0: no
 *  end). Only the ledger decides whether an operation succeeds. `subaccount` defaults to 0. */

import "../../client/codecs.ts";

import { linked } from "../../client/operations.ts";
import type { AccountId, Height } from "../../types/ids.ts";
import { encodeMarketOperation, isEncodable, type MarketOperation, type OrderMode } from "../../types/markets/market_operation.ts";
import type { Admission, Listing } from "../../types/markets/parameters.ts";
import type { AgentRights, Side } from "../../types/markets/terms.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import { ALL_MARKETS, isCancellableId, ORDER_ID_MAX } from "../types/markets/markets.ts";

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
  /** Defaults to a limit order. */
  readonly mode?: OrderMode | undefined;
  /** Only in a contract market: the order can only make the position smaller. */
  readonly isReduceOnly?: boolean | undefined;
  readonly tillMs?: number | undefined;
}

export interface OrderName extends OfMarket {
  readonly id: number;
  /** The operation applies only if this size is still open. */
  readonly openSize?: number | undefined;
}

export interface Quote extends OfMarket {
  /** 0 to 15; defaults to 0. */
  readonly layer?: number | undefined;
  readonly bid?: Offer | undefined;
  readonly ask?: Offer | undefined;
  /** Must not be below the number of the subaccount's last quote in that market, nor above the time in microseconds by 10 s. */
  readonly number: number;
  readonly tillMs?: number | undefined;
}

type Deadline =
  | { readonly height: Height | undefined; readonly timeMs?: undefined }
  | { readonly height?: undefined; readonly timeMs: number | undefined };

interface Offer {
  readonly price: number;
  readonly size: number;
}

/** The operation that opens a subaccount in the markets. */
export const openSubaccount = ({ subaccount = 0 }: OfSubaccount = {}): Operation => encode({ type: "subaccountOpen", subaccount });
/** The operation that closes an empty subaccount. */
export const closeSubaccount = ({ subaccount = 0 }: OfSubaccount = {}): Operation => encode({ type: "subaccountClose", subaccount });

interface Money extends OfSubaccount {
  readonly asset: number;
  readonly grains: number;
}

/** Moves funds from the sender's account into the markets. */
export const deposit = ({ subaccount = 0, ...money }: Money): Operation => encode({ type: "deposit", subaccount, ...money });
/** Moves funds from the markets back to the sender's account. */
export const withdraw = ({ subaccount = 0, ...money }: Money): Operation => encode({ type: "withdraw", subaccount, ...money });

/** The operation that places an order, with its price in ticks and its size in lots. */
export function placeOrder({ subaccount = 0, mode = "limit", tillMs = 0, ...order }: NewOrder): Operation {
  return encode({ type: "place", subaccount, mode, tillMs, ...order });
}

/** The operation that cancels an order. With `keptSize`, so many lots stay open and keep their place in the queue (from revision 1 on). */
export function cancelOrder({ subaccount = 0, openSize = 0, ...order }: OrderName & { readonly keptSize?: number | undefined }): Operation {
  return encode({ type: "cancel", subaccount, openSize, ...order });
}

/** Cancels and places atomically. To guard against a trade in between, pass the size that must still be open. */
export function replaceOrder(old: OrderName, order: NewOrder): readonly Operation[] {
  return linked([cancelOrder(old), placeOrder(order)]);
}

/** Cancels all orders of a subaccount. `market` defaults to all markets, and `sides` to both. From version 2 of the markets on, quotes
 *  below `number` are refused there afterwards. */
export function cancelAllOrders({
  subaccount = 0,
  market = ALL_MARKETS,
  sides = "both",
  number,
}: Partial<OfMarket> & { readonly sides?: Side | "both"; readonly number?: number | undefined } = {}): Operation {
  return encode({ type: "cancelAll", subaccount, market, sides, ...(number === undefined ? {} : { number }) });
}

/** A dead man's switch: all orders of the subaccount are cancelled above this height, or from this block time on (from revision 1 on),
 *  unless it is extended first. Undefined turns it off. */
export function cancelAfter({ subaccount = 0, height, timeMs }: OfSubaccount & Deadline): Operation {
  if (timeMs === undefined) return encode({ type: "cancelAfter", subaccount, height: height ?? 0 });
  // With both, the operation is out of range.
  return encode({ type: "cancelAfterTime", subaccount, timeMs: height === undefined ? timeMs : Number.NaN });
}

/** Replaces both sides of a layer; a side that is left out is empty afterwards. */
export function quoteLayer({ subaccount = 0, layer = 0, bid, ask, tillMs = 0, market, number }: Quote): Operation {
  const sides = { bid: bid?.price ?? 0, bidSize: bid?.size ?? 0, ask: ask?.price ?? 0, askSize: ask?.size ?? 0 };
  return encode({ type: "quote", subaccount, layer, tillMs, market, number, ...sides });
}

/** From version 2 of the markets on: limits the value of one order, in units of its quote asset. 0 removes the limit. */
export const setOrderLimit = ({ subaccount = 0, units }: OfSubaccount & { readonly units: number }): Operation =>
  encode({ type: "orderLimitSet", subaccount, units });

/** Authorizes a key that serves this subaccount to trade or cancel for it. `market` defaults to all markets. */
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

/** Makes the sender trade for another owner's subaccount from now on. Undefined returns it to its own subaccounts. */
export function serve(given: (OfSubaccount & { readonly owner: AccountId }) | undefined): Operation {
  return encode({ type: "agentServe", subaccount: given?.subaccount ?? 0, owner: given?.owner ?? NOBODY });
}

/** For the venue: lets the markets hold an asset, in scaled base units of 10^`grainDigits` smallest units. `unit` is the number of scaled
 *  base units in which the minimum order and the fee tiers count; with 0 no prices can be quoted in the asset. Neither ever changes. */
export const admitAsset = ({ asset, grainDigits, unit }: Admission): Operation => encode({ type: "assetAdmit", asset, grainDigits, unit });

/** For the venue: opens the market with the next number. A lot is `lot` scaled base units of `base`, and at one tick it is worth
 *  `tickValue` scaled base units of `quote`. */
export const openMarket = (terms: Listing & { readonly market: number }): Operation => encode({ ...terms, type: "marketOpen" });

/** For the venue: opens a market for trading, or restricts it to resting orders or to cancels. From version 2 of the markets on, it trades
 *  in an auction every `batchMs`, the first at `auctionAtMs`. `auctionAtMs` alone is an opening auction. */
export const setMarketState = (change: Omit<Extract<MarketOperation, { readonly type: "marketSet" }>, "type">): Operation =>
  encode({ ...change, type: "marketSet" });

const NOBODY = "0".repeat(64) as AccountId;

/** Values that cannot be encoded are rejected at signing with "operationOutOfRange", as for all operations. */
function encode(operation: MarketOperation): Operation {
  const hasId = operation.type === "cancel" ? isCancellableId(operation.id) : !("id" in operation && operation.id >= ORDER_ID_MAX);
  const isInRange = isEncodable(operation) && hasId;
  return isInRange
    ? encodeMarketOperation(operation)
    : { ...encodeMarketOperation({ type: "subaccountOpen", subaccount: 0 }), reference: Number.NaN };
}
