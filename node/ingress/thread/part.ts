/** The admission thread. It hashes other validators' batches, hands all checks to the signature workers, and collects their results. It
 *  knows no state and refuses nothing (W16). */

import { verifyEd25519 } from "../../../crypto/ed25519_sodium.ts";
import { hashEach } from "../../../crypto/hashes.ts";
import { signatureOfOpen } from "../../../ledger/transactions/transaction_bytes.ts";
import { createRecentHashes } from "../../../types/collections/hash_list.ts";
import { unpack } from "../../../types/transactions/packed.ts";
import { INGRESS_LIMITS } from "../../limits.ts";
import type { Part } from "../../threads/interface.ts";
import { type CheckOutcome, VALID } from "../signature_ring.ts";
import { createVerifierPool } from "../verifier_pool.ts";
import type { SignatureWorkerEvent } from "../verifiers.ts";
import { type AdmissionJob, type AdmissionReport, type AdmissionSetup, type JobResult, unpackChecks } from "./messages.ts";

export const admissionPart: Part<AdmissionSetup, readonly AdmissionJob[], AdmissionReport> = async ({ setup, port }) => {
  const suite = setup.takesSealed ? await (await import("../../machine/sealing_backend.ts")).loadSealingBackend() : undefined;
  /** Remembers what was verified, because an author sends a batch again while its transactions wait (D6). */
  const verified = createRecentHashes(INGRESS_LIMITS.verifiedMax);
  const results: JobResult[] = [];
  const events: SignatureWorkerEvent[] = [];
  const pool = createVerifierPool({
    ...setup,
    workerFile: new URL(setup.workerFile),
    verifyEd25519,
    checkSeal: suite?.check,
    onEvent: (event) => report(events, event),
  });

  /** Results that are ready together go in one message. */
  function report<Item>(list: Item[], item: Item): void {
    list.push(item);
    if (results.length + events.length > 1) return;
    queueMicrotask(() => {
      Atomics.add(setup.reportCount, 0, 1);
      port.send({ results: results.splice(0), events: events.splice(0), counts: pool.counts });
    });
  }

  function conclude(id: number, verdicts: readonly CheckOutcome[], hashes?: Uint8Array): void {
    const others: [number, CheckOutcome][] = [];
    for (const [position, verdict] of verdicts.entries()) if (verdict !== VALID) others.push([position, verdict]);
    report(results, { id, others, hashes });
  }

  function begin(job: AdmissionJob): void {
    const { id, urgency } = job;
    if (job.type === "checks") return pool.enqueue(unpackChecks(job.checks), (verdicts) => conclude(id, verdicts), urgency);
    const transactions = unpack(job.transactions);
    const hashes = hashEach(transactions);
    const unknown = job.isSigned ? transactions.filter((_, position) => !verified.hasAt(hashes, position)) : [];
    const checks = unknown.map((bytes) => signatureOfOpen(bytes, 0, bytes.length));
    function onVerdicts(verdicts: readonly CheckOutcome[]): void {
      if (verdicts.length > 0 && verdicts.every(({ isValid }) => isValid)) verified.addAll(hashes);
      conclude(id, verdicts, hashes.bytes);
    }
    pool.enqueue(checks, onVerdicts, urgency);
  }

  port.listen((jobs) => jobs.forEach(begin));
  return pool;
};
