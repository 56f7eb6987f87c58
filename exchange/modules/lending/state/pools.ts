/** The pool of a quote asset: what it is worth, what it still lends, and the interest that it earns (X39, X112, X114). */

import { type Account, addCash, equityOf, loanOf, mulDivFloor, PPM } from "../../margin/state/service.ts";
import { reportsEmptyCover } from "../earlier/empty_cover.ts";
import { CHARGED_MS_MAX, INTEREST_WORK, YEAR_MS } from "../limits.ts";
import { COLLATERALS_MAX, ratePpmAt } from "../wire/terms.ts";
import type { Parts, PoolRecord } from "./context.ts";
import { addLots, holdersOf, holdingsOf, removeLots } from "./holdings.ts";

/** A pool as it is now. `account` has its money, and the collateral that it has seized. */
export interface LendingPool {
  readonly asset: number;
  readonly record: PoolRecord;
  readonly account: Account;
}

const PPM_YEAR = BigInt(PPM) * BigInt(YEAR_MS);

export function poolOf({ context, store }: Parts, asset: number): LendingPool | undefined {
  const record = context.tables.reserves.get({ asset });
  return record && { asset, record, account: store.accounts[record.slot] as Account };
}

/** All pools, sorted by asset. */
export function poolsOf({ context, store }: Parts): LendingPool[] {
  const { entries } = context.tables.reserves.list({ limit: COLLATERALS_MAX });
  return entries.map(({ key, value }) => ({ asset: key.asset, record: value, account: store.accounts[value.slot] as Account }));
}

export function changePoolRecord({ context }: Parts, asset: number, change: (record: PoolRecord) => Partial<PoolRecord>): void {
  const record = context.tables.reserves.get({ asset }) as PoolRecord;
  context.tables.reserves.put({ asset }, { ...record, ...change(record) });
}

export function addToTotal(parts: Parts, asset: number, total: "interest" | "sold" | "seized", grains: number): void {
  changePoolRecord(parts, asset, (record) => ({ [total]: Math.min(Number.MAX_SAFE_INTEGER, record[total] + grains) }));
}

export function debtsOf({ store }: Parts, asset: number): number {
  store.watch.refresh();
  return store.watch.debts.sumOf(asset, "debt");
}

/** X402: the debts, and the margin that the pool has reserved. */
export function loansOf({ store, context }: Parts, asset: number): number {
  store.watch.refresh();
  return store.watch.debts.sumOf(asset, context.changes.boundedPools ? "loan" : "debt");
}

export const utilisationPpmOf = ({ account: { cash } }: LendingPool, loans: number): number =>
  loans === 0 ? 0 : loans >= cash ? PPM : mulDivFloor(loans, PPM, cash);

/** X113: the value of shares is ⌊shares · max(0, equity) / all shares⌋. */
export const shareValueOf = ({ account, record }: LendingPool, shares: bigint): number =>
  shares === 0n ? 0 : Number((shares * BigInt(Math.max(0, equityOf(account)))) / record.shares);

/** X39: what the pool can still lend is 0.9 · (cash − queued redemptions) − loans. If it lent the cash of queued redemptions again, new
 *  debtors could keep them waiting for ever. */
export function creditOf(parts: Parts, pool: LendingPool): number {
  const lendableCash = Math.max(0, pool.account.cash - shareValueOf(pool, pool.record.leaving));
  return Math.max(0, mulDivFloor(lendableCash, 9, 10) - loansOf(parts, pool.asset));
}

/** The interest on a loan at a yearly rate for a time, rounded up. */
export const interestOn = (loan: number, { ratePpm, ms }: { readonly ratePpm: number; readonly ms: number }): number =>
  Number((BigInt(loan) * BigInt(ratePpm * ms) + PPM_YEAR - 1n) / PPM_YEAR);

