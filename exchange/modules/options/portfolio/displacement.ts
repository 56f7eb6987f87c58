/** X102: while more than 7/8 of the portfolios are taken, accounts with less than half of the minimum equity are displaced. */

import {
  type Account,
  addCash,
  type Contract,
  changePosition,
  closableOf,
  discountOf,
  emitClosed,
  endOrders,
  equityOf,
  POSITION_WORK,
  PPM,
  payablePartOf,
} from "../../margin/state/service.ts";
import type { Parts } from "../state/context.ts";
import { Series } from "../state/series.ts";
import { endRound } from "../state/vaults.ts";
import { price as blackPrice } from "../wire/black.ts";
import { PORTFOLIO_UNITS_MIN, YEAR_SECONDS } from "../wire/series.ts";

export function displaceSmallAccounts(parts: Parts): void {
  const { store, limits } = parts;
  const { holders } = store.series;
  const isCrowded = (): boolean => 8 * holders.size > 7 * limits.portfoliosMax;
  if (!isCrowded()) return;
  store.updateActivity();
  const candidates = store.accountsAt(holders).filter(isDisplaceable);
  candidates.sort((left, right) => unitsOf(left) - unitsOf(right) || left.slot - right.slot);
  // Displacement runs in a hook of margin, and so uses margin's work.
  const { work } = store.context;
  let budget = closableOf(work.left / 2, limits.settledMax);
  for (const account of candidates) {
    if (budget <= 0 || !isCrowded()) return;
    budget -= account.positions.length;
    work.charge(POSITION_WORK * account.positions.length);
    displace(parts, account);
  }
}

const unitsOf = (account: Account): number => Math.floor(equityOf(account) / account.pool.unit);

/** A position at a mark that is not current would be a free option on the fund. */
const isDisplaceable = (account: Account): boolean =>
  2 * unitsOf(account) < PORTFOLIO_UNITS_MIN && account.positions.every(({ size, contract }) => size === 0 || contract.canFundTrade);

/** In ticks. An option's mark is at least a tick and ignores that the settlement price is a mean. Its owner can choose to be displaced, so
 *  the fund pays no more than the price without the window's time value, rounded down. */
function displacementDiscountOf({ context: { changes, parameters } }: Parts, contract: Contract, size: number): number {
  const discount = discountOf(contract);
  if (!changes.displacedAtLowPrice || size < 0 || !(contract instanceof Series) || contract.kind === "future") return discount;
  const { kind, strike, price } = contract;
  const years = price.years - parameters.windowSeconds / YEAR_SECONDS;
  const lowPrice = Math.floor(blackPrice({ kind, strike, forward: price.forward, volatility: price.volatilityPpm / PPM, years }));
  return Math.max(discount, price.mark - lowPrice);
}

/** All positions go, so that neither the account nor the fund is left with one leg of a hedge. */
function displace(parts: Parts, account: Account): void {
  const { store } = parts;
  endOrders(store, account);
  const positions = account.positions.filter(({ size }) => size !== 0);
  let discount = 0;
  for (const { contract, size } of positions) {
    const { market, price, listing } = contract;
    const fund = store.fundOf(contract);
    const due = Math.min(equityOf(account), Math.abs(size) * displacementDiscountOf(parts, contract, size) * listing.tickValue);
    const grains = payablePartOf(store, account, due);
    changePosition(store, account, contract, -size, price.mark);
    changePosition(store, fund, contract, size, price.mark);
    addCash(store, account, -grains);
    addCash(store, fund, grains);
    emitClosed(store, account, { why: "settled", market, lots: -size, price: price.mark, grains });
    discount += grains;
  }
  parts.context.emit.accountDisplaced({ ...store.keyOf(account), positions: positions.length, discount });
  if (account.isVault && positions.length > 0) endRound(parts, account);
}
