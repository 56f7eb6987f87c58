/** The gate: format, lint, tidy, types, tests on Node and on Deno. scripts/gate/README.md says what each command runs. Nothing is tried
 *  twice. The last line is `N passed, N failed` (and `, N skipped`): test cases on each runtime, and checks. */

import { join } from "node:path";
import { EXIT_CODES } from "../command/failure.ts";
import { pinPrebuild } from "../command/prebuild.ts";
import { END_SIGNALS, INTERRUPTED_EXIT_CODE, runCommand } from "../command/run.ts";
import { findRuntime, OWN_RUNTIME, PROJECT_ROOT, type Runtime } from "../command/runtimes.ts";
import { readMutants } from "../simulator/mutants/table.ts";
import { rankingOf, urgencyOf } from "./gate/affected.ts";
import { MUTANT_CASES } from "./gate/affected_mutants.ts";
import { baseOf, changedPaths, turnOf } from "./gate/checkout.ts";
import { listChecks } from "./gate/checks.ts";
import { GATE_FOLDER, noteTiming, readDurations, recordDurations } from "./gate/durations.ts";
import { type Importers, readImporters } from "./gate/importers.ts";
import type { Job } from "./gate/jobs.ts";
import { type Options, RUNTIMES, readTestOptions, USAGE } from "./gate/options.ts";
import { endAllProcesses } from "./gate/processes.ts";
import { openProgress, type Progress } from "./gate/progress.ts";
import { describeOutcome, describeRotation, describeShare, failuresOfMissing, repeatFailures, summaryOf } from "./gate/report.ts";
import { writeGateResults } from "./gate/results.ts";
import { failedCheck, type Outcome, runJob } from "./gate/run_job.ts";
import { type Budget, createSchedule, isRotated, OVERRUN_SECONDS_MAX, ROTATION_SECONDS_MIN } from "./gate/schedule.ts";
import { allTasksOf, type Catalogue, describeRest, namesOf, selectAffected, selectAffectedMutants, selectJobs } from "./gate/select.ts";
import { describeSkips, lacksProgram } from "./gate/skips.ts";
import { findTestFiles } from "./gate/test_files.ts";
import { isCoreIdle, runSchedule, watchIdleCores } from "./gate/workers.ts";
import { providePrebuild } from "./package/prebuild.ts";

interface Plan {
  readonly jobs: readonly Job[];
  readonly budget: Budget | undefined;
}

async function main(args: readonly string[]): Promise<number> {
  const options = readTestOptions(args);
  if (options === undefined) {
    print(USAGE);
    return EXIT_CODES.ok;
  }
  const deno = findRuntime("deno");
  const runtimes = [findRuntime("node"), deno].filter((runtime) => runtime !== undefined);
  const checks = listChecks(deno, { isComplete: options.keepsProgress });
  const catalogue = { checks, files: findTestFiles(), runtimes, durations: readDurations(), mutants: readMutants() };
  const turn = options.budgetSeconds === undefined ? undefined : (options.turn ?? turnOf(PROJECT_ROOT));
  if (!options.isRecording) return runGate(catalogue, { ...options, turn });
  const names = catalogue.files.flatMap((file) => [`node ${file}`, `deno ${file}`]);
  for (const line of recordDurations([...names, ...catalogue.checks.map(({ name }) => `check ${name}`)])) print(line);
  return EXIT_CODES.ok;
}

async function runGate(catalogue: Catalogue, options: Options): Promise<number> {
  const idleCores = watchIdleCores();
  const outcomes = requireRuntimes(catalogue.runtimes, options);
  const progress = options.keepsProgress ? openProgressOf(catalogue.runtimes) : undefined;
  const asked = new Set(namesOf(selectJobs(catalogue, options)));
  const earlier = (progress?.passed ?? []).filter(({ name }) => asked.has(name));
  if (earlier.length > 0) print(`${earlier.length} of ${asked.size} tasks have passed on these sources in an earlier run, and are counted`);
  const { jobs, budget } = planRun(catalogue, options, new Set(earlier.map(({ name }) => name)));
  if (options.isListing) {
    for (const { name, seconds } of jobs.flatMap(({ tasks }) => tasks)) print(`${seconds.toFixed(1).padStart(6)} s  ${name}`);
    return EXIT_CODES.ok;
  }
  if (jobs.some(({ work }) => work.type === "files")) {
    await providePrebuild();
    pinPrebuild();
  }
  const ran = await runJobs({ jobs, budget }, options, progress);
  const required = jobs.filter((job) => budget === undefined || !isRotated(job));
  outcomes.push(...earlier, ...ran.outcomes, ...failuresOfMissing(namesOf(required), ran.outcomes));

  const isWhole =
    options.changed === undefined && options.only.length === 0 && options.filters.length === 0 && options.runtime === undefined;
  const unrecorded = ran.outcomes.filter(({ name }) => name.startsWith("node ") && !catalogue.durations.has(name));
  const lines = [
    ...ran.notes,
    ...(isWhole && options.gate !== undefined ? [describeRest(catalogue, options)] : []),
    ...(unrecorded.length > 0 ? [`${unrecorded.length} files have no recorded duration, and ran alone: npm test -- --record`] : []),
    ...(options.resultsFile === undefined ? [...describeSkips(outcomes, []), ...repeatFailures(outcomes)] : []),
    ...(options.shard === undefined ? [] : describeShare(outcomes, allTasksOf(catalogue))),
  ];
  const isEmpty = options.changed === undefined && outcomes.every(({ passed, failed }) => passed + failed === 0);
  if (isEmpty) lines.push("Nothing ran: no test file matched.");
  for (const line of [...lines, ...summaryOf(outcomes, { seconds: performance.now() / 1_000, idleCores: idleCores() })]) print(line);
  if (options.resultsFile !== undefined && !isEmpty) writeGateResults(options.resultsFile, { outcomes, all: allTasksOf(catalogue) });
  if (isEmpty || outcomes.some(({ failed }) => failed > 0)) return 1;
  if (isWhole) progress?.remove();
  return EXIT_CODES.ok;
}

