/** GW10: the work that a block reserves for its open transactions. */

import type { ExecutableBlock, ParsedTransaction } from "../../types/application.ts";
import { gasOfSlots, type Weights } from "../../types/fees/gas.ts";
import { WORK_BASE, WORK_PER_GAS } from "../../types/fees/work.ts";
import type { Span } from "../../types/transactions/plain.ts";
import { OPERATIONS_AT } from "../transactions/transaction_bytes.ts";
import { gasOf } from "../transactions/transaction_cost.ts";

/** The sum of the allowances of all that follows the sealed lane. SP7: a row does not become an object. */
export function tailWorkOf({ transactions, opened }: Pick<ExecutableBlock, "transactions" | "opened">, weights: Weights): number {
  const span: Span = { bytes: new Uint8Array(0), start: 0, end: 0 };
  let gas = 0;
  for (let position = opened.length; position < transactions.length; position++) {
    if (transactions.locate?.(position, span) === true) gas += gasOfSlots(span.bytes, span.start + OPERATIONS_AT, span.end, weights);
    else gas += gasOf(transactions.at(position) as ParsedTransaction, weights);
  }
  return WORK_PER_GAS * gas + WORK_BASE * (transactions.length - opened.length);
}
