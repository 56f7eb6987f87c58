/** The interface between the queue of signature checks (signature_workers.ts) and the workers behind it. verifier_pool.ts implements it,
 *  and thread/remote_pool.ts forwards it to a separate admission thread. A *seal* is an encrypted transaction's proof of
 *  well-formedness. */

import type { VerifyEd25519 } from "../../types/backends.ts";
import type { HashColumn } from "../../types/collections/hash_column.ts";
import type { CheckOutcome, SealedPartCheck, WorkerCheck } from "./signature_ring.ts";
import type { Load } from "./source_windows.ts";
import type { TableSetup, TableState } from "./table_state.ts";

export interface VerifierPoolOptions {
  /** Threads; 0 checks everything on the main thread. */
  readonly count: number;
  /** Whether the threads precompute Ed25519 tables for keys that sign often; left out: they do not (ET1 to ET5). */
  readonly hasTables?: boolean;
  /** In place of `hasTables`, where another thread reads the counters. */
  readonly tableSetup?: TableSetup | undefined;
  readonly batchDeadlineMs: number;
  /** Used on the main thread while no worker is ready. */
  readonly verifyEd25519: VerifyEd25519;
  /** Checks seals on the main thread; undefined on a chain without sealed transactions. */
  readonly checkSeal: ((check: SealedPartCheck) => boolean) | undefined;
  readonly onEvent: (event: SignatureWorkerEvent) => void;
  /** The thread's entry file. */
  readonly workerFile: URL;
  /** By index, where each thread notes its processor time (TH5). */
  readonly busyCells?: readonly BigInt64Array[] | undefined;
}

export interface SignatureWorkerEvent {
  readonly code: "started" | "died" | "tablesOff";
  readonly detail: string;
}

/** Checks since the start, by where they ran. */
export interface CheckCounts {
  worker: number;
  inline: number;
}

export type Urgency = "urgent" | "ordinary";
export type OnVerdicts = (verdicts: readonly CheckOutcome[]) => void;

/** Well-formed unencrypted transactions: signed ones of the ledger, or raw payloads without a signature. */
export interface PlainBatch {
  readonly transactions: readonly Uint8Array[];
  readonly isSigned: boolean;
}

export type OnBatch = (result: { readonly hashes: HashColumn; readonly isValid: boolean }) => void;

export interface VerifierPool {
  /** Calls `done` once with the results, in the order of `checks`. */
  enqueue(checks: readonly WorkerCheck[], done: OnVerdicts, urgency: Urgency): void;
  /** Hashes a batch and checks its signatures. Only the admission thread offers it (W16). */
  readonly enqueueBatch?: (batch: PlainBatch, done: OnBatch, urgency: Urgency) => void;
  /** Delivers the results that threads have ready, and starts the checks that wait, without a turn of the event loop (V11). */
  poll(): void;
  /** The checks that no worker has yet. */
  readonly waiting: Readonly<Load>;
  readonly counts: Readonly<CheckCounts>;
  /** The longest time for which a thread has had checks and finished none (RS13). */
  silentMs(): number;
  /** Undefined without tables or threads. */
  readonly tables: Pick<TableState, "total" | "tableCount"> | undefined;
  stop(): Promise<void>;
}
