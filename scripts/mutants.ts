/** Command line of the hunt for planted bugs: `npm run mutants`, see simulator/mutants/README.md. */

import process from "node:process";
import { EXIT_CODES } from "../node/command/failure.ts";
import { createOutput } from "../node/command/output.ts";
import { END_SIGNALS, INTERRUPTED_EXIT_CODE, runCommand } from "../node/command/run.ts";
import { createHunter, type MutationResult } from "../simulator/mutants/mutation_run.ts";
import { MUTANTS_USAGE, type MutantOptions, parseMutantOptions } from "../simulator/mutants/options.ts";
import { describeMutant, describeResult, describeSummary, eventOf, summaryOf } from "../simulator/mutants/report.ts";
import { MUTANTS } from "../simulator/mutants/table.ts";
import { runBounded } from "./gate/processes.ts";

async function main(args: readonly string[]): Promise<number> {
  const parsed = parseMutantOptions(args);
  if (parsed.type !== "run") {
    const text = parsed.type === "help" ? MUTANTS_USAGE : MUTANTS.map(describeMutant).join("\n");
    process.stdout.write(`${text}\n`);
    return EXIT_CODES.ok;
  }
  return run(parsed.options);
}

async function run({ mutants, seconds, jobs, json }: MutantOptions): Promise<number> {
  const output = createOutput({ json, stdout: process.stdout, stderr: process.stderr, nowMs: () => performance.now() });
  const hunter = createHunter();
  process.on("exit", () => hunter.endAll());
  for (const signal of END_SIGNALS) process.on(signal, () => process.exit(INTERRUPTED_EXIT_CODE));
  const results = await runBounded<MutationResult>(
    mutants.map((mutant) => async () => {
      const result = await hunter.hunt(mutant, seconds);
      output.say(describeResult(result));
      output.event(eventOf(result));
      return result;
    }),
    jobs,
  );
  const summary = summaryOf(results);
  output.say(describeSummary(summary));
  output.event({ ...summary });
  return summary.survived.length === 0 ? EXIT_CODES.ok : EXIT_CODES.safety;
}

await runCommand({ name: "mutants", run: main });
