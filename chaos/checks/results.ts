/** VD4 Turns the checkers of a run into its checks: those that apply, each with the count of what it looked at. */

import type { Scenario } from "../scenario/manifest.ts";
import { type Check, checkOf, withViolations } from "../verdict/verdict.ts";
import type { AttributionChecker } from "./attribution.ts";
import { type Checker, INVARIANTS, type Invariant, type Violation } from "./checker.ts";
import { decisiveOf, isNeverExpected, NEVER_EVEN_IN_A_BREAK } from "./expectation.ts";
import { SCOPES, type SubjectCounter } from "./subjects.ts";

export interface CheckedRun {
  readonly scenario: Scenario;
  readonly checkers: readonly Checker[];
  /** Invariants that the driver checks itself. */
  readonly polled?: readonly Invariant[];
  readonly counter: Pick<SubjectCounter, "countOf">;
  readonly violations: readonly Violation[];
  /** Why the checkers' final checks did not run. Undefined if they ran. */
  readonly cutShort: string | undefined;
}

export function checksOf(run: CheckedRun): readonly Check[] {
  const { scenario, violations } = run;
  const checks = (scenario.expect === "break" ? NEVER_EVEN_IN_A_BREAK : INVARIANTS).flatMap((invariant) => checkFor(invariant, run) ?? []);
  if (scenario.expect !== "break") return withViolations(checks, violations);
  const unexpected = violations.filter(isNeverExpected);
  const conflicts = violations.filter(({ isConflict }) => isConflict === true);
  const violation = decisiveOf(conflicts, { expect: "break", atUs: 0 });
  const broken = checkOf({ name: "expectedBreak", count: conflicts.length, unit: "conflicts", violation });
  const offenders = leavesOf(run.checkers).flatMap((checker) => (checker as Partial<AttributionChecker>).offences ?? []);
  return withViolations([broken.outcome === "held" ? { ...broken, offenders } : broken, ...checks], unexpected);
}

/** Undefined if the invariant does not apply. */
function checkFor(name: Invariant, { scenario, checkers, counter, cutShort, polled = [] }: CheckedRun): Check | undefined {
  const { subject, unit = subject ?? "", applies, isRequired } = SCOPES[name];
  const own = leavesOf(checkers).filter(({ invariant }) => invariant === name);
  const observed = own.flatMap((checker) => checker.observed?.() ?? []);
  const isChecked = polled.includes(name) || (subject === undefined ? observed : own).length > 0;
  if (!isChecked || applies?.(scenario) === false) return undefined;
  const count = observed.reduce((sum, each) => sum + each.count, subject === undefined ? 0 : counter.countOf(subject));
  if (cutShort !== undefined && own.some(({ finish }) => finish !== undefined)) return checkOf({ name, count, unit, incomplete: cutShort });
  const gap = observed.find(({ incomplete }) => incomplete !== undefined);
  return checkOf({ name, count, unit, incomplete: gap?.incomplete, isRequired: gap?.isRequired ?? isRequired?.(scenario) });
}

const leavesOf = (checkers: readonly Checker[]): readonly Checker[] =>
  checkers.flatMap((checker) => (checker.parts === undefined ? [checker] : leavesOf(checker.parts())));
