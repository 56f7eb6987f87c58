/** A signature worker thread. It waits on the ring, checks batches in the order in which they were filled, and posts each slot's number.
 *  For a valid sealed part it computes our decryption share if the check carries our key share, and it keeps neither. The main thread
 *  fills slots round robin, so the next filled slot always follows the last. The sealing suite and its WebAssembly load at the first
 *  seal, so a chain without sealed transactions never pays for them. */

import { parentPort, workerData } from "node:worker_threads";
import { verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { findSeed } from "../../engine/sealing/opening/validate.ts";
import type { SignatureCheck } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { SealingSuite, SeedTask } from "../../types/sealing/sealing.ts";
import {
  type CheckVerdict,
  INVALID,
  isSealCheck,
  isSeedTask,
  openRing,
  RING_SLOTS,
  type SealedPartCheck,
  VALID,
  WORKER_READY,
} from "./signature_ring.ts";

let suite: SealingSuite | undefined;

function validateSignature({ publicKey, message, signature }: SignatureCheck): CheckVerdict {
  return verifyEd25519(publicKey, message, signature) ? VALID : INVALID;
}

async function validateSeal(check: SealedPartCheck | SeedTask): Promise<CheckVerdict> {
  suite ??= await (await import("../machine/sealing_suite.ts")).loadSealingSuite();
  if (isSeedTask(check)) {
    const seed = findSeed(suite, check);
    return seed === undefined ? INVALID : { isValid: true, share: seed };
  }
  if (!suite.check(check)) return INVALID;
  // C1: a decryption share is computed only after the check has passed.
  return check.secretShare === undefined ? VALID : { isValid: true, share: suite.shareOf(check.secretShare, check.sealed) };
}

async function run(): Promise<void> {
  const data: unknown = workerData;
  assert(data instanceof SharedArrayBuffer, "the main thread hands over the ring's memory");
  assert(parentPort !== null, "this file runs as a worker");
  const ring = openRing(data);
  let done = 0;
  parentPort.postMessage(WORKER_READY);
  for (;;) {
    const filled = ring.waitForWake(done);
    // Each wake announces exactly one more filled slot.
    while (done !== filled) {
      const slot = done & (RING_SLOTS - 1);
      for (const [index, check] of ring.read(slot).entries()) {
        ring.setVerdict(slot, index, "sealed" in check ? await validateSeal(check) : validateSignature(check));
        // The ring's copy is reused, and a key share must not stay in it.
        if (isSealCheck(check)) check.secretShare?.fill(0);
      }
      // The counter wraps at 32 bits, as the shared one does.
      done = (done + 1) | 0;
      ring.finish();
      parentPort.postMessage(slot);
    }
  }
}

await run();
