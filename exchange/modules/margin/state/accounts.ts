/** What an owner does with a margin account: money in and out (X35, X50, X160), its mode (X30), top-ups (X52) and offers (X44). */

import type { AccountId } from "../../../../types/ids.ts";
import { allowanceOf } from "../earlier/allowance.ts";
import { POSITION_UNITS_MIN, SHARE_UNITS_MIN } from "../limits.ts";
import { offersOf, offersWorkOf, strengthOf, strengthUnitsOf } from "./backstops.ts";
import { addCash, addPaidIn, amountOf, changeHeld, payIn } from "./bookings.ts";
import { collateralValueOf, ineligibleValueOf } from "./collateral.ts";
import type { MarginError, Outcome } from "./context.ts";
import { debtMaxOf } from "./credit.ts";
import { checkExposure } from "./exposure.ts";
import { isDepositValid } from "./listing.ts";
import { mulDivFloor } from "./numbers.ts";
import { equityBesideOrders } from "./order_count.ts";
import type { Pool } from "./pool.ts";
import { mayTakeOver } from "./products.ts";
import { checkLoss } from "./profits.ts";
import { type Account, type Contract, MODE, STATUS } from "./records.ts";
import type { Store } from "./store.ts";
import { debtOf, equityOf, grossValueOf, positionsInitialOf } from "./valuation.ts";

export function deposit(store: Store, input: { readonly subaccount: number; readonly asset: number; readonly grains: number }): Outcome {
  const { bank, emit, sender } = store.context;
  const { subaccount, asset, grains } = input;
  if (ownSlotOf(store, subaccount) === 0) return "subaccountNotFound";
  const pool = store.pools.get(asset);
  if (pool === undefined) return "wrongAsset";
  if (!isDepositValid(pool, grains)) return "badAmount";
  const account = openAccount(store, subaccount, pool);
  if (typeof account === "string") return account;
  bank.take(amountOf(pool, grains));
  checkExposure(store, account);
  payIn(store, account, grains);
  emit.deposited({ owner: sender.id, subaccount, asset, grains });
  return "ok";
}

/** X69: `safeAccount` gets the money in place of the sender, and then no daily limit applies. */
export function withdraw(store: Store, account: Account, grains: number, safeAccount?: AccountId): Outcome {
  const { bank, emit, sender, markets } = store.context;
  const { pool } = account;
  const refusal = findWithdrawalError(store, account, grains);
  if (refusal !== undefined) return refusal;
  const own = Math.min(grains, account.paidIn);
  if (grains - own > allowanceOf(store, pool) || grains > pool.held) return "allowanceUsedUp";
  if (safeAccount === undefined) markets.countOutflow(account.slot, pool.asset, grains);
  bank.pay({ to: safeAccount ?? sender.id, ...amountOf(pool, grains) });
  changeHeld(store, pool, -grains);
  account.paidIn -= own;
  takeOut(store, account, grains);
  pool.allowance -= grains - own;
  checkLoss(store, account);
  emit.withdrawn({ ...store.keyOf(account), asset: pool.asset, grains });
  return "ok";
}

export function move(store: Store, account: Account, { to, grains }: { readonly to: number; readonly grains: number }): Outcome {
  const slot = ownSlotOf(store, to);
  if (slot === account.slot) return "sameSubaccount";
  if (slot === 0) return "subaccountNotFound";
  const target = findWithdrawalError(store, account, grains) ?? openAccount(store, to, account.pool);
  if (typeof target === "string") return target;
  store.context.markets.countOutflow(account.slot, account.pool.asset, grains);
  const own = Math.min(grains, account.paidIn);
  checkExposure(store, target);
  addCash(store, target, grains);
  account.paidIn -= own;
  takeOut(store, account, grains);
  addPaidIn(target, own);
  checkLoss(store, account);
  store.context.emit.moved({ ...store.keyOf(account), to, grains });
  return "ok";
}

export function setMode(store: Store, account: Account, mode: "cross" | "isolated"): Outcome {
  if (mode === "isolated" && account.positions.length > 1) return "tooManyPositions";
  store.editAccount(account);
  account.mode = MODE[mode];
  return "ok";
}

export function closeAccount(store: Store, account: Account): Outcome {
  if (account.cash !== 0 || account.positions.length + account.triggers.length > 0 || account.collateral !== undefined) return "notEmpty";
  if (!store.context.markets.unclaim(account.slot)) return "notEmpty";
  store.removeAccount(account);
  return "ok";
}

export function setTopUp(
  store: Store,
  account: Account,
  { source, grains }: { readonly source: number; readonly grains: number },
): Outcome {
  const slot = ownSlotOf(store, source);
  if (grains > 0 && slot === account.slot) return "sameSubaccount";
  if (grains > 0 && slot === 0) return "subaccountNotFound";
  const more = grains - (source === account.topUpSource ? account.topUpLimit : 0);
  if (more > 0) store.context.markets.countOutflow(slot, account.pool.asset, more);
  store.editAccount(account);
  account.topUpSource = source;
  account.topUpLimit = grains;
  return "ok";
}

