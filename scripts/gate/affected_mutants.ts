/** The checks that run the planted bugs which a change can affect. Like the slices, they take those that name a test or a scenario. */

import { OWN_RUNTIME, scriptArgs } from "../../command/runtimes.ts";
import { filesOf, type Mutant } from "../../simulator/mutants/mutant.ts";
import type { Ranking } from "./affected.ts";
import type { Check } from "./checks.ts";

/** So many bugs take about half a minute, which is what the gate guesses for a check. */
const MUTANTS_PER_CHECK = 6;
/** The file that runs a bug's scenario. */
export const MUTANT_CASES = "simulator/mutants/cases.ts";

/** Bugs of one test share a check, because the run without a bug is then needed only once. */
export function affectedMutantChecks(mutants: readonly Mutant[], ranking: Ranking): Check[] {
  const affected = mutants.filter((mutant) => (mutant.test ?? mutant.scenario) !== undefined && Number.isFinite(ranking(pathsOf(mutant))));
  return [...Map.groupBy(affected, (mutant) => mutant.test ?? mutant.class).values()]
    .flatMap((group) => [...Map.groupBy(group, (_, index) => Math.floor(index / MUTANTS_PER_CHECK)).values()])
    .map((part) => ({
      name: `mutants ${part.map(({ name }) => name).join(", ")}`,
      group: "mutants",
      gate: "long",
      hasPeers: true,
      command: process.execPath,
      args: scriptArgs(
        OWN_RUNTIME,
        "scripts/mutants.ts",
        part.flatMap(({ name }) => ["--only", name]),
      ),
      rotatesAs: part.flatMap(pathsOf),
    }));
}

const pathsOf = (mutant: Mutant): string[] => [...filesOf(mutant), mutant.test ?? MUTANT_CASES];
