/** D8: room for what other validators bring, by author. Each has an equal part of the pool; beyond it the oldest batches of the same author go, so that
 *  nobody fills the pool for the others. A batch counts as a whole until nothing of it waits any more (D16): its transactions share their memory. Pure. */

import type { ParsedTransaction } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";

export interface AuthorLimits {
  readonly countMax: number;
  readonly bytesMax: number;
}

/** What came together from one author and found a place. */
export interface AuthorBatch {
  readonly author: Author;
  readonly transactions: ParsedTransaction[];
  bytes: number;
  /** So many of them wait. */
  waiting: number;
}

interface Author {
  /** Those of which something waits, oldest first. */
  readonly batches: Set<AuthorBatch>;
  count: number;
  bytes: number;
}

export interface AuthorShares {
  /** For a batch that is about to enter, transaction by transaction. */
  begin(author: number): AuthorBatch;
  /** What has to leave, as far as it still waits, so that the author keeps to its share: whole batches, the oldest first, and never this one. */
  excessOf(newest: AuthorBatch): readonly ParsedTransaction[];
}

export function createAuthorShares(limits: AuthorLimits): AuthorShares {
  assert(limits.countMax > 0, "an author may have a transaction waiting");
  assert(limits.bytesMax > 0, "an author has a share of the bytes");
  /** Validators are few. */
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

/** The pool took a transaction of the batch. */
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

/** One of its transactions has left the pool. */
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
