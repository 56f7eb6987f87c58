/** What an account with collateral draws from the lenders' pool (X402), and the bound that keeps all debts within that pool (X403). Nothing
 *  here changes the state. */

import type { Changes } from "../../../../types/revisions.ts";
import { type Collateral, collateralValueOf, loanAt, reservedMarginAt } from "./collateral.ts";
import { sumOf } from "./numbers.ts";
import type { Account, Leg } from "./records.ts";
import { NO_LEGS } from "./series.ts";
import type { Store } from "./store.ts";
import { debtOf, equityOf, maintenanceMargin, positionsMaintenanceOf } from "./valuation.ts";

/** What an account can pay of its positions' loss at the new marks, where that is less than the loss. */
export interface Overdraft {
  readonly account: Account;
  readonly payable: number;
  readonly deficit: number;
}

/** X402: the account's debt, and the margin that its collateral provides. */
export function loanOf(account: Account, changes: Changes): number {
  const { collateral } = account;
  return collateral === undefined ? 0 : loanAfter(account, collateral, changes, { legs: NO_LEGS, equity: equityOf(account) });
}

/** X109: whether the pool refuses the loan that a trade would leave. */
export function lacksCredit(
  account: Account,
  changes: Changes,
  trade: { readonly legs: readonly Leg[]; readonly equity: number },
): boolean {
  const { collateral, pool } = account;
  if (collateral === undefined) return false;
  const loan = loanAfter(account, collateral, changes, trade);
  const growth = loan - loanOf(account, changes);
  return loan > 0 && (changes.boundedPools ? growth : Math.max(0, growth)) >= collateral.rules.creditOf(pool.asset);
}

/** X402: the most that the pool lets a withdrawal leave as a debt. Below 0, the account must keep that much cash for its positions. */
export function debtMaxOf(account: Account, { rules }: Collateral, changes: Changes): number {
  const reserved = changes.boundedPools ? reservedMarginAt(positionsMaintenanceOf(account)) : 0;
  return loanOf(account, changes) + rules.creditOf(account.pool.asset) - reserved;
}

/** X403: the pool's cash that no debt has taken. It includes reserved margin and queued redemptions. */
export function unlentOf({ context, collateral, accounts, watch }: Store, asset: number): number {
  if (!context.changes.boundedPools) return Number.POSITIVE_INFINITY;
  watch.refresh();
  return Math.max(0, (accounts[collateral?.poolSlotOf(asset) ?? 0]?.cash ?? 0) - watch.debts.sumOf(asset, "debt"));
}

/** X403: the part of a payment that the account's cash and the pool cover. */
export function payablePartOf(store: Store, account: Account, grains: number): number {
  const borrowed = borrowedFor(account, grains);
  return borrowed === 0 ? grains : grains - Math.max(0, borrowed - unlentOf(store, account.pool.asset));
}

/** X403: whether the pool cannot lend what these payments in one asset need together. */
export function exceedsPool(store: Store, payments: readonly { readonly account: Account; readonly grains: number }[]): boolean {
  const byAccount = [...Map.groupBy(payments, ({ account }) => account)];
  const borrowed = sumOf(byAccount.map(([account, own]) => borrowedFor(account, sumOf(own.map(({ grains }) => grains)))));
  return borrowed > 0 && borrowed > unlentOf(store, payments[0]?.account.pool.asset ?? 0);
}

/** X403: the accounts whose debts cannot grow as the new marks demand. The unlent cash goes to those that need the least. A debt that
 *  would fall frees nothing, since the marks may still have to wait. */
export function overdraftsOf(store: Store): Overdraft[] {
  const { watch, context } = store;
  if (store.collateral === undefined || !context.changes.boundedPools) return [];
  watch.refresh();
  const overdrafts: Overdraft[] = [];
  for (const asset of watch.debts.growingAssets()) {
    let unlent = unlentOf(store, asset);
    if (watch.debts.sumOf(asset, "growth") <= unlent) continue;
    for (const { slot, growth } of watch.debts.growingIn(asset)) {
      const account = store.accounts[slot] as Account;
      const lent = Math.min(growth, unlent);
      unlent -= lent;
      if (lent === growth) continue;
      const cash = cashOf(account);
      // The collateral may rise with the new marks, and equity must not fall below 0 before they hold.
      const payable = Math.min(cash + lent, equityOf(account));
      overdrafts.push({ account, payable, deficit: cash + growth - payable });
    }
  }
  return overdrafts;
}

/** The equity of an account without its collateral, or 0 if it has a debt. */
const cashOf = (account: Account): number =>
  equityOf(account) + debtOf(account) - collateralValueOf(account.collateral as Collateral, "lotValue");

const borrowedFor = (account: Account, grains: number): number =>
  account.collateral === undefined ? 0 : Math.max(0, grains - cashOf(account));

function loanAfter(
  account: Account,
  collateral: Collateral,
  changes: Changes,
  { legs, equity }: { readonly legs: readonly Leg[]; readonly equity: number },
): number {
  const maintenance = changes.boundedPools ? maintenanceWith(account, legs) : 0;
  return loanAt({ value: collateralValueOf(collateral, "lotValue"), equity, maintenance });
}

function maintenanceWith(account: Account, legs: readonly Leg[]): number {
  const rules = account.rules ?? legs.find(({ contract }) => contract.rules !== undefined)?.contract.rules;
  if (rules !== undefined) return rules.maintenanceOf(account, legs, "price");
  let maintenance = positionsMaintenanceOf(account);
  for (const { contract, lots } of legs) {
    const held = account.positionIn(contract)?.size ?? 0;
    maintenance += maintenanceMargin(contract, held + lots) - maintenanceMargin(contract, held);
  }
  return maintenance;
}
