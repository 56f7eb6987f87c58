/** The pool of a quote asset: what it is worth, what it still lends, and the interest that it earns (X39, X112, X114). */

import { type Account, addCash, debtOf, equityOf, mulDivFloor, PPM } from "../../margin/state/service.ts";
import { CHARGED_MS_MAX, INTEREST_WORK, YEAR_MS } from "../limits.ts";
import { COLLATERALS_MAX, ratePpmAt } from "../wire/terms.ts";
import type { Parts, Reserve } from "./context.ts";
import { addLots, holdersOf, holdingsOf, removeLots } from "./holdings.ts";

/** A pool as it is now. `account` has its money, and the collateral that it has seized. */
export interface LendingPool {
  readonly asset: number;
  readonly reserve: Reserve;
  readonly account: Account;
}

const PPM_YEAR = BigInt(PPM) * BigInt(YEAR_MS);

export function poolOf({ context, store }: Parts, asset: number): LendingPool | undefined {
  const reserve = context.tables.reserves.get({ asset });
  return reserve && { asset, reserve, account: store.accounts[reserve.slot] as Account };
}

/** By asset. */
export function poolsOf({ context, store }: Parts): LendingPool[] {
  const { entries } = context.tables.reserves.list({ limit: COLLATERALS_MAX });
  return entries.map(({ key, value }) => ({ asset: key.asset, reserve: value, account: store.accounts[value.slot] as Account }));
}

export function changeReserve({ context }: Parts, asset: number, change: (reserve: Reserve) => Partial<Reserve>): void {
  const reserve = context.tables.reserves.get({ asset }) as Reserve;
  context.tables.reserves.put({ asset }, { ...reserve, ...change(reserve) });
}

export function addToTotal(parts: Parts, asset: number, total: "interest" | "sold" | "seized", grains: number): void {
  changeReserve(parts, asset, (reserve) => ({ [total]: Math.min(Number.MAX_SAFE_INTEGER, reserve[total] + grains) }));
}

export function debtsOf({ store }: Parts, asset: number): number {
  store.watch.refresh();
  return store.watch.debts.sumOf(asset);
}

export const utilisationPpmOf = ({ account: { cash } }: LendingPool, debts: number): number =>
  debts === 0 ? 0 : debts >= cash ? PPM : mulDivFloor(debts, PPM, cash);

/** X113: what so many shares get if they leave now. */
export const worthOf = ({ account, reserve }: LendingPool, shares: bigint): number =>
  shares === 0n ? 0 : Number((shares * BigInt(Math.max(0, equityOf(account)))) / reserve.shares);

/** X39. The money of lenders who wait to leave is not lent again, or new debtors could keep them waiting for ever. */
export function creditOf(parts: Parts, pool: LendingPool): number {
  const staying = Math.max(0, pool.account.cash - worthOf(pool, pool.reserve.leaving));
  return Math.max(0, mulDivFloor(staying, 9, 10) - debtsOf(parts, pool.asset));
}

/** The interest on a debt at a yearly rate for a time, rounded up. */
export const interestOn = (debt: number, { ratePpm, ms }: { readonly ratePpm: number; readonly ms: number }): number =>
  Number((BigInt(debt) * BigInt(ratePpm * ms) + PPM_YEAR - 1n) / PPM_YEAR);

/** The pool's debts and their rate, and the time for which they have not paid. */
export function accrualOf(parts: Parts, pool: LendingPool): { readonly debts: number; readonly ratePpm: number; readonly ms: number } {
  const debts = debtsOf(parts, pool.asset);
  const ms = Math.min(parts.context.block.timeMs - pool.reserve.chargedMs, CHARGED_MS_MAX);
  return { debts, ratePpm: ratePpmAt(utilisationPpmOf(pool, debts)), ms };
}

export function chargeInterest(parts: Parts, pool: LendingPool): void {
  const { context, store } = parts;
  const { asset } = pool;
  const accrual = accrualOf(parts, pool);
  let grains = 0;
  for (const account of accrual.debts === 0 ? [] : holdersOf(parts)) {
    context.work.charge(INTEREST_WORK);
    const debt = account.pool.asset === asset ? debtOf(account) : 0;
    const interest = debt === 0 ? 0 : Math.min(interestOn(debt, accrual), equityOf(account));
    addCash(store, account, -interest);
    grains += interest;
  }
  addCash(store, pool.account, grains);
  addToTotal(parts, asset, "interest", grains);
  changeReserve(parts, asset, () => ({ chargedMs: context.block.timeMs }));
  if (grains > 0) context.emit.interestCharged({ asset, debts: accrual.debts, ratePpm: accrual.ratePpm, grains });
}

/** X39: money that is taken out pays for one period at once, or a debtor who repays just before each charge would never pay. */
export function chargeBorrowing(parts: Parts, account: Account, borrowed: number): void {
  const { context, store } = parts;
  const pool = poolOf(parts, account.pool.asset) as LendingPool;
  const { ratePpm } = accrualOf(parts, pool);
  const interest = Math.min(interestOn(borrowed, { ratePpm, ms: 1_000 * context.parameters.periodSeconds }), equityOf(account));
  // X160: otherwise a loop of loans would pass profit that waits to a lender, who can leave in minutes.
  const grains = context.changes.profitWaits ? Math.min(interest, account.paidIn) : interest;
  addCash(store, account, -grains);
  if (context.changes.profitWaits) account.paidIn -= grains;
  addCash(store, pool.account, grains);
  addToTotal(parts, pool.asset, "interest", grains);
}

/** X112. */
export function seize(parts: Parts, account: Account, grains: number): void {
  const { context, store } = parts;
  const pool = poolOf(parts, account.pool.asset) as LendingPool;
  for (const { price, lots } of holdingsOf(account)) {
    removeLots(parts, account, price, lots);
    addLots(parts, pool.account, price, { lots, paidIn: 0 });
  }
  addCash(store, pool.account, -grains);
  addCash(store, account, grains);
  addToTotal(parts, pool.asset, "seized", Math.max(0, grains));
  context.emit.collateralSeized({ ...store.keyOf(account), asset: pool.asset, grains: Math.max(0, grains) });
}

/** X114: up to one unit, so that shares have a price again. */
export function shortfallOf({ account, reserve }: LendingPool): number {
  const equity = equityOf(account);
  return equity < 0 || reserve.shares > 0n ? Math.max(0, account.pool.unit - equity) : 0;
}

export function coverShortfall({ context, store }: Parts, lent: LendingPool): void {
  const { asset, account } = lent;
  const { pool } = account;
  const grains = Math.min(shortfallOf(lent), pool.fees);
  // X165: a pool below zero has this event in every period, also without fees.
  if (grains === 0 && !(context.changes.visiblePoolLosses && equityOf(account) < 0)) return;
  store.editPool(pool);
  pool.fees -= grains;
  addCash(store, account, grains);
  context.emit.shortfallCovered({ asset, grains });
}
