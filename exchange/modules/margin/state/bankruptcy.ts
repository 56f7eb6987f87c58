/** An account is bankrupt if the new marks would take its equity below 0. The lots that cause its loss pass to the funds at the old marks
 *  (X45, X400). So do those of a debtor whose loss the pool cannot lend (X403). */

import { KEPT_POSITIONS_PER_CLOSED, POSITION_WORK } from "../limits.ts";
import { addCash, changePosition } from "./bookings.ts";
import { type CloseOut, planCloseOut } from "./close_out.ts";
import { collateralValueOf } from "./collateral.ts";
import { type Overdraft, unlentOf } from "./credit.ts";
import { emitClosed } from "./events.ts";
import { mulDivFloor, sumOf } from "./numbers.ts";
import { endOrders } from "./orders.ts";
import { checkLoss, checkLossAt } from "./profits.ts";
import type { Account, Position } from "./records.ts";
import type { Store } from "./store.ts";
import { ageFund } from "./takeovers.ts";
import { debtOf, equityOf, netLossesOf, positionsMaintenanceOf, watchedEquityOf } from "./valuation.ts";

/** This and the next return by how much less than all its positions the account counts against the block's limit (X131). */
export function closeOutBankrupt(store: Store, account: Account): number {
  const { work, changes } = store.context;
  const deficit = -store.watch.equityAt(account.slot);
  endOrders(store, account);
  const positions = account.positions.filter(({ size }) => size !== 0);
  work.charge(POSITION_WORK * (account.collateral?.holdings.length ?? 0));
  passToLenders(store, account, positions);
  checkLossAt(store, account, 0);
  if (positions.length === 0) return 0;
  const equity = equityOf(account);
  // X112: if the lenders have made the account solvent again, its owner must not keep what they paid.
  const isNet = changes.netBankruptcy && watchedEquityOf(account) < 0;
  return passToFunds(store, account, { ...(isNet ? planCloseOut(positions, equity) : allOf(positions, equity)), deficit });
}

/** The account keeps its collateral. */
export function closeOutOverdraft(store: Store, { account, payable, deficit }: Overdraft): number {
  endOrders(store, account);
  const positions = account.positions.filter(({ size }) => size !== 0);
  const spared = passToFunds(store, account, { ...planCloseOut(positions, payable), deficit });
  checkLoss(store, account);
  return spared;
}

const allOf = (positions: readonly Position[], grains: number): CloseOut => ({
  lots: new Map(positions.map((position) => [position, Math.abs(position.size)])),
  grains,
});

/** The lots pass to their contracts' insurance funds, with the money in proportion to their net losses. */
function passToFunds(store: Store, account: Account, closeOut: CloseOut & { readonly deficit: number }): number {
  const { pool } = account;
  const positions = account.positions.filter(({ size }) => size !== 0);
  const netLosses = netLossesOf(positions, store.context.changes);
  const legs = positions.flatMap((position, index) => {
    const { contract, size } = position;
    const lots = closeOut.lots.get(position) ?? 0;
    const loss = mulDivFloor(netLosses[index] as number, lots, Math.abs(size));
    return lots === 0 ? [] : { contract, size: Math.sign(size) * lots, loss };
  });
  const kept = positions.length - legs.length;
  const spared = kept - Math.floor(kept / KEPT_POSITIONS_PER_CLOSED);
  store.context.work.charge(POSITION_WORK * (positions.length - spared));
  // X154: the fund may have sold since its aged notional was last lowered.
  for (const { contract } of legs) ageFund(store, store.fundOf(contract), { isSelected: false });
  const losses = legs.map((leg) => leg.loss);
  const loss = sumOf(losses);
  const parts = losses.map((each) => (loss === 0 ? 0 : mulDivFloor(closeOut.grains, each, loss)));
  const largest = losses.indexOf(Math.max(...losses));
  parts[largest] = (parts[largest] as number) + closeOut.grains - sumOf(parts);
  for (const [index, { contract, size }] of legs.entries()) {
    const fund = store.fundOf(contract);
    const grains = parts[index] as number;
    const { mark } = contract.price;
    changePosition(store, account, contract, -size, mark);
    changePosition(store, fund, contract, size, mark);
    addCash(store, account, -grains);
    addCash(store, fund, grains);
    emitClosed(store, account, { why: "bankrupt", market: contract.market, lots: -size, price: mark, grains });
  }
  store.editPool(pool);
  pool.bankrupt++;
  pool.fundPaid += closeOut.deficit;
  return spared;
}

/** X112: the lenders get the collateral, and the equity beyond the positions' loss and maintenance margin. They pay no more than they have. */
function passToLenders(store: Store, account: Account, positions: readonly Position[]): void {
  const { context } = store;
  const { collateral } = account;
  if (collateral === undefined) return;
  const positionsLoss = sumOf(netLossesOf(positions, context.changes));
  const value = collateralValueOf(collateral, "lotValue");
  const loss = Math.max(0, value - collateralValueOf(collateral, "watched"));
  const proportional = loss === 0 ? 0 : mulDivFloor(equityOf(account), loss, loss + positionsLoss);
  const spare = Math.max(0, equityOf(account) - positionsLoss - positionsMaintenanceOf(account));
  const part = context.changes.positionsKeepMargin ? spare : proportional;
  collateral.rules.seize(account.slot, Math.min(value - part, debtOf(account) + unlentOf(store, account.pool.asset)));
}
