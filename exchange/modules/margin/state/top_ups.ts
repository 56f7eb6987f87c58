/** Automatic top-ups: an owner can let free spot balance move into an account whose health falls below 1.25 (X52). */

import { HELD_MAX, TOP_UP_WORK } from "../limits.ts";
import { payIn } from "./bookings.ts";
import type { Account } from "./records.ts";
import type { Store } from "./store.ts";

/** Brings the account to h = 2, as far as the owner's limit and the source's balance go. */
export function topUp(store: Store, account: Account): void {
  const { watch, context } = store;
  const { pool, slot, topUpSource } = account;
  context.work.charge(TOP_UP_WORK);
  const key = store.keyOf(account);
  const source = context.markets.subaccountOf(key.owner, topUpSource);
  if (source === 0) return;
  const wanted = 2 * watch.maintenanceAt(slot) - watch.equityAt(slot);
  const grains = Math.min(wanted, account.topUpLimit, context.markets.free(source, pool.asset), HELD_MAX - 1 - pool.held);
  if (grains <= 0 || !context.markets.takeFree(source, pool.asset, grains)) return;
  payIn(store, account, grains);
  account.topUpLimit -= grains;
  context.emit.toppedUp({ ...key, source: topUpSource, grains });
}

/** X131: an account beyond the block's number of top-ups gets its own before anything is closed. Returns whether it has a limit. */
export function topUpLate(store: Store, account: Account): boolean {
  if (!store.context.changes.boundedTrading || account.topUpLimit === 0) return false;
  topUp(store, account);
  return true;
}
