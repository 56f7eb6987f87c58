/** GW19: divides the allowance of the transaction in the reader among its parts. */

import { PART_KIND, WORK_BASE, WORK_PER_GAS } from "../../types/fees/work.ts";
import { OPERATION_FLAG_LINKED } from "../../types/transactions/transaction.ts";
import type { FeeMeter } from "../fees/fee_meter.ts";
import { OPERATION, PAYLOAD } from "../transactions/transaction_bytes.ts";
import type { TransactionReader } from "../transactions/transaction_reader.ts";
import type { WorkMeter } from "./work_meter.ts";

/** In place of the slot that begins the next part. */
export const NO_PART = -1;

export class Parts {
  readonly #reader: TransactionReader;
  readonly #meter: FeeMeter;
  readonly #work: WorkMeter;

  constructor(reader: TransactionReader, meter: FeeMeter, work: WorkMeter) {
    this.#reader = reader;
    this.#meter = meter;
    this.#work = work;
  }

  /** Returns the slot that begins the second part. A transaction that the block has no work for stays stopped in all its parts. */
  beginFirst(): number {
    return this.#work.isExceeded || this.#endOf(0) === this.#reader.operationCount ? NO_PART : this.begin(0);
  }

  /** Opens the allowance of the part that begins at `start`, and returns the slot behind that part. */
  begin(start: number): number {
    const end = this.#endOf(start);
    this.#work.beginPart(WORK_PER_GAS * this.#meter.gasOfRange(start, end) + (start === 0 ? WORK_BASE : 0));
    return end;
  }

  /** A part slot within a linked chain begins no part, since it may never be reached. */
  #endOf(start: number): number {
    const { words, operationCount } = this.#reader;
    let end = start + 1;
    for (let at = PAYLOAD.operations + end * OPERATION.words; end < operationCount; end++, at += OPERATION.words) {
      if (((words[at] as number) & 0xff) !== PART_KIND) continue;
      if ((((words[at - OPERATION.words] as number) >>> 8) & OPERATION_FLAG_LINKED) === 0) break;
    }
    return end;
  }
}
