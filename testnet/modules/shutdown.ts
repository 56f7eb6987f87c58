/** Stops and concludes the modules' workload. One that fails does not cost a long run the reports of the others. */

import { type CommandFailure, failureOf } from "../../node/command/failure.ts";
import type { ModuleReport, ModuleRun } from "../module_testnet.ts";

type Runs = ReadonlyMap<string, ModuleRun>;

/** Calls `act` for one after the other, and returns what it has thrown. */
export async function eachModule(runs: Runs, act: (run: ModuleRun, name: string) => Promise<void>): Promise<readonly CommandFailure[]> {
  const failures: CommandFailure[] = [];
  for (const [name, run] of runs) await act(run, name).catch((error: unknown) => failures.push(failureOf(error)));
  return failures;
}

/** Adds the reports to `reports`, by their fields in the summary. */
export const concludeModules = (runs: Runs, reports: Map<string, ModuleReport>): Promise<readonly CommandFailure[]> =>
  eachModule(runs, async (run, name) => {
    const report = await run.conclude();
    if (report.summary === undefined) return;
    for (const [field, each] of Object.entries({ [report.field ?? name]: report, ...report.others })) reports.set(field, each);
  });
