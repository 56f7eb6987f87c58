/** Tracks client transactions from acceptance to finality: their latency, clients that wait for them, and why one was dropped. Latency
 *  ends when the order is final, and waits end when the result is known. Encrypted transactions are decrypted in between, which
 *  `sealed_progress.ts` measures. Everything is bounded, and the oldest entries are forgotten first. Only the store knows where a final
 *  transaction is. */

import type { ExecutedBlock } from "../../engine/replica/interface.ts";
import type { Refusal } from "../../types/application.ts";
import { AddressShares } from "../../types/collections/address_shares.ts";
import { columnOf, type HashColumn } from "../../types/collections/hash_column.ts";
import { HashMap } from "../../types/collections/hash_map.ts";
import type { Sequence } from "../../types/collections/sequence.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { createHistogram, type HistogramSnapshot } from "../rpc/readers/histogram.ts";

export interface TransactionTrackerLimits {
  /** The maximum number of accepted transactions whose latency is still to be measured. */
  readonly acceptedMax: number;
  /** The maximum number of remembered drop reasons, and of arrival times of final transactions. */
  readonly droppedMax: number;
  /** The maximum number of concurrent waits for finality. */
  readonly waitersMax: number;
}

export interface WaitOptions {
  readonly waitMs: number;
  readonly signal: AbortSignal;
  /** The client's address. At the limit, a wait of the address that has the most ends early (Z3). */
  readonly address: string;
}

export interface Arrival {
  readonly atMs: number;
  readonly isSealed: boolean;
}

/** Gets the outcomes of all transactions, on the driver's path (OL3). */
export interface OutcomeListener {
  /** Each block once, ascending. */
  onExecuted(blocks: readonly ExecutedBlock[]): void;
  onDropped(hash: TransactionHash, refusal: Refusal): void;
}

export interface TransactionTracker {
  /** Passes outcomes on to the clients that trade over a persistent connection. Set once the RPC has started. */
  listener?: OutcomeListener | undefined;
  /** Call when the client's transaction came in; the latency counts from `atMs` on the monotonic clock. */
  noteAccepted(hash: TransactionHash, arrival: Arrival): void;
  noteAllAccepted(hashes: HashColumn, arrival: Arrival): void;
  noteDropped(hash: TransactionHash, refusal: Refusal): void;
  /** Call when the transactions' position is final. */
  noteOrdered(hashes: Sequence<TransactionHash>, nowMs: number): void;
  /** Call when the transactions are executed. */
  noteFinal(hashes: Sequence<TransactionHash>, nowMs: number): void;
  /** When a recent transaction arrived, even if it is already final. */
  acceptedAtMs(hash: TransactionHash): number | undefined;
  droppedBecause(hash: TransactionHash): Refusal | undefined;
  /** Resolves when the transaction is final or dropped, after `waitMs`, or on abort; undefined when too many wait. */
  wait(hash: TransactionHash, options: WaitOptions): Promise<void> | undefined;
  /** The latency of open transactions. */
  readonly finality: HistogramSnapshot;
  readonly sealedFinality: HistogramSnapshot;
  /** Ends all waits. */
  stop(): void;
}

export function createTransactionTracker(limits: TransactionTrackerLimits): TransactionTracker {
  const acceptedAt = new HashMap<Arrival>(limits.acceptedMax);
  /** The arrival times of transactions whose latency has been measured. */
  const measuredSince = new HashMap<Arrival>(limits.droppedMax);
  const dropped = new HashMap<Refusal>(limits.droppedMax);
  const waiters = new Map<TransactionHash, Set<() => void>>();
  const histograms = { open: createHistogram(), sealed: createHistogram() };
  const shares = new AddressShares<() => void>();

  function release(hash: TransactionHash): void {
    const group = waiters.get(hash);
    if (group !== undefined) for (const finish of [...group]) finish();
  }

  function wait(hash: TransactionHash, options: WaitOptions): Promise<void> | undefined {
    if (shares.size >= limits.waitersMax) {
      const finishOther = shares.replaceableBy(options.address);
      if (finishOther === undefined) return undefined;
      finishOther();
    }
    return new Promise((resolve) => {
      const finish = (): void => {
        const group = waiters.get(hash);
        if (group?.delete(finish) !== true) return;
        if (group.size === 0) waiters.delete(hash);
        shares.delete(finish);
        clearTimeout(deadline);
        options.signal.removeEventListener("abort", finish);
        resolve();
      };
      shares.add(finish, options.address);
      const deadline = setTimeout(finish, options.waitMs);
      const group = waiters.get(hash) ?? new Set();
      waiters.set(hash, group.add(finish));
      if (options.signal.aborted) finish();
      else options.signal.addEventListener("abort", finish, { once: true });
    });
  }

  function measure(hashes: HashColumn, nowMs: number): void {
    for (let position = 0, { length } = hashes; position < length && acceptedAt.size > 0; position++) {
      const since = acceptedAt.takeAt(hashes, position);
      if (since === undefined) continue;
      (since.isSealed ? histograms.sealed : histograms.open).record(nowMs - since.atMs);
      measuredSince.setAt(hashes, position, since);
    }
  }

  return {
    noteAccepted(hash, arrival) {
      dropped.take(hash);
      if (acceptedAt.get(hash) === undefined) acceptedAt.set(hash, arrival);
    },
    noteAllAccepted(hashes, arrival) {
      for (let position = 0, { length } = hashes; position < length; position++) {
        dropped.takeAt(hashes, position);
        if (!acceptedAt.hasAt(hashes, position)) acceptedAt.setAt(hashes, position, arrival);
      }
    },
    noteDropped(hash, refusal) {
      acceptedAt.take(hash);
      dropped.set(hash, refusal);
      release(hash);
    },
    noteFinal(hashes, nowMs) {
      const column = columnOf(hashes);
      measure(column, nowMs);
      if (column.length > 0) for (const hash of waiters.keys()) if (column.indexOf(hash) >= 0) release(hash);
    },
    noteOrdered: (hashes, nowMs) => measure(columnOf(hashes), nowMs),
    acceptedAtMs: (hash) => (acceptedAt.get(hash) ?? measuredSince.get(hash))?.atMs,
    droppedBecause: (hash) => dropped.get(hash),
    wait,
    get finality() {
      return histograms.open.snapshot();
    },
    get sealedFinality() {
      return histograms.sealed.snapshot();
    },
    stop() {
      for (const hash of [...waiters.keys()]) release(hash);
    },
  };
}
