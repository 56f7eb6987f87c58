/** Runs the seeds and scenarios of `simulate` on all cores, and reports them in the order that one core would (SIM12). */

import process from "node:process";
import { operationNamesOf } from "../../chaos/combined/operations.ts";
import type { LoadedChoice } from "../../chaos/modules/choice.ts";
import { EXIT_CODES } from "../../command/failure.ts";
import type { Output } from "../../command/output.ts";
import { OWN_RUNTIME } from "../../command/paths.ts";
import { combinedModulesOf } from "../../simulator/combined/seeds.ts";
import { ContinuedSearch } from "../../simulator/continued_search.ts";
import { JobThreads } from "../../simulator/job_threads.ts";
import { MUTANT_VARIABLE } from "../../simulator/mutant_variable.ts";
import { ScenarioError } from "../../simulator/run.ts";
import { exitCodeOfSweeps, Sweep } from "../../simulator/sweep.ts";
import { type CasePlan, type CaseResult, caseAt, casesPerSweep, type LoadedPlan, runCase } from "../../simulator/sweep_cases.ts";
import { createProgress } from "./progress.ts";
import { SweepOutput } from "./sweep_output.ts";

const WORKER_FILE = new URL("../../scripts/simulate_thread.ts", import.meta.url);

interface SweepParts {
  readonly choice: LoadedChoice;
  readonly output: Output;
  /** Ends the sweep before its next run, with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/** Returns the exit code. */
export async function runSweeps(given: CasePlan, { choice, output, signal }: SweepParts): Promise<number> {
  const plan: LoadedPlan = { ...given, ...choice };
  const expectedOperations = plan.everyOperation ? operationNamesOf(combinedModulesOf(plan.modules)) : [];
  const perSweep = casesPerSweep(plan);
  const sweeps = (plan.scenarios.length === 0 ? [undefined] : plan.scenarios).map((file) => {
    const isSingle = file !== undefined && perSweep === 1;
    return new Sweep({ ...plan, file, isSingle, expectedOperations, keepsCases: plan.junitFile !== undefined });
  });
  const count = perSweep * sweeps.length;
  const jobs = new JobThreads<CaseResult>({
    count,
    lastsMs: plan.lastsMs,
    // Deno's `--preload` does not reach a worker, which would run without the planted bug.
    threadsMax: OWN_RUNTIME === "deno" && (process.env[MUTANT_VARIABLE] ?? "") !== "" ? 1 : plan.cores,
    // A worker loads what this process has loaded until now.
    startMs: performance.now(),
    run: (index) => runCase(plan, index),
    worker: { file: WORKER_FILE, data: () => given },
  });
  const printer = new SweepOutput(plan, output);
  const showProgress = createProgress(
    { ...plan, count, stdout: process.stdout, stderr: process.stderr, nowMs: () => performance.now() },
    output,
  );
  let wallMs = 0;
  try {
    for (const [position, sweep] of sweeps.entries()) {
      printer.begin(() => caseAt(plan, position * perSweep));
      const search = new ContinuedSearch(plan.modules);
      while (sweep.runs < perSweep) {
        signal?.throwIfAborted();
        const startedMs = performance.now();
        const taken = await jobs.take();
        if (taken === undefined) break;
        if ("refusal" in taken.result) throw new ScenarioError(taken.result.refusal);
        const own = { case: caseAt(plan, taken.index), run: taken.result };
        const { case: next, run } = perSweep === 1 ? own : search.follow(own);
        wallMs += performance.now() - startedMs;
        const isOver = run.violation !== undefined && !plan.keepGoing;
        // The workers leave the remaining seeds before the failure is recorded and shrunk.
        if (isOver) jobs.skipTo((position + 1) * perSweep);
        sweep.add(next, run);
        printer.reportRun(sweep, next, run);
        if (isOver) break;
        showProgress({ sweeps, name: next.name, done: jobs.done, threads: jobs.threads });
      }
      printer.end(sweep);
    }
  } finally {
    jobs.close();
  }
  printer.summarize(sweeps, { wallMs, threads: jobs.threads });
  const missed = expectedOperations.filter((name) => sweeps.every(({ operations }) => operations.results[name]?.ok === undefined));
  if (missed.length > 0) output.say(`${missed.length} of ${expectedOperations.length} operations never succeeded: ${missed.join(", ")}`);
  return missed.length > 0 && sweeps.every(({ failures }) => failures.length === 0) ? EXIT_CODES.liveness : exitCodeOfSweeps(sweeps, plan);
}
