/** What reads of the markets answer, and the ids of orders. The rules (X1 to X28) belong to the ledger. Amounts are in scaled base units. */

import type { AccountId } from "../../../types/ids.ts";
import type { MarketParameters } from "../../../types/markets/parameters.ts";
import type { AgentRights, BookLevel, Holding, Market, MarketsView, Side, SubaccountId } from "../../../types/markets/terms.ts";

/** Stands for all markets where an operation names one. */
export const ALL_MARKETS = 2 ** 32 - 1;
/** Ids that users choose for orders are below this; those of quotes begin here. */
export const ORDER_ID_MAX = 2 ** 52;
/** The ids of forced and triggered orders, which a module sends, begin here. */
export const SENT_ORDER_ID_FIRST = ORDER_ID_MAX + 2 ** 51;
/** X236: whether `cancel` may name this id. That of a quote or a liquidation is refused. */
export const isCancellableId = (id: number): boolean => id < ORDER_ID_MAX || id >= SENT_ORDER_ID_FIRST + 2 ** 32;
export const QUOTE_LAYERS = 16;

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

/** SH14: the gas of one block, as far as it was paid for (FE2). It is no part of the state. */
export interface ShardLoad {
  /** By shard. The hub's includes all that names no market. */
  readonly shards: readonly number[];
  /** Only the markets that had any. */
  readonly markets: readonly { readonly market: number; readonly gas: number }[];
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
export interface MarketsReader extends MarketsView {
  /** Undefined on a chain with one shard. */
  readonly sharding?: Sharding | undefined;
  /** The version of the markets that the chain runs (X72). */
  readonly version: number;
  readonly parameters: MarketParameters;
  markets(): readonly Market[];
  /** For a block at this time. Undefined: there is no such market, or the chain runs version 1. */
  conditions(query: { readonly market: number; readonly timeMs: number }): MarketConditions | undefined;
  /** The markets that the last block halted. */
  halts(): readonly MarketHalt[];
  /** X61: visits the levels that the last executed block changed, some more than once. One that is empty now has size 0. */
  forEachChangedLevel(visit: (market: number, isSell: boolean, level: BookLevel) => void): void;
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
