/** The only changes of positions and money: a trade's side with its funding (X30, X32), and money that enters or leaves. */

import type { TriggerEnd } from "../../../types/markets/trigger_change.ts";
import { refillAllowance } from "../earlier/allowance.ts";
import { COST_MAX } from "../limits.ts";
import { emitTriggerUpdated } from "./events.ts";
import { mulDivFloor, WORD } from "./numbers.ts";
import type { Pool } from "./pool.ts";
import type { Account, Contract, Position, Trigger } from "./records.ts";
import type { Store } from "./store.ts";
import { fundingOwedOf } from "./valuation.ts";

/** Books one side of a trade: the account buys `lots` at `price`, or sells if they are negative. */
export function changePosition(store: Store, account: Account, contract: Contract, lots: number, price: number): void {
  store.editAccount(account);
  store.editContract(contract);
  const position = store.openPosition(account, contract);
  store.journal.open(position, lots, price);
  settleFunding(store, position);
  const before = position.size;
  const after = before + lots;
  const lotPrice = price * contract.listing.tickValue;
  account.cash -= lots * lotPrice;
  if (before * lots >= 0) position.cost = Math.min(COST_MAX, position.cost + Math.abs(lots) * lotPrice);
  else if (before * after > 0) position.cost -= mulDivFloor(position.cost, Math.abs(lots), Math.abs(before));
  else position.cost = Math.abs(after) * lotPrice;
  position.size = after;
  store.journal.close(position);
  contract.longs += Math.max(0, after) - Math.max(0, before);
  contract.shorts += Math.max(0, -after) - Math.max(0, -before);
  if (contract.isShared) contract.recount();
  if (before === 0 || before * after > 0) return;
  for (const trigger of account.triggers) {
    if (trigger.isReduceOnly && trigger.market === contract.market)
      shrinkTrigger(store, trigger, { size: trigger.pendingSize }, "positionClosed");
  }
  store.removeIfEmpty(position);
}

/** X32: what rounding takes from the holder adds up in `dust`, and the fund gets it by whole scaled base units. */
function settleFunding(store: Store, position: Position): void {
  const { account, contract } = position;
  const { price } = contract;
  const owed = fundingOwedOf(position, price);
  account.cash -= owed;
  store.imbalance += owed;
  position.fundingPaid = Math.max(-COST_MAX, Math.min(COST_MAX, position.fundingPaid + owed));
  contract.dust += -Math.imul(position.size, price.fraction - position.fraction) >>> 0;
  position.whole = price.whole;
  position.fraction = price.fraction;
  if (contract.dust < WORD) return;
  contract.dust -= WORD;
  store.imbalance -= 1;
  addCash(store, store.fundOf(contract), 1);
}

export function addCash(store: Store, account: Account, grains: number): void {
  if (grains === 0) return;
  store.editAccount(account);
  account.cash += grains;
}

/** Gives a trigger these sizes, or ends it if no lots are left. */
export function shrinkTrigger(
  store: Store,
  trigger: Trigger,
  sizes: { readonly size: number; readonly pendingSize?: number },
  why: TriggerEnd,
): void {
  if (sizes.size === 0) return endTrigger(store, trigger, why);
  const shrunk = store.changeTrigger(trigger, sizes);
  if (shrunk.size !== trigger.size || shrunk.pendingSize !== trigger.pendingSize) emitTriggerUpdated(store, shrunk, "resized");
}

export function endTrigger(store: Store, trigger: Trigger, why: TriggerEnd): void {
  const account = store.accounts[trigger.slot] as Account;
  const { id, market, sequence } = trigger;
  store.removeTrigger(account, trigger);
  store.context.emit.triggerEnded({ ...store.keyOf(account), why, id, market, sequence });
  emitTriggerUpdated(store, trigger, "ended", why);
}

/** Books money that enters the module's account, or leaves it if `grains` is negative. */
export function changeHeld(store: Store, pool: Pool, grains: number): void {
  store.editPool(pool);
  if (!store.context.changes.profitWaits) refillAllowance(store, pool);
  pool.held += grains;
}

/** Books money that the module's account has received for this margin account. */
export function payIn(store: Store, account: Account, grains: number): void {
  changeHeld(store, account.pool, grains);
  addCash(store, account, grains);
  addPaidIn(account, grains);
}

/** Changes what the account may withdraw without waiting. The account is being edited. */
export function addPaidIn(account: Account, grains: number): void {
  account.paidIn = Math.max(0, Math.min(COST_MAX, account.paidIn + grains));
}

/** Scaled base units as an amount of the ledger. */
export const amountOf = ({ asset, grainDigits }: Pool, grains: number): { readonly asset: number; readonly amount: bigint } => ({
  asset,
  amount: BigInt(grains) * 10n ** BigInt(grainDigits),
});
