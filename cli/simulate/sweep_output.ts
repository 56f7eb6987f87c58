/** What `simulate` prints and writes about seeds and scenarios: each run, failures with their commands, and the summary. */

import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import process from "node:process";
import { isUnmetExpectation } from "../../chaos/checks/expectation.ts";
import { keepRun } from "../../chaos/kept/kept_runs.ts";
import { moduleArguments, quoted } from "../../chaos/modules/choice_options.ts";
import { createTally, describeTally } from "../../chaos/modules/tally.ts";
import { renderHtmlReport } from "../../chaos/report/html_report.ts";
import { renderJunit } from "../../chaos/report/junit.ts";
import { counted } from "../../chaos/report/words.ts";
import { clustersOf } from "../../chaos/scenario/clusters.ts";
import { describeScenario } from "../../chaos/scenario/describe.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { writeScenario } from "../../chaos/scenario/write.ts";
import { describeSpeed } from "../../chaos/speed/comparison.ts";
import { describeUnreached } from "../../chaos/trace/coverage.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import { describeVerdict, withoutViolations } from "../../chaos/verdict/describe.ts";
import { type Verdict, verdictOf } from "../../chaos/verdict/verdict.ts";
import { formatDuration } from "../../command/duration.ts";
import { CommandFailure, EXIT_CODES, messageOf } from "../../command/failure.ts";
import type { Output } from "../../command/output.ts";
import { runnable } from "../../command/runnable.ts";
import { simulatedFilesOf } from "../../simulator/kept_files.ts";
import { runScenario } from "../../simulator/run.ts";
import { describeSeeds, seedAfter } from "../../simulator/seed_ranges.ts";
import { shrinkFailure } from "../../simulator/shrink_failure.ts";
import { exitCodeOfSweeps, type Sweep, type SweepCase, type SweepFailure, type SweepRun, summaryOf } from "../../simulator/sweep.ts";
import { casesPerSweep, type LoadedPlan, runOptionsOf } from "../../simulator/sweep_cases.ts";

export class SweepOutput {
  readonly #plan: LoadedPlan;
  readonly #output: Output;
  readonly #shrunkFiles = new Set<string>();

  constructor(plan: LoadedPlan, output: Output) {
    this.#plan = plan;
    this.#output = output;
  }

  /** A written scenario has its settings in its file. Those of a drawn seed are nowhere else, so a pipe gets them all. */
  begin(firstCase: () => SweepCase): void {
    const { seedRanges, first, last, scenarios, json } = this.#plan;
    if (scenarios.length === 0 && first !== last) return;
    const { name, seed, scenario, file } = firstCase();
    const seeds = casesPerSweep(this.#plan) === 1 ? `seed ${seed}` : `seeds ${describeSeeds(seedRanges, last)}`;
    if (file !== undefined) this.#say(`${file}: ${describeBriefly(scenario)}, ${seeds}`);
    else if ((json ? process.stderr : process.stdout).isTTY === true) this.#say(`${name}: ${describeBriefly(scenario)}`);
    else this.#say(describeScenario(scenario));
  }

  reportRun(sweep: Sweep, next: SweepCase, run: SweepRun): void {
    const { name, seed } = next;
    const { verdict, violation, traceHash, events, simulatedMs, finalHeight, finalHeights, speed } = run;
    const own = { type: "run", name, seed, verdict, violation, traceHash, events, simulatedMs, finalHeight, finalHeights, speed };
    this.#output.event({ ...own, ...sweep.verdictOf(run) });
    if (violation !== undefined) this.#reportFailure({ case: next, violation }, run);
    else if (speed !== undefined) this.#say(`${name} under attack: ${describeSpeed(speed)}`);
  }

  /** After the last run of a scenario, or of the family. */
  end(sweep: Sweep): void {
    const plan = this.#plan;
    const { last, failures, verdict } = sweep;
    const isFailed = exitCodeOfSweeps([sweep], plan) !== EXIT_CODES.ok;
    if (last !== undefined && failures.length === 0 && (isFailed || plan.keep === true)) this.#keep(last, { isFailed, verdict });
    if (plan.shrink && isFailed && failures.length === 0) this.#say("  nothing to shrink: no single run violated an invariant");
    // The consensus cases that were not reached do not help the author of a scenario, an application or a module.
    const isOfConsensus = sweep.runs > 1 && plan.scenarios.length === 0 && !plan.combined && moduleArguments(plan).length === 0;
    const unreached = isOfConsensus ? describeUnreached(sweep.coverage).trimEnd() : "";
    if (unreached !== "") this.#say(unreached);
    this.#say(...describeVerdict(failures.length > 0 ? withoutViolations(verdict) : verdict));
    if (plan.scenarios.length > 1) this.#say(`${sweep.options.file}: ${describeCounts([sweep])}`, "");
  }

  summarize(sweeps: readonly Sweep[], { wallMs, threads }: Readonly<Record<"wallMs" | "threads", number>>): void {
    const plan = this.#plan;
    const tally = createTally();
    for (const sweep of sweeps) tally.add(sweep.operations);
    const operations = tally.summary();
    const results = describeTally(operations);
    const summary = summaryOf(sweeps, wallMs);
    const { simulatedSeconds, wallSeconds, eventsPerSecond, traceHash } = summary;
    const pace = `${simulatedSeconds} s simulated in ${wallSeconds} s, ${eventsPerSecond} events/s`;
    this.#say(`${describeCounts(sweeps)}; ${pace}, trace ${traceHash}`, ...results);
    const shown = sweeps.find(({ counts }) => counts.failed + counts.inconclusive > 0) ?? (sweeps.at(-1) as Sweep);
    if (plan.reportFile !== undefined) this.#writeReport(plan.reportFile, shown);
    const cases = sweeps.flatMap((sweep) => sweep.cases);
    if (plan.junitFile !== undefined) writeOrFail(plan.junitFile, renderJunit(cases, "simulator", plan));
    this.#output.event({ ...summary, cores: threads, ...(results.length > 0 && { operations }) });
  }

  #say(...lines: readonly string[]): void {
    for (const line of lines) this.#output.say(line);
  }

