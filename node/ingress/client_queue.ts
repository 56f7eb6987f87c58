/** Tracks the pending transactions of our own clients, so that admission control can give each client a fair share, and let a much higher
 *  fee outbid the others (W3). *Work* is counted in small transactions. Final and dropped ones are removed; above the bound the oldest is
 *  forgotten. */

import type { HashColumn } from "../../types/collections/hash_column.ts";
import { HashMap } from "../../types/collections/hash_map.ts";
import type { TransactionHash } from "../../types/ids.ts";
import type { ClientAddresses } from "./client_addresses.ts";

/** One client transaction, as admission control sees it. */
export interface Submission {
  /** The sender; where the application has none, the connection. */
  readonly client: string;
  /** The client's address. Left out: all clients share one (W13). */
  readonly address?: string | undefined;
  readonly work: number;
  /** The offered fee as a multiple of the required fee, capped by the sender's balance. */
  readonly offer: number;
  readonly isSealed?: boolean;
  /** True if the offer covers the lowest possible prices, but not the present ones (FE18). */
  readonly isPricedOut?: boolean;
}

export interface ClientQueue {
  add(hash: TransactionHash, submission: Submission): void;
  /** Adds a batch. `submission` describes each one of its transactions. */
  addAll(hashes: HashColumn, submission: Submission): void;
  /** Returns undefined if the transaction is not from one of our clients. */
  remove(hash: TransactionHash): Submission | undefined;
  /** Removes final transactions. Returns the work of those that our clients sent. */
  removeAll(hashes: HashColumn): number;
  workOf(client: string): number;
  readonly work: number;
  readonly clientCount: number;
  /** Whether offer ≥ 2 × the median pending offer, weighted by work. The median is 1 when nothing waits. Deferred transactions, which
   *  blocks pass over, can offer much without ever paying, so `deferredWork` of the highest offers is left out. */
  isOutbidBy(offer: number, pending: { readonly deferredWork: number }): boolean;
}

/** Offers are grouped by their logarithms, in steps of 4 %. */
const STEPS_PER_DOUBLING = 16;

const stepsOf = (offer: number): number => Math.round(STEPS_PER_DOUBLING * Math.log2(offer));

function addTo<Key>(sums: Map<Key, number>, key: Key, change: number): void {
  const sum = (sums.get(key) ?? 0) + change;
  if (sum > 0) sums.set(key, sum);
  else sums.delete(key);
}

export function createClientQueue(countMax: number, addresses: Pick<ClientAddresses, "notePooled" | "notePaid">): ClientQueue {
  const waiting = new HashMap<Submission>(countMax);
  const byClient = new Map<string, number>();
  /** The work that offers more than the fee, by steps. */
  const byOffer = new Map<number, number>();
  let work = 0;

  function count({ client, address = "", work: own, offer }: Submission, times: number): void {
    work += times * own;
    addTo(byClient, client, times * own);
    if (offer > 1) addTo(byOffer, stepsOf(offer), times * own);
    addresses.notePooled(address, times * own);
  }

  function forget(known: Submission | undefined): Submission | undefined {
    if (known !== undefined) count(known, -1);
    return known;
  }

  function forgetFinal(known: Submission | undefined, times: number): void {
    if (known === undefined) return;
    count(known, -times);
    addresses.notePaid(known.address ?? "", times * known.work);
  }

  function isOutbidBy(offer: number, { deferredWork }: { readonly deferredWork: number }): boolean {
    const outbidSteps = stepsOf(offer) - STEPS_PER_DOUBLING;
    if (outbidSteps < 0) return false;
    let outbid = work;
    for (const [steps, each] of byOffer) if (steps > outbidSteps) outbid -= each;
    return 2 * outbid >= work - deferredWork;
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
      const before = work;
      // The transactions of a batch share their submission, and are counted together.
      let run: Submission | undefined;
      let times = 0;
      for (let position = 0, { length } = hashes; position < length; position++) {
        const known = waiting.takeAt(hashes, position);
        if (known !== run) {
          forgetFinal(run, times);
          run = known;
          times = 0;
        }
        times++;
      }
      forgetFinal(run, times);
      return before - work;
    },
    workOf: (client) => byClient.get(client) ?? 0,
    get work() {
      return work;
    },
    get clientCount() {
      return byClient.size;
    },
    isOutbidBy,
  };
}
