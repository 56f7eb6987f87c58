/** Routes a client's request. Raw payloads, which have neither sender nor signature, go in batches (client_batches.ts), and all others one
 *  by one (transaction_ingress.ts). The event loop gets a turn after each batch, so that a large request never delays consensus. */

import { hashEach, isHashed, noteHashes } from "../../crypto/hashes.ts";
import type { Refusal } from "../../types/application.ts";
import { joinColumns } from "../../types/collections/hash_column.ts";
import type { Sequence } from "../../types/collections/sequence.ts";
import { batchEndOf } from "../../types/transactions/batch.ts";
import type { AdmissionControl } from "./admission_control.ts";
import { BatchResults, type ClientBatches, clientRequestOf } from "./client_batches.ts";
import type { SubmitResult } from "./refusals.ts";
import type { TransactionIngress } from "./transaction_ingress.ts";

/** Returns one result per transaction, in order. Never rejects. `connection` identifies the client where transactions have no sender. */
export type SubmitRequest = (transactions: readonly Uint8Array[], connection?: string) => Promise<Sequence<SubmitResult>>;

export function createClientRequests(parts: {
  readonly batches: Pick<ClientBatches, "takes" | "admit">;
  readonly ingress: Pick<TransactionIngress, "fromClient">;
  readonly admissionControl: Pick<AdmissionControl, "admissionRequest">;
}): SubmitRequest {
  const { batches, ingress, admissionControl } = parts;
  return async (transactions, connection = "") => {
    if (!batches.takes(transactions)) return ingress.fromClient(transactions, connection);
    const request = clientRequestOf(admissionControl, connection);
    const results: Promise<BatchResults>[] = [];
    for (let start = 0; start < transactions.length;) {
      if (start > 0) await new Promise<void>((resolve) => setImmediate(resolve));
      const batch = transactions.slice(start, batchEndOf(transactions, start));
      // Hashes are cached by array. If another thread has hashed the request, the slice gets its part, and nothing is hashed again.
      if (isHashed(transactions)) noteHashes(batch, hashEach(transactions).part(start, start + batch.length));
      results.push(new Promise((resolve) => batches.admit(batch, request, resolve)));
      start += batch.length;
    }
    return joined(await Promise.all(results));
  };
}

/** Concatenates the batches' results, with positions relative to the whole request. */
function joined(parts: readonly BatchResults[]): BatchResults {
  const refusals = new Map<number, Refusal>();
  let start = 0;
  for (const part of parts) {
    for (const [position, refusal] of part.refusals) refusals.set(start + position, refusal);
    start += part.length;
  }
  return new BatchResults(joinColumns(parts.map(({ hashes }) => hashes)), refusals);
}
