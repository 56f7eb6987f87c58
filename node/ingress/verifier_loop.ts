/** The loop of a signature worker. It checks the slots of a ring in the order in which they were filled, those of the urgent ring first
 *  (W7), and posts each slot's number. For a valid sealed part it computes our decryption share if the check carries our key share, and it
 *  keeps neither. The sealing suite and its WebAssembly load at the first seal, so a chain without sealed transactions never pays for them.
 *
 *  A ring is memory shared with the main thread, and each slot holds one batch of checks. A *sealed part* is the ciphertext of an encrypted
 *  transaction. A *seed* task combines the validators' decryption shares for one. */

import { parentPort, workerData } from "node:worker_threads";
import { findSeed } from "../../engine/sealing/decryption/validate.ts";
import type { SignatureCheck } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { SealingBackend, SeedTask } from "../../types/sealing/sealing.ts";
import { noteBusyTime } from "../threads/busy_time.ts";
import {
  type CheckOutcome,
  INVALID,
  isSealCheck,
  isSeedTask,
  openRing,
  type SealedPartCheck,
  type SignatureRing,
  VALID,
  WORKER_READY,
  type WorkerData,
} from "./signature_ring.ts";
import type { TableVerifier } from "./table_verifier.ts";

export type Verifier = Pick<TableVerifier, "verify" | "build">;

let suite: SealingBackend | undefined;

export async function runVerifier(createVerifier: (data: WorkerData, onOff: (reason: string) => void) => Verifier): Promise<void> {
  const data = workerData as WorkerData;
  assert(data.ringMemory instanceof SharedArrayBuffer, "the worker gets the ring's memory");
  assert(parentPort !== null, "this file runs as a worker");
  const ordinary = openRing(data.ringMemory);
  const urgent = openRing(data.urgentMemory);
  const verifier = createVerifier(data, (reason) => parentPort?.postMessage(reason));
  parentPort.postMessage(WORKER_READY);
  for (let wakeCount = 0; !ordinary.isStopped();) {
    const ring = urgent.dueSlot() === undefined ? ordinary : urgent;
    const slot = ring.dueSlot();
    if (slot === undefined) {
      wakeCount = ordinary.waitForWake(wakeCount);
      continue;
    }
    await checkSlot(ring, slot, verifier);
    ring.finish();
    parentPort.postMessage(slot);
    // Precomputing a table for a busy key takes time, so it comes after the results are posted.
    verifier.build();
    if (data.busyUs !== undefined) noteBusyTime(data.busyUs);
  }
}

async function checkSlot(ring: SignatureRing, slot: number, verifier: Verifier): Promise<void> {
  const checks = ring.read(slot);
  const areSigned = verifier.verify(checks.filter((check): check is SignatureCheck => !("sealed" in check)));
  let signatureCount = 0;
  for (const [index, check] of checks.entries()) {
    if ("sealed" in check) ring.setVerdict(slot, index, await validateSeal(check));
    else ring.setVerdict(slot, index, areSigned[signatureCount++] === true ? VALID : INVALID);
    // The ring's copy is reused, and a key share must not stay in it.
    if (isSealCheck(check)) check.secretShare?.fill(0);
  }
}

async function validateSeal(check: SealedPartCheck | SeedTask): Promise<CheckOutcome> {
  suite ??= await (await import("../machine/sealing_backend.ts")).loadSealingBackend();
  if (isSeedTask(check)) {
    const seed = findSeed(suite, check);
    return seed === undefined ? INVALID : { isValid: true, share: seed };
  }
  if (!suite.check(check)) return INVALID;
  // A decryption share is computed only after the check has passed (C1).
  return check.secretShare === undefined ? VALID : { isValid: true, share: suite.shareOf(check.secretShare, check.sealed) };
}
