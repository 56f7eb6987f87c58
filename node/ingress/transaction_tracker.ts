/** Tracks client transactions from acceptance to finality: their latency, clients that wait for them, and why one was dropped. Latency
 *  ends when the order is final, and waits end when the result is known. A sealed lane is decrypted in between, which
 *  `sealed_progress.ts` measures. Everything is bounded, and the oldest entries are forgotten first. Only the store knows where a final
 *  transaction is. */

import type { Refusal } from "../../types/application.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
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

export interface Arrival {
  readonly atMs: number;
  readonly isSealed: boolean;
}

export interface TransactionTracker {
  /** Call when the client's transaction came in; the latency counts from `atMs` on the monotonic clock. */
  noteAccepted(hash: TransactionHash, arrival: Arrival): void;
  noteDropped(hash: TransactionHash, refusal: Refusal): void;
  /** Call when the transactions' position is final. */
  noteOrdered(hashes: readonly TransactionHash[], nowMs: number): void;
  /** Call when the transactions are executed. */
  noteFinal(hashes: readonly TransactionHash[], nowMs: number): void;
  /** When a recent transaction arrived, even if it is already final. */
  acceptedAtMs(hash: TransactionHash): number | undefined;
  droppedBecause(hash: TransactionHash): Refusal | undefined;
  /** Resolves when the transaction is final or dropped, after `waitMs`, or on abort; undefined when too many wait. */
  wait(hash: TransactionHash, options: { readonly waitMs: number; readonly signal: AbortSignal }): Promise<void> | undefined;
  /** The latency of open transactions. */
  readonly finality: HistogramSnapshot;
  readonly sealedFinality: HistogramSnapshot;
  /** Ends all waits. */
  stop(): void;
}

export function createTransactionTracker(limits: TransactionTrackerLimits): TransactionTracker {
  const acceptedAt = createBoundedMap<TransactionHash, Arrival>(limits.acceptedMax);
  /** The arrival times of transactions whose latency has been measured. */
  const measuredSince = createBoundedMap<TransactionHash, number>(limits.droppedMax);
  const dropped = createBoundedMap<TransactionHash, Refusal>(limits.droppedMax);
  const waiters = new Map<TransactionHash, Set<() => void>>();
  const histograms = { open: createHistogram(), sealed: createHistogram() };
  let waiterCount = 0;

  function release(hash: TransactionHash): void {
    const group = waiters.get(hash);
    if (group !== undefined) for (const finish of [...group]) finish();
  }

  function wait(hash: TransactionHash, options: { readonly waitMs: number; readonly signal: AbortSignal }): Promise<void> | undefined {
    if (waiterCount >= limits.waitersMax) return undefined;
    waiterCount += 1;
    return new Promise((resolve) => {
      const finish = (): void => {
        const group = waiters.get(hash);
        if (group?.delete(finish) !== true) return;
        if (group.size === 0) waiters.delete(hash);
        waiterCount -= 1;
        clearTimeout(deadline);
        options.signal.removeEventListener("abort", finish);
        resolve();
      };
      const deadline = setTimeout(finish, options.waitMs);
      const group = waiters.get(hash) ?? new Set();
      waiters.set(hash, group.add(finish));
      if (options.signal.aborted) finish();
      else options.signal.addEventListener("abort", finish, { once: true });
    });
  }

  function measure(hash: TransactionHash, nowMs: number): void {
    const since = acceptedAt.get(hash);
    if (since === undefined) return;
    histograms[since.isSealed ? "sealed" : "open"].record(nowMs - since.atMs);
    acceptedAt.delete(hash);
    measuredSince.set(hash, since.atMs);
  }

  return {
    noteAccepted(hash, arrival) {
      dropped.delete(hash);
      if (!acceptedAt.has(hash)) acceptedAt.set(hash, arrival);
    },
    noteDropped(hash, refusal) {
      acceptedAt.delete(hash);
      dropped.set(hash, refusal);
      release(hash);
    },
    noteFinal(hashes, nowMs) {
      for (const hash of hashes) {
        measure(hash, nowMs);
        release(hash);
      }
    },
    noteOrdered(hashes, nowMs) {
      for (const hash of hashes) measure(hash, nowMs);
    },
    acceptedAtMs: (hash) => acceptedAt.get(hash)?.atMs ?? measuredSince.get(hash),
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