/** The pool's loans and their rate, and the time for which they have not paid. */
export function accrualOf(parts: Parts, pool: LendingPool): { readonly loans: number; readonly ratePpm: number; readonly ms: number } {
  const loans = loansOf(parts, pool.asset);
  const ms = Math.min(parts.context.block.timeMs - pool.record.chargedMs, CHARGED_MS_MAX);
  return { loans, ratePpm: ratePpmAt(utilisationPpmOf(pool, loans)), ms };
}

export function chargeInterest(parts: Parts, pool: LendingPool): void {
  const { context, store } = parts;
  const { asset } = pool;
  const accrual = accrualOf(parts, pool);
  const debts = debtsOf(parts, asset);
  let grains = 0;
  for (const account of accrual.loans === 0 ? [] : holdersOf(parts)) {
    context.work.charge(INTEREST_WORK);
    const loan = account.pool.asset === asset ? loanOf(account, context.changes) : 0;
    const interest = loan === 0 ? 0 : Math.min(interestOn(loan, accrual), equityOf(account));
    addCash(store, account, -interest);
    grains += interest;
  }
  addCash(store, pool.account, grains);
  addToTotal(parts, asset, "interest", grains);
  changePoolRecord(parts, asset, () => ({ chargedMs: context.block.timeMs }));
  if (grains > 0) context.emit.interestCharged({ asset, debts, ratePpm: accrual.ratePpm, grains });
}

/** X39: money that is taken out pays for one period at once, or a debtor who repays just before each charge would never pay. */
export function chargeBorrowing(parts: Parts, account: Account, borrowed: number): void {
  const { context, store } = parts;
  const pool = poolOf(parts, account.pool.asset) as LendingPool;
  const { ratePpm } = accrualOf(parts, pool);
  const interest = Math.min(interestOn(borrowed, { ratePpm, ms: 1_000 * context.parameters.periodSeconds }), equityOf(account));
  // X160: otherwise a loop of loans would pass pending profit to a lender, who can leave in minutes.
  const grains = context.changes.profitWaits ? Math.min(interest, account.paidIn) : interest;
  addCash(store, account, -grains);
  if (context.changes.profitWaits) account.paidIn -= grains;
  addCash(store, pool.account, grains);
  addToTotal(parts, pool.asset, "interest", grains);
}

/** Passes all of the account's collateral to the pool, which pays `grains` for it (X112). */
export function seize(parts: Parts, account: Account, grains: number): void {
  const { context, store } = parts;
  const pool = poolOf(parts, account.pool.asset) as LendingPool;
  for (const { price, lots } of holdingsOf(account)) {
    removeLots(parts, account, price, lots);
    addLots(parts, pool.account, price, { lots, paidIn: 0 });
    context.emit.holdingSeized({ ...store.keyOf(account), market: price.spot.market, lots });
  }
  addCash(store, pool.account, -grains);
  addCash(store, account, grains);
  addToTotal(parts, pool.asset, "seized", Math.max(0, grains));
  context.emit.collateralSeized({ ...store.keyOf(account), asset: pool.asset, grains: Math.max(0, grains) });
}

/** X114: the shortfall is max(0, one unit − equity), so that covering it gives shares a price again. A pool without shares has none
 *  unless it is below zero. */
export function shortfallOf({ account, record }: LendingPool): number {
  const equity = equityOf(account);
  return equity < 0 || record.shares > 0n ? Math.max(0, account.pool.unit - equity) : 0;
}

/** X114: the venue's uncollected fees pay the shortfall. X165: a deficit that remains is reported. */
export function coverShortfall({ context, store }: Parts, lendingPool: LendingPool): void {
  const { asset, account } = lendingPool;
  const { pool } = account;
  const grains = Math.min(shortfallOf(lendingPool), pool.fees);
  if (grains !== 0 || reportsEmptyCover(context.changes, account)) {
    store.editPool(pool);
    pool.fees -= grains;
    addCash(store, account, grains);
    context.emit.shortfallCovered({ asset, grains });
  }
  const deficit = -equityOf(account);
  if (deficit > 0) context.emit.poolBelowZero({ asset, deficit });
}
