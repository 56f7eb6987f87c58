/** The rows of the markets' model. Shares no code with `state/`. */

import type { AgentRights, MarketState, Side } from "../../../../types/markets/terms.ts";

/** Limits that are the same on all validators. */
export interface ModelMarketLimits {
  readonly assetsMax: number;
  readonly marketsMax: number;
  readonly subaccountsMax: number;
  readonly holdingsMax: number;
  /** The limits on open orders and on scans of them (X11). */
  readonly ordersMax: number;
  readonly subaccountOrdersMax: number;
  readonly ordersCrowded: number;
  readonly blockScansMax: number;
  readonly subaccountScansMax: number;
  /** The most agents with rights in one subaccount (X10). */
  readonly subaccountAgentsMax: number;
  /** The budgets of fillOrKill scans, trades and expiries (X14, X26). */
  readonly fillOrKillOrdersMax: number;
  readonly fillOrKillOrdersMin: number;
  readonly failedScansMax: number;
  readonly tradesMax: number;
  readonly marketTradesMax: number;
  readonly expiriesMax: number;
  /** The trades of one auction, and the price levels that count for the midpoint (X71, X80). */
  readonly auctionTradesMax: number;
  readonly midpointLevelsMax: number;
  /** The orders that may end in a block for one cause (X132). */
  readonly endsMax: number;
}

export interface ModelMarketAsset {
  readonly asset: number;
  readonly slot: number;
  /** A scaled base unit is 10^digits of the smallest units (X1). */
  readonly digits: number;
  /** The scaled base units that are worth about a dollar, or 0 if the asset is not a quote asset. */
  readonly unit: bigint;
  /** Scaled base units that were deposited and not withdrawn. */
  readonly held: bigint;
}

export interface ModelMarket {
  readonly market: number;
  readonly base: number;
  readonly quote: number;
  /** Scaled base units of base in a lot, and scaled base units of quote that a lot is worth at one tick. */
  readonly lot: bigint;
  readonly tickValue: bigint;
  readonly state: MarketState;
  /** X71: the time between auctions, and that of the next one. The market trades continuously while `auctionAtMs` is 0. */
  readonly batchMs: number;
  readonly auctionAtMs: number;
  readonly minutes: ModelMinutes;
}

/** X54: the last two minutes with trades and their mean prices, and the sums of the last one. */
export interface ModelMinutes {
  readonly minute: number;
  readonly mean: bigint;
  readonly weights: bigint;
  readonly weighted: bigint;
  readonly minuteBefore: number;
  readonly meanBefore: bigint;
}

/** The orders that a `cancelAll` covers. `sides` has bit 0 for buys and bit 1 for sales. */
export interface ModelCancelScope {
  readonly market: number;
  readonly sides: number;
}

export interface ModelSubaccount {
  /** Owner and number. */
  readonly name: string;
  readonly owner: string;
  readonly number: number;
  readonly slot: number;
  /** The slot of its newest holding, or 0. */
  readonly holding: number;
  /** The minimum number of a quote in any market. */
  readonly quoted: number;
  /** All its orders are cancelled above this height. Zero means never. */
  readonly cancelAfter: number;
  /** X237: or from this block time on. One of the two is zero. */
  readonly cancelAfterMs: number;
  /** X78. This field and the next ones are zero in version 1. */
  readonly fromHeight: number;
  /** X54: the greatest notional of an order, or 0. */
  readonly orderUnitsMax: bigint;
  /** A `cancelAll` whose orders have not ended yet (X76). */
  readonly deferredCancel: ModelCancelScope | undefined;
  readonly penaltyTillMs: number;
  /** The slot of its newest quote number, or 0. */
  readonly quoteNumber: number;
}

/** X75: the minimum number of a subaccount's quotes in one market. It has a slot among the holdings. */
export interface ModelQuoteNumber {
  readonly subaccount: string;
  readonly market: number;
  readonly slot: number;
  /** The slot of the subaccount's previous quote number, or 0. */
  readonly next: number;
  readonly number: number;
}

/** A subaccount's balance of one asset, in scaled base units. */
export interface ModelHolding {
  readonly subaccount: string;
  readonly asset: number;
  readonly slot: number;
  /** The slot of the subaccount's previous holding, or 0. */
  readonly next: number;
  readonly free: bigint;
  readonly reserved: bigint;
  /** The number of the current period. The next fields have the value traded in it and in the previous one. */
  readonly period: number;
  readonly volume: bigint;
  readonly volumeBefore: bigint;
}

/** An agent key, the subaccount that it acts for, and its rights there. */
export interface ModelAgent {
  readonly key: string;
  readonly slot: number;
  readonly subaccount: string;
  readonly owner: string;
  readonly number: number;
  readonly rights: AgentRights;
  readonly market: number;
  readonly till: number;
}

export interface ModelOrder {
  /** Subaccount and id. */
  readonly name: string;
  readonly subaccount: string;
  readonly subaccountSlot: number;
  readonly owner: string;
  readonly id: number;
  readonly slot: number;
  readonly market: number;
  readonly side: Side;
  readonly price: bigint;
  /** Lots that are still open. */
  readonly size: bigint;
  /** The block time at which the order expires, or 0. */
  readonly till: number;
  readonly mode: "limit" | "immediateOrCancel" | "fillOrKill" | "postOnly" | "quote";
  readonly isSealed: boolean;
  /** X77: the band has clamped the limit of an order that never rests. */
  readonly isClamped: boolean;
  /** The order's sequence number among all accepted orders. */
  readonly turn: number;
  /** Its entry in the book, or undefined if it does not rest. */
  readonly resting: { readonly place: number; readonly price: bigint; readonly size: bigint } | undefined;
}
