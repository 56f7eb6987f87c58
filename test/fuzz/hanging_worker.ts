/** Stands in for worker.ts in a test: it notes a case and never finishes it. */

import { writeFileSync } from "node:fs";
import process from "node:process";

writeFileSync(process.argv[3] ?? "", JSON.stringify({ seed: 1, target: "endless", index: 7 }));
Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
