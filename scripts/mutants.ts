/** Command line of the mutation run: `npm run mutants`, see simulator/mutants/README.md. */

import process from "node:process";
import { loadModules, type SimulatedModule } from "../chaos/module_sim.ts";
import { EXIT_CODES } from "../command/failure.ts";
import { createOutput } from "../command/output.ts";
import { END_SIGNALS, INTERRUPTED_EXIT_CODE, runCommand } from "../command/run.ts";
import { MODULES } from "../modules/index.ts";
import { createMutationRun, type MutationResult } from "../simulator/mutants/mutation_run.ts";
import { type MutantOptions, mutantsUsage, parseMutantOptions } from "../simulator/mutants/options.ts";
import { describeMutant, describeResult, describeSummary, eventOf, summaryOf } from "../simulator/mutants/report.ts";
import { readMutants } from "../simulator/mutants/table.ts";
import { runBounded } from "./gate/processes.ts";

async function main(args: readonly string[]): Promise<number> {
  const all = readMutants();
  const parsed = parseMutantOptions(args, all);
  if (parsed.type !== "run") {
    const text = parsed.type === "help" ? mutantsUsage(all) : all.map(describeMutant).join("\n");
    process.stdout.write(`${text}\n`);
    return EXIT_CODES.ok;
  }
  return run(parsed.options, await loadModules(MODULES));
}

async function run({ mutants, seconds, jobs, json }: MutantOptions, modules: readonly SimulatedModule[]): Promise<number> {
  const output = createOutput({ json, stdout: process.stdout, stderr: process.stderr, nowMs: () => performance.now() });
  const mutationRun = createMutationRun(modules);
  process.on("exit", () => mutationRun.endAll());
  for (const signal of END_SIGNALS) process.on(signal, () => process.exit(INTERRUPTED_EXIT_CODE));
  const results = await runBounded<MutationResult>(
    mutants.map((mutant) => async () => {
      const result = await mutationRun.search(mutant, seconds);
      output.say(describeResult(result));
      output.event(eventOf(result));
      return result;
    }),
    jobs,
  );
  const summary = summaryOf(results);
  output.say(describeSummary(summary));
  output.event({ ...summary });
  if (summary.survived.length > 0) return EXIT_CODES.safety;
  return summary.untested === undefined ? EXIT_CODES.ok : EXIT_CODES.environment;
}

await runCommand({ name: "mutants", run: main });