  #reportFailure(failure: SweepFailure, run: SweepRun): void {
    const plan = this.#plan;
    const { violation, case: failed } = failure;
    this.#say(`\n${failed.name} failed: ${violation.kind}, invariant ${violation.invariant}, at ${(violation.atUs / 1_000).toFixed(3)} ms`);
    this.#say(`  ${violation.detail}`);
    if (run.violatingEventText !== undefined) this.#say(`  first violating event: ${run.violatingEventText}`);
    if (failed.file === undefined) this.#say(`  ${describeScenario(failed.scenario)}`);
    this.#keep(failed, { isFailed: true, verdict: verdictOf(run) });
    if (isUnmetExpectation(violation))
      return plan.shrink ? this.#say("  nothing to shrink: what the scenario expects did not happen") : undefined;
    if (!plan.shrink && plan.hasConsensus) this.#say(`  shrink: ${replayCommand(plan, failed, " --shrink")}`);
    if (!plan.shrink) return;
    const { scenario, lines } = shrinkFailure(failure, runOptionsOf(plan));
    // Two scenarios may fail alike.
    const stem = `shrunk-${violation.invariant}-${failed.seed}`;
    const file = `${stem}${this.#shrunkFiles.has(`${stem}.yaml`) ? `-${this.#shrunkFiles.size + 1}` : ""}.yaml`;
    this.#shrunkFiles.add(file);
    writeOrFail(file, writeScenario(scenario));
    const words = [...moduleArguments(plan), `--scenario ${file}`, ...(plan.signatures === "bls" ? ["--bls"] : [])];
    this.#say(...lines.map((line) => `  ${line}`), `  replay: ${runnable("npm run simulate --")} ${words.join(" ")}`);
  }

