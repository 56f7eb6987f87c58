/** Stops and concludes the modules' workload. One that fails does not cost a long run the reports of the others. */

import type { Check } from "../../chaos/verdict/verdict.ts";
import { failureOf } from "../../command/failure.ts";
import { RunEnded } from "../run/pauses.ts";
import { type NamedViolation, violationsOf } from "../verdict/failures.ts";
import { isUnreadable, moduleCheckOf } from "./checks.ts";
import type { ModuleReport, ModuleRun } from "./module_testnet.ts";

type Runs = ReadonlyMap<string, ModuleRun>;

export interface ModuleFindings {
  readonly checks: readonly Check[];
  /** Of workloads that have failed. */
  readonly violations: readonly NamedViolation[];
}

/** Stops one after the other, and returns how they have failed. */
export async function stopModules(runs: Runs): Promise<readonly NamedViolation[]> {
  const violations: NamedViolation[] = [];
  for (const [name, run] of runs)
    await run.stop().catch((error: unknown) => error instanceof RunEnded || violations.push(violationOf(name, error)));
  return violations;
}

/** Adds the reports to `reports`, by their fields in the summary. */
export async function concludeModules(runs: Runs, reports: Map<string, ModuleReport>): Promise<ModuleFindings> {
  const [checks, violations] = [[] as Check[], [] as NamedViolation[]];
  for (const [name, run] of runs) {
    try {
      const report = await reportOf(name, run);
      checks.push(...checksIn(report));
      if (report.summary === undefined) continue;
      for (const [field, each] of Object.entries({ [report.field ?? name]: report, ...report.others })) reports.set(field, each);
    } catch (error) {
      violations.push(violationOf(name, error));
    }
  }
  return { checks, violations };
}

/** TV4: a module that cannot read the chain has no figures, and a check that says so. */
export const reportOf = (name: string, run: ModuleRun): Promise<ModuleReport> =>
  run.conclude().catch((error: unknown) => {
    if (!isUnreadable(error)) throw error;
    const check = moduleCheckOf({ name: `${name}.workload`, count: 0, unit: "reports" }, { unread: error.message });
    return { summary: undefined, text: "", checks: [check] };
  });

export const checksIn = ({ checks = [], others = {} }: ModuleReport): readonly Check[] => [
  ...checks,
  ...Object.values(others).flatMap(checksIn),
];

function violationOf(name: string, error: unknown): NamedViolation {
  const [failure, invariant] = [failureOf(error), `${name}.workload`];
  return violationsOf(failure, invariant)[0] ?? { invariant, kind: "crash", detail: failure.message };
}
