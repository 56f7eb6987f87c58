/** Republishes our clients' pending transactions. Gossip has no acknowledgement, so a transaction published before a link came up would
 *  otherwise wait until we lead. It never republishes for others (see work_relay.ts), and sends at most one batch at a time. */

import type { ParsedTransaction } from "../../../types/application.ts";
import type { MonotonicMs, TransactionHash } from "../../../types/ids.ts";

/** One repetition carries at most this much. */
export const REPUBLISH_TRANSACTIONS_MAX = 256;
export const REPUBLISH_BYTES_MAX = 256 * 1024;

export interface Republisher {
  /** A client's transaction was published now. */
  note(hash: TransactionHash, nowMs: MonotonicMs): void;
  /** Whether one of our clients has sent it. */
  has(hash: TransactionHash): boolean;
  /** True while any transaction is tracked; one that left the pool counts until it is due. */
  readonly isWaiting: boolean;
  /** What is due and still pooled; each is due again an interval later. */
  takeDue(nowMs: MonotonicMs): readonly Uint8Array[];
}

export function createRepublisher(options: {
  readonly intervalMs: number;
  readonly countMax: number;
  readonly find: (hash: TransactionHash) => ParsedTransaction | undefined;
}): Republisher {
  const { intervalMs, countMax, find } = options;
  /** When each was last published, the oldest first: an entry that is published again moves to the end. */
  const published = new Map<TransactionHash, MonotonicMs>();

  return {
    note(hash, nowMs) {
      if (published.size < countMax) published.set(hash, nowMs);
    },
    has: (hash) => published.has(hash),
    get isWaiting() {
      return published.size > 0;
    },
    takeDue(nowMs) {
      const due: Uint8Array[] = [];
      let bytes = 0;
      for (const [hash, atMs] of published) {
        if (atMs + intervalMs > nowMs) break;
        const transaction = find(hash);
        const isTooMuch = transaction !== undefined && due.length > 0 && bytes + transaction.bytes.length > REPUBLISH_BYTES_MAX;
        if (isTooMuch || due.length === REPUBLISH_TRANSACTIONS_MAX) break;
        published.delete(hash);
        if (transaction === undefined) continue;
        published.set(hash, nowMs);
        due.push(transaction.bytes);
        bytes += transaction.bytes.length;
      }
      return due;
    },
  };
}
