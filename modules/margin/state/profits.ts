/** X160: profit waits before it can leave. X161: the venue's waiting time and the guardian's freeze.
 *
 *  An account has two amounts. `paidIn` can leave, and `waiting` is added to it at the account's next turn. Neither outlives a loss. */

import { CHECKPOINT_SLOTS, LOSS_CHECKS_PER_WAIT, WAITING_TAG } from "../limits.ts";
import { PROFIT_TERMS, PROFIT_WAIT_SECONDS } from "../wire/contracts.ts";
import { addPaidIn } from "./bookings.ts";
import type { Outcome } from "./context.ts";
import type { Account, Pool } from "./records.ts";
import type { Store } from "./store.ts";
import { equityOf } from "./valuation.ts";

export interface ProfitTerms {
  readonly waitSeconds: number;
  /** No profit is released before this time. */
  readonly frozenUntilMs: number;
}

/** X161: the oldest pool keeps them for the chain, in the fields of X55. What X55 has left there reads as the defaults. */
export function profitTermsOf(store: Store): ProfitTerms {
  const { allowance = 0, allowanceMs = 0 } = oldestPoolOf(store) ?? {};
  return { waitSeconds: allowance > WAITING_TAG ? allowance - WAITING_TAG : PROFIT_WAIT_SECONDS.default, frozenUntilMs: allowanceMs };
}

/** Whether an operation with this market number means the terms of X161. */
export const namesProfitTerms = ({ context }: Store, market: number): boolean => market === PROFIT_TERMS && context.changes.profitWaits;

export function setProfitWait(store: Store, waitSeconds: number): Outcome {
  const { venue, block } = store.context;
  const pool = oldestPoolOf(store);
  if (!venue.isApproved()) return "notApproved";
  if (pool === undefined) return "contractNotFound";
  if (waitSeconds < PROFIT_WAIT_SECONDS.min || waitSeconds > PROFIT_WAIT_SECONDS.max || waitSeconds % 60 !== 0) return "badTerms";
  const before = profitTermsOf(store).waitSeconds;
  if (waitSeconds === before) return "ok";
  store.editPool(pool);
  pool.allowance = WAITING_TAG + waitSeconds;
  // All turns move, so an account's next one could follow its last at once.
  pool.allowanceMs = Math.max(pool.allowanceMs, block.timeMs + 1_000 * Math.min(before, waitSeconds));
  return "ok";
}

/** 0 seconds end a freeze. */
export function freezeProfits(store: Store, seconds: number): Outcome {
  const { venue, block, api } = store.context;
  const pool = oldestPoolOf(store);
  if (!venue.isGuardian() && !venue.isApproved()) return "notGuardian";
  if (pool === undefined) return "contractNotFound";
  if (seconds > PROFIT_WAIT_SECONDS.max) return "badTerms";
  const layout = api.operations.lowerCap;
  // X64: an earlier announcement must not end this freeze.
  if (venue.isGuardian() && seconds > 0) {
    venue.overtake(
      ({ module, operation, payload }) =>
        module === api.id && operation === layout.number && layout.decode(payload, 0)?.market === PROFIT_TERMS,
    );
  }
  store.editPool(pool);
  pool.allowanceMs = block.timeMs + 1_000 * seconds;
  return "ok";
}

/** Lowers both amounts to what the account still has, `waiting` first. */
export function checkLossAt(store: Store, account: Account, equity: number): void {
  const own = ownEquityOf(account, equity);
  const { paidIn, waiting } = account;
  if (own >= paidIn + waiting || !store.context.changes.profitWaits) return;
  if (!account.isPending) store.editAccount(account);
  account.paidIn = Math.min(paidIn, own);
  if (waiting > 0) account.waiting = own - account.paidIn;
}

/** Call when money has left an account in another way than by a fill. */
export const checkLoss = (store: Store, account: Account): void => checkLossAt(store, account, equityOf(account));

/** The looks and turns of the seconds after `last`, up to `second`. Call it before the marks move: those of a gap see its prices. */
export function runCheckpoints(store: Store, { last, second }: { readonly last: number; readonly second: number }): void {
  if (!store.context.changes.profitWaits) return;
  const { accounts } = store;
  const { waitSeconds, frozenUntilMs } = profitTermsOf(store);
  const lookSeconds = waitSeconds / LOSS_CHECKS_PER_WAIT;
  for (let due = Math.max(last, second - 2 * waitSeconds) + 1; due <= second; due++) {
    for (let group = due % lookSeconds; group * CHECKPOINT_SLOTS < accounts.length; group += lookSeconds) {
      for (const account of accounts.slice(group * CHECKPOINT_SLOTS, (group + 1) * CHECKPOINT_SLOTS)) {
        if (account === undefined || account.isFund || account.isVault) continue;
        if ((due - group) % waitSeconds === 0) checkpoint(store, account, 1_000 * due < frozenUntilMs);
        else checkLoss(store, account);
      }
    }
  }
}

/** The profit that waits, and when it is released unless it is lost or frozen before. */
export function releasesOf(store: Store, account: Account): { grains: number; atMs: number }[] {
  if (!store.context.changes.profitWaits || account.isFund || account.isVault) return [];
  const { waitSeconds, frozenUntilMs } = profitTermsOf(store);
  const group = Math.floor(account.slot / CHECKPOINT_SLOTS);
  const turnFrom = (second: number): number => 1_000 * (second + ((group + waitSeconds - (second % waitSeconds)) % waitSeconds));
  const nextMs = turnFrom(store.clock().second + 1);
  const profit = Math.max(0, ownEquityOf(account, equityOf(account)) - account.paidIn);
  const first = nextMs < frozenUntilMs ? 0 : Math.min(profit, account.waiting);
  const restMs = Math.max(nextMs + 1_000 * waitSeconds, turnFrom(Math.ceil(frozenUntilMs / 1_000)));
  return [
    { grains: first, atMs: nextMs },
    { grains: profit - first, atMs: restMs },
  ].filter(({ grains }) => grains > 0);
}

function checkpoint(store: Store, account: Account, isFrozen: boolean): void {
  // X161: a wrong index of collateral must not raise what a loan can take out.
  const risen = isFrozen ? 0 : (account.collateral?.rules.revalue(account.slot) ?? 0);
  if (risen !== 0) addPaidIn(account, risen);
  const own = ownEquityOf(account, equityOf(account));
  const paidIn = Math.min(own, account.paidIn + (isFrozen ? 0 : account.waiting));
  const waiting = Math.min(own - paidIn, WAITING_TAG - 1);
  if (paidIn === account.paidIn && waiting === account.waiting) return;
  store.editAccount(account);
  account.paidIn = paidIn;
  account.waiting = waiting;
}

/** X108: with collateral at the value that `paidIn` has for it, so that its price makes nobody wait. Never below 0. */
function ownEquityOf({ collateral }: Account, equity: number): number {
  let own = equity;
  if (collateral !== undefined) for (const { price, lots, paidIn } of collateral.holdings) own += paidIn - lots * price.lotValue;
  return Math.max(0, own);
}

/** Pools are never removed, so it has the first entry. */
function oldestPoolOf({ pools }: Store): Pool | undefined {
  let oldest: Pool | undefined;
  for (const pool of pools.values()) if (oldest === undefined || pool.entry < oldest.entry) oldest = pool;
  return oldest;
}
