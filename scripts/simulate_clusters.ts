/** Command line of the simulator: `sealstone simulate`, see docs/chaos/simulator.md. */

import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import process from "node:process";
import { operationNamesOf } from "../chaos/combined/operations.ts";
import { keepRun } from "../chaos/kept/kept_runs.ts";
import type { SimulatedModule } from "../chaos/module_sim.ts";
import { loadModules } from "../chaos/module_sim.ts";
import { type LoadedChoice, loadChoice, seedWithChosen, withChosen } from "../chaos/modules/choice.ts";
import { moduleArguments, quoted } from "../chaos/modules/choice_options.ts";
import { createTally, describeTally, type Tally } from "../chaos/modules/tally.ts";
import { describeTraceEvent } from "../chaos/report/describe_event.ts";
import { renderHtmlReport } from "../chaos/report/html_report.ts";
import { renderJunit } from "../chaos/report/junit.ts";
import { timingWarnings } from "../chaos/scenario/check_timing.ts";
import { clustersOf } from "../chaos/scenario/clusters.ts";
import { describeScenario } from "../chaos/scenario/describe.ts";
import { seedWithDistance } from "../chaos/scenario/distance.ts";
import { expandEpochSeed, expandSeed } from "../chaos/scenario/expand.ts";
import { expandLossSeed, isLossSeed } from "../chaos/scenario/expand_loss.ts";
import { seedWithSigners } from "../chaos/scenario/expand_signers.ts";
import { expandTakeoverSeed, isTakeoverSeed } from "../chaos/scenario/expand_takeover.ts";
import { seedWithFastFinality, withFastFinality } from "../chaos/scenario/finality.ts";
import { seedWithLedgerDelay } from "../chaos/scenario/ledger_delay.ts";
import { findScenario } from "../chaos/scenario/library.ts";
import { seedWithRevision } from "../chaos/scenario/revision.ts";
import { seedWithVersions } from "../chaos/scenario/versions.ts";
import { writeScenario } from "../chaos/scenario/write.ts";
import { describeSpeed } from "../chaos/speed/comparison.ts";
import { describeUnreached } from "../chaos/trace/coverage.ts";
import type { TraceEvent } from "../chaos/trace/events.ts";
import { describeVerdict, OUTCOME_WORDS, withoutViolations } from "../chaos/verdict/describe.ts";
import { exitCodeOfVerdicts, type Verdict, verdictOf, withViolations } from "../chaos/verdict/verdict.ts";
import { MODULES } from "../modules/index.ts";
import { CommandFailure, EXIT_CODES, messageOf } from "../node/command/failure.ts";
import { combinedModulesOf, expandCombinedSeed } from "../simulator/combined/seeds.ts";
import { EPOCH_CATALOG } from "../simulator/epochs/catalog.ts";
import { FAST_CATALOG } from "../simulator/fast_finality/catalog.ts";
import { simulatedFilesOf } from "../simulator/kept_files.ts";
import { type SimulateOptions as ParsedOptions, parseSimulateOptions, SIMULATE_USAGE } from "../simulator/options.ts";
import { type RunResult, runScenario, ScenarioError } from "../simulator/run.ts";
import { shrinkFailure } from "../simulator/shrink_failure.ts";
import { expandAttackSeed } from "../simulator/speed/attacks.ts";
import { runSearch, runStrategies } from "../simulator/speed/command.ts";
import { createSweep, type Sweep, type SweepCase, type SweepFailure } from "../simulator/sweep.ts";

const PROGRESS_EVERY_MS = 5_000;

type SimulateOptions = ParsedOptions & LoadedChoice;

