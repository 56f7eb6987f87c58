/** SIM12 with the real worker of `simulate`. While the test takes no result, only the worker runs seeds. */

import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { loadChoice } from "../../chaos/modules/choice.ts";
import { scenario } from "../../chaos/scenario/build.ts";
import { MODULES } from "../../modules/index.ts";
import { JobThreads } from "../../simulator/job_threads.ts";
import { parseSimulateOptions } from "../../simulator/options.ts";
import { caseAt, casesPerSweep, runCase } from "../../simulator/sweep_cases.ts";

t.test("SIM12: a worker gives the results of the main thread, for a scenario that passes and one that fails", async (t) => {
  const passing = scenario("a", { validators: 4, phases: { faultsMs: 300 } }).build();
  const { options } = parseSimulateOptions("--scenario a --scenario b --seeds 3 --module lockers".split(" "));
  const given = { ...options, written: [passing, { ...passing, expect: "break" }] };
  const plan = { ...given, ...(await loadChoice(MODULES, options)) };
  const worker = { file: new URL("../../scripts/simulate_thread.ts", import.meta.url), data: () => given };
  const jobs = new JobThreads({ count: 6, threadsMax: 2, startMs: 0, run: (index) => runCase(plan, index), worker });
  t.teardown(() => jobs.close());
  await jobs.take();
  await jobs.take();
  for (const signal = AbortSignal.timeout(300_000); jobs.done < 6;) await sleep(20, undefined, { signal });
  t.equal(jobs.threads, 2);
  const [passed, failed] = [await jobs.take(), await jobs.take()];
  t.strictSame([passed.result, failed.result], [runCase(plan, 2), runCase(plan, 3)]);
  t.match([passed.result, failed.result], [{ verdict: "pass", operations: { results: { "lockers.rent": {} } } }, { verdict: "violation" }]);
});

t.test("SIM12: the runs of a repeated --seeds are the seeds of its ranges, also for a scenario", async (t) => {
  for (const written of [[], [scenario("a", { validators: 4 }).build()]]) {
    const { options } = parseSimulateOptions(`--seeds 2 --seeds 8..9${written.length > 0 ? " --scenario a" : ""}`.split(" "));
    const plan = { ...options, written, ...(await loadChoice(MODULES, options)) };
    const seeds = Array.from({ length: casesPerSweep(plan) }, (_, index) => caseAt(plan, index).seed);
    t.same(seeds, [1, 2, 8, 9]);
  }
});
