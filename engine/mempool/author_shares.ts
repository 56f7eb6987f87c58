/** Per-author quotas for transaction batches from other validators (D8). Each author gets an equal part of the mempool. Beyond it the
 *  author's own oldest batches are evicted, so no validator can crowd out the others. A batch counts in full while any of its
 *  transactions is pending (D16), because they share one buffer. Pure. */

import type { ParsedTransaction } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";

export interface AuthorLimits {
  readonly countMax: number;
  readonly bytesMax: number;
}

/** The transactions of one author's batch that the pool accepted. */
export interface AuthorBatch {
  readonly author: Author;
  readonly transactions: ParsedTransaction[];
  bytes: number;
  /** How many of them are still pending. */
  waiting: number;
}

interface Author {
  /** Batches with pending transactions, oldest first. */
  readonly batches: Set<AuthorBatch>;
  count: number;
  bytes: number;
}

export interface AuthorShares {
  /** Starts a batch whose transactions are about to be added one by one. */
  begin(author: number): AuthorBatch;
  /** The pending transactions to evict so that the author stays within its quota: whole batches, oldest first, and never `newest`. */
  excessOf(newest: AuthorBatch): readonly ParsedTransaction[];
}

export function createAuthorShares(limits: AuthorLimits): AuthorShares {
  assert(limits.countMax > 0, "an author may have a transaction waiting");
  assert(limits.bytesMax > 0, "an author has a share of the bytes");
  /** Bounded by the number of validators. */
  const authors = new Map<number, Author>();

  return {
    begin(index) {
      const author = authors.get(index) ?? { batches: new Set(), count: 0, bytes: 0 };
      authors.set(index, author);
      return { author, transactions: [], bytes: 0, waiting: 0 };
    },
    excessOf(newest) {
      let { count, bytes } = newest.author;
      const excess: ParsedTransaction[] = [];
      for (const batch of newest.author.batches) {
        if ((count <= limits.countMax && bytes <= limits.bytesMax) || batch === newest) break;
        excess.push(...batch.transactions);
        count -= batch.transactions.length;
        bytes -= batch.bytes;
      }
      return excess;
    },
  };
}

/** Records that the pool accepted a transaction of the batch. */
export function enterBatch(batch: AuthorBatch, transaction: ParsedTransaction): void {
  const { author, transactions } = batch;
  const { length } = transaction.bytes;
  transactions.push(transaction);
  batch.waiting += 1;
  batch.bytes += length;
  author.count += 1;
  author.bytes += length;
  if (batch.waiting === 1) author.batches.add(batch);
}

/** Records that a transaction of the batch left the pool. */
export function leaveBatch(batch: AuthorBatch): void {
  const { author } = batch;
  assert(batch.waiting > 0, "what leaves has entered");
  batch.waiting -= 1;
  if (batch.waiting > 0) return;
  author.batches.delete(batch);
  author.count -= batch.transactions.length;
  author.bytes -= batch.bytes;
  batch.transactions.length = 0;
  batch.bytes = 0;
}
