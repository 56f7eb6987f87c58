/** Chooses a block's unencrypted transactions, in arrival order, from two stores: the open pool of objects, and the batches that validators
 *  (*authors*) sent, whose transactions are *rows* of typed arrays (M4).
 *
 *  There are two passes, so that no author can crowd out the others. The first gives an equal share of the block to each peer, and one to
 *  the open pool with our own rows: by count, by bytes and by gas. The second fills the block with what the first passed over (SP5).
 *
 *  A validator whose leader is late also uses this order, to find the oldest transaction to relay to it (M9). */

import type { ParsedTransaction } from "../../types/application.ts";
import type { BatchPool } from "./batch_pool.ts";
import type { Row, Waiting } from "./batch_rows.ts";
import type { ChosenRequests } from "./member_requests.ts";
import { type OpenPool, SELECT_MISFITS_MAX, type SelectRequest } from "./open_pool.ts";

/** A transaction of the open pool, or of a batch. */
export type Pooled = ParsedTransaction | Row;

export interface Selection extends Omit<SelectRequest, "isExcluded"> {
  /** True for a transaction that an unfinished ancestor block contains. It does not count against its author's share. */
  readonly isCarried: (pooled: Pooled) => boolean;
  /** True for a transaction that must wait until earlier ones of its sender are executed. It does not count against the share either
   *  (M7). */
  readonly isDeferred?: (pooled: Pooled) => boolean;
  /** The caller's last check, such as whether the sender can pay. It is called at most once for each transaction, in the block's order. */
  readonly isWorthy: (pooled: Pooled) => boolean;
  /** The fraction of the block's gas that a transaction takes. Undefined where a block's bytes bound its gas. */
  readonly gasFractionOf?: ((pooled: Pooled) => number) | undefined;
  /** The priority transactions, which come first. They fit the block, and are neither carried nor expired (FE6). */
  readonly urgent?: readonly ParsedTransaction[];
  /** The block's requests about members (M14). If this is left out, they are selected like any other transaction. */
  readonly requests?: ChosenRequests;
}

/** How much of its share an author has used. `gas` is a fraction of the block's. */
interface Used extends Waiting {
  gas: number;
  /** The senders of transactions that did not fit. Their later ones must not overtake those. */
  readonly heldSenders: Set<string>;
}

/** Returns the block's transactions, and leaves them in the pools. */
export function selectOpen({ pool, batches }: { readonly pool: OpenPool; readonly batches: BatchPool }, selection: Selection): Pooled[] {
  const { bytesMax, countMax, height, isCarried, isDeferred, isWorthy, urgent = [], requests } = selection;
  const { rows } = batches;
  const parts = batches.waitingByPeer.length + (pool.count > 0 || batches.isOwnWaiting ? 1 : 0);
  const first = new Set<Pooled>(urgent);
  const selected: Pooled[] = urgent.filter((transaction) => isWorthy(transaction));
  const passedOver: Pooled[] = [];
  let bytes = selected.reduce<number>((sum, each) => sum + (each as ParsedTransaction).bytes.length, 0);
  let misfits = 0;
  const gasFractionOf = parts > 1 ? selection.gasFractionOf : undefined;
  // At odd heights an author's first transaction may exceed the share, or a large one would starve. At even heights it may not, or a flood
  // of large ones would starve all others.
  const mayFirstExceed = height % 2 === 1;
  const isFull = (): boolean => selected.length >= countMax || misfits === SELECT_MISFITS_MAX;
  for (const request of requests?.ahead ?? []) {
    consider(request, undefined);
    first.add(request);
  }
  const gasShare = selected.reduce<number>((left, each) => left - (gasFractionOf?.(each) ?? 0), 1) / parts;

  /** `used` is how much of its share the transaction's author has used; undefined outside the first pass. */
  function consider(pooled: Pooled, used: Used | undefined): void {
    if (isFull() || (typeof pooled !== "number" && first.has(pooled)) || isDeferred?.(pooled) === true) return;
    if (typeof pooled !== "number" && pooled.changesCandidates && requests?.all.has(pooled) === false) return;
    if (used !== undefined && (used.count * parts >= countMax || used.bytes * parts >= bytesMax)) return void passedOver.push(pooled);
    const isRow = typeof pooled === "number";
    const sender = isRow ? rows.senderOf(pooled) : pooled.sender;
    if (used !== undefined && used.heldSenders.size > 0 && used.heldSenders.has(sender)) return void passedOver.push(pooled);
    if ((isRow ? rows.expiryOf(pooled) : pooled.expiryHeight) < height || isCarried(pooled)) return;
    const length = isRow ? rows.lengthOf(pooled) : pooled.bytes.length;
    const gas = used === undefined ? 0 : (gasFractionOf?.(pooled) ?? 0);
    if (used !== undefined) {
      if ((used.gas > 0 || !mayFirstExceed) && used.gas + gas > gasShare) {
        if (sender !== "") used.heldSenders.add(sender);
        return void passedOver.push(pooled);
      }
      used.count++;
      used.bytes += length;
    }
    if (!isWorthy(pooled)) return;
    if (used !== undefined) used.gas += gas;
    if (bytes + length > bytesMax) misfits++;
    else {
      bytes += length;
      selected.push(pooled);
    }
  }

  const usedByAuthor = new Map<Waiting, Used>();
  const usedByPool = nothingUsed();
  let entry = pool.oldest;
  for (const batch of rows.waitingBatches) {
    if (isFull()) break;
    const used = batch.isOwn ? usedByPool : (usedByAuthor.get(batch.author) ?? nothingUsed());
    usedByAuthor.set(batch.author, used);
    for (const row of batch.rows) {
      if (!rows.isWaiting(row)) continue;
      // Merges the two stores: first the open pool's transactions that arrived before this row.
      for (; entry !== undefined && entry.arrival < rows.pooledBefore(row); entry = entry.next) consider(entry.transaction, usedByPool);
      consider(row, used);
    }
  }
  for (; entry !== undefined && !isFull(); entry = entry.next) consider(entry.transaction, usedByPool);
  for (const pooled of passedOver) consider(pooled, undefined);
  return selected;
}

const nothingUsed = (): Used => ({ count: 0, bytes: 0, gas: 0, heldSenders: new Set() });
