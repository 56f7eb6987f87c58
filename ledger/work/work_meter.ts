/** Counts work from revision 1 on: against the running transaction's allowance (GW2), a module's hooks (GW9) and the block (GW10, GW13). It is
 *  outside the undo log, so no rollback gives work back. */

import {
  BLOCK_WORK_MAX,
  FREE_FUELLED_WORK_MAX,
  FUEL_GAS_WORK,
  LANE_WORK_MIN,
  MOVEMENT_WORK,
  OVERDRAFT_MAX,
  SEALED_WORK_RESERVED,
  STATEMENT_WORK,
  WORK_BASE,
  WORK_PER_GAS,
} from "../../types/fees/work.ts";
import { MODULE_ID_MAX } from "../../types/modules/limits.ts";
import { BlockBudget } from "./block_budget.ts";

const UNLIMITED = Number.POSITIVE_INFINITY;
/** The id of the kernel, which has no hooks. */
const NOBODY = 0;
/** The most that recording a fee takes: it has three movements in a built block. */
const FEE_WORK_MAX = 6 * (MOVEMENT_WORK + STATEMENT_WORK);

export class WorkMeter {
  /** Whether `pricedWork` is in force. */
  isOn = false;
  /** Since the block or the dry run began. */
  spent = 0;
  /** The running transaction has asked for more than its allowance. */
  isExceeded = false;
  /** The id of the module whose hook is running, or 0. */
  owner = NOBODY;
  /** By module id, the work of its hooks in this block. */
  readonly hooks = new Float64Array(MODULE_ID_MAX + 1);
  readonly budget = new BlockBudget();
  /** The value of `spent` at which the allowance ends. */
  #limit = UNLIMITED;
  /** `#limit` when the running transaction began. */
  #wholeLimit = UNLIMITED;
  /** `spent` when the running transaction began, and the least that it takes from the block. */
  #start = 0;
  #least = 0;
  /** What is left of the work that the transaction's prepaid gas has bought. */
  #prepaid = 0;
  #blockLeft = BLOCK_WORK_MAX;
  /** `#blockLeft` before timers and transactions ran. */
  #blockStart = BLOCK_WORK_MAX;
  #fixed = 0;
  /** The part of `#blockLeft` that is reserved for later transactions, and the most that the next one gets of it. */
  #kept = 0;
  #keptEach = 0;
  /** The block has work for the transaction that begins next: `admit` has said so, or it was charged beforehand (GW8). */
  #isAdmitted = false;
  #isCharged = false;
  #hasTransactionsBegun = false;

  /** Whether an allowance applies. */
  get isLimited(): boolean {
    return this.#limit !== UNLIMITED;
  }

  get left(): number {
    return this.isExceeded ? 0 : this.#limit - this.spent;
  }

  /** GW13: call it before the hooks. */
  beginBlock(parts: Parameters<BlockBudget["open"]>[0]): void {
    this.budget.open(parts);
    // The operations that hooks run must not see what a dry run has left.
    this.beginTransactions(parts.fixed);
    this.#hasTransactionsBegun = false;
  }

  /** Call before the first transaction of a block or a dry run. `fixed` is the work that its transactions cause whether they run or not. */
  beginTransactions(fixed: number): void {
    this.spent = 0;
    this.#start = 0;
    this.#least = 0;
    this.#prepaid = 0;
    this.#hasTransactionsBegun = true;
    this.#fixed = fixed;
    this.#blockStart = this.budget.forTransactions(fixed);
    this.#blockLeft = this.#blockStart;
    this.#kept = 0;
    this.#keptEach = 0;
  }