async function main(args: readonly string[]): Promise<number> {
  const parsed = parseSimulateOptions(args);
  if (parsed.type === "help") {
    process.stdout.write(`${SIMULATE_USAGE}\n`);
    return EXIT_CODES.ok;
  }
  const { profit } = parsed.options;
  if (profit !== undefined) {
    const { tradingTarget } = await import("../modules/margin/sim/profit/target.ts");
    const { crashTarget } = await import("../modules/margin/sim/harm/target.ts");
    const { lossesTarget } = await import("../modules/margin/sim/profit/losses/target.ts");
    const { boundsTarget } = await import("../modules/custody/sim/bounds/target.ts");
    const modules = parsed.options.applicationFile === undefined ? await loadModules(MODULES) : [];
    const targetsAt = (revision: number) => [
      tradingTarget(revision),
      crashTarget(revision),
      lossesTarget(revision),
      boundsTarget(revision, modules),
    ];
    return (await import("../simulator/profit/command.ts")).runProfit({ ...parsed.options, profit }, targetsAt);
  }
  const options = { ...parsed.options, ...(await loadChoice(MODULES, parsed.options)) };
  const say = (text: string): boolean => (options.json ? process.stderr : process.stdout).write(`${text}\n`);
  for (const file of [options.reportFile, options.junitFile]) if (file !== undefined) writeOrFail(file, "");
  if (options.story !== undefined) return playScriptedScenarios(options.story, options, say);
  const { costs, speed, scenario: file } = options;
  // Only this check needs the native verifiers.
  if (costs !== undefined) return (await import("../simulator/costs/command.ts")).runCosts({ ...options, costs });
  if (speed?.mode === "strategies") return runStrategies({ ...options, speed });
  if (speed?.mode === "search")
    return runSearch({ ...options, speed }, file === undefined ? file : readScenarioOrFail(file, options.modules));
  const startedMs = performance.now();
  const tally = createTally();
  const required = options.everyOperation ? operationNamesOf(combinedModulesOf(options.modules)) : [];
  for (const name of required) tally.expectOperation(name);
  const sweep = createSweep({ ...options, tally, isWritten: file !== undefined, keepsCases: options.junitFile !== undefined });
  let last: SweepCase | undefined;
  let saidMs = startedMs;
  let runningMs = 0;
  for (const next of casesOf(options, startedMs)) {
    last = next;
    if (options.first === options.last || options.scenario !== undefined) say(describeScenario(next.scenario));
    const runStartedMs = performance.now();
    const result = sweep.run(next);
    runningMs += performance.now() - runStartedMs;
    emitRun(options, next, { ...result, ...sweep.verdictOf(result) });
    if (result.speed !== undefined && result.violation === undefined) say(`${next.name} under attack: ${describeSpeed(result.speed)}`);
    const failure = sweep.failures.at(-1);
    if (failure?.case === next) {
      reportFailure(options, failure, say);
      if (!options.keepGoing) break;
    }
    if (performance.now() - saidMs > PROGRESS_EVERY_MS) {
      saidMs = performance.now();
      say(`${sweep.runs} runs, ${sweep.failures.length} failed, now at ${next.name}`);
    }
  }
  const isFailed = sweep.exitCode !== EXIT_CODES.ok;
  if (last !== undefined && sweep.failures.length === 0 && (isFailed || options.keep === true))
    keep(options, { ...last, isFailed, verdict: sweep.verdict }, say);
  if (options.shrink && isFailed && sweep.failures.length === 0) say("  nothing to shrink: no single run violated an invariant");
  finish({ options, sweep, tally, last, say, wallMs: runningMs });
  const missed = required.filter((name) => tally.summary().results[name]?.ok === undefined);
  if (missed.length > 0) say(`${missed.length} of ${required.length} operations never succeeded: ${missed.join(", ")}`);
  return missed.length > 0 && sweep.failures.length === 0 ? EXIT_CODES.liveness : sweep.exitCode;
}

type Say = (text: string) => boolean;

async function playScriptedScenarios(wanted: string, options: SimulateOptions, say: Say): Promise<number> {
  const catalog = [...EPOCH_CATALOG, ...FAST_CATALOG];
  const scenarios = catalog.filter(({ name }) => wanted === "all" || name === wanted);
  if (scenarios.length === 0)
    throw new CommandFailure("usage", `--story takes all or one of ${catalog.map(({ name }) => name).join(", ")}, not "${wanted}"`);
  const verdicts: Verdict[] = [];
  for (const story of scenarios) {
    const { violation, height, simulatedMs, checks, faults } = await story.run(options.modules);
    const verdict = verdictOf({ checks: withViolations(checks, violation === undefined ? [] : [violation]), faults });
    const outcome = `${OUTCOME_WORDS[verdict.outcome]}, height ${height} after ${simulatedMs} ms`;
    say(`${story.name}: ${story.about}`);
    say(`  ${violation === undefined ? outcome : `${violation.invariant}: ${violation.detail}`}`);
    for (const line of describeVerdict(withoutViolations(verdict))) say(line);
    verdicts.push(verdict);
  }
  return exitCodeOfVerdicts(verdicts, options);
}

