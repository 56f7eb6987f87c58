/** Markets as every part of the system sees them: what a chain chooses for them, their terms, and what reads answer. The rules (X1 to X28)
 *  belong to the ledger. Amounts are numbers: markets count in scaled base units, of which there are less than 2^52 of any asset. */

import { asciiBytes, toHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { ShardLoad } from "../shards/port.ts";

/** The reserved account that holds all funds of the markets. It cannot send transactions on a chain with markets. */
export const MARKETS_ACCOUNT: AccountId = toHex<AccountId>(asciiBytes("sealstone markets account 000001"));

/** Stands for all markets where an operation names one. */
export const ALL_MARKETS = 2 ** 32 - 1;
/** Ids that users choose for orders are below this; those of quotes begin here. */
export const ORDER_ID_MAX = 2 ** 52;
/** The ids of forced and triggered orders, which a module sends, begin here. */
export const SENT_ORDER_ID_FIRST = ORDER_ID_MAX + 2 ** 51;
/** X236: whether `cancel` may name this id. That of a quote or a liquidation is refused. */
export const isCancellableId = (id: number): boolean => id < ORDER_ID_MAX || id >= SENT_ORDER_ID_FIRST + 2 ** 32;
export const QUOTE_LAYERS = 16;

/** noTakers: orders rest and nothing trades, while a first book builds up. */
export const MARKET_STATES = { open: 0, noTakers: 1, cancelsOnly: 2 } as const;
export type MarketState = keyof typeof MARKET_STATES;

export type Side = "buy" | "sell";

/** The trading fees, in millionths of the value, for an account that has traded at least `fromUnits` within 30 days. */
export interface FeeLevel {
  readonly fromUnits: number;
  readonly takerPpm: number;
  /** Negative for a maker rebate. */
  readonly makerPpm: number;
}

/** What all validators of a chain with markets share. */
export interface MarketParameters {
  /** Admits assets, opens markets and sets their state; its subaccount 0 takes the fees of trades. */
  readonly venue: AccountId;
  /** For opening a subaccount, in the smallest unit of the chain's fee asset; never 0. */
  readonly subaccountFee: bigint;
  /** The minimum value of a new order, in units of the quote asset. */
  readonly orderUnitsMin: number;
  /** How far a taker may trade from the first price that it matches, in millionths. */
  readonly bandPpm: number;
  /** Ascending; the first begins at 0. */
  readonly feeLevels: readonly FeeLevel[];
}

/** The defaults for a venue that sets no parameters. */
export const DEFAULT_MARKET_FIGURES = {
  orderUnitsMin: 10,
  bandPpm: 100_000,
  feeLevels: [
    { fromUnits: 0, takerPpm: 450, makerPpm: 100 },
    { fromUnits: 5_000_000, takerPpm: 400, makerPpm: 50 },
    { fromUnits: 25_000_000, takerPpm: 350, makerPpm: 0 },
    { fromUnits: 100_000_000, takerPpm: 300, makerPpm: -10 },
    { fromUnits: 500_000_000, takerPpm: 250, makerPpm: -20 },
  ],
} as const satisfies Partial<MarketParameters>;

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

/** How a market trades in version 2 (X54, X71, X47). Prices are in ticks. */
export interface MarketConditions {
  /** 0: it has none. */
  readonly reference: number;
  /** A seller's limit is raised to `low`, and a buyer's lowered to `high`. */
  readonly low: number;
  readonly high: number;
  /** Only while it trades in auctions. `batchMs` 0: the next one is its last. */
  readonly auction?: { readonly batchMs: number; readonly atMs: number };
  /** A failed check has made it `cancelsOnly`. */
  readonly isHalted: boolean;
}

/** X47: `reason` names the check that failed. */
export interface MarketHalt {
  readonly market: number;
  readonly reason: string;
}

/** The arguments of `assetAdmit` and `marketOpen`. */
export type Admission = Omit<MarketAsset, "held">;
export type Listing = Omit<Market, "market" | "state" | "clearing">;

/** X63: the assets that are admitted and the markets that are open from genesis on. */
export interface Listings {
  readonly assets: readonly Admission[];
  readonly markets: readonly Listing[];
}

export const LISTED_MARKETS_MAX = 4_096;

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

export type AgentRights = "none" | "cancel" | "trade";

/** What an account may do for somebody else's subaccount. */
export interface Agent {
  readonly key: AccountId;
  readonly serves: SubaccountId;
  readonly rights: AgentRights;
  /** ALL_MARKETS or one. */
  readonly market: number;
  /** Until this block time; 0: no end. */
  readonly tillMs: number;
}

/** An order that rests in the book. */
export interface OpenOrder {
  readonly market: number;
  readonly id: number;
  readonly side: Side;
  readonly price: number;
  /** Lots that are still open. */
  readonly size: number;
  /** 0: no end. */
  readonly tillMs: number;
  /** Time priority: of two orders at one price, the one with the lower number trades first. */
  readonly place: number;
}

/** The options that an order keeps when it is amended. Each is left out unless it is set. */
export interface OrderFlags {
  readonly isPostOnly?: true;
  readonly isReduceOnly?: true;
}

/** SH11: how the markets are spread over shards. */
export interface Sharding {
  /** The hub included. */
  readonly count: number;
  shardOf(market: number): number;
  /** By shard and asset. */
  holdingsOf(id: SubaccountId): readonly (Holding & { readonly shard: number })[];
  /** The resting orders of markets 1, 2 and so on. */
  orderCounts(): readonly number[];
  /** Of the last block that this ledger has executed. Empty before the first. */
  lastLoad(): ShardLoad;
}

/** Reads of the state after the last executed block. They cover all shards, but a subaccount's holdings are those on the hub. */
export interface MarketsReader {
  /** Undefined on a chain with one shard. */
  readonly sharding?: Sharding | undefined;
  /** The version of the markets that the chain runs (X72). */
  readonly version: number;
  readonly parameters: MarketParameters;
  assets(): readonly MarketAsset[];
  markets(): readonly Market[];
  market(market: number): Market | undefined;
  /** For a block at this time. Undefined: there is no such market, or the chain runs version 1. */
  conditions(query: { readonly market: number; readonly timeMs: number }): MarketConditions | undefined;
  /** The markets that the last block halted. */
  halts(): readonly MarketHalt[];
  /** At most `depth` prices of each side. */
  book(query: { readonly market: number; readonly depth: number }): Book | undefined;
  /** X61: visits the levels that the last executed block changed, some more than once. One that is empty now has size 0. */
  forEachChangedLevel(visit: (market: number, isSell: boolean, level: BookLevel) => void): void;
  subaccount(id: SubaccountId): Subaccount | undefined;
  /** The subaccount that events mean by this slot. A closed one still resolves until the next block. */
  subaccountAt(slot: number): SubaccountId | undefined;
  holding(query: SubaccountId & { readonly asset: number }): Holding | undefined;
  /** Ordered by id. Covers one market, or all if `market` is omitted. */
  openOrders(query: SubaccountId & { readonly market?: number | undefined }): readonly (OpenOrder & OrderFlags)[];
  /** Undefined if this account is nobody's agent. */
  agent(key: AccountId): Agent | undefined;
  /** X231: those that have rights in this owner's subaccounts, by subaccount and key. */
  agentsOf(owner: AccountId): readonly Agent[];
}

/** The id of the order that a quote keeps on one side of a layer. */
export function quoteOrderId({ market, layer, side }: { readonly market: number; readonly layer: number; readonly side: Side }): number {
  return ORDER_ID_MAX + (market * QUOTE_LAYERS + layer) * 2 + (side === "sell" ? 1 : 0);
}

/** Undefined: the id is one that a user or a module chose. */
export function quoteOfOrderId(id: number): { readonly market: number; readonly layer: number; readonly side: Side } | undefined {
  if (id < ORDER_ID_MAX || id >= SENT_ORDER_ID_FIRST) return undefined;
  const place = Math.floor((id - ORDER_ID_MAX) / 2);
  return { market: Math.floor(place / QUOTE_LAYERS), layer: place % QUOTE_LAYERS, side: id % 2 === 1 ? "sell" : "buy" };
}
