/** Caches transactions that a body will need and that are in no pool: those of our next proposal, and of blocks fetched in this step. */

import type { ParsedTransaction } from "../../../types/application.ts";
import type { TransactionHash } from "../../../types/ids.ts";

export interface TransactionCache {
  /** Keeps the transactions of the block that we are about to propose, until the next one. */
  keepDraft(transactions: readonly ParsedTransaction[]): void;
  /** Consensus may ask for their bodies in the same step. */
  keepFetched(transactions: readonly ParsedTransaction[]): void;
  find(hash: TransactionHash): ParsedTransaction | undefined;
  endStep(): void;
}

export function createTransactionCache(): TransactionCache {
  const byHash = (transactions: readonly ParsedTransaction[]): ReadonlyMap<TransactionHash, ParsedTransaction> =>
    new Map(transactions.map((transaction) => [transaction.hash, transaction]));
  const nothing = byHash([]);
  let draft = nothing;
  let fetched = nothing;
  return {
    keepDraft(transactions) {
      draft = byHash(transactions);
    },
    keepFetched(transactions) {
      fetched = byHash(transactions);
    },
    find: (hash) => fetched.get(hash) ?? draft.get(hash),
    endStep() {
      fetched = nothing;
    },
  };
}
