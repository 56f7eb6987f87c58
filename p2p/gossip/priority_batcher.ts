/** FE6: sends priority transactions in small batches of their own. The first after a pause leaves at the end of the turn, and later ones at
 *  the shortest interval. They do not wait for congested peers, whose queues put them first. */

import { joinColumns } from "../../types/collections/hash_column.ts";
import { batchEndOf, type HashedTransactions } from "../../types/transactions/batch.ts";
import { PRIORITY_BATCH_MAX } from "../../types/transactions/priority.ts";
import type { NetworkLimits } from "../limits.ts";
import type { TurnEnd } from "../links/turn_end.ts";
import type { TransactionSpread } from "./transaction_spread.ts";

export interface PriorityBatcher {
  /** Returns false if the queue is full. */
  push(urgent: HashedTransactions): boolean;
  /** Sends what waits now, as far as a full node's rate allows. */
  send(): void;
  stop(): void;
}

const QUEUE_COUNT_MAX = 1_024;

export function createPriorityBatcher(options: {
  readonly limits: Pick<NetworkLimits, "transactionFlushMsMin">;
  readonly turnEnd: TurnEnd;
  readonly spread: TransactionSpread;
}): PriorityBatcher {
  const { limits, turnEnd, spread } = options;
  let queue: HashedTransactions[] = [];
  let count = 0;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isDue = false;

  function send(): void {
    if (count === 0) return;
    const transactions = queue.flatMap((part) => part.transactions);
    const hashes = joinColumns(queue.map((part) => part.hashes));
    let start = 0;
    while (start < transactions.length && !spread.isOverdrawn) {
      const end = Math.min(start + PRIORITY_BATCH_MAX, batchEndOf(transactions, start));
      spread.publish(transactions.slice(start, end), hashes.part(start, end), "urgent");
      start = end;
    }
    count = transactions.length - start;
    queue = count === 0 ? [] : [{ transactions: transactions.slice(start), hashes: hashes.part(start, transactions.length) }];
  }

  function onDue(): void {
    isDue = count > 0;
    send();
    timer = isDue ? setTimeout(onDue, limits.transactionFlushMsMin) : undefined;
  }

  return {
    send,
    push(urgent) {
      if (count + urgent.transactions.length > QUEUE_COUNT_MAX) return false;
      queue.push(urgent);
      count += urgent.transactions.length;
      if (!isDue) turnEnd.flush(onDue);
      isDue = true;
      return true;
    },
    stop() {
      clearTimeout(timer);
      queue = [];
      count = 0;
    },
  };
}
