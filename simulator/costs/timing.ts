/** CO3 Times operations, in transfers for each gas. A figure is the least of several runs, and one above the limit is measured again. */

import { linked } from "../../chaos/workload/sending.ts";
import type { ParsedTransaction } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { gasSlot, SLOT_GAS_MAX, WORK_BASE, WORK_PER_GAS } from "../../types/fees/work.ts";
import type { AccountId } from "../../types/ids.ts";
import { TRANSACTION_OPERATIONS_MAX } from "../../types/limits.ts";
import { DECLARED_GAS_MAX } from "../../types/modules/costs.ts";
import { type Bench, FAILING, type Sending, type Slots } from "./bench.ts";
import { threadUs } from "./clock.ts";
import { type Input, mutantsOf } from "./inputs.ts";

/** A transfer takes about 0.25 µs, and a gas buys 8. */
export const TRANSFERS_PER_GAS_MAX = 32;

/** The slowest case of an operation. */
export interface Timing {
  /** Its result, how it was sent, and the state. */
  readonly case: string;
  readonly transfersPerGas: number;
  readonly transfersPerGasMax: number;
  /** The gas for which its time would be at the limit. */
  readonly gasMeasured: number;
}

export interface Subject {
  readonly name: string;
  /** Such as "after a crowd of margin.deposit". Empty for a state of the simulated workload. */
  readonly state: string;
  readonly transfersPerGasMax: number;
}

/** Something to run again and again. */
interface Measurement {
  readonly case: string;
  /** Of one run, and of one operation in it. */
  readonly gas: number;
  readonly operationGas: number;
  run(): number;
  /** The same without the operations. */
  runEmpty(): number;
}

/** A transaction repeats an operation until it has about so much gas. */
const RUN_GAS = 128;
const BLOCK_RUN_GAS = 512;
const BASELINE_TRANSFERS = 256;
/** A virtual machine's clock sometimes misses most of a run, and too low a baseline would fail every operation. */
const BASELINE_QUANTILE = 1 / 4;
const WARMING_RUNS = 400;
/** A measurement goes on for so many runs and so long, or until the figure no longer matters. The compiler needs that time. */
const FIRST = { runs: 3, us: 10_000 };
const SECOND = { runs: 8, us: 200_000 };
/** A figure so many times the limit is confirmed sooner. */
const FAR_ABOVE = 4;

export class Timer {
  readonly timings = new Map<string, Timing>();
  /** By operation, the most work that it counted in a success. */
  readonly work = new Map<string, number>();
  /** By operation, the gas of one that was timed as sent. A module's own encoding may give several of them one declared name. */
  readonly gasSent = new Map<string, number>();
  readonly #runTransfers: () => number;
  readonly #isExact: boolean;
  readonly #transferUs: number;

