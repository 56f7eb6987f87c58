/** The cases outside the corpus that a planted bug can name: sweeps of Twins, scripted scenarios, and one with every fault. This
 *  file loads the product. */

import { join } from "node:path";
import type { SimulatedModule } from "../../chaos/module_sim.ts";
import type { CaseName, Finding } from "../../chaos/modules/mutation_hooks.ts";
import { readScenarioFile } from "../../chaos/scenario/read_file.ts";
import { gapsOf } from "../../chaos/verdict/verdict.ts";
import { PROJECT_ROOT } from "../../command/runtimes.ts";
import { assert } from "../../types/assert.ts";
import { EPOCH_CATALOG, type PlayableScenario } from "../epochs/catalog.ts";
import { FAST_CATALOG } from "../fast_finality/catalog.ts";
import { type RunResult, runScenario } from "../run.ts";
import { createTwinsFixture } from "../twins/fixture.ts";
import { parseTwinsOptions } from "../twins/options.ts";
import { spaceOf, sweep } from "../twins/sweep.ts";

export interface NamedCase extends Omit<CaseName, "index"> {
  run(modules: readonly SimulatedModule[]): Promise<Finding | undefined>;
}

export const EVERY_FAULT_FILE = "simulator/mutants/every_fault.yaml";

/** The epoch scenarios come last, since a search that begins with them goes on with the corpus. */
export const NAMED_CASES: readonly NamedCase[] = [
  {
    name: "every_fault",
    replay: ["scripts/simulate.ts", "--scenario", EVERY_FAULT_FILE],
    run: async (modules) => gapOf(runEveryFault(modules)),
  },
  twinsCase("twins/fast", "--finality fast --picked --silent --rounds 2 --scenarios 500"),
  twinsCase("twins/fast-of-seven", "--finality fast --picked --silent --rounds 2 --scenarios 500 --validators 7 --twins 2"),
  ...FAST_CATALOG.map((scenario) => scriptedCase(scenario.name, scenario)),
  ...EPOCH_CATALOG.map((scenario) => scriptedCase(`epochs/${scenario.name}`, scenario)),
];

export function runEveryFault(modules: readonly SimulatedModule[]): RunResult {
  const read = readScenarioFile(join(PROJECT_ROOT, EVERY_FAULT_FILE));
  assert(read.ok, "the scenario with every fault is valid");
  return runScenario(read.scenario, { modules });
}

/** EF4: only a fault without effect is a finding here, and only in a run without a violation. */
function gapOf({ violation, faults }: RunResult): Finding | undefined {
  const gaps = gapsOf({ checks: [], faults });
  return violation === undefined && gaps.length > 0
    ? { invariant: "inconclusive", kind: "inconclusive", detail: gaps.join("; ") }
    : undefined;
}

function scriptedCase(name: string, scenario: PlayableScenario): NamedCase {
  return {
    name,
    replay: ["scripts/simulate.ts", "--story", scenario.name],
    run: async (modules) => (await scenario.run(modules)).violation,
  };
}

function twinsCase(name: string, commandLine: string): NamedCase {
  const args = commandLine.split(" ");
  const parsed = parseTwinsOptions(args);
  assert(parsed.type === "run" && parsed.options.type === "space", "the command line describes a sweep");
  const { shape, plan } = parsed.options;
  return {
    name,
    replay: ["scripts/twins.ts", ...args],
    run: async () => sweep({ fixture: createTwinsFixture(shape.validators), space: spaceOf(shape), plan }).failures[0],
  };
}
