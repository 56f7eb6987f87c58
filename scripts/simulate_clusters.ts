/** Command line of the simulator: `sealstone simulate`, see docs/chaos/simulator.md. */

import process from "node:process";
import { loadStrategyFiles } from "../chaos/byzantine/strategy_files.ts";
import { loadModules, type SimulatedModule } from "../chaos/module_sim.ts";
import { type LoadedChoice, loadChoice } from "../chaos/modules/choice.ts";
import { timingWarnings } from "../chaos/scenario/check_timing.ts";
import { findScenario } from "../chaos/scenario/library.ts";
import type { Scenario } from "../chaos/scenario/manifest.ts";
import { describeVerdict, OUTCOME_WORDS, withoutViolations } from "../chaos/verdict/describe.ts";
import { exitCodeOfVerdicts, type Verdict, verdictOf, withViolations } from "../chaos/verdict/verdict.ts";
import { writeOrFail } from "../cli/simulate/sweep_output.ts";
import { runSweeps } from "../cli/simulate/sweeps.ts";
import { CommandFailure, EXIT_CODES } from "../command/failure.ts";
import { createOutput, type Output } from "../command/output.ts";
import { MODULES } from "../modules/index.ts";
import { EPOCH_CATALOG } from "../simulator/epochs/catalog.ts";
import { FAST_CATALOG } from "../simulator/fast_finality/catalog.ts";
import { parseSimulateOptions, SIMULATE_USAGE, type SimulateOptions } from "../simulator/options.ts";
import { ScenarioError } from "../simulator/run.ts";
import { runSearch, runStrategies } from "../simulator/speed/command.ts";

async function main(args: readonly string[]): Promise<number> {
  const parsed = parseSimulateOptions(args);
  if (parsed.type === "help") {
    process.stdout.write(`${SIMULATE_USAGE}\n`);
    return EXIT_CODES.ok;
  }
  const { profit } = parsed.options;
  if (profit !== undefined) {
    const { tradingTarget } = await import("../exchange/modules/margin/sim/profit/target.ts");
    const { crashTarget } = await import("../exchange/modules/margin/sim/harm/target.ts");
    const { lossesTarget } = await import("../exchange/modules/margin/sim/profit/losses/target.ts");
    const { boundsTarget } = await import("../exchange/modules/custody/sim/bounds/target.ts");
    const { guardsTarget } = await import("../exchange/modules/guards/sim/loss/target.ts");
    const modules = parsed.options.applicationFile === undefined ? await loadModules(MODULES) : [];
    const targetsAt = (revision: number) => [
      tradingTarget(revision),
      crashTarget(revision),
      lossesTarget(revision),
      boundsTarget(revision, modules),
      guardsTarget(revision, MODULES),
    ];
    return (await import("../simulator/profit/command.ts")).runProfit({ ...parsed.options, profit }, targetsAt);
  }
  const choice = await loadChoice(MODULES, parsed.options);
  const options = { ...parsed.options, ...choice };
  const output = createOutput({ json: options.json, stdout: process.stdout, stderr: process.stderr, nowMs: () => performance.now() });
  for (const file of [options.reportFile, options.junitFile]) if (file !== undefined) writeOrFail(file, "");
  if (options.story !== undefined) return playScriptedScenarios(options.story, options, output);
  const { costs, speed } = options;
  // Only this check needs the native verifiers.
  if (costs !== undefined) return (await import("../simulator/costs/command.ts")).runCosts({ ...options, costs });
  if (speed?.mode === "strategies") return runStrategies({ ...options, speed });
  const written = options.scenarios.map((file) => readScenarioOrFail(file, options.modules));
  await loadStrategyFiles(written);
  if (speed?.mode === "search") return runSearch({ ...options, speed }, written[0]);
  return runSweeps({ ...parsed.options, written }, { choice, output });
}

async function playScriptedScenarios(wanted: string, options: SimulateOptions & LoadedChoice, output: Output): Promise<number> {
  const catalog = [...EPOCH_CATALOG, ...FAST_CATALOG];
  const scenarios = catalog.filter(({ name }) => wanted === "all" || name === wanted);
  if (scenarios.length === 0)
    throw new CommandFailure("usage", `--story takes all or one of ${catalog.map(({ name }) => name).join(", ")}, not "${wanted}"`);
  const verdicts: Verdict[] = [];
  for (const story of scenarios) {
    const { violation, height, simulatedMs, checks, faults } = await story.run(options.modules);
    const verdict = verdictOf({ checks: withViolations(checks, violation === undefined ? [] : [violation]), faults });
    const outcome = `${OUTCOME_WORDS[verdict.outcome]}, height ${height} after ${simulatedMs} ms`;
    output.say(`${story.name}: ${story.about}`);
    output.say(`  ${violation === undefined ? outcome : `${violation.invariant}: ${violation.detail}`}`);
    for (const line of describeVerdict(withoutViolations(verdict))) output.say(line);
    verdicts.push(verdict);
  }
  return exitCodeOfVerdicts(verdicts, options);
}

function readScenarioOrFail(file: string, modules: readonly SimulatedModule[]): Scenario {
  const read = findScenario(file, modules);
  if (read.ok) {
    for (const warning of timingWarnings(read.scenario)) process.stderr.write(`warning: ${warning}\n`);
    return read.scenario;
  }
  throw new CommandFailure("usage", `${file} is no scenario:\n${read.mistakes.map((mistake) => `  ${mistake}`).join("\n")}`);
}

export async function simulateClusters(args: readonly string[]): Promise<number> {
  try {
    return await main(args);
  } catch (error) {
    throw error instanceof ScenarioError ? new CommandFailure("usage", error.message, { cause: error }) : error;
  }
}