  /** `plain` has no modules. Unless `isExact`, a figure below half of the limit is only an upper bound. */
  constructor(plain: Bench, transfer: Sending, { isExact }: { readonly isExact: boolean }) {
    const batch = { ...transfer, slots: repeat(transfer.slots, BASELINE_TRANSFERS) };
    // Outside a scope, since the undo log doubles the time of a transfer.
    this.#runTransfers = () => {
      const { outcome, us } = plain.run(plain.transactionOf(batch));
      assert(outcome.code === 0, "the transfers of the baseline succeed");
      return us / BASELINE_TRANSFERS;
    };
    this.#isExact = isExact;
    this.#transferUs = quantileOf(Array.from({ length: WARMING_RUNS }, this.#runTransfers), BASELINE_QUANTILE);
  }

  /** What a transfer takes now. */
  transferUs(): number {
    return quantileOf(Array.from({ length: SECOND.runs }, this.#runTransfers), BASELINE_QUANTILE);
  }

  /** Times the input, and for each result the slowest of its mutants. */
  timeWithMutants(bench: Bench, subject: Subject, { sender, input }: { readonly sender: AccountId; readonly input: Input }): void {
    const slowest = new Map<string, { readonly slots: Slots; readonly usPerGas: number }>();
    for (const { slots } of mutantsOf(input)) {
      const transaction = bench.transactionOf({ sender, slots });
      const { outcome, us } = bench.attempt(transaction);
      const result = bench.resultOf(slots, outcome);
      const usPerGas = Math.min(us, bench.attempt(transaction).us) / (bench.priceOf(transaction).gas + bench.prepaidOf(slots).gas);
      if (usPerGas > (slowest.get(result)?.usPerGas ?? 0)) slowest.set(result, { slots, usPerGas });
    }
    for (const { slots } of [input, ...slowest.values()]) this.time(bench, subject, { sender, slots });
  }

  /** Times one operation alone, and rolled back if it succeeds. Returns its result. */
  time(bench: Bench, subject: Subject, sending: Sending): string {
    const { sender, slots } = sending;
    const empty = bench.transactionOf({ sender, slots: [FAILING] });
    const measure = (how: string, unit: Slots): string => {
      const { transaction, result, work, ...gas } = batchOf(bench, { sender, slots, unit }, RUN_GAS);
      const [run, runEmpty] = [() => bench.attempt(transaction).us, () => bench.attempt(empty).us];
      if (result === "ok") this.work.set(subject.name, Math.max(work, this.work.get(subject.name) ?? 0));
      this.#measure(subject, { ...gas, case: result === "linkedOperationFailed" ? how : result, run, runEmpty });
      return result;
    };
    const result = measure("alone", slots);
    if (result === "ok" && slots.length < TRANSACTION_OPERATIONS_MAX - 1) measure("rolled back", linked([...slots, FAILING]));
    return result;
  }

  /** Times an operation that can be repeated in whole blocks, with what hooks and the state root do for it. It changes the bench. */
  timeInBlocks(bench: Bench, subject: Subject, { sender, slots }: Sending): void {
    const { batch, gas, operationGas } = batchOf(bench, { sender, slots, unit: slots }, BLOCK_RUN_GAS);
    const block = (each: Slots) => () => bench.execute([bench.transactionOf({ sender, slots: each })]);
    if (gas >= BLOCK_RUN_GAS / 2)
      this.#measure(subject, { case: "in a block", gas, operationGas, run: block(batch), runEmpty: block([FAILING]) });
  }

  /** Times a transaction as it was sent. Each run is taken back by `restore`, or else by a scope. */
  timeAsSent(bench: Bench, subject: Subject, transaction: ParsedTransaction, restore?: () => void): void {
    const { gas } = bench.priceOf(transaction);
    this.gasSent.set(subject.name, gas);
    const run = (): number => {
      restore?.();
      return (restore === undefined ? bench.attempt(transaction) : bench.run(transaction)).us;
    };
    // Its own envelope is part of the time, so it also has the gas that a block counts for that (GW7).
    this.#measure(subject, { case: "as sent", gas: gas + (2 * WORK_BASE) / WORK_PER_GAS, operationGas: gas, run, runEmpty: () => 0 });
  }

  #measure({ name, state, transfersPerGasMax: limit }: Subject, measurement: Measurement): void {
    const known = this.timings.get(name);
    const worst = known === undefined ? 0 : (limit * known.transfersPerGas) / known.transfersPerGasMax;
    // An operation that has failed already is measured again only for a much slower case.
    const harmless = worst > limit ? 2 * worst : Math.max(worst, this.#isExact ? 0 : limit / 2);
    let figure = this.#least(measurement, { ...FIRST, harmless, transferUs: () => this.#transferUs });
    if (figure > Math.max(harmless, this.#isExact ? 0 : limit)) {
      const us = figure > FAR_ABOVE * limit || figure < limit ? SECOND.us / FAR_ABOVE : SECOND.us;
      figure = Math.min(figure, this.#least(measurement, { ...SECOND, us, harmless, transferUs: this.#runTransfers }));
    }
    if (known !== undefined && figure <= (worst > limit ? harmless : worst)) return;
    const gasMeasured = (figure * measurement.operationGas) / limit;
    this.timings.set(name, {
      case: `${measurement.case} ${state}`.trim(),
      transfersPerGas: figure,
      transfersPerGasMax: limit,
      gasMeasured,
    });
  }

  #least({ gas, run, runEmpty }: Measurement, until: typeof FIRST & { readonly harmless: number; transferUs(): number }): number {
    const startUs = threadUs();
    const [fulls, empties, transfers]: [number[], number[], number[]] = [[], [], []];
    let figure = Infinity;
    while (fulls.length < until.runs || threadUs() - startUs < until.us) {
      fulls.push(run());
      empties.push(runEmpty());
      transfers.push(until.transferUs());
      const [full, unitUs] = [leastOf(fulls), gas * quantileOf(transfers, BASELINE_QUANTILE)];
      figure = Math.max(0, full - leastOf(empties)) / unitUs;
      // The first empty run may be a slow one, which would hide the operations' time.
      if (figure <= until.harmless && (fulls.length > 1 || full / unitUs <= until.harmless)) break;
    }
    return figure;
  }
}

const quantileOf = (figures: readonly number[], share: number): number =>
  Float64Array.from(figures).sort()[Math.floor(share * figures.length)] as number;

/** Without the lowest 50th of many runs. */
const leastOf = (figures: readonly number[]): number => quantileOf(figures, 1 / 50);

const repeat = (slots: Slots, count: number): Slots => Array.from({ length: count }, () => slots).flat();

/** A transaction that repeats `unit` if each copy has the same result. It has the gas slot that a sender would add for the work (GW3). */
function batchOf(bench: Bench, { sender, slots, unit }: Sending & { readonly unit: Slots }, gasWanted: number) {
  const prepaid = bench.prepaidOf(slots).gas;
  const attempt = (count: number, gasAdded: number) => {
    const batch = [...repeat(unit, count), ...(gasAdded > 0 ? [gasSlot(Math.min(SLOT_GAS_MAX, gasAdded))] : [])];
    const transaction = bench.transactionOf({ sender, slots: batch });
    const { outcome, work } = bench.attempt(transaction);
    const [result, last] = [0, (count - 1) * unit.length].map((at) => bench.resultOf(batch, outcome, at)) as [string, string];
    const gas = bench.priceOf(transaction).gas + count * prepaid;
    // GW2: every transaction has some work for nothing.
    return {
      batch,
      transaction,
      result,
      last,
      work: work / count,
      gas: gas + WORK_BASE / WORK_PER_GAS,
      operationGas: (gas + WORK_BASE / WORK_PER_GAS) / count,
    };
  };
  const canAdd = bench.ledger.modules.gasSchedule !== undefined && unit.length < TRANSACTION_OPERATIONS_MAX;
  const paidFor = (count: number) => {
    const plain = attempt(count, 0);
    if (plain.last !== "workExceeded" || !canAdd) return plain;
    const needed = Math.ceil((count * attempt(count, DECLARED_GAS_MAX).work) / WORK_PER_GAS);
    return attempt(count, Math.max(1, needed - plain.gas + WORK_BASE / WORK_PER_GAS));
  };
  const single = paidFor(1);
  const unitGas = single.gas - WORK_BASE / WORK_PER_GAS;
  const count = Math.floor(Math.min(gasWanted / unitGas, (TRANSACTION_OPERATIONS_MAX - 1) / unit.length));
  const repeated = count > 1 ? paidFor(count) : single;
  return { ...(repeated.last === single.result ? repeated : single), work: single.work };
}
