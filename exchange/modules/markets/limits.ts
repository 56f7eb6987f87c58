/** The bounds of the markets. Validators must agree on them, because they decide result codes, the trades of a block and the shape of the
 *  tree. */

import { assert } from "../../../types/assert.ts";
import { FIELD_DEPTHS } from "../../../types/modules/legacy.ts";
import { ORDER_ID_MAX } from "../../types/markets/markets.ts";

export interface MarketLimits {
  /** X72: the version that the markets have until a plan names another. */
  readonly versionFirst: number;
  readonly assetsMax: number;
  readonly marketsMax: number;
  readonly subaccountsMax: number;
  readonly holdingsMax: number;
  /** X11: open orders on the chain, and of one subaccount. */
  readonly ordersMax: number;
  readonly subaccountOrdersMax: number;
  /** X11: above this number of open orders, sell orders are evicted from markets with few buy orders. */
  readonly ordersCrowded: number;
  /** X10: agents with rights in one subaccount. */
  readonly subaccountAgentsMax: number;
  /** X76: the orders that mass cancels may scan in a block, and that the flushes of one subaccount may scan. */
  readonly blockScansMax: number;
  readonly subaccountScansMax: number;
  /** X14: resting orders among which a fillOrKill must find its size. */
  readonly fillOrKillOrdersMax: number;
  /** X26: the resting orders that failing fillOrKill orders may scan in a block, and the scan depth of later ones once that budget is
   *  spent. */
  readonly failedScansMax: number;
  readonly fillOrKillOrdersMin: number;
  /** X26: trades of a block, in all markets and in one. */
  readonly tradesMax: number;
  readonly marketTradesMax: number;
  /** X26: the orders that may expire in a block, by time or by `cancelAfter`. */
  readonly expiriesMax: number;
  /** X71: the trades of one auction in a block, beside one for each order that entered in that block. */
  readonly auctionTradesMax: number;
  /** X74: the trades that forced orders have to themselves in a block. */
  readonly forcedTradesMax: number;
  /** X80: the levels of each side that the midpoint looks at. */
  readonly midpointLevelsMax: number;
  /** X132: the orders that end in a block for each of four causes. */
  readonly endsMax: number;
  /** X132: the work of a block for which clearings charge their orders nothing. */
  readonly freeOrderWorkMax: number;
  /** X144: what the orders of large accounts may weigh beyond 1 each in the search for one auction's price. */
  readonly auctionWeightMax: number;
  /** X134: from this number of holdings on, a new one costs a fee. */
  readonly freeHoldingsMax: number;
}

export const MARKET_LIMITS: MarketLimits = {
  versionFirst: 1,
  assetsMax: 1_024,
  marketsMax: 4_096,
  subaccountsMax: 2 ** 24,
  holdingsMax: 2 ** 26,
  ordersMax: 2 ** 20,
  subaccountOrdersMax: 2_048,
  ordersCrowded: 2 ** 20 - 2 ** 16,
  subaccountAgentsMax: 16,
  blockScansMax: 65_536,
  subaccountScansMax: 65_536,
  fillOrKillOrdersMax: 64,
  failedScansMax: 32_768,
  fillOrKillOrdersMin: 4,
  tradesMax: 32_768,
  marketTradesMax: 8_192,
  expiriesMax: 65_536,
  auctionTradesMax: 16_384,
  forcedTradesMax: 8_192,
  midpointLevelsMax: 64,
  endsMax: 8_192,
  freeOrderWorkMax: 2 ** 18,
  auctionWeightMax: 2 ** 18,
  freeHoldingsMax: 2 ** 20,
};

/** SH1: the limits of a shard beside the hub. It has a quarter of the hub's orders, so that the events of a block fit their list even if
 *  all orders of all shards end in it. */
export function shardLimitsOf(hub: MarketLimits): MarketLimits {
  return { ...hub, versionFirst: 2, ordersMax: Math.ceil(hub.ordersMax / 4), ordersCrowded: Math.floor(hub.ordersCrowded / 4) };
}

