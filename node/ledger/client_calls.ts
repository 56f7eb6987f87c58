/** TH7: a client's transactions between the RPC server's thread and the engine. A request crosses as one question, and so does a wait for
 *  a result. Neither blocks the ledger. */

import { hashEach, noteHashes } from "../../crypto/hashes.ts";
import type { Refusal } from "../../types/application.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { HashColumn } from "../../types/collections/hash_column.ts";
import type { Sequence } from "../../types/collections/sequence.ts";
import { copyToSlab } from "../../types/collections/slab.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { addressOf } from "../ingress/client_addresses.ts";
import { BatchResults } from "../ingress/client_batches.ts";
import { BUSY, STOPPING, type SubmitResult } from "../ingress/refusals.ts";
import type { WaitOptions } from "../ingress/transaction_tracker.ts";
import type { NodeCore, TransactionStatus } from "../rpc/core.ts";
import { statusAfterWait } from "../rpc/readers/status_after_wait.ts";
import { QueueFullError, THREAD_ENDED } from "../threads/calls.ts";

interface Admission {
  /** The refusals by position, unless a transaction has no hash. */
  readonly results: ReadonlyMap<number, Refusal> | SubmitResult[];
  readonly known: ReadonlySet<number>;
  readonly closed: Refusal | undefined;
}

export interface ClientCalls {
  /** W16: the RPC server's thread computes the hashes, which its order links need anyway. */
  admit(transactions: readonly Uint8Array[], hashes: HashColumn, connection: string): Promise<Admission>;
  statusAfter(hash: TransactionHash, wait?: Omit<WaitOptions, "signal">, signal?: AbortSignal): Promise<TransactionStatus | undefined>;
}

type ClientCore = Pick<NodeCore, "submit" | "closedTo" | "waitForFinal">;

/** W2: for so long after a refusal of admission control, the client's large requests are refused unread. */
const CLOSED_MS = 50;
const CLOSED_ADDRESSES_MAX = 4_096;

/** The engine's side. */
export function clientCallsOf(core: ClientCore & Pick<NodeCore, "transaction" | "acceptedAtMs">): ClientCalls {
  return {
    async admit(transactions, hashes, connection) {
      const startMs = performance.now();
      // Y3: a pooled transaction must not keep the whole message in memory.
      const copies = transactions.map(copyToSlab);
      noteHashes(copies, hashes);
      const results = await core.submit(copies, connection);
      const known = new Set<number>();
      for (const [position, { hash, refusal }] of results.entries()) {
        if (refusal === undefined && (core.acceptedAtMs(hash) ?? Number.NEGATIVE_INFINITY) < startMs) known.add(position);
      }
      return { results: refusalsOf(results), known, closed: core.closedTo(connection) };
    },
    statusAfter: async (hash, wait, signal) => (wait && signal ? statusAfterWait(core, hash, { ...wait, signal }) : core.transaction(hash)),
  };
}

function refusalsOf(results: Sequence<SubmitResult>): Admission["results"] {
  if (results instanceof BatchResults) return results.refusals;
  if (results.some(({ hash }) => hash === undefined)) return results.slice();
  const refusals = new Map<number, Refusal>();
  for (const [position, { refusal }] of results.entries()) if (refusal !== undefined) refusals.set(position, refusal);
  return refusals;
}

/** The RPC server's side. */
export function clientCoreOf(calls: ClientCalls): ClientCore & Pick<NodeCore, "lookUp"> {
  const closed = createBoundedMap<string, { readonly refusal: Refusal | undefined; readonly untilMs: number }>(CLOSED_ADDRESSES_MAX);

  async function lookUp(hash: TransactionHash, options?: WaitOptions): Promise<TransactionStatus | undefined> {
    const asked = calls.statusAfter(hash, options && { waitMs: options.waitMs, address: options.address }, options?.signal);
    return asked.catch((error: unknown) => void refusalFor(error));
  }

  return {
    async submit(transactions, connection = "") {
      const admission = await calls.admit(transactions, hashEach(transactions), connection).catch(refusalFor);
      if ("code" in admission) return transactions.map(() => ({ hash: undefined, refusal: admission }));
      const { results, known } = admission;
      closed.set(addressOf(connection), { refusal: admission.closed, untilMs: performance.now() + CLOSED_MS });
      return Object.assign(Array.isArray(results) ? results : new BatchResults(hashEach(transactions), results), { known });
    },
    closedTo(connection) {
      const last = closed.get(addressOf(connection));
      return last !== undefined && performance.now() < last.untilMs ? last.refusal : undefined;
    },
    lookUp,
    waitForFinal: async (hash, options) => void (await lookUp(hash, options)),
  };
}

function refusalFor(error: unknown): Refusal {
  if (error instanceof QueueFullError) return BUSY;
  if (error instanceof Error && error.name === THREAD_ENDED) return STOPPING;
  throw error;
}
