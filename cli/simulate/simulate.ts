/** SIM15 `simulate`: `sealstone simulate` for seeds or one scenario, inside another program. It prints nothing, handles no signal and never
 *  ends the process. */

import { loadStrategyFiles } from "../../chaos/byzantine/strategy_files.ts";
import type { SimulatedModule } from "../../chaos/module_sim.ts";
import { loadChoice } from "../../chaos/modules/choice.ts";
import { timingWarnings } from "../../chaos/scenario/check_timing.ts";
import { findScenario } from "../../chaos/scenario/library.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import type { Verdict } from "../../chaos/verdict/verdict.ts";
import { CommandFailure, EXIT_CODES, usageFailure } from "../../command/failure.ts";
import type { Output } from "../../command/output.ts";
import { MODULES } from "../../modules/index.ts";
import { parseSimulateOptions, type SimulateOptions } from "../../simulator/options.ts";
import { ScenarioError } from "../../simulator/run.ts";
import { assert } from "../../types/assert.ts";
import { argumentsOf, requireKnownKeys, scenarioOfObject, textOf } from "../call_options.ts";
import { requireScenario } from "../chaos/scenario_files.ts";
import { ScenarioFailure, type ScenarioRun } from "../chaos/scenario_options.ts";
import type { SimulationOptions } from "./simulate_options.ts";
import { writeOrFail } from "./sweep_output.ts";
import { runSweeps } from "./sweeps.ts";

const FLAGS = {
  values: ["seed", "seeds", "application", "builder", "module", "finality", "cores", "report", "junit"],
  switches: ["bls", "shrink", "keepGoing", "allowInconclusive", "keep"],
};
const KEYS = ["scenario", ...FLAGS.values, ...FLAGS.switches, "onProgress", "signal"];

export async function simulateInProgram(given: SimulationOptions): Promise<ScenarioRun> {
  if (typeof given !== "object" || given === null) throw usageFailure('simulate takes options, as in simulate({ scenario: "halves" })');
  requireKnownKeys(given, { caller: "simulate", keys: KEYS });
  const { scenario: source, signal, onProgress } = given;
  signal?.throwIfAborted();
  const options = flagsOf(given);
  const choice = await loadChoice(MODULES, options);
  const named = source === undefined ? [] : [sourceOf(source, choice.modules)];
  const written = named.map(({ scenario }) => scenario);
  await loadStrategyFiles(written);
  for (const file of [options.reportFile, options.junitFile]) if (file !== undefined) writeOrFail(file, "");
  const lines: string[] = [];
  let verdict: Verdict | undefined;
  let keptDirectory: string | undefined;
  const output: Output = {
    say(text) {
      lines.push(text);
      onProgress?.(text);
    },
    live: () => undefined,
    event(event) {
      if (event.type === "keptRun") keptDirectory = String(event.directory);
      if (event.type === "summary") verdict = event.verdict as Verdict;
    },
  };
  for (const warning of written.flatMap(timingWarnings)) output.say(`warning: ${warning}`);
  const plan = { ...options, scenarios: named.map(({ name }) => name), written, isOfObject: named[0]?.isObject === true };
  const exitCode = await runSweeps(plan, { choice, output, signal }).catch((error: unknown) => {
    throw error instanceof ScenarioError ? new CommandFailure("usage", error.message, { cause: error }) : error;
  });
  assert(verdict !== undefined, "a sweep ends with its summary");
  const run = { verdict, text: lines.join("\n"), history: [], keptDirectory };
  if (exitCode !== EXIT_CODES.ok) throw new ScenarioFailure(run);
  return run;
}

function flagsOf(given: SimulationOptions): SimulateOptions {
  try {
    const parsed = parseSimulateOptions(argumentsOf(given, FLAGS));
    assert(parsed.type === "run", "these flags ask for a run");
    return parsed.options;
  } catch (error) {
    throw error instanceof CommandFailure ? usageFailure(error.message.replace(/\n\(--help.*/, "").replaceAll(/(?<!\S)--/g, "")) : error;
  }
}

function sourceOf(source: NonNullable<SimulationOptions["scenario"]>, modules: readonly SimulatedModule[]) {
  if (typeof source === "string" || source instanceof URL) {
    const name = textOf(source);
    return { name, scenario: requireScenario(name, findScenario(name, modules)), isObject: false };
  }
  const scenario: Scenario = scenarioOfObject(source);
  return { name: scenario.name, scenario, isObject: true };
}
