/** For `signature_workers.test.ts`, on Linux: stops a pool whose worker waits for work, and ends when that thread is gone. */

import { readdirSync, readFileSync } from "node:fs";
import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import { SIGNATURE_WORKER_FILE } from "../../../node/ingress/signature_workers.ts";
import { createVerifierPool } from "../../../node/ingress/verifier_pool.ts";

function isWorker(task: string): boolean {
  try {
    return /^(worker-|verifier)/.test(readFileSync(`/proc/self/task/${task}/comm`, "utf8"));
  } catch {
    // The thread has ended meanwhile.
    return false;
  }
}
const workerCount = (): number => readdirSync("/proc/self/task").filter(isWorker).length;

const pool = createVerifierPool({
  count: 1,
  batchDeadlineMs: 600_000,
  verifyEd25519: () => true,
  onEvent: () => undefined,
  workerFile: SIGNATURE_WORKER_FILE,
});
const checks = Array(16).fill({ publicKey: new Uint8Array(32), message: new Uint8Array(32), signature: new Uint8Array(64) });
while (pool.counts.worker === 0) await Promise.all([new Promise((done) => pool.enqueue(checks, done, "ordinary")), pause(100)]);
const before = workerCount();
await pool.stop();
for (let looks = 0; looks < 300 && workerCount() > 0; looks++) await pause(100);
process.stdout.write(`${before > 0} ${workerCount()}`, () => process.exit(0));
