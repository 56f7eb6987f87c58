/** Profit waits before it can be withdrawn (X160). The venue sets the waiting time, and the guardian can freeze profit (X161).
 *
 *  An account can withdraw its `paidIn`. Once in every waiting time, a checkpoint adds its `pendingProfit` to that, and records the rest
 *  of its equity as the new pending profit. A loss check lowers both amounts to the equity. */

import { announcedCallOf } from "../earlier/operations.ts";
import { CHECKPOINT_SLOTS, LOSS_CHECKS_PER_WAIT, PENDING_PROFIT_MAX } from "../limits.ts";
import { PROFIT_WAIT_SECONDS } from "../wire/contracts.ts";
import { addPaidIn } from "./bookings.ts";
import type { Outcome } from "./context.ts";
import type { Account } from "./records.ts";
import type { Store } from "./store.ts";
import { equityOf } from "./valuation.ts";

export function setProfitWait({ context, sideTables }: Store, waitSeconds: number): Outcome {
  if (!context.changes.profitWaits) return "revisionTooLow";
  if (waitSeconds < PROFIT_WAIT_SECONDS.min || waitSeconds > PROFIT_WAIT_SECONDS.max || waitSeconds % 60 !== 0) return "badTerms";
  const before = sideTables.settings();
  if (waitSeconds === before.waitSeconds) return "ok";
  // All checkpoints move, so without a freeze an account's next one could follow its last at once.
  const frozenUntilMs = Math.max(before.frozenUntilMs, context.block.timeMs + 1_000 * Math.min(before.waitSeconds, waitSeconds));
  sideTables.changeSettings({ waitSeconds, frozenUntilMs });
  context.emit.profitWaitSet({ waitSeconds, frozenUntilMs });
  return "ok";
}

/** Checkpoints release nothing for so many seconds. 0 ends a freeze. */
export function freezeProfits({ context, sideTables }: Store, seconds: number): Outcome {
  const { venue, block, changes, emit } = context;
  if (!changes.profitWaits) return "revisionTooLow";
  if (seconds > PROFIT_WAIT_SECONDS.max) return "badTerms";
  // X64: an earlier announcement must not end the guardian's freeze.
  if (venue.isGuardian() && seconds > 0) venue.overtake((announced) => announcedCallOf(announced)?.name === "freezeProfits");
  const untilMs = block.timeMs + 1_000 * seconds;
  sideTables.changeSettings({ frozenUntilMs: untilMs });
  emit.profitsFrozen({ seconds, untilMs });
  return "ok";
}

/** The loss check: lowers both amounts to this equity, the pending profit first. */
export function checkLossAt(store: Store, account: Account, equity: number): void {
  const own = ownEquityOf(account, equity);
  const { paidIn, pendingProfit } = account;
  if (own >= paidIn + pendingProfit || !store.context.changes.profitWaits) return;
  if (!account.isPending) store.editAccount(account);
  account.paidIn = Math.min(paidIn, own);
  if (pendingProfit > 0) store.sideTables.setPendingProfit(account, own - account.paidIn);
}

/** Call when money has left an account in another way than by a fill. */
export const checkLoss = (store: Store, account: Account): void => checkLossAt(store, account, equityOf(account));

/** Runs the checkpoints and loss checks of the seconds after `last`, up to `second`, both taken as deadline time (X500). Call it before
 *  the marks move. */
export function runCheckpoints(store: Store, seconds: { readonly last: number; readonly second: number }): void {
  if (!store.context.changes.profitWaits) return;
  extendFreeze(store);
  const [last, second] = [deadlineSecondOf(store, seconds.last), deadlineSecondOf(store, seconds.second)];
  const { accounts } = store;
  const { waitSeconds, frozenUntilMs } = store.sideTables.settings();
  const checkSeconds = waitSeconds / LOSS_CHECKS_PER_WAIT;
  for (let due = Math.max(last, second - 2 * waitSeconds) + 1; due <= second; due++) {
    for (let group = due % checkSeconds; group * CHECKPOINT_SLOTS < accounts.length; group += checkSeconds) {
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
  const { waitSeconds, frozenUntilMs } = store.sideTables.settings();
  const group = Math.floor(account.slot / CHECKPOINT_SLOTS);
  const checkpointFrom = (second: number): number => 1_000 * (second + ((group + waitSeconds - (second % waitSeconds)) % waitSeconds));
  // X500: of the checkpoints that a halt has delayed, the last two run when deadline time resumes.
  const resumesAtMs = store.context.markets.resumesAtMs();
  const nextMs = checkpointFrom(Math.max(deadlineSecondOf(store, store.clock().second), resumesAtMs / 1_000 - 2 * waitSeconds) + 1);
  const profit = Math.max(0, ownEquityOf(account, equityOf(account)) - account.paidIn);
  const first = nextMs < frozenUntilMs ? 0 : Math.min(profit, account.pendingProfit);
  const restMs = Math.max(nextMs + 1_000 * waitSeconds, checkpointFrom(Math.ceil(frozenUntilMs / 1_000)));
  return [
    { grains: first, atMs: Math.max(nextMs, resumesAtMs) },
    { grains: profit - first, atMs: Math.max(restMs, resumesAtMs) },
  ].filter(({ grains }) => grains > 0);
}

/** X549: a halt does not use up a freeze. */
function extendFreeze({ context, sideTables }: Store): void {
  if (!context.changes.stopsOutlastHalts) return;
  const { frozenUntilMs: before } = sideTables.settings();
  const frozenUntilMs = context.markets.stopEndOf(before);
  if (frozenUntilMs !== before) sideTables.changeSettings({ frozenUntilMs });
}

const deadlineSecondOf = ({ context }: Store, second: number): number => Math.floor(context.markets.deadlineTimeMs(1_000 * second) / 1_000);

function checkpoint(store: Store, account: Account, isFrozen: boolean): void {
  // X161: a wrong index of collateral must not raise what a loan can take out.
  const risen = isFrozen ? 0 : (account.collateral?.rules.revalue(account.slot) ?? 0);
  if (risen !== 0) addPaidIn(account, risen);
  const own = ownEquityOf(account, equityOf(account));
  const paidIn = Math.min(own, account.paidIn + (isFrozen ? 0 : account.pendingProfit));
  const pendingProfit = Math.min(own - paidIn, PENDING_PROFIT_MAX);
  if (paidIn === account.paidIn && pendingProfit === account.pendingProfit) return;
  store.editAccount(account);
  account.paidIn = paidIn;
  store.sideTables.setPendingProfit(account, pendingProfit);
}

/** X108: equity with collateral at the value that `paidIn` has for it, so that its price makes nobody wait. Never below 0. */
function ownEquityOf({ collateral }: Account, equity: number): number {
  let own = equity;
  if (collateral !== undefined) for (const { price, lots, paidIn } of collateral.holdings) own += paidIn - lots * price.lotValue;
  return Math.max(0, own);
}
