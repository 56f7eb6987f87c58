/** GW10: the work that a block's transactions cause whether they run or not, and the report of what a block has used. */

import type { ExecutableBlock, ParsedTransaction } from "../../types/application.ts";
import { LANE_SEALED_MAX, OPENING_WORK, SIGNATURE_WORK, SLOT_WORK } from "../../types/fees/work.ts";
import type { Span } from "../../types/transactions/plain.ts";
import { OPERATION_BYTES } from "../../types/transactions/transaction.ts";
import { OPERATIONS_AT } from "../transactions/transaction_bytes.ts";

/** The counted work of the last block. It is equal on all nodes, and zero before revision 1. */
export interface BlockWork {
  /** By position in the block. */
  readonly transactions: ArrayLike<number>;
  /** Of all groups, failed ones included. */
  readonly bundle: number;
  /** By the name of each module whose hooks have done any. */
  readonly hooks: Readonly<Record<string, number>>;
}

export const NO_WORK: BlockWork = { transactions: [], bundle: 0, hooks: {} };

export function fixedWorkOf({ transactions, opened, bundle = [] }: Pick<ExecutableBlock, "transactions" | "opened" | "bundle">): number {
  const span: Span = { bytes: new Uint8Array(0), start: 0, end: 0 };
  // A longer lane was ordered before the revision was raised.
  let work = OPENING_WORK * Math.min(opened.length, LANE_SEALED_MAX);
  for (let position = 0; position < transactions.length; position++) {
    const isRow = transactions.locate?.(position, span) === true;
    work += workOfBytes(isRow ? span.end - span.start : (transactions.at(position) as ParsedTransaction).bytes.length);
  }
  return bundle.flat().reduce((sum, { bytes }) => sum + workOfBytes(bytes.length), work);
}

const workOfBytes = (length: number): number =>
  SIGNATURE_WORK + SLOT_WORK * Math.floor(Math.max(0, length - OPERATIONS_AT) / OPERATION_BYTES);