function* casesOf(options: SimulateOptions, startedMs: number): Generator<SweepCase> {
  const isFast = options.finality === "fast";
  if (options.scenario !== undefined) {
    const scenario = withChosen(readScenarioOrFail(options.scenario, options.modules), options);
    return yield { name: options.scenario, seed: scenario.seed, scenario: isFast ? withFastFinality(scenario) : scenario };
  }
  const signed = (scenario: SweepCase["scenario"]): SweepCase["scenario"] => (options.signers ? seedWithSigners(scenario) : scenario);
  const endMs = options.lastsMs === undefined ? undefined : startedMs + options.lastsMs;
  for (let seed = options.first; endMs === undefined ? seed <= options.last : performance.now() < endMs; seed++) {
    if (options.attacks) {
      const scenario = withChosen(expandAttackSeed(seed, options.finality), options);
      yield { name: scenario.name, seed, scenario };
      continue;
    }
    if (options.combined) {
      const scenario = withChosen(expandCombinedSeed(seed, options), options);
      yield { name: scenario.name, seed, scenario: signed(isFast ? withFastFinality(scenario) : scenario) };
      continue;
    }
    if (options.signers && !options.epochs && (isTakeoverSeed(seed) || isLossSeed(seed))) {
      const scenario = withChosen(isLossSeed(seed) ? expandLossSeed(seed) : expandTakeoverSeed(seed), options);
      yield { name: scenario.name, seed, scenario: isFast ? withFastFinality(scenario) : scenario };
      continue;
    }
    const scenario = seedWithChosen(
      seedWithLedgerDelay(seedWithDistance(options.epochs ? expandEpochSeed(seed) : expandSeed(seed))),
      options,
    );
    yield {
      name: scenario.name,
      seed,
      scenario: signed(
        seedWithVersions(seedWithRevision(isFast ? seedWithFastFinality(scenario) : scenario, options.modules), options.modules),
      ),
    };
  }
}

function readScenarioOrFail(file: string, modules: readonly SimulatedModule[]): ReturnType<typeof expandSeed> {
  const read = findScenario(file, modules);
  if (read.ok) {
    for (const warning of timingWarnings(read.scenario)) process.stderr.write(`warning: ${warning}\n`);
    return read.scenario;
  }
  throw new CommandFailure("usage", `${file} is no scenario:\n${read.mistakes.map((mistake) => `  ${mistake}`).join("\n")}`);
}

function emitRun(options: SimulateOptions, { name, seed }: SweepCase, result: RunResult & Verdict): void {
  if (!options.json) return;
  const { verdict, violation, traceHash, events, simulatedMs, finalHeight, finalHeights, speed, outcome, checks, faults } = result;
  const run = { type: "run", name, seed, verdict, violation, traceHash, events, simulatedMs, finalHeight, finalHeights, speed };
  process.stdout.write(`${JSON.stringify({ ...run, outcome, checks, faults })}\n`);
}

function reportFailure(options: SimulateOptions, failure: SweepFailure, say: Say): void {
  const { violation, result, case: failed } = failure;
  say(`\n${failed.name} failed: ${violation.kind}, invariant ${violation.invariant}, at ${(violation.atUs / 1_000).toFixed(3)} ms`);
  say(`  ${violation.detail}`);
  if (result.violatingEvent !== undefined) say(`  first violating event: ${describeTraceEvent(result.violatingEvent)}`);
  if (options.scenario === undefined) say(`  ${describeScenario(failed.scenario)}`);
  keep(options, { ...failed, isFailed: true, verdict: verdictOf(result) }, say);
  if (!options.shrink && options.hasConsensus) say(`  shrink: ${replayCommand(options, failed, " --shrink")}`);
  if (!options.shrink) return;
  const { scenario, lines } = shrinkFailure(failure, { ...options, awaitsSuspended: options.scenario !== undefined });
  const file = `shrunk-${violation.invariant}-${failed.seed}.yaml`;
  writeOrFail(file, writeScenario(scenario));
  for (const line of lines) say(`  ${line}`);
  const words = [...moduleArguments(options), `--scenario ${file}`, ...(options.signatures === "bls" ? ["--bls"] : [])];
  say(`  replay: npm run simulate -- ${words.join(" ")}`);
}

/** DB5: prints the replay command, and keeps the run's scenario and trace. */
function keep(options: SimulateOptions, run: SweepCase & { readonly isFailed: boolean; readonly verdict: Verdict }, say: Say): void {
  const command = replayCommand(options, run);
  say(`  replay: ${command}`);
  const event = (kept: object): unknown => options.json && process.stdout.write(`${JSON.stringify(kept)}\n`);
  const files = () => simulatedFilesOf(run.scenario, { ...options, awaitsSuspended: options.scenario !== undefined });
  keepRun({ ...run, replayCommand: command, keep: options.keep === true, files }, { say, event });
}

