/** Batches transactions into gossip messages, since a message costs about a millisecond of CPU at both ends whatever its size. The first
 *  transaction after a pause is sent at the end of the turn. After that one message is sent per interval, which grows from its minimum to
 *  its maximum under load. A full batch is sent at once.
 *
 *  The queue is bounded in bytes and count, and fills only while most peers accept nothing. New transactions are then dropped. They stay
 *  in this node's pool, and a peer that needs them for a block requests them by hash. */

import { assert } from "../../types/assert.ts";
import { BATCH_TRANSACTIONS_MAX } from "../../types/transactions/batch.ts";
import type { NetworkLimits } from "../limits.ts";
import type { TurnEnd } from "../links/turn_end.ts";
import type { TransactionSpread } from "./transaction_spread.ts";

export interface TransactionBatcher {
  readonly queuedBytes: number;
  push(transactions: readonly Uint8Array[]): void;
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
  let queue: Uint8Array[] = [];
  let queuedBytes = 0;
  let dropped = 0;
  let intervalMs = limits.transactionFlushMsMin;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isLeading = false;
  let isStopped = false;

  function takeBatch(): readonly Uint8Array[] {
    let bytes = 0;
    let count = 0;
    for (; count < Math.min(queue.length, BATCH_TRANSACTIONS_MAX); count++) {
      const { length } = queue[count] as Uint8Array;
      if (count > 0 && bytes + length > limits.transactionBatchBytes) break;
      bytes += length;
    }
    assert(count > 0, "a batch holds at least one transaction");
    const batch = queue.slice(0, count);
    queue = queue.slice(count);
    queuedBytes -= bytes;
    return batch;
  }

  const isFull = (): boolean => queuedBytes >= limits.transactionBatchBytes || queue.length >= BATCH_TRANSACTIONS_MAX;

  /** Sends everything, or only the full batches. */
  function send(isAll: boolean): void {
    while (queue.length > 0 && (isAll || isFull()) && !spread.isCongested) spread.publish(takeBatch());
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
    push(transactions) {
      if (isStopped) return;
      for (const transaction of transactions) {
        const isOutOfSpace =
          queue.length >= limits.transactionQueueCountMax || queuedBytes + transaction.length > limits.transactionQueueBytesMax;
        if (isOutOfSpace) {
          dropped++;
          continue;
        }
        queue.push(transaction);
        queuedBytes += transaction.length;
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
      clearTimeout(timer);
      queue = [];
      queuedBytes = 0;
    },
  };
}