/** `notes` say what a budget has left out. */
async function runJobs({ jobs, budget }: Plan, options: Options, progress?: Progress): Promise<{ outcomes: Outcome[]; notes: string[] }> {
  const schedule = createSchedule(jobs, budget);
  const outcomes: Outcome[] = [];
  const interruption = new AbortController();
  for (const signal of END_SIGNALS) {
    process.once(signal, () => {
      interruption.abort();
      void endAllProcesses().finally(() => process.exit(INTERRUPTED_EXIT_CODE));
    });
  }
  function report(outcome: Outcome): void {
    outcomes.push(outcome);
    print(describeOutcome(outcome));
    progress?.note(outcome);
    if (outcome.failed === 0 && !outcome.skips.some(lacksProgram)) noteTiming(outcome.name, outcome.durationMs);
  }
  const endMs = ((budget?.seconds ?? Number.POSITIVE_INFINITY) + OVERRUN_SECONDS_MAX) * 1_000;
  const run = (job: Job): Promise<void> => runJob(job, { endMs, report, signal: interruption.signal });
  await runSchedule(schedule, { ...options.workers, run, isCoreIdle });
  for (const job of schedule.exclusive) await run(job);
  // The handler of the signal ends the process.
  if (interruption.signal.aborted) await new Promise(() => undefined);
  return { outcomes, notes: budget === undefined ? [] : describeRotation(jobs, budget.turn, schedule.started) };
}

/** Tasks named in `done` are left out. */
function planRun(catalogue: Catalogue, options: Options, done: ReadonlySet<string>): Plan {
  const { changed, budgetSeconds: seconds, turn, workers } = options;
  const importers = (): Importers => readImporters(PROJECT_ROOT, [...catalogue.files, MUTANT_CASES]);
  if (changed !== undefined) {
    const base = baseOf(PROJECT_ROOT, changed.since);
    const paths = changedPaths(PROJECT_ROOT, base);
    const jobs = selectAffected(catalogue, options, rankingOf(paths, importers()));
    print(`${paths.length} files have changed since ${base}, and can affect ${namesOf(jobs).length} tasks`);
    return { jobs, budget: undefined };
  }
  const jobs = selectJobs(catalogue, options, done);
  if (seconds === undefined || turn === undefined) return { jobs, budget: undefined };
  const ranking = urgencyOf(changedPaths(PROJECT_ROOT), importers());
  return {
    jobs: [...jobs, ...selectAffectedMutants(catalogue, options, ranking)],
    budget: { seconds, rotationSecondsMin: Math.min(seconds, ROTATION_SECONDS_MIN), cores: workers.count, turn, ranking },
  };
}

function openProgressOf(runtimes: readonly Runtime[]): Progress {
  const versions = runtimes.map(({ name, version }) => `${name} ${version}`).join(" ");
  return openProgress({ root: PROJECT_ROOT, file: join(GATE_FOLDER, "progress"), runtimes: versions, print });
}

/** npm installs both runtimes, so a missing one is a failure, which this returns. With Deno alone, the missing Node is only reported. */
function requireRuntimes(runtimes: readonly Runtime[], { only, runtime: asked }: Options): Outcome[] {
  const wanted = RUNTIMES.filter((name) => (only.length === 0 || only.includes(name)) && (asked ?? name) === name);
  return wanted.flatMap((name) => {
    const runtime = runtimes.find((each) => each.name === name);
    if (runtime !== undefined) print(`${name} ${runtime.version}`);
    else if (OWN_RUNTIME === "deno") print("node  no Node 26 or newer here: its half of the tests is left out (npm ci installs Node)");
    if (runtime !== undefined || OWN_RUNTIME === "deno") return [];
    return [failedCheck(`${name} is installed`, { text: `${name} was not found: npm ci installs it`, command: `npx ${name} --version` })];
  });
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

await runCommand({ name: "test", run: main });
