/** Finds the jobs of the next block's proofs by a dry run, since only the handlers know which pass their cheap checks and budgets (MK45).
 *  GW8: from revision 1 on that list is a part of execution. */

import { type ExecutableTransactions, type NextBlock, type ParsedTransaction, TRANSACTION_KINDS } from "../../types/application.ts";
import { BLOCK_WORK_MAX, DECRYPTION_WORK, LANE_WORK_MIN, WORK_PER_GAS } from "../../types/fees/work.ts";
import type { AccountId } from "../../types/ids.ts";
import { LONG_KINDS, SLOT } from "../../types/modules/long_operation.ts";
import type { Span } from "../../types/transactions/plain.ts";
import type { Job } from "../modules/proofs.ts";
import type { ModuleRuntime } from "../modules/runtime.ts";
import type { GroupExecutor } from "../transactions/group_executor.ts";
import { OPERATIONS_AT } from "../transactions/transaction_bytes.ts";
import { type CostTerms, gasOf } from "../transactions/transaction_cost.ts";
import { fixedWorkOf } from "./block_work.ts";

/** `position` is that of its transaction in the block, `work` is what that transaction's gas buys, and `extra` is what verifying takes
 *  beyond that. Without a job, the list had no room for the transaction (GW15). */
export interface ListedJob {
  readonly job: Job | undefined;
  readonly position: number;
  readonly work: number;
  readonly extra: number;
}

interface Found {
  readonly position: number;
  readonly transaction: ParsedTransaction;
}

export class BlockProofs {
  readonly #terms: CostTerms;
  readonly #runtime: ModuleRuntime;
  readonly #groups: GroupExecutor;
  /** The last list, since each validation result makes the replica ask again. Its charges belong to these instances of the modules. */
  #last: { readonly key: string; readonly instances: unknown; readonly jobs: readonly ListedJob[] } | undefined;

  constructor(terms: CostTerms, runtime: ModuleRuntime, groups: GroupExecutor) {
    this.#terms = terms;
    this.#runtime = runtime;
    this.#groups = groups;
  }

  /** Starts the block's jobs. Returns whether any validation result is still missing. */
  isAwaiting(block: NextBlock): boolean {
    const { proofs } = this.#runtime;
    if (!proofs.isOffThread) return false;
    let isAnyMissing = false;
    const poll = (job: Job): boolean => {
      const result = proofs.poll(job);
      isAnyMissing ||= result === undefined;
      return result ?? true;
    };
    const listed = this.listOf(block);
    if (listed === undefined) this.#dryRun(block, this.#find(block.transactions), poll);
    for (const { job } of listed ?? []) if (job !== undefined) poll(job);
    return isAnyMissing;
  }

  /** GW8: in the order of the block. Call it between blocks. Undefined before revision 1. */
  listOf(block: NextBlock): readonly ListedJob[] | undefined {
    const { state, meter } = this.#terms;
    if (!state.changes.listedProofs) return undefined;
    const all = this.#find(block.transactions);
    if (all.length === 0) return [];
    const workOf = (transaction: ParsedTransaction): number => WORK_PER_GAS * gasOf(transaction, meter.weights);
    const sealedCount = sealedCountOf(block.transactions);
    const { lane, open } = fixedWorkOf({ transactions: block.transactions }, sealedCount);
    const workMax = Math.min(BLOCK_WORK_MAX - LANE_WORK_MIN - DECRYPTION_WORK * sealedCount, BLOCK_WORK_MAX - lane - open);
    let room = workMax;
    const found = all.filter(({ transaction }) => {
      room -= workOf(transaction);
      return room >= 0;
    });
    const key = [block.height, block.timeMs, block.rules, workMax, ...all.flatMap((each) => [each.position, each.transaction.hash])].join();
    const { instances } = this.#runtime;
    if (this.#last?.key === key && this.#last.instances === instances) return this.#last.jobs;
    const asked = new Map<string | undefined, Job>();
    // A proof that was taken for true could change the statements of other senders.
    this.#dryRun(block, found, (job) => {
      asked.set(this.#runtime.frame.transaction, job);
      return false;
    });
    room = workMax;
    const jobs = all.flatMap(({ position, transaction }, index): ListedJob[] => {
      const job = asked.get(transaction.hash);
      asked.delete(transaction.hash);
      if (job === undefined && index < found.length) return [];
      const work = workOf(transaction);
      const whole = Math.max(work, job?.owner.proofWork ?? 0);
      if (index >= found.length || whole > room) return [{ job: undefined, position, work: 0, extra: 0 }];
      room -= whole;
      return [{ job, position, work, extra: whole - work }];
    });
    this.#last = { key, instances, jobs };
    return jobs;
  }

  #dryRun({ height, timeMs, rules }: NextBlock, found: readonly Found[], result: (job: Job) => boolean): void {
    const transactions = found.map(({ transaction }) => transaction);
    const [first] = transactions;
    if (first === undefined) return;
    const simulation = { height, timeMs, rules, payee: first.sender as AccountId, groups: [{ transactions, isAllOrNone: false }] };
    this.#runtime.proofs.assuming(result, () => this.#groups.simulate(simulation));
  }

  /** The open transactions that begin with an operation with a proof. SP7: the others do not become objects. */
  #find(transactions: ExecutableTransactions): Found[] {
    const runtime = this.#runtime;
    const found: Found[] = [];
    if (!runtime.hasProofs) return found;
    const span: Span = { bytes: new Uint8Array(0), start: 0, end: 0 };
    for (let position = 0; position < transactions.length; position++) {
      const isRow = transactions.locate?.(position, span) === true;
      const { bytes } = isRow ? span : (transactions.at(position) as ParsedTransaction);
      const start = isRow ? span.start : 0;
      const slot = start + OPERATIONS_AT;
      if (bytes[start] !== TRANSACTION_KINDS.open || bytes[slot] !== LONG_KINDS.head) continue;
      const operation = runtime.instanceOf(bytes[slot + SLOT.module] as number)?.operations[bytes[slot + SLOT.operation] as number];
      if (operation?.proofOwner !== undefined) found.push({ position, transaction: transactions.at(position) as ParsedTransaction });
    }
    return found;
  }
}

/** L14: they stand first. */
function sealedCountOf(transactions: ExecutableTransactions): number {
  let count = 0;
  while (count < transactions.length && transactions.at(count)?.sealed !== undefined) count++;
  return count;
}
