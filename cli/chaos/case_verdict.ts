/** The verdict of one scenario, from what its driver has found, checked and counted. */

import type { TallySummary } from "../../chaos/modules/tally.ts";
import { checkOperations } from "../../chaos/verdict/operations.ts";
import { type Verdict, verdictOf, withViolations } from "../../chaos/verdict/verdict.ts";
import type { Finding } from "../../testnet/control/conclusion.ts";
import type { CheckedHistory } from "../../testnet/scenarios/recorded/clients.ts";

/** A finding, or a violated check that is no invariant of the simulator. */
export type CaseViolation = Omit<Finding, "invariant"> & { readonly invariant: string };

export interface DriverResult extends Omit<Verdict, "outcome"> {
  readonly findings: readonly CaseViolation[];
  readonly history?: CheckedHistory | undefined;
}

export interface CaseVerdict {
  readonly verdict: Verdict;
  /** The findings, and the violated checks that have none. */
  readonly violations: readonly CaseViolation[];
}

/** `applications` are the names of the user's own modules (VD3). */
export function caseVerdictOf(
  { findings, checks: given, faults }: DriverResult,
  { operations, applications }: { readonly operations: TallySummary | undefined; readonly applications: readonly string[] },
): CaseVerdict {
  const checks = withViolations([...given, ...(operations === undefined ? [] : checkOperations(operations, applications))], findings);
  const others = checks.flatMap((check) =>
    check.outcome === "violated" && !findings.some(({ invariant }) => invariant === check.name) ? check : [],
  );
  const violations = [...findings, ...others.map(({ name, kind, detail }) => ({ invariant: name, kind, validators: [], detail }))];
  return { verdict: verdictOf({ checks, faults }), violations };
}
