/** What happens before new marks hold, so that no equity falls below 0 with them: top-ups (X52), accounts that pass to the funds (X45),
 *  debts that the pool cannot lend (X403), and deleveraging (X46).
 *  The new prices are the contracts' `watched` ones, and all trades here are at the old marks. */

import { closeOutBankrupt, closeOutOverdraft } from "./bankruptcy.ts";
import { overdraftsOf } from "./credit.ts";
import { type Cuts, deleverageIfBelowFloor } from "./deleveraging.ts";
import { smallest } from "./numbers.ts";
import type { Account, Contract } from "./records.ts";
import { SLOTS, type SlotSet } from "./slot_set.ts";
import type { Store } from "./store.ts";
import { topUp, topUpLate } from "./top_ups.ts";
import { healthRankOf } from "./valuation.ts";

/** Ranks beyond h = ±1,024 are equal, which keeps a key exact. */
const RANK_MAX = 2 ** 20;
/** Deleveraging can remove a hedge and so bankrupt another account, which is why this runs in rounds. Returns false if the rounds or the
 *  block's limits (X131) did not suffice. The new marks then wait for the next block. */
export function absorbLosses(store: Store, contracts: readonly Contract[]): boolean {
  const { watch, limits, context } = store;
  const { boundedTrading } = context.changes;
  watch.refresh();
  for (const account of dueOf(store, watch.topUps, limits.topUpsMax)) topUp(store, account);
  let left = boundedTrading ? limits.bankruptMax : Number.POSITIVE_INFINITY;
  const cutsMax = boundedTrading ? limits.deleveragedMax : Number.POSITIVE_INFINITY;
  const cuts: Cuts = { max: cutsMax, left: cutsMax };
  for (let round = 0; round < store.limits.roundsMax; round++) {
    watch.refresh();
    for (const account of dueOf(store, watch.negative, Math.max(0, left) + 1)) {
      if (left <= 0) return false;
      left -= Math.max(1, account.positions.length + (account.collateral?.holdings.length ?? 0));
      if (topUpLate(store, account)) watch.refresh();
      if (watch.equityAt(account.slot) < 0) left += closeOutBankrupt(store, account);
    }
    for (const overdraft of overdraftsOf(store)) {
      if (left <= 0) return false;
      left -= overdraft.account.positions.length;
      left += closeOutOverdraft(store, overdraft);
    }
    cuts.sparesHedges = context.changes.netBankruptcy && 2 * round >= limits.roundsMax;
    let isStable = true;
    for (const contract of contracts) if (deleverageIfBelowFloor(store, contract, cuts)) isStable = false;
    if (isStable) return true;
    if (cuts.left < 0) return false;
  }
  return false;
}

/** X131: the first `count` accounts of a set of the watch list, the lowest h first. */
function dueOf(store: Store, set: SlotSet, count: number): Account[] {
  const { watch, context } = store;
  if (!context.changes.boundedTrading) return store.accountsAt(set.slots());
  // A loop, since a callback would allocate each key on the heap.
  const slots = set.slots();
  const keys = new Float64Array(slots.length);
  for (let index = 0; index < slots.length; index++) {
    const slot = slots[index] as number;
    const equity = watch.equityAt(slot);
    const rank = Math.sign(equity) * Math.min(RANK_MAX, healthRankOf(Math.abs(equity), Math.max(1, watch.maintenanceAt(slot))));
    keys[index] = (RANK_MAX + rank) * SLOTS + slot;
  }
  return store.accountsAt(smallest(keys, count).map((key) => key % SLOTS));
}
