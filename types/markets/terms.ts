/** The terms in which a genesis, an operation and a block builder refer to markets. Amounts are numbers: markets count in scaled base
 *  units, of which there are less than 2^52 of any asset. */

import type { AccountId } from "../ids.ts";

/** noTakers: orders rest and nothing trades, while a first book builds up. */
export const MARKET_STATES = { open: 0, noTakers: 1, cancelsOnly: 2 } as const;
export type MarketState = keyof typeof MARKET_STATES;

export type Side = "buy" | "sell";

export type AgentRights = "none" | "cancel" | "trade";

/** An asset that the venue has admitted. */
export interface MarketAsset {
  readonly asset: number;
  /** A scaled base unit is 10^grainDigits of the asset's smallest units. */
  readonly grainDigits: number;
  /** Scaled base units that make about a dollar; 0: no prices are quoted in it. */
  readonly unit: number;
  /** Scaled base units of it in all subaccounts together. */
  readonly held: number;
}

export interface Market {
  readonly market: number;
  readonly base: number;
  readonly quote: number;
  /** Scaled base units of `base` per unit of size. */
  readonly lot: number;
  /** Scaled base units of `quote` that one lot at a price of 1 is worth. */
  readonly tickValue: number;
  readonly state: MarketState;
  /** X84: only in a contract market, whose `base` equals its `quote`. The id of the module that clears it. */
  readonly clearing?: number;
}

export interface BookLevel {
  /** In ticks. */
  readonly price: number;
  /** In lots, of all orders at this price. */
  readonly size: number;
  readonly orders: number;
}

export interface Book {
  readonly market: number;
  /** Best prices first. */
  readonly bids: readonly BookLevel[];
  readonly asks: readonly BookLevel[];
}

export interface SubaccountId {
  readonly owner: AccountId;
  /** 0 to 65,535. */
  readonly number: number;
}

/** In scaled base units. */
export interface Holding {
  readonly asset: number;
  readonly free: number;
  /** Reserved for open orders. */
  readonly reserved: number;
  /** Value traded in the current 30 days and in the 30 days before, where prices are quoted in this asset. */
  readonly volume: number;
  readonly volumeBefore: number;
}

export interface Subaccount extends SubaccountId {
  /** The slot by which events refer to the subaccount. */
  readonly slot: number;
  readonly holdings: readonly Holding[];
  readonly openOrders: number;
  /** Above this height all its orders are cancelled; 0: never. */
  readonly cancelAfter: number;
  /** X237: from this block time on all its orders are cancelled. Left out: never. */
  readonly cancelAfterMs?: number;
  /** A quote with this number or a higher one is too old in no market. */
  readonly quoteNumber: number;
  /** X54: the greatest value of one order, in units. Left out: no limit. */
  readonly orderUnitsMax?: number;
  /** X78: the first height whose events mean it by its slot. Version 1 does not record it. */
  readonly fromHeight?: number;
}

/** What a block builder reads of the markets, after the last executed block. */
export interface MarketsView {
  assets(): readonly MarketAsset[];
  market(market: number): Market | undefined;
  /** At most `depth` prices of each side. */
  book(query: { readonly market: number; readonly depth: number }): Book | undefined;
  subaccount(id: SubaccountId): Subaccount | undefined;
}
