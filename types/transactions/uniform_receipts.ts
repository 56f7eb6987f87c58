/** SP7: the receipts of a block whose transactions all ended alike, as the column of their hashes and one outcome. */

import type { TransactionReceipt } from "../application.ts";
import type { HashColumn } from "../collections/hash_column.ts";
import { LazySequence, type Sequence } from "../collections/sequence.ts";
import type { TransactionHash } from "../ids.ts";

export type Outcome = Omit<TransactionReceipt, "hash">;

export class UniformReceipts extends LazySequence<TransactionReceipt> {
  readonly hashes: HashColumn;
  readonly outcome: Outcome;

  constructor(hashes: HashColumn, outcome: Outcome) {
    super();
    this.hashes = hashes;
    this.outcome = outcome;
  }

  get length(): number {
    return this.hashes.length;
  }

  protected itemAt(index: number): TransactionReceipt {
    return { hash: this.hashes.at(index) as TransactionHash, ...this.outcome };
  }
}

/** The codes of the receipt at `index`, which is in range. It makes no receipt. */
export function outcomeAt(receipts: Sequence<TransactionReceipt>, index: number): Outcome {
  return receipts instanceof UniformReceipts ? receipts.outcome : (receipts.at(index) as Outcome);
}
