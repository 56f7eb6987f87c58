/** A testnet's validator for the closed loop (SP16). Its admission control admits any backlog, because the loop bounds the load. For each
 *  full garbage collection it appends one byte to the file that its first argument names, which exists only if the runtime reports them. */

import { appendFileSync } from "node:fs";
import { constants, PerformanceObserver } from "node:perf_hooks";
import process from "node:process";
import { OWN_RUNTIME } from "../../command/paths.ts";
import { MODULES } from "../../modules/index.ts";
import type { AdmissionLimits } from "../../node/ingress/admission_control.ts";
import { ADMISSION_LIMITS, PAYLOAD_ADMISSION_LIMITS, SEALED_ADMISSION_LIMITS } from "../../node/limits.ts";
import { launch } from "../../testnet/launcher.ts";
import { assert } from "../../types/assert.ts";

function countCollections(path: string): void {
  appendFileSync(path, "");
  new PerformanceObserver((list) => {
    for (const entry of list.getEntries()) {
      const { detail } = entry as { readonly detail?: { readonly kind?: number } };
      if (detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR) appendFileSync(path, ".");
    }
  }).observe({ entryTypes: ["gc"] });
}

const [collectionsPath] = process.argv.slice(2);
assert(collectionsPath !== undefined, "the benchmark names a file for collections");
if (OWN_RUNTIME === "node") countCollections(collectionsPath);

// The limits are changed in place, so that an operator's node has no option that turns admission control off.
const unbounded: Partial<AdmissionLimits> = { waitMsMax: Number.POSITIVE_INFINITY };
for (const limits of [ADMISSION_LIMITS, PAYLOAD_ADMISSION_LIMITS, SEALED_ADMISSION_LIMITS]) Object.assign(limits, unbounded);

launch(MODULES);