const [assets, markets, subaccounts, holdings, orders, agents] = FIELD_DEPTHS.markets;

/** The depths of the tables' trees, in the order of the container. Every agent is an account that has sent a transaction, so the table
 *  has capacity for all senders. */
export const MARKET_DEPTHS = { assets, markets, subaccounts, holdings, orders, agents } as const;

/** X261: the tree keeps its last slots for the orders that one block adds and ends. */
export const WAITING_ORDERS_MAX = 2 ** orders - 2 ** 19;

/** X1: balances and sums in scaled base units stay below this, so they are exact in a double, also when a rate in millionths is applied
 *  (X3). */
export const GRAINS_MAX = 2 ** 52;
/** X2: prices are below this number of ticks. */
export const PRICE_MAX = 2 ** 30;
/** GW4: the work of ending an old order, with its event and its part of the state root. */
export const ORDER_END_WORK = 8;
/** X253: what the block is charged beside the gas for a new order or a side of a quote, and for a trade that a fill listener checks. */
export const NEW_ORDER_WORK = 20;
export const LISTENER_WORK = { spot: 60, contract: 24 } as const;
/** X254, X500: a halt of at least HALT_MS is followed by a grace period. */
export const HALT_MS = 30_000;
export const HALT_GRACE_MS = 60_000;
/** X256: how long the orders of a subaccount do not count as rested after it may have kept them from trading. */
export const UNEXPOSED_MS = 60_000;
/** X250: matching may remove so many times `endsMax` old orders in a block. */
export const REMOVALS_PER_END = 4;
/** X250: the work of a refused trade for each unit of its weight beyond 1. */
export const REFUSAL_WEIGHT_WORK = 4;
/** X250: how often the search for a tighter limit halves its range. */
export const TIGHTENING_HALVINGS_MAX = 10;
/** X140: the work of a trade, of one unit of its weight beyond 1 (X132), and of scanning one of a subaccount's orders. */
export const SPOT_TRADE_WORK = 12;
export const CONTRACT_TRADE_WORK = 32;
export const WEIGHT_WORK = 10;
export const SCAN_WORK = 1 / 32;
/** X239: of adding a trade in a contract to the volumes of both sides. */
export const VOLUME_WORK = 4;
/** X141: of one order in the search for an auction's price. */
export const AUCTION_ORDER_WORK = { spot: 0.5, contract: 0.75 } as const;
/** X319: the least value of the orders that trade in an auction that has run out, and their price's greatest distance from the mark. */
export const LARGE_EXIT_UNITS = 1_000;
export const LARGE_EXIT_PERCENT = 2;
/** X144: the largest weight of an account, whose 64 positions include series. */
export const ACCOUNT_WEIGHT_MAX = 17;
/** X142: what a shard may spend of the work of an operation's slot on ending orders. */
export const ENTRY_WORK = 4;

assert(MARKET_LIMITS.assetsMax < 2 ** MARKET_DEPTHS.assets, "admitted assets fit their tree");
assert(MARKET_LIMITS.marketsMax < 2 ** MARKET_DEPTHS.markets, "markets fit their tree");
assert(MARKET_LIMITS.subaccountsMax < 2 ** MARKET_DEPTHS.subaccounts, "subaccounts fit their tree, those that a block closes included");
assert(MARKET_LIMITS.holdingsMax < 2 ** MARKET_DEPTHS.holdings, "holdings fit their tree, those that a block frees included");
assert(2 * MARKET_LIMITS.ordersMax < 2 ** MARKET_DEPTHS.orders, "orders fit their tree, with those that wait and those that a block ends");
assert(MARKET_LIMITS.ordersCrowded < MARKET_LIMITS.ordersMax, "room is made before there is none");
assert(ORDER_ID_MAX + 2 ** 32 * 32 < Number.MAX_SAFE_INTEGER, "ids of quotes are safe integers");
