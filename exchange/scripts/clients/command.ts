/** `sealstone simulate --clients`, see exchange/docs/chaos/clients.md. */

import { hash } from "node:crypto";
import { writeFileSync } from "node:fs";
import process from "node:process";
import { keepRun } from "../../../chaos/kept/kept_runs.ts";
import { type JunitCase, renderJunit } from "../../../chaos/report/junit.ts";
import { describeTotals, describeVerdict, withoutViolations } from "../../../chaos/verdict/describe.ts";
import { addUp } from "../../../chaos/verdict/totals.ts";
import { exitCodeOfVerdicts, type Verdict, verdictOf } from "../../../chaos/verdict/verdict.ts";
import { CommandFailure, EXIT_CODES, messageOf } from "../../../command/failure.ts";
import { runnable } from "../../../command/runnable.ts";
import { OWN_RUNTIME } from "../../../command/runtimes.ts";
import { CLIENT_SEED_MAX, parseSimulateOptions, SIMULATE_USAGE, type SimulateOptions } from "../../../simulator/options.ts";
import { seedAfter } from "../../../simulator/seed_ranges.ts";
import { describePlan, planOf } from "./plan.ts";
import type { RunResult } from "./run.ts";
import { installRuntime } from "./runtime/install.ts";

const PROGRESS_EVERY_SEEDS = 20;

/** Returns the exit code. Afterwards the process has no real timers. */
export async function simulateClients(args: readonly string[]): Promise<number> {
  const parsed = parseSimulateOptions(args);
  if (parsed.type === "help") {
    process.stdout.write(`${SIMULATE_USAGE}\n`);
    return EXIT_CODES.ok;
  }
  if (OWN_RUNTIME !== "node") throw new CommandFailure("environment", "--clients replaces Node's timers and loader, so run it with Node");
  const { options } = parsed;
  const { say, event } = outputOf(options);
  writeJunit(options, []);
  installRuntime();
  const { runPlan } = await import("./run.ts");
  const runs: (JunitCase & { readonly seed: number; readonly traceHash: string })[] = [];
  const startSeconds = process.uptime();
  const isLast = (seed: number): boolean =>
    options.lastsMs === undefined
      ? seed === options.last
      : seed === CLIENT_SEED_MAX || 1_000 * (process.uptime() - startSeconds) > options.lastsMs;
  for (let seed = options.first, goesOn = true; goesOn; seed = seedAfter(options.seedRanges, seed)) {
    const [plan, name] = [planOf(seed), `seed ${seed}`];
    if (options.first === options.last) say(`${name}: ${describePlan(plan)}`);
    const result = await runPlan(plan);
    const { verdict, traceHash, simulatedMs, finalHeight } = result;
    const isFailed = verdict.outcome === "violated";
    runs.push({ name, seed, traceHash, seconds: simulatedMs / 1_000, verdict, notes: [`replay: ${replayCommandOf(seed)}`] });
    event({ type: "run", name, seed, plan, traceHash, simulatedMs, finalHeight, ...verdict });
    goesOn = !isLast(seed) && (!isFailed || options.keepGoing);
    if (isFailed || (!goesOn && options.keep === true)) report(options, seed, result);
    if (goesOn && runs.length % PROGRESS_EVERY_SEEDS === 0) say(`${runs.length} runs, now at ${name}`);
  }
  const verdicts = runs.map(({ verdict }) => verdict);
  const verdict = totalOf(verdicts);
  const traceHash = hash("sha256", runs.map((run) => run.traceHash).join()).slice(0, 16);
  const simulatedSeconds = Math.round(runs.reduce((sum, { seconds }) => sum + seconds, 0));
  const wallSeconds = Math.round(process.uptime() - startSeconds);
  const failed = runs.filter((run) => run.verdict.outcome === "violated").map(({ seed }) => seed);
  for (const line of describeVerdict(withoutViolations(verdict))) say(line);
  const totals = describeTotals(verdict.outcome === "inconclusive" ? runs.map(() => verdict) : verdicts, options);
  say(`${totals}; ${simulatedSeconds} s simulated in ${wallSeconds} s, trace ${traceHash}`);
  writeJunit(options, runs);
  event({ type: "summary", seeds: runs.length, failed, simulatedSeconds, wallSeconds, traceHash, verdict });
  return exitCodeOfVerdicts([verdict], options);
}

/** VD2: runs in which no call succeeded, as when none of their front ends is installed, have tested nothing. */
function totalOf(verdicts: readonly Verdict[]): Verdict {
  const { checks, faults } = verdicts.reduce<Omit<Verdict, "outcome">>(addUp, { checks: [], faults: [] });
  const required = checks.map((each) =>
    each.name === "doneHappened" && each.outcome === "unchecked" ? { ...each, isRequired: true } : each,
  );
  return verdictOf({ checks: required, faults });
}

const replayCommandOf = (seed: number): string => `${runnable("npm run simulate --")} --clients --seed ${seed}`;

const outputOf = ({ json }: SimulateOptions) => ({
  say: (text: string): unknown => (json ? process.stderr : process.stdout).write(`${text}\n`),
  event: (event: object): unknown => json && process.stdout.write(`${JSON.stringify(event)}\n`),
});

function report(options: SimulateOptions, seed: number, { verdict, explanation, trace }: RunResult): void {
  const output = outputOf(options);
  const [isFailed, replayCommand] = [verdict.outcome === "violated", replayCommandOf(seed)];
  if (isFailed) output.say(`\nseed ${seed} failed: ${describePlan(planOf(seed))}`);
  for (const check of verdict.checks) if (check.outcome === "violated") output.say(`  ${check.kind}, ${check.name}: ${check.detail}`);
  for (const line of explanation) output.say(`    ${line}`);
  output.say(`  replay: ${replayCommand}`);
  const files = () => ({ texts: { "trace.txt": `${trace.join("\n")}\n` } });
  keepRun({ name: `seed ${seed}`, replayCommand, isFailed, verdict, keep: options.keep === true, files }, output);
}

function writeJunit(options: SimulateOptions, cases: readonly JunitCase[]): void {
  try {
    if (options.junitFile !== undefined) writeFileSync(options.junitFile, renderJunit(cases, "clients", options));
  } catch (error) {
    throw new CommandFailure("environment", `cannot write ${options.junitFile}: ${messageOf(error)}`);
  }
}
