/** X143: the work of the passes over many accounts, which the block is charged for (GW14). It follows from the tables and from the sets
 *  of the watch list, which are equal on all nodes after `refresh`. */

import { POSITION_WORK } from "../limits.ts";
import type { Contract } from "./records.ts";
import type { Store } from "./store.ts";
import { valuationWorkOf } from "./valuation.ts";

/** Valuing a position, and a unit of a portfolio's valuation (X131). */
const VALUED_POSITION_WORK = 0.2;
const SCANNED_WORK = 4;
/** Ranking an account that is due, a position that may be settled, one that may be deleveraged, and a trigger. */
const RANKED_WORK = 0.25;
const HOLDER_WORK = 0.25;
const RANKED_HOLDER_WORK = 0.15;
const TRIGGER_WORK = 0.25;
/** Ranking a holder adds up its equity, at this much for each of its positions. */
const SUMMED_POSITION_WORK = 0.05;

/** The work of valuing all accounts once. */
export function valuingWorkOf({ context: { tables, changes }, watch, accounts, series }: Store): number {
  watch.refresh();
  const scanned = [...watch.scanned.slots()];
  // An order makes or ends a portfolio without telling the watch list, so its portfolios depend on when the node has started.
  const slots = changes.countedPortfolios
    ? new Set([...scanned.filter((slot) => accounts[slot]?.collateral !== undefined), ...series.holders])
    : scanned;
  let units = 0;
  for (const account of Array.from(slots, (slot) => accounts[slot])) units += account ? valuationWorkOf(account) : 0;
  return VALUED_POSITION_WORK * tables.positions.count + SCANNED_WORK * units;
}

/** X426: the work of finding the mixed accounts among those with collateral. */
export function scanningWorkOf(store: Store): number {
  store.watch.refresh();
  return RANKED_WORK * store.accountsAt(store.watch.scanned.slots()).filter(({ collateral }) => collateral !== undefined).length;
}

export const holdersWorkOf = ({ holders }: Contract): number => HOLDER_WORK * holders.size;

/** Returns false if the block has no work for choosing and cutting up to `cuts.max` positions. The cuts are charged when they are made. */
export function takeDeleveraging(
  { context: { work, tables }, limits }: Store,
  contract: Contract,
  cuts: { readonly max: number; readonly left: number },
): boolean {
  const cutting = POSITION_WORK * Math.min(cuts.max, contract.holders.size);
  const summed = Math.min(tables.positions.count, limits.accountPositionsMax * contract.holders.size);
  const whole = RANKED_HOLDER_WORK * contract.holders.size + SUMMED_POSITION_WORK * summed + cutting;
  // GW14: one deleveraging in a block is progress.
  if (!(cuts.left === cuts.max ? work.block.take(whole) : work.block.takeIfFits(whole))) return false;
  work.block.release(cutting);
  return true;
}

/** The work of what every block ranks: the accounts below maintenance margin (X43), and the triggers (X70). */
export function rankingWorkOf({ context: { tables }, watch }: Store): number {
  watch.refresh();
  return RANKED_WORK * watch.belowMaintenance.size + TRIGGER_WORK * tables.triggers.count;
}
