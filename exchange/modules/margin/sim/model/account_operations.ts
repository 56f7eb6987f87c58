/** The model's operations on an owner's own accounts: money (X30, X35, X50, X55), modes, top-ups (X52) and standing offers (X44). */

import { besideOrders, descending, mayHold, min, spareOf } from "./amounts.ts";
import { addHeld, allowanceOf, HELD_END, moveCash, payIn } from "./changes.ts";
import { strengthOf } from "./liquidation.ts";
import { holdsCovered } from "./products.ts";
import { noteLoss } from "./profits.ts";
import { checkExposure } from "./spare_margin.ts";
import type { Account, Input, Model, Pool, Result } from "./store.ts";

type Refusal = Exclude<Result, "ok">;

export function addAccount({ store }: Model, given: Pick<Account, "id" | "slot" | "pool" | "mode">): Account {
  const money = { cash: 0n, paidIn: 0n, topUpLimit: 0n, offer: 0n, pendingProfit: 0n, agedNotional: 0n };
  const account = { ...given, ...money, topUpSource: 0, selectedSecond: 0, isCalled: false, positions: [], triggers: [] };
  store.set(store, { accounts: [...store.accounts, account].sort((left, right) => left.slot - right.slot) });
  return account;
}

/** X76: first ends the orders that a `cancelAll` has only marked, since they could make the operation fail. */
export function afterCancels<Given>(act: (model: Model, account: Account, input: Given) => Result) {
  return (model: Model, account: Account, input: Given): Result => {
    model.context.markets.settleCancels(account.slot);
    return act(model, account, input);
  };
}

/** Runs the operation on the sender's own account. */
export function ofOwner<Given extends { readonly subaccount: number }>(act: (model: Model, account: Account, input: Given) => Result) {
  return (model: Model, input: Given): Result => {
    const slot = slotOf(model, input.subaccount);
    if (slot === 0) return "subaccountNotFound";
    const account = model.store.accountAt(slot);
    if (account?.isVault) return "noRight";
    return account === undefined ? "noMarginAccount" : act(model, account, input);
  };
}

const slotOf = ({ context }: Model, subaccount: number): number => context.markets.subaccountOf(context.sender.id, subaccount);

export function open(model: Model, subaccount: number, pool: Pool): Account | Refusal {
  const { store, context, limits } = model;
  const slot = slotOf(model, subaccount);
  const known = store.accountAt(slot);
  if (known?.isVault) return "noRight";
  if (known !== undefined) return known.pool === pool ? known : "wrongAsset";
  if (store.accounts.length >= limits.accountsMax) return "noRoom";
  if (!context.markets.claim(slot)) return "subaccountInUse";
  return addAccount(model, { id: { owner: context.sender.id, subaccount }, slot, pool, mode: "cross" });
}

export function deposit(model: Model, { subaccount, asset, grains }: Input<"deposit">): Result {
  if (slotOf(model, subaccount) === 0) return "subaccountNotFound";
  const pool = model.store.pools.find((each) => each.asset === asset);
  if (pool === undefined) return "wrongAsset";
  if (grains === 0n || pool.held + grains >= HELD_END) return "badAmount";
  const account = open(model, subaccount, pool);
  if (typeof account === "string") return account;
  model.context.bank.take({ asset, amount: grains * pool.grain });
  checkExposure(model, account);
  payIn(model, account, grains);
  model.context.emit.deposited({ ...account.id, asset, grains });
  return "ok";
}

export const holdsUnpriced = ({ positions }: Account): boolean =>
  positions.some(
    ({ size, contract: { status, state, series } }) =>
      size !== 0n && series?.ceiling === undefined && (status === "stale" || status === "grace" || state?.finalMark || state?.successor),
  );

export function findOutflowError(model: Model, account: Account, grains: bigint): Refusal | undefined {
  if (grains === 0n) return "badAmount";
  if (holdsUnpriced(account)) return "indexNotValid";
  if (grains === spareOf(account) && account.positions.length > 0) model.reach("X35 last grain leaves");
  const orders = model.context.changes.ordersByEquity ? model.context.markets.openOrderCount(account.slot) : 0;
  return grains > besideOrders(account, spareOf(account), orders) ? "marginTooLow" : undefined;
}

