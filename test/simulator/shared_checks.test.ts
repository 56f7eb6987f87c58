/** What docs/concepts/shared-checks.md says of forgeries. One of seven validators forges, and it and the other two checkers of its batches
 *  attest and vote for everything. A second forger would have an honest checker, which would stop trusting attestations. */

import t from "tap";
import { parseScenario } from "../../chaos/scenario/schema.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import { runScenario } from "../support/simulator.ts";

/** The first `sharedChecks` validators share their checks. */
function runWith(sharedChecks: number) {
  const { scenario } = parseScenario({
    version: 1,
    validators: 7,
    topology: { type: "uniform", delayMs: [1, 4] },
    protocol: { heartbeatMs: 40, proposeDelayMs: 10, sharedChecks, samplesPerSecond: 0 },
    workload: { perSecond: 60 },
    byzantine: [{ validator: 0, strategy: "forgedBatches" }, ...[0, 1, 2].map((validator) => ({ validator, strategy: "lyingChecker" }))],
    phases: { faultsMs: 1_000 },
    expect: "break",
  });
  let finalCount = 0;
  function observe(event: TraceEvent): void {
    if (event.type === "finalized" && event.validator === 6) finalCount += event.blocks.length;
  }
  const { violations } = runScenario(scenario, { observers: [observe] });
  return { isForged: violations.some(({ detail }) => /has a QC, and .* has a forged signature/.test(detail)), hasBlocks: finalCount > 0 };
}

t.test("SP11: no forgery is certified while a third of the weight checks everything, and one is otherwise", async (t) => {
  t.same(runWith(4), { isForged: false, hasBlocks: true });
  t.match(runWith(5), { isForged: true });
});
