/** GW17: how much work a leader should put into its block, as far as the last blocks tell. It is no state, and no block's validity depends
 *  on it. */

import { BLOCK_WORK_MAX, TRANSACTIONS_WORK_MIN } from "../../types/fees/work.ts";

export interface LastBlock {
  /** A pass had to wait (GW14). */
  readonly hasWaiting: boolean;
  /** The share of its open transactions that it had work for (GW15). */
  readonly shareRun: number;
  /** The signatures, slots and allowances of all its open transactions. */
  readonly offered: number;
  /** The work that its transactions have left. */
  readonly unused: number;
}

export function nextLeaderWork(before: number, { hasWaiting, shareRun, offered, unused }: LastBlock): number {
  if (hasWaiting) return TRANSACTIONS_WORK_MIN;
  const next = shareRun < 1 ? shareRun * offered + unused : 1.25 * before;
  return Math.floor(Math.min(BLOCK_WORK_MAX, Math.max(TRANSACTIONS_WORK_MIN, next)));
}
