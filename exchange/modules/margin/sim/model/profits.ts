/** Profit that waits in the model (X160), and its terms (X161). */

import { equityOf, max, min } from "./amounts.ts";
import type { Account, Input, Model, Result, Store } from "./store.ts";
import { setField, translated } from "./version_1.ts";

const HOUR = 3_600;
const WEEK = 7 * 24 * HOUR;

export const waitOf = ({ waitSeconds }: Store): number => waitSeconds ?? 4 * HOUR;

function setAmounts(model: Model, account: Account, { paidIn, pendingProfit }: Record<"paidIn" | "pendingProfit", bigint>): void {
  model.store.set(account, { paidIn });
  setField(model, account, "pendingProfit", pendingProfit);
}

/** Neither amount outlives a loss. */
export function noteLoss(model: Model, account: Account, equity = equityOf(account)): void {
  if (!model.context.changes.profitWaits) return;
  const paidIn = min(account.paidIn, max(0n, equity));
  if (paidIn < account.paidIn) model.reach("X160 a loss lowers what can leave");
  if (account.pendingProfit === 0n) model.store.set(account, { paidIn });
  else setAmounts(model, account, { paidIn, pendingProfit: min(account.pendingProfit, max(0n, equity) - paidIn) });
}

export function runCheckpoints(model: Model, blockSecond: number): void {
  const { store, context } = model;
  if (!context.changes.profitWaits) return;
  const frozenUntilMs = context.markets.stopEndOf(store.frozenUntilMs ?? 0);
  if (frozenUntilMs > (store.frozenUntilMs ?? 0)) store.set(store, { frozenUntilMs });
  const [before = 0, second = 0] = [store.second, blockSecond].map((each) =>
    Math.floor(context.markets.deadlineTimeMs(1_000 * each) / 1_000),
  );
  const wait = waitOf(store);
  const after = Math.max(before, second - 2 * wait);
  for (const account of store.traders.filter(({ isVault }) => !isVault)) {
    const group = account.slot >> 8;
    for (let due = second - ((second - group) % (wait / 4)) - 2 * wait; due <= second; due += wait / 4) {
      if (due <= after) continue;
      const isCheckpoint = (due - group) % wait === 0;
      if (isCheckpoint) checkpoint(model, account, 1_000 * due < (store.frozenUntilMs ?? 0));
      else noteLoss(model, account);
    }
  }
}

function checkpoint(model: Model, account: Account, isFrozen: boolean): void {
  const equity = equityOf(account);
  const paidIn = min(equity, account.paidIn + (isFrozen ? 0n : account.pendingProfit));
  if (account.pendingProfit > 0n) model.reach(isFrozen ? "X161 frozen checkpoint" : "X160 profit released");
  if (paidIn !== account.paidIn || equity - paidIn !== account.pendingProfit)
    setAmounts(model, account, { paidIn, pendingProfit: equity - paidIn });
}

export function setProfitWait({ store, context }: Model, { seconds }: Input<"setProfitWait">): Result {
  if (!context.venue.isApproved()) return "notApproved";
  if (!context.changes.profitWaits) return "revisionTooLow";
  if (seconds < HOUR || seconds > WEEK || seconds % 60 !== 0) return "badTerms";
  if (seconds === waitOf(store)) return "ok";
  const heldMs = context.block.timeMs + 1_000 * Math.min(seconds, waitOf(store));
  const terms = { waitSeconds: seconds, frozenUntilMs: Math.max(store.frozenUntilMs ?? 0, heldMs) };
  store.set(store, terms);
  context.emit.profitWaitSet(terms);
  return "ok";
}

export function freezeProfits(model: Model, { seconds }: Input<"freezeProfits">): Result {
  const { venue, api, block, changes, emit } = model.context;
  if (!venue.isApproved() && !venue.isGuardian()) return "notGuardian";
  if (!changes.profitWaits) return "revisionTooLow";
  if (seconds > WEEK) return "badTerms";
  venue.overtake(({ module, operation, payload }) => {
    const layout = Object.values(api.operations)[operation];
    if (!venue.isGuardian() || seconds === 0 || module !== api.id || layout === undefined) return false;
    return translated(model, [layout.name, layout.decode(payload, 0) ?? {}])[0] === "freezeProfits";
  });
  const untilMs = block.timeMs + 1_000 * seconds;
  model.store.set(model.store, { frozenUntilMs: untilMs });
  emit.profitsFrozen({ seconds, untilMs });
  return "ok";
}
