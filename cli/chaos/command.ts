/** `sealstone chaos`: reads all scenarios first, reports what cannot be run, runs them in order, and prints a summary. */

import { writeFileSync } from "node:fs";
import process from "node:process";
import { loadStrategyFiles } from "../../chaos/byzantine/strategy_files.ts";
import { describeTally } from "../../chaos/modules/tally.ts";
import { type JunitCase, renderJunit } from "../../chaos/report/junit.ts";
import { renderChaosPage } from "../../chaos/report/summary/page.ts";
import { timingWarnings } from "../../chaos/scenario/check_timing.ts";
import { describeTotals, describeVerdict, OUTCOME_WORDS, withoutViolations } from "../../chaos/verdict/describe.ts";
import { exitCodeOfVerdicts } from "../../chaos/verdict/verdict.ts";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import { createOutput, type Output } from "../../command/output.ts";
import type { ProcessScenario } from "../../testnet/scenarios/process_scenarios/scenario.ts";
import { type Case, readCases, scenariosIn } from "./cases.ts";
import { withKeptFiles } from "./kept_case.ts";
import type { ChaosRunOptions } from "./options.ts";
import { type CaseRun, type Endings, runCase, type ScenarioResult } from "./run_case.ts";

/** A soak run is long, so it prints progress less often. */
const SOAK_LINE_EVERY_MS = 10_000;

/** Resolves to the exit code. Throws CommandFailure "usage" before anything starts if a scenario cannot be read, or the driver cannot run
 *  it. */
export async function runChaos(
  options: ChaosRunOptions & { readonly processScenarios: readonly ProcessScenario[] },
  endings: Endings,
): Promise<number> {
  const { driver, reportFile } = options;
  const output = createOutput({
    json: options.json,
    stdout: process.stdout,
    stderr: process.stderr,
    nowMs: () => performance.now(),
    ...(options.soak === undefined ? {} : { liveLineEveryMs: SOAK_LINE_EVERY_MS }),
  });
  const cases = readCases(options, options.processScenarios);
  const warn = (text: string): void => void process.stderr.write(`${text}\n`);
  const results = (await runCases(cases, options, { output, warn, ...endings })).map(({ result }) => result);
  const verdicts = results.map(({ verdict }) => verdict);
  output.say(describeTotals(verdicts, options));
  if (reportFile !== undefined) output.say(`the page: ${reportFile}`);
  output.event({ type: "summary", ok: results.every(({ ok }) => ok), driver, scenarios: results });
  return exitCodeOfVerdicts(verdicts, options);
}

/** Runs the scenarios in order, keeps the files of those that fail, and writes the page, the history and JUnit. `runScenario` shares it. */
export async function runCases(
  cases: readonly Case[],
  options: ChaosRunOptions,
  { output, warn, ...endings }: Endings & { readonly output: Output; readonly warn: (text: string) => void },
): Promise<readonly CaseRun[]> {
  const { driver, junitFile, reportFile, historyFile } = options;
  await loadStrategyFiles(scenariosIn(cases));
  for (const file of [junitFile, reportFile, historyFile]) if (file !== undefined) write(file, "");
  const runs: CaseRun[] = [];
  const junit: JunitCase[] = [];
  for (const each of cases) {
    output.say(`${each.name}, ${driver}`);
    if (each.type === "scenario" && options.soak === undefined)
      for (const warning of timingWarnings(each.scenario)) warn(`warning: ${warning}`);
    const startedMs = performance.now();
    const ran = await withKeptFiles({ each, options, output, signal: endings.signal }, async (onEnded) => {
      const run = await runCase(each, options, { output, ...endings, onEnded });
      output.event({ type: "scenario", ...run.result });
      output.say(describeResult(run.result));
      if (historyFile !== undefined) write(historyFile, run.history ?? "");
      return run;
    });
    const { result } = ran;
    runs.push(ran);
    if (reportFile !== undefined) write(reportFile, renderChaosPage(runs.flatMap(({ records }) => records)));
    const seconds = (performance.now() - startedMs) / 1_000;
    const [first] = result.violations;
    const violation = first && { ...first, atUs: Math.round(seconds * 1e6) };
    junit.push({ name: each.name, seconds, verdict: result.verdict, violation });
  }
  if (junitFile !== undefined) write(junitFile, renderJunit(junit, `chaos.${driver}`, options));
  return runs;
}

export function describeResult({ name, verdict, recoveryMs, violations, memory = [], operations }: ScenarioResult): string {
  const recovery = recoveryMs === null ? "" : `, final again ${recoveryMs} ms after the last fault`;
  const lines = violations.map(({ invariant, kind, detail }) => `  ${kind}, invariant ${invariant}: ${detail}`);
  const uses = memory.map(({ validator, firstMib, lastMib, mostMib }) => `V${validator} ${firstMib} to ${lastMib} (most ${mostMib})`);
  const memoryLines = uses.length === 0 ? [] : [`  memory in MiB: ${uses.join(", ")}`];
  return [
    `${name} ${OUTCOME_WORDS[verdict.outcome]}${recovery}`,
    ...lines,
    ...describeVerdict(withoutViolations(verdict)),
    ...memoryLines,
    ...(operations === undefined ? [] : describeTally(operations)),
  ].join("\n");
}

function write(file: string, text: string): void {
  try {
    writeFileSync(file, text);
  } catch (cause) {
    throw new CommandFailure("environment", `cannot write ${file}: ${messageOf(cause)}`, { cause });
  }
}
