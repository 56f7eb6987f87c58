/** Admits our own clients' raw payloads, which have neither sender nor signature. Nothing is checked or accounted per payload, so a request
 *  is cut into batches (D4), each with one decision of admission control and one input to the replica (D12, SP2). Known payloads are
 *  accepted again regardless of the backlog (W2). A client always gets a response.
 *
 *  Raw payloads exist only on a chain without a ledger, which orders opaque bytes. Admission control limits the backlog, which it counts as
 *  *work*. A payload that the replica holds already counts as accepted (HELD_CODES). */

import { hashEach } from "../../crypto/hashes.ts";
import type { ReplicaInput } from "../../engine/replica/interface.ts";
import type { Refusal } from "../../types/application.ts";
import type { HashColumn } from "../../types/collections/hash_column.ts";
import { LazySequence } from "../../types/collections/sequence.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { type HashedTransactions, pickFrom } from "../../types/transactions/batch.ts";
import { createPlainFields, type PlainReader } from "../../types/transactions/plain.ts";
import { PAYLOAD_ADMISSION_LIMITS } from "../limits.ts";
import type { AdmissionControl, AdmissionRequest } from "./admission_control.ts";
import { addressOf } from "./client_addresses.ts";
import { workOf } from "./pooled_backlog.ts";
import { BUSY, HELD_CODES, STOPPING, type SubmitResult } from "./refusals.ts";
import type { Arrival } from "./transaction_tracker.ts";

/** The results of transactions that all parsed: their hashes, and the refusals by position. */
export class BatchResults extends LazySequence<SubmitResult> {
  readonly hashes: HashColumn;
  readonly refusals: ReadonlyMap<number, Refusal>;

  constructor(hashes: HashColumn, refusals: ReadonlyMap<number, Refusal>) {
    super();
    this.hashes = hashes;
    this.refusals = refusals;
  }

  get length(): number {
    return this.hashes.length;
  }

  protected itemAt(position: number): SubmitResult {
    return { hash: this.hashes.at(position) as TransactionHash, refusal: this.refusals.get(position) };
  }
}

export interface ClientBatchesOptions {
  readonly plain: Pick<PlainReader, "read" | "signatureOf">;
  /** Whether the transaction is pending or final. */
  readonly isKnown: (hashes: HashColumn, position: number) => boolean;
  readonly admissionControl: Pick<AdmissionControl, "leave" | "noteWaiting">;
  readonly submit: (input: ReplicaInput) => void;
  readonly onAccepted: (hashes: HashColumn, arrival: Arrival) => void;
  /** The most transactions that may wait for the replica's result. */
  readonly admissionsMax: number;
}

export interface ClientRequest {
  /** On the monotonic clock. */
  readonly arrivedAtMs: number;
  readonly admissionRequest: AdmissionRequest;
  readonly connection: string;
  readonly address?: string | undefined;
}

/** Begins the admission of a request that has just arrived. */
export function clientRequestOf(admissionControl: Pick<AdmissionControl, "admissionRequest">, connection: string): ClientRequest {
  const address = addressOf(connection);
  return { arrivedAtMs: performance.now(), admissionRequest: admissionControl.admissionRequest(address), connection, address };
}

export interface ClientBatches {
  /** Whether all of these transactions are raw payloads. */
  takes(transactions: readonly Uint8Array[]): boolean;
  /** Admits one batch of transactions that it `takes`, and calls `done` once. */
  admit(transactions: readonly Uint8Array[], request: ClientRequest, done: (results: BatchResults) => void): void;
  /** Receives the replica's result. */
  onAdmitted(requestId: number, refusals: ReadonlyMap<number, Refusal>): void;
  /** Responds to all waiting clients, because the node is stopping. */
  stop(): void;
}

type Settle = (refusals: ReadonlyMap<number, Refusal>) => void;

const refuseAll = (count: number, refusal: Refusal): ReadonlyMap<number, Refusal> =>
  new Map(Array.from({ length: count }, (_, position) => [position, refusal]));

export function createClientBatches(options: ClientBatchesOptions): ClientBatches {
  const { plain, admissionControl } = options;
  const fields = createPlainFields();
  const waiting = new Map<number, { readonly count: number; readonly settle: Settle }>();
  let waitingCount = 0;
  let nextRequestId = 0;
  let isStopped = false;

  /** `settle` gets the refusals by position in `fresh`. */
  function admitFresh(fresh: HashedTransactions, request: ClientRequest, settle: Settle): void {
    const { arrivedAtMs, admissionRequest, connection, address } = request;
    const count = fresh.transactions.length;
    const bytes = fresh.transactions.reduce((sum, { length }) => sum + length, 0);
    // A mean of whole bytes keeps the sums of work exact.
    const each = {
      client: connection,
      address,
      work: workOf(PAYLOAD_ADMISSION_LIMITS, { count: 1, bytes: Math.round(bytes / count) }),
      offer: 1,
    };
    const whole = { ...each, work: count * each.work };
    const refusal = isStopped ? STOPPING : waitingCount >= options.admissionsMax ? BUSY : admissionRequest.enter(whole);
    if (refusal !== undefined) return settle(refuseAll(count, refusal));
    const requestId = nextRequestId++;
    waitingCount += count;
    waiting.set(requestId, {
      count,
      settle(refusals) {
        const { hashes } = refusals.size === 0 ? fresh : pickFrom(fresh, (position) => !refusals.has(position));
        admissionControl.leave(whole, undefined);
        admissionControl.noteWaiting(hashes, each);
        options.onAccepted(hashes, { atMs: arrivedAtMs, isSealed: false });
        settle(refusals);
      },
    });
    options.submit({ type: "batch", source: { type: "client", requestId }, ...fresh });
  }

  function onAdmitted(requestId: number, refusals: ReadonlyMap<number, Refusal>): void {
    const batch = waiting.get(requestId);
    if (batch === undefined) return;
    waiting.delete(requestId);
    waitingCount -= batch.count;
    batch.settle(refusals);
  }

  return {
    takes: (transactions) =>
      transactions.every(
        (bytes) => plain.read(bytes, 0, bytes.length, fields) && fields.senderAt < 0 && !plain.signatureOf(bytes, 0, bytes.length),
      ),
    admit(transactions, request, done) {
      const hashes = hashEach(transactions);
      const positions: number[] = [];
      for (let position = 0; position < transactions.length; position++) if (!options.isKnown(hashes, position)) positions.push(position);
      const settle: Settle = (ofFresh) => {
        const refusals = new Map<number, Refusal>();
        for (const [index, refusal] of ofFresh) if (!HELD_CODES.has(refusal.code)) refusals.set(positions[index] as number, refusal);
        done(new BatchResults(hashes, refusals));
      };
      if (positions.length === 0) return settle(new Map());
      if (positions.length === transactions.length) return admitFresh({ transactions, hashes }, request, settle);
      const unknown = new Set(positions);
      admitFresh(
        pickFrom({ transactions, hashes }, (position) => unknown.has(position)),
        request,
        settle,
      );
    },
    onAdmitted,
    stop() {
      isStopped = true;
      for (const [requestId, { count }] of waiting) onAdmitted(requestId, refuseAll(count, STOPPING));
    },
  };
}
