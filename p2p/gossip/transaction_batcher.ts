/** Batches transactions into gossip messages, since a message costs about a millisecond of CPU at both ends whatever its size. The first
 *  transaction after a pause is sent at the end of the turn. After that one message is sent per interval, which grows from its minimum to
 *  its maximum under load. A full batch is sent at once. D5: what was pushed together and fits a batch stays together.
 *
 *  The queue is bounded in bytes and count, and fills only while most peers accept nothing. New transactions are then dropped. They stay
 *  in this node's pool, and a peer that needs them for a block requests them by hash. */

import { hashEach } from "../../crypto/hashes.ts";
import { type HashColumn, joinColumns } from "../../types/collections/hash_column.ts";
import { BATCH_TRANSACTIONS_MAX, batchEndOf, type HashedTransactions } from "../../types/transactions/batch.ts";
import type { NetworkLimits } from "../limits.ts";
import type { TurnEnd } from "../links/turn_end.ts";
import { createPriorityBatcher } from "./priority_batcher.ts";
import type { TransactionSpread } from "./transaction_spread.ts";

export interface TransactionBatcher {
  readonly queuedBytes: number;
  push(transactions: readonly Uint8Array[], hashes?: HashColumn, priority?: "urgent"): void;
  /** Returns the number of transactions dropped since the last call. */
  takeDropped(): number;
  stop(): void;
}

export function createTransactionBatcher(options: {
  readonly limits: NetworkLimits;
  readonly turnEnd: TurnEnd;
  readonly spread: TransactionSpread;
}): TransactionBatcher {
  const { limits, turnEnd, spread } = options;
  const urgent = createPriorityBatcher(options);
  let queue: (HashedTransactions & { readonly bytes: number })[] = [];
  let queuedCount = 0;
  let queuedBytes = 0;
  let dropped = 0;
  let intervalMs = limits.transactionFlushMsMin;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isLeading = false;
  let isStopped = false;

  /** Joins the oldest parts as far as they fit. */
  function sendBatch(): void {
    let [taken, count, bytes] = [0, 0, 0];
    for (const part of queue) {
      const isOver = bytes + part.bytes > limits.transactionBatchBytes || count + part.transactions.length > BATCH_TRANSACTIONS_MAX;
      if (taken > 0 && isOver) break;
      taken++;
      count += part.transactions.length;
      bytes += part.bytes;
    }
    const parts = queue.splice(0, taken);
    queuedCount -= count;
    queuedBytes -= bytes;
    spread.publish(
      ([] as Uint8Array[]).concat(...parts.map(({ transactions }) => transactions)),
      joinColumns(parts.map(({ hashes }) => hashes)),
    );
  }

  const isFull = (): boolean => queuedBytes >= limits.transactionBatchBytes || queuedCount >= BATCH_TRANSACTIONS_MAX;

  /** Sends everything, or only the full batches. */
  function send(isAll: boolean): void {
    if (queue.length === 0 || !(isAll || isFull())) return;
    // FE6: a sender's later transaction must not leave before its priority one.
    urgent.send();
    while (queue.length > 0 && (isAll || isFull()) && !spread.isCongested) sendBatch();
  }

  function onTimer(): void {
    timer = undefined;
    if (isStopped) return;
    if (queue.length === 0) {
      intervalMs = limits.transactionFlushMsMin;
      return;
    }
    send(true);
    intervalMs = Math.min(limits.transactionFlushMsMax, intervalMs * 1.5);
    timer = setTimeout(onTimer, intervalMs);
  }

  function sendLeading(): void {
    isLeading = false;
    if (isStopped || timer !== undefined) return;
    send(true);
    timer = setTimeout(onTimer, intervalMs);
  }

  return {
    get queuedBytes() {
      return queuedBytes;
    },
    push(all, hashes = hashEach(all), priority = undefined) {
      if (isStopped || (priority === "urgent" && urgent.push({ transactions: all, hashes }))) return;
      for (let start = 0, end = 0; start < all.length; start = end) {
        end = batchEndOf(all, start);
        const transactions = all.slice(start, end);
        const bytes = transactions.reduce((sum, { length }) => sum + length, 0);
        if (queuedCount + transactions.length > limits.transactionQueueCountMax || queuedBytes + bytes > limits.transactionQueueBytesMax) {
          dropped += transactions.length;
          continue;
        }
        queue.push({ transactions, hashes: hashes.part(start, end), bytes });
        queuedCount += transactions.length;
        queuedBytes += bytes;
      }
      send(false);
      if (timer !== undefined || isLeading || queue.length === 0) return;
      isLeading = true;
      turnEnd.flush(sendLeading);
    },
    takeDropped() {
      const count = dropped;
      dropped = 0;
      return count;
    },
    stop() {
      isStopped = true;
      urgent.stop();
      clearTimeout(timer);
      queue = [];
      queuedCount = 0;
      queuedBytes = 0;
    },
  };
}
