/** `chaos --check`: everything that a run checks before it starts, and no more. It starts no process and writes no file. */

import process from "node:process";
import { loadStrategyFiles } from "../../chaos/byzantine/strategy_files.ts";
import { builderFileOf } from "../../chaos/scenario/builder_files.ts";
import { timingWarnings } from "../../chaos/scenario/check_timing.ts";
import { clustersOf } from "../../chaos/scenario/clusters.ts";
import { createOutput, type Output } from "../../command/output.ts";
import { checkBuilderFile } from "../../node/builder/file_thread.ts";
import type { ProcessScenario } from "../../testnet/scenarios/process_scenarios/scenario.ts";
import { readCases, scenariosIn } from "./cases.ts";
import type { ChaosRunOptions } from "./options.ts";

/** Throws CommandFailure "usage" if a scenario is invalid, or the driver cannot run it. */
export async function checkScenarios(
  options: ChaosRunOptions & { readonly processScenarios: readonly ProcessScenario[] },
  output: Output = createOutput({ json: options.json, stdout: process.stdout, stderr: process.stderr, nowMs: () => performance.now() }),
): Promise<void> {
  const { driver, isKernel = false, soak } = options;
  const where = driver === "simulated" ? "in the simulator" : `on real processes${isKernel ? " with --kernel" : ""}`;
  const cases = readCases(options, options.processScenarios);
  await loadStrategyFiles(scenariosIn(cases));
  const scenarios = cases.map((each) => {
    if (each.type === "story") return { name: each.name, warnings: [] };
    // A run finds a mistake in such a file only when its builder starts.
    const builders = clustersOf(each.scenario).flatMap((cluster) => cluster.builders ?? []);
    for (const file of builders.flatMap((builder) => builderFileOf(builder) ?? [])) checkBuilderFile(file);
    return { name: each.name, warnings: soak === undefined ? timingWarnings(each.scenario) : [] };
  });
  for (const { name, warnings } of scenarios) {
    output.say(`${name} is valid, and can run ${where}`);
    for (const warning of warnings) output.say(`  warning: ${warning}`);
  }
  output.event({ type: "checked", driver, scenarios });
}
