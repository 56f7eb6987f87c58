/** Tracks the pending transactions of our own clients, by client (W3). Final and dropped ones are removed; above the bound the oldest is
 *  forgotten. */

import type { HashColumn } from "../../types/collections/hash_column.ts";
import { HashMap } from "../../types/collections/hash_map.ts";
import type { TransactionHash } from "../../types/ids.ts";

/** One client transaction, as admission control sees it. */
export interface Submission {
  /** The sender; where the application has none, the connection. */
  readonly client: string;
  readonly work: number;
  /** The offered fee as a multiple of the required fee, capped by the sender's balance. */
  readonly offer: number;
  readonly isSealed?: boolean;
  /** FE18: it offers the floors, but not the present prices. */
  readonly isPricedOut?: boolean;
}

export interface ClientQueue {
  add(hash: TransactionHash, submission: Submission): void;
  /** `submission` is that of each. */
  addAll(hashes: HashColumn, submission: Submission): void;
  /** Returns the transaction's work, or 0 if it is not from one of our clients. */
  remove(hash: TransactionHash): number;
  /** Returns the work of those that are from our clients. */
  removeAll(hashes: HashColumn): number;
  workOf(client: string): number;
  readonly work: number;
  readonly clientCount: number;
  /** Whether the offer is at least twice the geometric mean of the pending ones, weighted by work. The mean is 1 when nothing waits. */
  isOutbidBy(offer: number): boolean;
}

/** Logarithms are rounded to steps of 4 %, so that their sums are exact. */
const STEPS_PER_DOUBLING = 16;

const stepsOf = (offer: number): number => Math.round(STEPS_PER_DOUBLING * Math.log2(offer));

export function createClientQueue(countMax: number): ClientQueue {
  const waiting = new HashMap<Submission>(countMax);
  const byClient = new Map<string, number>();
  let work = 0;
  let offerSteps = 0;

  function count({ client, work: own, offer }: Submission, times: number): void {
    work += times * own;
    offerSteps += times * own * stepsOf(offer);
    const left = (byClient.get(client) ?? 0) + times * own;
    if (left > 0) byClient.set(client, left);
    else byClient.delete(client);
  }

  function forget(known: Submission | undefined): number {
    if (known === undefined) return 0;
    count(known, -1);
    return known.work;
  }

  return {
    add(hash, submission) {
      forget(waiting.set(hash, submission));
      count(submission, 1);
    },
    addAll(hashes, submission) {
      // A batch that is longer than the bound forgets some of its own.
      count(submission, hashes.length);
      for (let position = 0, { length } = hashes; position < length; position++) forget(waiting.setAt(hashes, position, submission));
    },
    remove: (hash) => forget(waiting.take(hash)),
    removeAll(hashes) {
      let removed = 0;
      for (let position = 0, { length } = hashes; position < length; position++) removed += forget(waiting.takeAt(hashes, position));
      return removed;
    },
    workOf: (client) => byClient.get(client) ?? 0,
    get work() {
      return work;
    },
    get clientCount() {
      return byClient.size;
    },
    isOutbidBy: (offer) => stepsOf(offer) >= STEPS_PER_DOUBLING + (work === 0 ? 0 : offerSteps / work),
  };
}
