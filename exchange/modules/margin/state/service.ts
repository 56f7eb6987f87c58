/** What margin offers to later modules, which find a `MarginService` in their context. They work on margin's own objects, so the rules of
 *  store.ts hold for them too: `sync` before any use, `edit` before any change, and `flush` before an undo scope begins or ends. Margin is
 *  built before they are created, so they register in their hook `rebuild`. The store outlives a plan, but its `context` does not. */

import type { Store } from "./store.ts";

export interface MarginService {
  readonly store: Store;
}

export { allowanceOf } from "../earlier/allowance.ts";
export {
  GAP_MS,
  GRACE_MS,
  HELD_MAX,
  LOT_VALUE_MAX,
  LOTS_MAX,
  MARK_MAX,
  POSITION_UNITS_MIN,
  POSITION_WORK,
  SHARE_UNITS_MIN,
} from "../limits.ts";
export { findWithdrawalError, hasUnknownMark, openAccount, ownSlotOf, takeOut, withdraw, withdrawalReserveOf } from "./accounts.ts";
export { isInterrupted } from "./announcements.ts";
export { closableOf } from "./begin_block.ts";
export { addCash, addPaidIn, amountOf, changeHeld, changePosition, endTrigger } from "./bookings.ts";
export { checkStep } from "./clearing.ts";
export * from "./collateral.ts";
export { loanOf, payablePartOf } from "./credit.ts";
export { emitClosed } from "./events.ts";
export { checkExposure } from "./exposure.ts";
export { finalPriceOf } from "./final_marks.ts";
export { isDepositValid, openFund } from "./listing.ts";
export { isProductBelow, mulDivFloor, PPM, rateCeil, sumOf } from "./numbers.ts";
export { endOrders } from "./orders.ts";
export { holdersWorkOf } from "./passes.ts";
export type { Pool } from "./pool.ts";
export { mayPost } from "./products.ts";
export { checkLoss } from "./profits.ts";
export type { Fill, Leg, NewPrice, Order, SeriesRules } from "./records.ts";
export { Account, Contract, type Position, type Price, STATUS } from "./records.ts";
export { wordsOf } from "./row.ts";
export { NO_LEGS } from "./series.ts";
export * from "./valuation.ts";
export type { Store };
