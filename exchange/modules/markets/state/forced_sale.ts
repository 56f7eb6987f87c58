/** X111: the order with which a module sells collateral in a spot market. */

import { ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { SENT_ORDER_ID_FIRST } from "../../../types/markets/markets.ts";
import { PRICE_MAX } from "../limits.ts";
import { MARKET, ORDER, STATUS } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import { Band } from "./reference.ts";
import { type MarketsService, ORDER_FLAGS } from "./service.ts";

const FLAGS = ORDER_OPTIONS.sell | ORDER_OPTIONS.immediateOrCancel | ORDER_FLAGS.forced;

/** The slot of the order; 0 if there is none. */
const saleOf = ({ orders }: MarketsState, subaccount: number, market: number): number =>
  orders.find(subaccount, SENT_ORDER_ID_FIRST + market);

export function openSaleSize(state: MarketsState, subaccount: number, market: number): number {
  const order = saleOf(state, subaccount, market);
  return order === 0 ? 0 : state.orders.records.get(order, ORDER.size);
}

export function endSale(state: MarketsState, subaccount: number, market: number): void {
  const order = saleOf(state, subaccount, market);
  if (order !== 0) state.orders.end(order, GONE_REASONS.unfilled);
}

/** X74: whether a sale is among the takers that wait for this block's matching. */
export function hasNewSale({ arrivals, orders }: MarketsState): boolean {
  const { items, count } = arrivals.sealed;
  return items.subarray(0, count).some((order) => (orders.records.get(order, ORDER.flags) & ORDER_FLAGS.forced) !== 0);
}

export function sendSale(state: MarketsState, sale: Parameters<MarketsService["sendSale"]>[0], timeMs: number): boolean {
  const { markets, holdings, orders, arrivals, limits } = state;
  const { subaccount, market, limit, size } = sale;
  const base = holdings.find(subaccount, markets.get(market, MARKET.base));
  const isInRange = Number.isInteger(limit) && limit >= 1 && limit < PRICE_MAX && size >>> 0 === size && size > 0;
  if (
    !isInRange ||
    base === 0 ||
    holdings.free(base) < orders.reserveFor(market, FLAGS, limit, size) ||
    saleOf(state, subaccount, market) !== 0
  )
    throw new TypeError("a sale needs a limit and a size in range and free money, and an earlier one must have ended");
  const quoteAsset = markets.get(market, MARKET.quote);
  if (holdings.find(subaccount, quoteAsset) === 0 && holdings.records.count >= limits.holdingsMax) return false;
  const band = new Band({ isForCollateral: true });
  band.load(state, market, timeMs);
  const terms = {
    id: SENT_ORDER_ID_FIRST + market,
    flags: FLAGS,
    price: band.clamp(true, limit),
    size,
    tillMs: 0,
    status: STATUS.newTaker,
  };
  arrivals.add(orders.add({ ...terms, subaccount, market, base, quote: holdings.open(subaccount, quoteAsset) }), true);
  return true;
}
