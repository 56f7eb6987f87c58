/** Chooses a block's open transactions from the open pool and the batches together.
 *  M4 They are taken in order of arrival. The one that a validator passes on to a late leader is the first of that order (M9).
 *  SP5 Each peer, and the open pool with our own rows, first gets an equal part of the block. The rest of the block goes to what was passed over. */

import type { ParsedTransaction } from "../../types/application.ts";
import type { BatchPool } from "./batch_pool.ts";
import type { Row, Waiting } from "./batch_rows.ts";
import { type OpenPool, SELECT_MISFITS_MAX, type SelectRequest } from "./open_pool.ts";

/** A transaction of the open pool, or of a batch. */
export type Pooled = ParsedTransaction | Row;

export interface Selection extends Omit<SelectRequest, "isExcluded"> {
  /** True for a transaction that an unfinished ancestor block contains. It does not count against its author's part. */
  readonly isCarried: (pooled: Pooled) => boolean;
  /** M7: true for one that waits behind a deferred transaction of its sender. It does not count against that part either. */
  readonly isDeferred?: (pooled: Pooled) => boolean;
  /** Asked once at most for each transaction, in the order of the block. */
  readonly isWorthy: (pooled: Pooled) => boolean;
  /** FE6: transactions of the open pool that come first. They fit the block, and are neither carried nor expired. */
  readonly urgent?: readonly ParsedTransaction[];
}

/** Nothing is removed. */
export function selectOpen({ pool, batches }: { readonly pool: OpenPool; readonly batches: BatchPool }, selection: Selection): Pooled[] {
  const { bytesMax, countMax, height, isCarried, isDeferred, isWorthy, urgent = [] } = selection;
  const { rows } = batches;
  const parts = batches.waitingByPeer.length + (pool.count > 0 || batches.isOwnWaiting ? 1 : 0);
  const first = new Set<Pooled>(urgent);
  const selected: Pooled[] = urgent.filter((transaction) => isWorthy(transaction));
  const passedOver: Pooled[] = [];
  let bytes = selected.reduce<number>((sum, each) => sum + (each as ParsedTransaction).bytes.length, 0);
  let misfits = 0;
  const isFull = (): boolean => selected.length >= countMax || misfits === SELECT_MISFITS_MAX;

  /** `used` is what the transaction's author has had of its part; undefined once all have had theirs. */
  function consider(pooled: Pooled, used: Waiting | undefined): void {
    if (isFull() || (typeof pooled !== "number" && first.has(pooled)) || isDeferred?.(pooled) === true) return;
    if (used !== undefined && (used.count * parts >= countMax || used.bytes * parts >= bytesMax)) return void passedOver.push(pooled);
    const isRow = typeof pooled === "number";
    if ((isRow ? rows.expiryOf(pooled) : pooled.expiryHeight) < height || isCarried(pooled)) return;
    const length = isRow ? rows.lengthOf(pooled) : pooled.bytes.length;
    if (used !== undefined) {
      used.count++;
      used.bytes += length;
    }
    if (!isWorthy(pooled)) return;
    if (bytes + length > bytesMax) misfits++;
    else {
      bytes += length;
      selected.push(pooled);
    }
  }

  const usedByAuthor = new Map<Waiting, Waiting>();
  const usedByPool = { count: 0, bytes: 0 };
  let entry = pool.oldest;
  for (const batch of rows.waitingBatches) {
    if (isFull()) break;
    const used = batch.isOwn ? usedByPool : (usedByAuthor.get(batch.author) ?? { count: 0, bytes: 0 });
    usedByAuthor.set(batch.author, used);
    for (const row of batch.rows) {
      if (!rows.isWaiting(row)) continue;
      for (; entry !== undefined && entry.arrival < rows.pooledBefore(row); entry = entry.next) consider(entry.transaction, usedByPool);
      consider(row, used);
    }
  }
  for (; entry !== undefined && !isFull(); entry = entry.next) consider(entry.transaction, usedByPool);
  for (const pooled of passedOver) consider(pooled, undefined);
  return selected;
}
