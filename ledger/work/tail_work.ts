/** GW10: the work that a block reserves for its open transactions. */

import type { ExecutableBlock, ParsedTransaction } from "../../types/application.ts";
import { gasOfSlots, type Weights } from "../../types/fees/gas.ts";
import { WORK_BASE, WORK_PER_GAS } from "../../types/fees/work.ts";
import type { Span } from "../../types/transactions/plain.ts";
import { OPERATIONS_AT } from "../transactions/transaction_bytes.ts";
import { gasOf } from "../transactions/transaction_cost.ts";

export interface Tail {
  /** The sum of the allowances of all that follows the sealed lane. */
  readonly work: number;
  /** By position in the block, so that execution need not read the slots for it again. */
  readonly gas: Uint32Array;
}

/** SP7: a row does not become an object. */
export function tailOf({ transactions, opened }: Pick<ExecutableBlock, "transactions" | "opened">, weights: Weights): Tail {
  const span: Span = { bytes: new Uint8Array(0), start: 0, end: 0 };
  const gas = new Uint32Array(transactions.length);
  let work = 0;
  for (let position = opened.length; position < transactions.length; position++) {
    const own =
      transactions.locate?.(position, span) === true
        ? gasOfSlots(span.bytes, span.start + OPERATIONS_AT, span.end, weights)
        : gasOf(transactions.at(position) as ParsedTransaction, weights);
    gas[position] = own;
    work += WORK_PER_GAS * own + WORK_BASE;
  }
  return { work, gas };
}
