/** Caches transactions that a body will need and that may be in no pool: those of our next proposal, and of blocks fetched in this step. */

import type { ParsedTransaction } from "../../../types/application.ts";
import type { Sequence } from "../../../types/collections/sequence.ts";
import type { TransactionHash } from "../../../types/ids.ts";
import type { Contents } from "./contents.ts";

export interface TransactionCache {
  /** Keeps the transactions of the block that we are about to propose, until it has a body or we build the next one. */
  keepDraft(contents: Contents): void;
  dropDraft(): void;
  /** Call it when a body was opened for these hashes. */
  noteOpened(hashes: Sequence<TransactionHash>): void;
  /** Consensus may ask for their bodies in the same step. */
  keepFetched(transactions: readonly ParsedTransaction[]): void;
  /** It does not find the rows of the draft: they stay in the table of batches while the draft holds them. */
  find(hash: TransactionHash): ParsedTransaction | undefined;
  endStep(): void;
}

export function createTransactionCache(): TransactionCache {
  const nothing: ReadonlyMap<TransactionHash, ParsedTransaction> = new Map();
  let draft: Contents | undefined;
  let fetched = nothing;

  function keepDraft(contents: Contents | undefined): void {
    draft?.release();
    draft = contents;
  }

  return {
    keepDraft,
    dropDraft: () => keepDraft(undefined),
    noteOpened(hashes) {
      if (hashes === draft?.hashes) keepDraft(undefined);
    },
    keepFetched(transactions) {
      fetched = new Map(transactions.map((transaction) => [transaction.hash, transaction]));
    },
    find: (hash) => fetched.get(hash) ?? draft?.objectAt(draft.hashes.indexOf(hash)),
    endStep() {
      fetched = nothing;
    },
  };
}
