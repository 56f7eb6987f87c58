/** `sealstone chaos`: reads all scenarios first, reports what cannot be run, runs them in order, and prints a summary. */

import { writeFileSync } from "node:fs";
import process from "node:process";
import { CommandFailure, EXIT_CODES, messageOf } from "../../node/command/failure.ts";
import { createOutput } from "../../node/command/output.ts";
import { describeTally } from "../../simulator/modules/tally.ts";
import { type JunitCase, renderJunit } from "../../simulator/report/junit.ts";
import { readCases } from "./cases.ts";
import type { ChaosRunOptions } from "./options.ts";
import type { ProcessScenario } from "./process_scenarios/scenario.ts";
import { renderChaosPage } from "./report/page.ts";
import type { RunRecord } from "./report/record.ts";
import { type Endings, runCase, type ScenarioResult } from "./run_case.ts";

/** A soak run is long, so it prints progress less often. */
const SOAK_LINE_EVERY_MS = 10_000;

/** Resolves to the exit code. Throws CommandFailure "usage" before anything starts if a scenario cannot be read, or the driver cannot run
 *  it. */
export async function runChaos(
  options: ChaosRunOptions & { readonly processScenarios: readonly ProcessScenario[] },
  endings: Endings,
): Promise<number> {
  const { driver, junitFile, reportFile } = options;
  const output = createOutput({
    json: options.json,
    stdout: process.stdout,
    stderr: process.stderr,
    nowMs: () => performance.now(),
    ...(options.soak === undefined ? {} : { liveLineEveryMs: SOAK_LINE_EVERY_MS }),
  });
  const cases = readCases(options, options.processScenarios);
  for (const file of [junitFile, reportFile]) if (file !== undefined) write(file, "");
  const records: RunRecord[] = [];
  const results: ScenarioResult[] = [];
  const junit: JunitCase[] = [];
  for (const each of cases) {
    output.say(`${each.name}, ${driver}`);
    const startedMs = performance.now();
    const { result, records: own } = await runCase(each, options, { output, ...endings });
    results.push(result);
    records.push(...own);
    if (reportFile !== undefined) write(reportFile, renderChaosPage(records));
    output.event({ type: "scenario", ...result });
    output.say(describe(result));
    const seconds = (performance.now() - startedMs) / 1_000;
    const [first] = result.violations;
    junit.push({ name: each.name, seconds, violation: first === undefined ? undefined : { ...first, atUs: Math.round(seconds * 1e6) } });
  }
  if (junitFile !== undefined) write(junitFile, renderJunit(junit, `chaos.${driver}`));
  const failed = results.filter(({ ok }) => !ok);
  output.say(`${results.length - failed.length} passed, ${failed.length} failed`);
  if (reportFile !== undefined) output.say(`the page: ${reportFile}`);
  output.event({ type: "summary", ok: failed.length === 0, driver, scenarios: results });
  return exitCodeOf(results);
}

function describe({ name, ok, recoveryMs, violations, memory = [], operations }: ScenarioResult): string {
  const recovery = recoveryMs === null ? "" : `, final again ${recoveryMs} ms after the last fault`;
  const lines = violations.map(({ invariant, kind, detail }) => `  ${kind}, invariant ${invariant}: ${detail}`);
  const uses = memory.map(({ validator, firstMib, lastMib, mostMib }) => `V${validator} ${firstMib} to ${lastMib} (most ${mostMib})`);
  const memoryLines = uses.length === 0 ? [] : [`  memory in MiB: ${uses.join(", ")}`];
  return [
    `${name} ${ok ? "passed" : "FAILED"}${recovery}`,
    ...lines,
    ...memoryLines,
    ...(operations === undefined ? [] : describeTally(operations)),
  ].join("\n");
}

/** The gravest finding decides. */
function exitCodeOf(results: readonly ScenarioResult[]): number {
  const kinds = new Set(results.flatMap(({ violations }) => violations.map(({ kind }) => kind)));
  const gravest = (["safety", "crash", "liveness"] as const).find((kind) => kinds.has(kind));
  return gravest === undefined ? EXIT_CODES.ok : EXIT_CODES[gravest];
}

function write(file: string, text: string): void {
  try {
    writeFileSync(file, text);
  } catch (cause) {
    throw new CommandFailure("environment", `cannot write ${file}: ${messageOf(cause)}`, { cause });
  }
}
