/** X255: an account may keep more open orders the more equity it has. */

import { ORDER_FLAGS } from "../../markets/state/service.ts";
import { FREE_ORDERS, ORDER_EQUITY_UNITS } from "../limits.ts";
import type { Account, Contract } from "./records.ts";
import type { Store } from "./store.ts";
import { equityOf } from "./valuation.ts";

/** An order that reduces a position, or that cannot rest, is never refused for the number of orders. */
export function mayAddOrder(store: Store, account: Account, { market }: Contract, flags: number): boolean {
  if ((flags & ORDER_FLAGS.reduceOnly) !== 0 || equityBesideOrders(store, account, 1) >= 0) return true;
  return (flags & ORDER_FLAGS.immediateOrCancel) !== 0 && !store.context.markets.isInAuction(market);
}

/** The equity beyond what its open orders and `added` more need. Infinity if they need none. */
export function equityBesideOrders({ context }: Store, account: Account, added = 0): number {
  const count = context.changes.ordersByEquity ? context.markets.openOrderCount(account.slot) + added : 0;
  return count <= FREE_ORDERS ? Number.POSITIVE_INFINITY : equityOf(account) - count * ORDER_EQUITY_UNITS * account.pool.unit;
}