function replayCommand(options: SimulateOptions, { seed }: SweepCase, more = ""): string {
  const combined = options.hasConsensus ? "--combined " : "--combined --no-consensus ";
  const family = options.epochs ? "--epochs " : options.attacks ? "--attacks " : options.combined ? combined : "";
  const what =
    options.scenario === undefined
      ? `${family}${options.signers ? "--signers " : ""}--seed ${seed}`
      : `--scenario ${quoted(options.scenario)}`;
  const finality = options.finality === "fast" ? ["--finality fast"] : [];
  const commit = commitOf();
  return `npm run simulate -- ${[...moduleArguments(options), ...finality, what].join(" ")}${options.signatures === "bls" ? " --bls" : ""}${more}${commit === undefined ? "" : `   # at commit ${commit}`}`;
}

function commitOf(): string | undefined {
  try {
    return execFileSync("git", ["rev-parse", "--short=12", "HEAD"], { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] }).trim();
  } catch {
    // Outside a git clone there is no commit to name.
    return undefined;
  }
}

function finish(end: {
  readonly options: SimulateOptions;
  readonly sweep: Sweep;
  readonly tally: Tally;
  readonly last: SweepCase | undefined;
  readonly say: Say;
  readonly wallMs: number;
}): void {
  const { options, sweep, last, say } = end;
  const operations = end.tally.summary();
  const results = describeTally(operations);
  const summary = { ...sweep.summary(end.wallMs), ...(results.length > 0 && { operations }) };
  const { passed, failed, simulatedSeconds, wallSeconds, eventsPerSecond, traceHash } = summary;
  const pace = `${simulatedSeconds} s simulated in ${wallSeconds} s, ${eventsPerSecond} events/s`;
  // The consensus cases that were not reached do not help the author of an application or a module.
  const unreached =
    summary.seeds > 1 && !options.combined && moduleArguments(options).length === 0 ? describeUnreached(sweep.coverage).trimEnd() : "";
  if (unreached !== "") say(unreached);
  const { verdict, seeds } = summary;
  for (const line of describeVerdict(failed.length > 0 ? withoutViolations(verdict) : verdict)) say(line);
  // Seeds have no run to blame for an operation that succeeded in none of them.
  const failures = verdict.outcome === "violated" ? Math.max(1, failed.length) : 0;
  const inconclusive = passed + failures < seeds ? ", 1 inconclusive" : "";
  say(`${passed} passed, ${failures} failed${inconclusive}; ${pace}, trace ${traceHash}`);
  for (const line of results) say(line);
  const shown = sweep.failures[0]?.case ?? last;
  if (options.reportFile !== undefined && shown !== undefined) writeReport(options, { file: options.reportFile, sweep }, shown);
  if (options.junitFile !== undefined) writeOrFail(options.junitFile, renderJunit(sweep.cases, "simulator", options));
  if (options.json) process.stdout.write(`${JSON.stringify(summary)}\n`);
}

/** Repeats the run with full recording. It is deterministic, so it is the same run. */
function writeReport(options: SimulateOptions, { file, sweep }: { readonly file: string; readonly sweep: Sweep }, shown: SweepCase): void {
  const byCluster = clustersOf(shown.scenario).map((): TraceEvent[] => []);
  const result = runScenario(shown.scenario, {
    ...options,
    awaitsSuspended: options.scenario !== undefined,
    observersOf: (cluster) => [(event) => byCluster[cluster]?.push(event)],
  });
  const [traceEvents = [], ...otherEvents] = byCluster;
  const { violations, violatingEvent, traceHash, coverage } = result;
  const verdict = sweep.verdictOf(result);
  const replay = replayCommand(options, shown);
  writeOrFail(
    file,
    renderHtmlReport({
      scenario: shown.scenario,
      facts: traceEvents,
      otherEvents,
      result: { verdict, violations, violatingEvent, traceHash, coverage, replayCommand: replay, seed: shown.seed },
    }),
  );
}

function writeOrFail(file: string, text: string): void {
  try {
    writeFileSync(file, text);
  } catch (error) {
    throw new CommandFailure("environment", `cannot write ${file}: ${messageOf(error)}`);
  }
}

export async function simulateClusters(args: readonly string[]): Promise<number> {
  try {
    return await main(args);
  } catch (error) {
    throw error instanceof ScenarioError ? new CommandFailure("usage", error.message, { cause: error }) : error;
  }
}
