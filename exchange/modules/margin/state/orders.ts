/** Which orders a contract market accepts, and the open lots that they add to a position (X35, X50, X70). */

import { MARKET_CODES } from "../../../../types/markets/codes.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { isClosing, ORDER_FLAGS } from "../../markets/state/service.ts";
import { POSITION_UNITS_MIN } from "../limits.ts";
import { debtInitialMargin } from "./collateral.ts";
import { mulDivFloor, PPM } from "./numbers.ts";
import { mayHold } from "./products.ts";
import { type Account, type Contract, type Position, STATUS } from "./records.ts";
import type { Store } from "./store.ts";
import {
  debtOf,
  initialMargin,
  initialOf,
  initialPpmAt,
  lotsMaxOf,
  onlyReduces,
  orderEquityOf,
  reducibleOf,
  worstCaseLots,
} from "./valuation.ts";

/** X67, X93: 0, or the code of the markets that refuses an order whatever its size. */
export function refusalOf(account: Account, contract: Contract, flags: number, price: number): number {
  return contract.rules?.refusalOf(account, contract, flags, price) ?? (account.isVault ? MARKET_CODES.noRight : 0);
}

/** How many of an order's lots may be accepted, or minus a code of the markets. `replaced` lots no longer count as open. */
export function acceptedLots(store: Store, account: Account, contract: Contract, flags: number, size: number, replaced: number): number {
  if (contract.price.mark === 0 || contract.status === STATUS.settling) return -MARKET_CODES.marketClosed;
  if (account.pool !== contract.pool) return -MARKET_CODES.freeTooLow;
  const isSell = (flags & ORDER_FLAGS.sell) !== 0;
  const isQuote = (flags & ORDER_FLAGS.quote) !== 0;
  const position = account.positionIn(contract);
  const held = position?.size ?? 0;
  if ((flags & ORDER_FLAGS.reduceOnly) !== 0) {
    const places = store.limits.reducersMax * (isClosing(flags) && store.context.changes.roomToClose ? 2 : 1);
    if ((position?.reducers ?? 0) >= places && replaced === 0) return -MARKET_CODES.tooManyOrders;
    return Math.min(size, reducibleOf(held, isSell));
  }
  const isOtherProduct = !mayHold(store, account, contract);
  if (position === undefined && !isOtherProduct && store.findRoomError(account, 1) !== undefined) {
    const isFull = store.context.tables.positions.count >= store.limits.positionsMax;
    return isQuote ? 0 : -(isFull ? MARKET_CODES.noRoom : MARKET_CODES.tooManyOrders);
  }
  const buys = (position?.buys ?? 0) - (isSell ? 0 : replaced);
  const sells = (position?.sells ?? 0) - (isSell ? replaced : 0);
  if (isOtherProduct || onlyReduces(contract, store.context.changes)) {
    const left = Math.max(0, reducibleOf(held, isSell) - (isSell ? sells : buys));
    return isQuote || size <= left ? Math.min(size, left) : -MARKET_CODES[isOtherProduct ? "otherProduct" : "marketClosed"];
  }
  const covered = (contract.rules ?? account.rules)?.coveredLots(account, contract, { isSell, size, buys, sells });
  if (covered !== undefined) return covered;
  const reach = isSell ? sells - held : held + buys;
  const worst = Math.max(held + buys, sells - held);
  if (reach + size <= worst) return size;
  return Math.min(size, Math.max(worst, coveredLots(account, contract, reach + size)) - reach);
}

/** The largest position in this contract, up to `wanted` lots, whose margin the account has beside that of its other positions. */
function coveredLots(account: Account, contract: Contract, wanted: number): number {
  const spare = marginAvailableFor(account, contract);
  const lots = Math.min(wanted, lotsMaxOf(contract));
  if (initialMargin(contract, lots) <= spare) return lots;
  if (spare < POSITION_UNITS_MIN * contract.pool.unit) return 0;
  return Math.floor(mulDivFloor(spare, PPM, initialPpmAt(contract, contract.longs)) / contract.price.lotValue);
}

function marginAvailableFor(account: Account, contract: Contract): number {
  let spare = orderEquityOf(account);
  if (account.rules !== undefined) {
    const own = account.positionIn(contract);
    return spare - initialOf(account) + (own === undefined ? 0 : initialMargin(contract, worstCaseLots(own)));
  }
  for (const position of account.positions) {
    if (position.contract !== contract) spare -= initialMargin(position.contract, worstCaseLots(position));
  }
  return spare - debtInitialMargin(debtOf(account));
}

/** Adds open lots and whole orders to a position that is being edited. Both are negative where they end. */
export function addOpen(position: Position, flags: number, lots: number, orders: number): void {
  if ((flags & ORDER_FLAGS.reduceOnly) !== 0) position.reducers += orders;
  else if ((flags & ORDER_FLAGS.sell) !== 0) position.sells += lots;
  else position.buys += lots;
}

/** Cancels all of an account's orders. The markets call the clearing for each order, in a scope of its own. */
export function endOrders(store: Store, { slot }: Account, options?: { readonly sparesClosing: boolean }): void {
  const { markets } = store.context;
  if (markets.openOrderCount(slot) === 0) return;
  store.flush();
  markets.endOrders(slot, ALL_MARKETS, GONE_REASONS.money, options);
}

/** X260: whether a position that has just changed by `lots` may have reduce-only orders that belong to an earlier position. */
export function hasStaleOrders({ context }: Store, account: Account, contract: Contract, lots: number): boolean {
  const position = account.positionIn(contract);
  const size = position?.size ?? 0;
  if (size * (size - lots) > 0 || !context.changes.reduceOnlyEnds) return false;
  if (position !== undefined && position.reducers > 0) return true;
  // A position does not count the order of a fired stop, which can only wait in an auction.
  return context.markets.isInAuction(contract.market) && context.markets.openOrderCount(account.slot) > 0;
}

/** Ends such orders after a change outside the book. It may flush the store. */
export function endStaleOrders(store: Store, account: Account, contract: Contract, lots: number): void {
  if (!hasStaleOrders(store, account, contract, lots)) return;
  store.flush();
  store.context.markets.endReduceOnly(account.slot, contract.market, lots < 0);
}