export function setBackstop(store: Store, account: Account, grains: number): Outcome {
  const { emit } = store.context;
  const units = strengthUnitsOf({ account, strength: strengthOf(store, account, grains) });
  if (grains > 0 && !mayTakeOver(store, account)) return "otherProduct";
  if (grains > 0 && store.freePositionsOf(account) === 0) return "tooManyPositions";
  if (grains > 0 && units < SHARE_UNITS_MIN) return "marginTooLow";
  if (grains > 0 && !store.offers.has(account.slot) && store.offers.size >= store.limits.offersMax) {
    store.context.work.charge(offersWorkOf(store));
    const weakest = offersOf(store, strengthUnitsOf).at(-1);
    if (weakest === undefined || strengthUnitsOf(weakest) >= units) return "noRoom";
    store.setOffer(weakest.account, 0);
    emit.backstopSet({ ...store.keyOf(weakest.account), grains: 0 });
  }
  store.setOffer(account, grains);
  emit.backstopSet({ ...store.keyOf(account), grains });
  return "ok";
}

/** An account can withdraw what its margin leaves (X35), up to `paidIn` (X160), and nothing while a mark is unknown (X50). */
export function withdrawableOf(store: Store, account: Account): number {
  return account.isFund || account.isVault || hasUnknownMark(account)
    ? 0
    : Math.min(releasableOf(store, account), account.paidIn + allowanceOf(store, account.pool));
}

/** The slot of the sender's subaccount; 0 if there is none. */
export const ownSlotOf = ({ context }: Store, subaccount: number): number =>
  context.markets.findSubaccount(context.sender.words, 0, subaccount);

export function findWithdrawalError(store: Store, account: Account, grains: number): MarginError | undefined {
  if (grains === 0) return "badAmount";
  if (hasUnknownMark(account)) return "indexNotValid";
  return grains > releasableOf(store, account) ? "marginTooLow" : undefined;
}

/** The cover of an account reads no mark (X440). */
export const hasUnknownMark = ({ positions, isCovered }: Account): boolean =>
  !isCovered && positions.some(({ size, contract }) => size !== 0 && awaitsMark(contract));

/** A settling contract does so before its final mark, and if its positions go on in a successor (X274, X275). */
const awaitsMark = ({ status, state }: Contract): boolean =>
  status === STATUS.stale || status === STATUS.grace || state.finalMark !== 0 || state.successor !== 0;

/** Takes cash out of an account. One with collateral borrows what it lacks (X39). */
export function takeOut(store: Store, account: Account, grains: number): void {
  const before = debtOf(account);
  addCash(store, account, -grains);
  const borrowed = debtOf(account) - before;
  if (borrowed > 0) account.collateral?.rules.noteBorrowed(account.slot, borrowed);
}

function spareMarginOf({ context }: Store, account: Account): number {
  const { collateral } = account;
  const equity = equityOf(account);
  if (collateral === undefined) return Math.max(0, equity - withdrawalReserveOf(account));
  const value = collateralValueOf(collateral, "lotValue");
  const spare = value - ineligibleValueOf(collateral) - withdrawalReserveOf(account);
  // X109: a debt and its initial margin are eleven tenths of it.
  const debtMax = Math.min(spare <= 0 ? spare : mulDivFloor(spare, 10, 11), debtMaxOf(account, collateral, context.changes));
  return Math.max(0, equity - value + debtMax);
}

/** Open orders keep their equity in the account, or one deposit could serve any number of subaccounts (X255). */
const releasableOf = (store: Store, account: Account): number =>
  Math.max(0, Math.min(spareMarginOf(store, account), equityBesideOrders(store, account)));

/** X35: the equity that a withdrawal must leave for positions, orders and triggers. */
export function withdrawalReserveOf(account: Account): number {
  const forTriggers = account.triggers.length * POSITION_UNITS_MIN * account.pool.unit;
  if (account.isCovered) return positionsInitialOf(account) + forTriggers;
  const forSeries = account.rules?.reserveOf(account) ?? 0;
  return Math.max(positionsInitialOf(account), Math.ceil(grossValueOf(account) / 10), forTriggers, forSeries);
}

/** X30: the margin account of a subaccount of the sender, which exists. */
export function openAccount(store: Store, subaccount: number, pool: Pool): Account | MarginError {
  const { markets, tables, sender } = store.context;
  const slot = ownSlotOf(store, subaccount);
  const account = store.accounts[slot];
  if (account?.isVault) return "noRight";
  if (account !== undefined) return account.pool === pool ? account : "wrongAsset";
  if (tables.accounts.count >= store.limits.accountsMax) return "noRoom";
  if (!markets.claim(slot)) return "subaccountInUse";
  return store.addAccount({ owner: sender.id, subaccount }, { slot, pool, mode: MODE.cross });
}