export function withdraw(model: Model, account: Account, { grains }: Input<"withdraw">): Result {
  const { store, context } = model;
  const { pool, id } = account;
  const error = findOutflowError(model, account, grains);
  if (error !== undefined) return error;
  const own = min(grains, account.paidIn);
  if (grains - own > (context.changes.profitWaits ? 0n : allowanceOf(pool, context.block.timeMs))) return "allowanceUsedUp";
  if (grains > own) model.reach("X55 from the allowance");
  addHeld(model, pool, -grains);
  store.set(pool, { allowance: pool.allowance - (grains - own) });
  store.set(account, { cash: account.cash - grains, paidIn: account.paidIn - own });
  noteLoss(model, account);
  context.bank.pay({ to: id.owner, asset: pool.asset, amount: grains * pool.grain });
  context.emit.withdrawn({ ...id, asset: pool.asset, grains });
  return "ok";
}

export function move(model: Model, from: Account, { subaccount, to: number, grains }: Input<"move">): Result {
  if (number === subaccount) return "sameSubaccount";
  if (slotOf(model, number) === 0) return "subaccountNotFound";
  const to = findOutflowError(model, from, grains) ?? open(model, number, from.pool);
  if (typeof to === "string") return to;
  const own = min(grains, from.paidIn);
  checkExposure(model, to);
  moveCash(model, { from, to }, grains);
  model.store.set(from, { paidIn: from.paidIn - own });
  model.store.set(to, { paidIn: min(2n ** 52n, to.paidIn + own) });
  noteLoss(model, from);
  model.context.emit.moved({ ...from.id, to: number, grains });
  return "ok";
}

export function setMode({ store }: Model, account: Account, { mode }: Input<"setMode">): Result {
  if (mode === "isolated" && account.positions.length > 1) return "tooManyPositions";
  store.set(account, { mode });
  return "ok";
}

export function closeAccount({ store, context }: Model, account: Account): Result {
  const { cash, positions, triggers, slot } = account;
  if (cash !== 0n || positions.length + triggers.length > 0 || !context.markets.unclaim(slot)) return "notEmpty";
  store.set(store, { accounts: store.accounts.filter((each) => each !== account) });
  return "ok";
}

export function setTopUp(model: Model, account: Account, { subaccount, source, grains }: Input<"setTopUp">): Result {
  if (grains > 0n && source === subaccount) return "sameSubaccount";
  if (grains > 0n && slotOf(model, source) === 0) return "subaccountNotFound";
  model.store.set(account, { topUpSource: source, topUpLimit: grains });
  return "ok";
}

export function setBackstop(model: Model, account: Account, { grains }: Input<"setBackstop">): Result {
  const { store, context, limits } = model;
  const setOffer = (holder: Account, offer: bigint): void => {
    store.set(holder, { offer });
    context.emit.backstopSet({ ...holder.id, grains: offer });
  };
  if (grains > 0n && holdsCovered(model, account)) return "otherProduct";
  if (grains > 0n && !mayHold(model, account, 1)) return "tooManyPositions";
  const units = strengthOf(model, account, grains) / account.pool.unit;
  if (grains > 0n && units < 1_000n) return "marginTooLow";
  const offers = store.accounts.filter(({ offer }) => offer > 0n);
  if (grains > 0n && account.offer === 0n && offers.length >= limits.offersMax) {
    const unitsOf = (each: Account): bigint => strengthOf(model, each) / each.pool.unit;
    const weakest = offers.sort((left, right) => descending(unitsOf(left), unitsOf(right))).at(-1) as Account;
    if (units <= unitsOf(weakest)) return "noRoom";
    model.reach("X44 offer displaced");
    setOffer(weakest, 0n);
  }
  if (account.offer === 0n) store.set(account, { offeredIn: undefined });
  setOffer(account, grains);
  return "ok";
}
