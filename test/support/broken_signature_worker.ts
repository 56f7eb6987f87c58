/** A signature worker for tests: ready like a good one, then dies at its first batch. */

import { parentPort, workerData } from "node:worker_threads";
import { openRing, WORKER_READY, type WorkerData } from "../../node/ingress/signature_ring.ts";

parentPort?.postMessage(WORKER_READY);
openRing((workerData as WorkerData).ringMemory).waitForWake(0);
throw new Error("this worker was made to fail");
