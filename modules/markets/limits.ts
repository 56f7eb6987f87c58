/** Bounds of the markets. Validators must agree on them: they decide result codes, what trades in a block, and the shape of the tree. */

import { assert } from "../../types/assert.ts";
import { ORDER_ID_MAX } from "../../types/markets/markets.ts";
import { FIELD_DEPTHS } from "../../types/modules/legacy.ts";

export interface MarketLimits {
  readonly assetsMax: number;
  readonly marketsMax: number;
  readonly subaccountsMax: number;
  readonly holdingsMax: number;
  /** X11: open orders on the chain, and of one subaccount. */
  readonly ordersMax: number;
  readonly subaccountOrdersMax: number;
  /** X11: with more open orders on the chain, orders to sell end where few buy. */
  readonly ordersCrowded: number;
  /** X10: agents with rights in one subaccount. */
  readonly subaccountAgentsMax: number;
  /** X11: orders that `cancelAll` looks through in a block where it may be taken back; and those of one subaccount where it may leave some. */
  readonly undoableCancelsMax: number;
  readonly looksMax: number;
  /** X14: resting orders among which a fillOrKill must find its size. */
  readonly fillOrKillOrdersMax: number;
  /** X26: resting orders at which the fillOrKill orders of a block look in vain, and among which later ones must find their size. */
  readonly vainLooksMax: number;
  readonly fillOrKillOrdersMin: number;
  /** X26: trades of a block, in all markets and in one. */
  readonly tradesMax: number;
  readonly marketTradesMax: number;
  /** X26: orders that end by time or silence in a block. */
  readonly expiriesMax: number;
}

export const MARKET_LIMITS: MarketLimits = {
  assetsMax: 1_024,
  marketsMax: 4_096,
  subaccountsMax: 2 ** 24,
  holdingsMax: 2 ** 26,
  ordersMax: 2 ** 20,
  subaccountOrdersMax: 2_048,
  ordersCrowded: 2 ** 20 - 2 ** 16,
  subaccountAgentsMax: 16,
  undoableCancelsMax: 65_536,
  looksMax: 65_536,
  fillOrKillOrdersMax: 64,
  vainLooksMax: 32_768,
  fillOrKillOrdersMin: 4,
  tradesMax: 32_768,
  marketTradesMax: 8_192,
  expiriesMax: 65_536,
};

const [assets, markets, subaccounts, holdings, orders, agents] = FIELD_DEPTHS.markets;

/** Depths of the tables' trees, in the order of the container. Agents are accounts that have sent something, so there is room for all of these. */
export const MARKET_DEPTHS = { assets, markets, subaccounts, holdings, orders, agents } as const;

/** X1: balances and sums in grains are below this, and so exact in a double, with room for a rate in millionths (X3). */
export const GRAINS_MAX = 2 ** 52;
/** X2. */
export const PRICE_MAX = 2 ** 30;

assert(MARKET_LIMITS.assetsMax < 2 ** MARKET_DEPTHS.assets, "admitted assets fit their tree");
assert(MARKET_LIMITS.marketsMax < 2 ** MARKET_DEPTHS.markets, "markets fit their tree");
assert(MARKET_LIMITS.subaccountsMax < 2 ** MARKET_DEPTHS.subaccounts, "subaccounts fit their tree, those that a block closes included");
assert(MARKET_LIMITS.holdingsMax < 2 ** MARKET_DEPTHS.holdings, "holdings fit their tree, those that a block frees included");
assert(MARKET_LIMITS.ordersMax < 2 ** MARKET_DEPTHS.orders, "orders fit their tree, those that a block ends included");
assert(MARKET_LIMITS.ordersCrowded < MARKET_LIMITS.ordersMax, "room is made before there is none");
assert(ORDER_ID_MAX + 2 ** 32 * 32 < Number.MAX_SAFE_INTEGER, "ids of quotes are safe integers");