  /** GW10: `sealedWork` is what the sealed lane has reserved, and `tailWork` the sum of the open transactions' allowances. */
  beginLane({ sealedWork, tailWork }: Readonly<Record<"sealedWork" | "tailWork", number>>): void {
    // GW13: the hooks that run after `beginTransactions`, such as timers, leave less too.
    const taken = Math.max(0, this.#blockStart - this.budget.forTransactions(this.#fixed));
    this.#blockStart -= taken;
    this.#blockLeft -= taken;
    const forTail = Math.max(0, Math.floor(this.#blockLeft / 2), Math.min(tailWork, this.#blockStart - LANE_WORK_MIN));
    this.#kept = forTail + sealedWork;
    this.#keptEach = SEALED_WORK_RESERVED;
  }

  /** GW20: runs a sealed transaction for which this much is reserved. What it leaves is free for later ones. */
  withReserved<R>(work: number, run: () => R): R {
    const kept = this.#kept - work;
    this.#keptEach = work;
    const result = run();
    this.#kept = kept;
    return result;
  }

  beginBundle(): void {
    this.#keptEach = 0;
  }

  beginTail(tailWork: number): void {
    this.#kept = Math.max(0, Math.min(tailWork, this.#blockLeft));
    this.#keptEach = UNLIMITED;
  }

  /** GW13: after the last transaction of a block. Returns the work that they have left. */
  endTransactions(): number {
    this.#hasTransactionsBegun = false;
    this.budget.beginClosing(this.#blockStart - this.#blockLeft);
    return Math.max(0, this.#blockLeft);
  }

  /** GW15: whether the block has work for a transaction with this gas and prepaid gas. If so, `begin` must follow. */
  admit(gas: number, fuel = 0, isRepeat = false): boolean {
    if (!this.isOn || this.#isCharged) return true;
    const allowance = WORK_PER_GAS * gas + WORK_BASE;
    const reserved = this.#reservedOf(allowance, isRepeat);
    const fuelled = fuel === 0 ? allowance : allowance + FEE_WORK_MAX + FUEL_GAS_WORK * fuel;
    const needed = fuelled > FREE_FUELLED_WORK_MAX ? allowance : fuelled;
    this.#isAdmitted = this.#blockLeft >= -OVERDRAFT_MAX && needed <= reserved + Math.max(0, this.#blockLeft - this.#kept);
    if (!this.#isAdmitted) this.#kept -= reserved;
    return this.#isAdmitted;
  }

  /** A transaction that runs again (CS5) has had what was reserved for it. */
  #reservedOf(allowance: number, isRepeat: boolean): number {
    return isRepeat ? 0 : Math.min(allowance, this.#keptEach, this.#kept);
  }

  /** Opens the allowance of a transaction. */
  begin(gas: number, isRepeat = false): void {
    if (!this.isOn) return;
    const allowance = WORK_PER_GAS * gas + WORK_BASE;
    const reserved = this.#reservedOf(allowance, isRepeat);
    const isSure = this.#isAdmitted || this.#isCharged;
    this.#isAdmitted = false;
    this.#kept -= reserved;
    const room = isSure ? allowance : Math.max(reserved, this.#blockLeft - this.#kept);
    // GW10: gas also stands for work that nothing counts.
    const least = WORK_PER_GAS * gas;
    this.isExceeded = !isSure && (least > room || this.#blockLeft < -OVERDRAFT_MAX);
    this.#least = this.isExceeded ? 0 : least;
    this.#start = this.spent;
    this.#limit = this.spent + Math.min(room, allowance);
    this.#wholeLimit = this.#limit;
    this.#prepaid = 0;
  }

  /** GW19: replaces what is left of the allowance with that of the transaction's next part. Work beyond earlier parts' allowances
   *  shortens it only if the block has no more. */
  beginPart(allowance: number): void {
    this.#limit = Math.min(this.spent + allowance, Math.max(this.#wholeLimit, this.#blockEnd));
    this.isExceeded = this.spent > this.#limit;
  }

  end(): void {
    if (!this.isOn) return;
    this.#blockLeft -= Math.max(this.#least, this.spent - this.#start);
    this.#limit = UNLIMITED;
    this.isExceeded = false;
  }

  /** Counts work that is about to be done. Returns false, and counts nothing, if the allowance does not cover it. */
  take(work: number): boolean {
    if (this.spent + work > this.#limit) this.isExceeded = true;
    if (this.isExceeded) return false;
    this.add(work);
    return true;
  }

  /** Counts work that cannot be refused. */
  add(work: number): void {
    if (!this.isOn) return;
    this.spent += work;
    this.hooks[this.owner] = (this.hooks[this.owner] as number) + work;
    if (this.spent > this.#limit) this.isExceeded = true;
    // GW4: the recorded movements of a fee come before the allowance.
    if (this.owner === NOBODY && !this.isLimited) this.#blockLeft -= work;
    if (this.owner !== NOBODY) this.budget.used += work;
  }

  /** GW13: counts work for the block alone. */
  countForBlock(work: number): void {
    if (this.owner === NOBODY && this.#hasTransactionsBegun) this.#blockLeft -= work;
    else this.budget.used += work;
  }

  /** Outside transactions and other modules' hooks, the work from now on is that of this module's hooks. Returns the owner to restore. */
  claim(module: number): number {
    const { owner } = this;
    if (owner === NOBODY && !this.isLimited) this.owner = module;
    return owner;
  }

  /** GW9: what the hooks of this module may still spend. It has no bound in a transaction. */
  hookWorkLeft(module: number, hookWork: number | undefined): number {
    if (!this.isOn || hookWork === undefined || this.isLimited) return UNLIMITED;
    return Math.max(0, Math.min(hookWork - (this.hooks[module] as number), this.budget.left));
  }

  /** MK37, GW10: returns false, and stops the transaction, unless the block has room for burning this much prepaid gas. */
  prepay(gas: number): boolean {
    if (!this.isOn) return true;
    if (this.#least + FUEL_GAS_WORK * gas > this.#blockLeft - this.#kept) this.isExceeded = true;
    this.#prepaid = WORK_PER_GAS * gas;
    return !this.isExceeded;
  }

  /** GW10: gas that a module burns beside the transaction's own. It stops the transaction rather than take the work of later ones. */
  countBurnt(gas: number): void {
    const used = Math.max(this.#least, this.spent - this.#start);
    const room = this.isLimited ? Math.max(0, this.#blockLeft - this.#kept - used) : UNLIMITED;
    if (FUEL_GAS_WORK * gas > room) this.isExceeded = true;
    this.#blockLeft -= Math.min(room, FUEL_GAS_WORK * gas);
  }

  /** GW8: runs a transaction for which the block was charged this much beforehand. The block gets none of it back. The transaction runs
   *  even if the block has no work left, and the block is charged whatever more it takes (E13). */
  withCharged<R>(work: number, run: () => R): R {
    const [left, kept] = [this.#blockLeft, this.#kept];
    this.#blockLeft += work;
    this.#kept += work;
    this.#isCharged = true;
    const result = run();
    this.#isCharged = false;
    this.#blockLeft = Math.min(left, this.#blockLeft);
    this.#kept = Math.min(kept, this.#kept);
    return result;
  }

  /** GW15: the gas of calls that the running transaction can burn and run without running out of the block's work. */
  get callGasLeft(): number {
    return this.isLimited ? Math.floor(Math.max(0, this.#blockEnd - this.#limit) / (WORK_PER_GAS + FUEL_GAS_WORK)) : UNLIMITED;
  }

  /** GW15: runs a transaction that the block has no work for. */
  withoutWork<R>(run: () => R): R {
    const left = this.#blockLeft;
    this.#blockLeft = Number.NEGATIVE_INFINITY;
    const result = run();
    this.#blockLeft = left;
    return result;
  }

  /** GW2: runs an operation with prepaid gas, which uses the work that this has bought before the transaction's allowance. */
  withPrepaid(run: () => number): number {
    if (!this.isLimited) return run();
    const [before, lent] = [this.spent, Math.max(0, Math.min(this.#prepaid, this.#blockEnd - this.#limit))];
    this.#limit += lent;
    const code = run();
    const used = Math.min(lent, this.spent - before);
    this.#prepaid -= used;
    this.#limit -= lent - used;
    return code;
  }

  /** GW2: runs operations with an allowance of their own. If only the block was short of work, the caller's transaction stops too, so
   *  that it cannot record a failure which is not the operations' fault. */
  withOwn<R>(work: number, run: () => R): R {
    if (!this.isOn) return run();
    const [limit, before, wasExceeded] = [this.#limit, this.spent, this.isExceeded];
    const end = this.isLimited ? this.#blockEnd : UNLIMITED;
    this.#limit = Math.min(before + work, end);
    const result = run();
    this.isExceeded = wasExceeded || (this.isExceeded && before + work > end);
    this.#limit = Math.min(limit + this.spent - before, Math.max(limit, end));
    return result;
  }

  /** In a transaction: the value of `spent` at which the block has no work left for it. */
  get #blockEnd(): number {
    return this.#start + this.#blockLeft - this.#kept;
  }
}
