/** X84: the best prices that a clearing's orders may meet in this block. Reads only. */

import { ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import { ORDER, STATUS } from "./market_layout.ts";
import type { OrderBook } from "./order_book.ts";
import type { OrderStore } from "./order_store.ts";
import type { BestPrice } from "./service.ts";

/** Valid between the transactions and matching. The block's changed orders are read once, at the first call. */
export function bestPricesOf(book: OrderBook, orders: OrderStore): BestPrice {
  let arriving: ReadonlyMap<number, number> | undefined;
  return (market, isSell) => {
    arriving ??= newMakerPrices(orders);
    return betterOf(isSell, book.best(market, isSell), arriving.get(keyOf(market, isSell)) ?? 0);
  };
}

function newMakerPrices({ records }: OrderStore): ReadonlyMap<number, number> {
  const prices = new Map<number, number>();
  const { dirty, count } = records.table;
  for (const order of dirty.items.subarray(0, dirty.count)) {
    if (order >= count || records.get(order, ORDER.status) !== STATUS.newMaker) continue;
    const isSell = (records.get(order, ORDER.flags) & ORDER_OPTIONS.sell) !== 0;
    const key = keyOf(records.get(order, ORDER.market), isSell);
    prices.set(key, betterOf(isSell, records.get(order, ORDER.price), prices.get(key) ?? 0));
  }
  return prices;
}

const keyOf = (market: number, isSell: boolean): number => 2 * market + Number(isSell);

const betterOf = (isSell: boolean, left: number, right: number): number =>
  isSell && left !== 0 && right !== 0 ? Math.min(left, right) : Math.max(left, right);
