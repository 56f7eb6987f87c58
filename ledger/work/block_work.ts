/** GW10: the work that a block's transactions cause whether they run or not, and the report of what a block has used. */

import type { ExecutableBlock, ParsedTransaction } from "../../types/application.ts";
import { DECRYPTION_WORK, LANE_SEALED_MAX, SIGNATURE_WORK, SLOT_WORK } from "../../types/fees/work.ts";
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
  /** GW13: of the whole block. */
  readonly total: number;
}

export const NO_WORK: BlockWork = { transactions: [], bundle: 0, hooks: {}, total: 0 };

/** Of the sealed lane, and of all other transactions. */
export function fixedWorkOf(
  { transactions, bundle = [] }: Pick<ExecutableBlock, "transactions" | "bundle">,
  sealedCount: number,
): Readonly<Record<"lane" | "open", number>> {
  const span: Span = { bytes: new Uint8Array(0), start: 0, end: 0 };
  // A longer lane was ordered before the revision was raised.
  let lane = DECRYPTION_WORK * Math.min(sealedCount, LANE_SEALED_MAX);
  let open = 0;
  for (let position = 0; position < transactions.length; position++) {
    const isRow = transactions.locate?.(position, span) === true;
    const work = workOfBytes(isRow ? span.end - span.start : (transactions.at(position) as ParsedTransaction).bytes.length);
    if (position < sealedCount) lane += work;
    else open += work;
  }
  return { lane, open: bundle.flat().reduce((sum, { bytes }) => sum + workOfBytes(bytes.length), open) };
}

const workOfBytes = (length: number): number =>
  SIGNATURE_WORK + SLOT_WORK * Math.floor(Math.max(0, length - OPERATIONS_AT) / OPERATION_BYTES);
