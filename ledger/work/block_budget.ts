/** GW13, GW14: the one budget that all of a block draws on: its fixed work, passes, hooks, transactions and matching. Outside a block, as in
 *  a dry run, it has no bound. */

import { BLOCK_TOTAL_WORK, BLOCK_WORK_MAX, CLOSING_WORK_MIN, TRANSACTIONS_WORK_MIN } from "../../types/fees/work.ts";

export class BlockBudget {
  /** Since the block began. The work of its transactions is added when the last has ended. */
  used = 0;
  /** A pass has been refused in this block. */
  hasWaiting = false;
  /** The value of `used` up to which hooks and passes may go now. */
  #limit = Number.POSITIVE_INFINITY;
  /** The block has so few open transactions that the passes of one module run whatever they cost, and that module's id once it is known. */
  #isLight = false;
  #first = 0;

  get left(): number {
    return Math.max(0, this.#limit - this.used);
  }

  /** `openFixed` is the part of `fixed` that the leader has chosen: all but the sealed lane. */
  open({ fixed, openFixed }: Readonly<Record<"fixed" | "openFixed", number>>): void {
    this.used = fixed;
    this.hasWaiting = false;
    this.#limit = BLOCK_TOTAL_WORK - TRANSACTIONS_WORK_MIN - CLOSING_WORK_MIN;
    this.#isLight = openFixed <= TRANSACTIONS_WORK_MIN;
    this.#first = 0;
  }

  /** GW14: counts a pass of this module before it runs. Returns false, and counts nothing, if it has to wait. */
  take(module: number, work: number): boolean {
    if (work === 0) return true;
    this.#first ||= module;
    if (!(this.#isLight && module === this.#first)) return this.takeIfFits(work);
    this.used += work;
    return true;
  }

  takeIfFits(work: number): boolean {
    const fits = work <= this.left;
    if (fits) this.used += work;
    else this.hasWaiting = true;
    return fits;
  }

  /** What the transactions may do beside their fixed work. */
  forTransactions(fixed: number): number {
    return Math.max(0, Math.min(BLOCK_WORK_MAX - fixed, this.left + TRANSACTIONS_WORK_MIN));
  }

  /** After the last transaction. `work` is what they all have taken. */
  beginClosing(work: number): void {
    this.used += work;
    this.#limit = Math.max(BLOCK_TOTAL_WORK, this.used + CLOSING_WORK_MIN);
    this.#isLight = false;
  }

  close(): void {
    this.#limit = Number.POSITIVE_INFINITY;
  }
}
