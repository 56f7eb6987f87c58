/** A signature worker for tests: ready like a good one, and never takes a batch. */

import { parentPort } from "node:worker_threads";
import { WORKER_READY } from "../../node/ingress/signature_ring.ts";

parentPort?.postMessage(WORKER_READY);
setInterval(() => undefined, 60_000);
