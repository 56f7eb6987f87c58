/** What the model of the markets keeps, row by row. Shares nothing with `ledger/`. */

import type { AgentRights, MarketState, Side } from "../../../types/markets/markets.ts";

/** Bounds that all validators have alike. */
export interface ModelMarketLimits {
  readonly assetsMax: number;
  readonly marketsMax: number;
  readonly subaccountsMax: number;
  readonly holdingsMax: number;
  /** X11 */
  readonly ordersMax: number;
  readonly subaccountOrdersMax: number;
  readonly ordersCrowded: number;
  readonly undoableCancelsMax: number;
  readonly looksMax: number;
  /** X10 */
  readonly subaccountAgentsMax: number;
  /** X14, X26 */
  readonly fillOrKillOrdersMax: number;
  readonly fillOrKillOrdersMin: number;
  readonly vainLooksMax: number;
  readonly tradesMax: number;
  readonly marketTradesMax: number;
  readonly expiriesMax: number;
}

export interface ModelMarketAsset {
  readonly asset: number;
  readonly slot: number;
  /** A grain is 10^digits of the smallest units (X1). */
  readonly digits: number;
  /** Grains that are worth about a dollar; 0: no prices are quoted in it. */
  readonly unit: bigint;
  /** Grains that were deposited and not withdrawn. */
  readonly held: bigint;
}

export interface ModelMarket {
  readonly market: number;
  readonly base: number;
  readonly quote: number;
  /** Grains of base in a lot, and grains of quote that a lot is worth at one tick. */
  readonly lot: bigint;
  readonly tickValue: bigint;
  readonly state: MarketState;
  /** As an event told it last; undefined: none has. */
  readonly told: MarketState | undefined;
}

export interface ModelSubaccount {
  /** Owner and number. */
  readonly name: string;
  readonly owner: string;
  readonly number: number;
  readonly slot: number;
  /** Slot of the newest one; 0: none. */
  readonly holding: number;
  /** Number of its last quote. */
  readonly quoted: number;
  /** All its orders are cancelled above this height; 0: never. */
  readonly cancelAfter: number;
}

/** What a subaccount has of an asset, in grains. */
export interface ModelHolding {
  readonly subaccount: string;
  readonly asset: number;
  readonly slot: number;
  /** Of the subaccount's holding that was there before; 0: none. */
  readonly next: number;
  readonly free: bigint;
  readonly reserved: bigint;
  /** Value traded in the period of this number, and in the one before. */
  readonly period: number;
  readonly volume: bigint;
  readonly volumeBefore: bigint;
}

/** Whom a key serves, and what the owner lets it do there. */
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
  /** Block time at which it ends; 0: never. */
  readonly till: number;
  readonly mode: "limit" | "immediateOrCancel" | "fillOrKill" | "postOnly" | "quote";
  readonly isSealed: boolean;
  /** As so many-th it was accepted, of all orders ever. */
  readonly turn: number;
  /** How it stands in the book; undefined: it does not. */
  readonly resting: { readonly place: number; readonly price: bigint; readonly size: bigint } | undefined;
}
