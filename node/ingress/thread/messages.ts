/** The messages between the main thread and the admission thread, which hashes batches and runs the signature workers. Each job gets one
 *  result. Checks are packed into one buffer, which is transferred instead of copied (W16). */

import type { SeedTask } from "../../../types/sealing/sealing.ts";
import { type Packed, pack, unpack } from "../../../types/transactions/packed.ts";
import { SplitCheck } from "../../../types/transactions/split_check.ts";
import { type CheckOutcome, isSeedTask, type SealedPartCheck, type WorkerCheck } from "../signature_ring.ts";
import type { CheckCounts, SignatureWorkerEvent, Urgency, VerifierPoolOptions } from "../verifiers.ts";

export interface AdmissionSetup extends Pick<VerifierPoolOptions, "count" | "tableSetup" | "batchDeadlineMs" | "busyCells"> {
  readonly workerFile: string;
  readonly takesSealed: boolean;
  /** The number of reports that the thread has sent. */
  readonly reportCount: Int32Array;
}

export type AdmissionJob = { readonly id: number; readonly urgency: Urgency } & (
  | { readonly type: "checks"; readonly checks: PackedChecks }
  | { readonly type: "batch"; readonly transactions: Packed; readonly isSigned: boolean }
);

export interface JobResult {
  readonly id: number;
  /** By position: the outcomes that are not plainly VALID. */
  readonly others: readonly (readonly [number, CheckOutcome])[];
  /** The transactions' hashes, if the job was a batch. */
  readonly hashes: Uint8Array | undefined;
}

export interface AdmissionReport {
  readonly results: readonly JobResult[];
  readonly events: readonly SignatureWorkerEvent[];
  readonly counts: CheckCounts;
}

type Secrets = Pick<SealedPartCheck, "secretShare"> | Pick<SeedTask, "source">;

/** Each check has PARTS parts: public key, signature or label, and the two halves of its message. `secrets` has the key share or the
 *  decryption shares for each check of an encrypted transaction. */
export interface PackedChecks extends Packed {
  readonly secrets: ReadonlyMap<number, Secrets>;
}

const PARTS = 4;
const NOTHING = new Uint8Array(0);

export function packChecks(checks: readonly WorkerCheck[]): PackedChecks {
  const parts: Uint8Array[] = [];
  const secrets = new Map<number, Secrets>();
  for (const check of checks) {
    if (check instanceof SplitCheck) parts.push(check.publicKey, check.signature, check.prefix, check.rest);
    else if ("sealed" in check) {
      secrets.set(parts.length / PARTS, isSeedTask(check) ? { source: check.source } : { secretShare: check.secretShare });
      parts.push(check.publicKey, check.label, NOTHING, check.sealed);
    } else parts.push(check.publicKey, check.signature, NOTHING, check.message);
  }
  return { ...pack(parts), secrets };
}

export function unpackChecks(packed: PackedChecks): readonly WorkerCheck[] {
  const parts = unpack(packed);
  return Array.from({ length: parts.length / PARTS }, (_, position) => {
    const part = (index: number): Uint8Array => parts[PARTS * position + index] as Uint8Array;
    const secrets = packed.secrets.get(position);
    if (secrets !== undefined) return { publicKey: part(0), label: part(1), sealed: part(3), ...secrets };
    return new SplitCheck({ publicKey: part(0), signature: part(1), prefix: part(2), rest: part(3) });
  });
}
