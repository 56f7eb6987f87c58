/** Profit that waits in the model (X160), and its terms (X161). */

import { PROFIT_TERMS } from "../../wire/contracts.ts";
import { equityOf, max, min } from "./amounts.ts";
import type { Account, Input, Model, Result, Store } from "./store.ts";

const HOUR = 3_600;
const WEEK = 7 * 24 * HOUR;
const TAG = 2 ** 52;

const waitingOf = ({ forcedSecond }: Account): bigint => BigInt(forcedSecond > TAG ? forcedSecond - TAG : 0);
const waitOf = ({ pools: [first] }: Store): number =>
  first !== undefined && first.allowance > TAG ? Number(first.allowance) - TAG : 4 * HOUR;

function setAmounts({ store }: Model, account: Account, { paidIn, waiting }: Record<"paidIn" | "waiting", bigint>): void {
  store.set(account, { paidIn, forcedSecond: waiting === 0n ? 0 : TAG + Number(waiting) });
}

/** Neither amount outlives a loss. */
export function noteLoss(model: Model, account: Account, equity = equityOf(account)): void {
  if (!model.context.changes.profitWaits) return;
  const paidIn = min(account.paidIn, max(0n, equity));
  if (paidIn < account.paidIn) model.reach("X160 a loss lowers what can leave");
  if (waitingOf(account) === 0n) model.store.set(account, { paidIn });
  else setAmounts(model, account, { paidIn, waiting: min(waitingOf(account), max(0n, equity) - paidIn) });
}

export function runCheckpoints(model: Model, second: number): void {
  const { store, context } = model;
  if (!context.changes.profitWaits) return;
  const wait = waitOf(store);
  const after = Math.max(store.second, second - 2 * wait);
  for (const account of store.traders.filter(({ isVault }) => !isVault)) {
    const group = account.slot >> 8;
    for (let due = second - ((second - group) % (wait / 4)) - 2 * wait; due <= second; due += wait / 4) {
      if (due <= after) continue;
      const isTurn = (due - group) % wait === 0;
      if (isTurn) checkpoint(model, account, BigInt(1_000 * due) < (store.pools[0]?.allowanceMs ?? 0n));
      else noteLoss(model, account);
    }
  }
}

function checkpoint(model: Model, account: Account, isFrozen: boolean): void {
  const equity = equityOf(account);
  const paidIn = min(equity, account.paidIn + (isFrozen ? 0n : waitingOf(account)));
  if (waitingOf(account) > 0n) model.reach(isFrozen ? "X161 frozen turn" : "X160 profit released");
  if (paidIn !== account.paidIn || equity - paidIn !== waitingOf(account)) setAmounts(model, account, { paidIn, waiting: equity - paidIn });
}

export function setWait({ store, context }: Model, seconds: number): Result {
  const [pool] = store.pools;
  if (pool === undefined) return "contractNotFound";
  if (seconds < HOUR || seconds > WEEK || seconds % 60 !== 0) return "badTerms";
  const heldMs = BigInt(context.block.timeMs + 1_000 * Math.min(seconds, waitOf(store)));
  if (seconds !== waitOf(store)) store.set(pool, { allowance: BigInt(TAG + seconds), allowanceMs: max(pool.allowanceMs, heldMs) });
  return "ok";
}

export function freeze({ store, context: { venue, api, block } }: Model, seconds: number): Result {
  const [pool] = store.pools;
  if (pool === undefined) return "contractNotFound";
  if (seconds > WEEK) return "badTerms";
  venue.overtake(({ module, operation, payload }) => {
    if (!venue.isGuardian() || seconds === 0 || module !== api.id || operation !== api.operations.lowerCap.number) return false;
    return (api.operations.lowerCap.decode(payload, 0) as Input<"lowerCap">).market === PROFIT_TERMS;
  });
  store.set(pool, { allowanceMs: BigInt(block.timeMs + 1_000 * seconds) });
  return "ok";
}
