/** Tracks the pending transactions of our own clients, by client (W3). Final and dropped ones are removed; above the bound the oldest is
 *  forgotten. */

import type { TransactionHash } from "../../types/ids.ts";

/** One client transaction, as admission control sees it. */
export interface Submission {
  /** The sender; where the application has none, the connection. */
  readonly client: string;
  readonly work: number;
  /** The offered fee as a multiple of the required fee, capped by the sender's balance. */
  readonly offer: number;
  readonly isSealed?: boolean;
}

export interface ClientQueue {
  add(hash: TransactionHash, submission: Submission): void;
  /** Returns the transaction's work, or 0 if it is not from one of our clients. */
  remove(hash: TransactionHash): number;
  workOf(client: string): number;
  readonly work: number;
  readonly clientCount: number;
  /** Weighted by work; 1 when nothing waits. */
  readonly meanOffer: number;
}

export function createClientQueue(countMax: number): ClientQueue {
  /** Oldest first. */
  const waiting = new Map<TransactionHash, Submission>();
  const byClient = new Map<string, number>();
  let work = 0;
  let offered = 0;

  function count({ client, work: own, offer }: Submission, sign: 1 | -1): void {
    work += sign * own;
    offered += sign * own * offer;
    const left = (byClient.get(client) ?? 0) + sign * own;
    if (left > 0) byClient.set(client, left);
    else byClient.delete(client);
  }

  function remove(hash: TransactionHash): number {
    const known = waiting.get(hash);
    if (known === undefined) return 0;
    waiting.delete(hash);
    count(known, -1);
    // Very large offers leave rounding errors behind.
    if (waiting.size === 0) offered = 0;
    return known.work;
  }

  return {
    add(hash, submission) {
      remove(hash);
      const [oldest] = waiting.size < countMax ? [] : waiting.keys();
      if (oldest !== undefined) remove(oldest);
      waiting.set(hash, submission);
      count(submission, 1);
    },
    remove,
    workOf: (client) => byClient.get(client) ?? 0,
    get work() {
      return work;
    },
    get clientCount() {
      return byClient.size;
    },
    get meanOffer() {
      return work === 0 ? 1 : offered / work;
    },
  };
}
