/** SP7: the receipts of a block as two columns, hashes and outcomes. Transactions that ended alike share one outcome, and a receipt becomes
 *  an object when somebody reads it. */

import type { TransactionReceipt } from "../application.ts";
import { assert } from "../assert.ts";
import type { HashColumn } from "../collections/hash_column.ts";
import { LazySequence, type Sequence } from "../collections/sequence.ts";
import type { TransactionHash } from "../ids.ts";

export type Outcome = Omit<TransactionReceipt, "hash">;

export class ReceiptColumn extends LazySequence<TransactionReceipt> {
  readonly hashes: HashColumn;
  readonly outcomes: readonly Outcome[];

  constructor(hashes: HashColumn, outcomes: readonly Outcome[]) {
    super();
    assert(hashes.length === outcomes.length, "each transaction has one outcome");
    this.hashes = hashes;
    this.outcomes = outcomes;
  }

  get length(): number {
    return this.outcomes.length;
  }

  protected itemAt(index: number): TransactionReceipt {
    const { code, operationCodes } = this.outcomes[index] as Outcome;
    return { hash: this.hashes.at(index) as TransactionHash, code, operationCodes };
  }
}

/** The codes of all receipts. It makes no receipt. */
export function outcomesOf(receipts: Sequence<TransactionReceipt>): readonly Outcome[] {
  return receipts instanceof ReceiptColumn ? receipts.outcomes : receipts.slice();
}