  /** DB5: prints the replay command, and keeps the run's scenario and trace. */
  #keep(run: SweepCase, end: { readonly isFailed: boolean; readonly verdict: Verdict }): void {
    const command = replayCommand(this.#plan, run);
    this.#say(`  replay: ${command}`);
    const files = () => simulatedFilesOf(run.scenario, runOptionsOf(this.#plan));
    keepRun({ name: run.name, ...end, replayCommand: command, keep: this.#plan.keep === true, files }, this.#output);
  }

  /** Repeats the failing run, or the last one, with full recording. It is deterministic, so it is the same run. */
  #writeReport(file: string, sweep: Sweep): void {
    const shown = sweep.failures[0]?.case ?? (sweep.last as SweepCase);
    const byCluster = clustersOf(shown.scenario).map((): TraceEvent[] => []);
    const observersOf = (cluster: number) => [(event: TraceEvent) => byCluster[cluster]?.push(event)];
    const run = runScenario(shown.scenario, { ...runOptionsOf(this.#plan), observersOf });
    const [facts = [], ...otherEvents] = byCluster;
    const { violations, violatingEvent, traceHash, coverage } = run;
    const replay = { replayCommand: replayCommand(this.#plan, shown), seed: shown.seed };
    const result = { verdict: sweep.verdictOf(run), violations, violatingEvent, traceHash, coverage, ...replay };
    writeOrFail(file, renderHtmlReport({ scenario: shown.scenario, facts, otherEvents, result }));
  }
}

export function writeOrFail(file: string, text: string): void {
  try {
    writeFileSync(file, text);
  } catch (error) {
    throw new CommandFailure("environment", `cannot write ${file}: ${messageOf(error)}`);
  }
}

/** Such as "4 validators (1 Byzantine), 2 faults in 10s". */
function describeBriefly(scenario: Scenario): string {
  const clusters = clustersOf(scenario);
  const sumOf = (of: (cluster: Scenario) => readonly unknown[] | undefined): number =>
    clusters.reduce((sum, cluster) => sum + (of(cluster)?.length ?? 0), 0);
  const byzantine = sumOf((each) => [...new Set(each.byzantine.map(({ validator }) => validator))]);
  const builders = sumOf((each) => each.builders);
  const faults = sumOf((each) => each.faults) + sumOf((each) => each.signers?.faults);
  const validators = sumOf((each) => each.weights);
  return [
    ...(clusters.length > 1 ? [counted(clusters.length, "cluster")] : []),
    `${counted(validators, "validator")}${byzantine > 0 ? ` (${byzantine} Byzantine)` : ""}`,
    ...(builders > 0 ? [counted(builders, "builder")] : []),
    `${counted(faults, "fault")} in ${formatDuration(scenario.phases.faultsMs)}`,
  ].join(", ");
}

function describeCounts(sweeps: readonly Sweep[]): string {
  const sumOf = (name: keyof Sweep["counts"]): number => sweeps.reduce((sum, { counts }) => sum + counts[name], 0);
  return `${sumOf("passed")} passed, ${sumOf("failed")} failed${sumOf("inconclusive") > 0 ? `, ${sumOf("inconclusive")} inconclusive` : ""}`;
}

function replayCommand(plan: LoadedPlan, { seed, file, needsEarlierSeeds }: SweepCase, more = ""): string {
  const alone = needsEarlierSeeds === true ? [] : [`seed: ${seed}`];
  if (plan.isOfObject === true)
    return ["the same call of simulate", [...alone, ...(more === "" ? [] : ["shrink: true"])].join(" and ")]
      .filter(Boolean)
      .join(", with ");
  const combined = plan.hasConsensus ? "--combined " : "--combined --no-consensus ";
  const family = plan.epochs ? "--epochs " : plan.attacks ? "--attacks " : plan.leases ? "--leases " : plan.combined ? combined : "";
  // DM16: one seed alone has no search that goes on, so the first seed is replayed with a second.
  const end = seed === plan.first ? seedAfter(plan.seedRanges, seed) : seed;
  const seeds =
    needsEarlierSeeds === true
      ? `--seeds ${describeSeeds(plan.seedRanges, end).replaceAll(" to ", "..").replaceAll(",", " --seeds")}${plan.keepGoing ? " --keep-going" : ""}`
      : `--seed ${seed}`;
  const what =
    file === undefined
      ? `${family}${plan.signers ? "--signers " : ""}${seeds}`
      : `--scenario ${quoted(file)}${plan.namesSeeds ? ` ${seeds}` : ""}`;
  const finality = plan.finality === "fast" ? ["--finality fast"] : [];
  const commit = commitOf();
  return `${runnable("npm run simulate --")} ${[...moduleArguments(plan), ...finality, what].join(" ")}${plan.signatures === "bls" ? " --bls" : ""}${more}${commit === undefined ? "" : `   # at commit ${commit}`}`;
}

function commitOf(): string | undefined {
  try {
    return execFileSync("git", ["rev-parse", "--short=12", "HEAD"], { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] }).trim();
  } catch {
    // Outside a git clone there is no commit to name.
    return undefined;
  }
}
