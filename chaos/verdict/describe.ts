/** A verdict as lines for people. */

import { SEEDS_PATH } from "./totals.ts";
import { type Check, type Counted, type FaultEffects, gapsOf, type InconclusiveChoice, isAccepted, type Verdict } from "./verdict.ts";

export const OUTCOME_WORDS = { held: "passed", violated: "FAILED", inconclusive: "INCONCLUSIVE" } as const;

const LINE_LENGTH_MAX = 100;
const INDENT = " ".repeat(13);
/** A soak has hundreds of faults. The JSON lists all. */
const FAULT_LINES_MAX = 20;

/** Faults first, then the checks by outcome, then why the run is inconclusive. Every line is indented. */
export function describeVerdict(verdict: Verdict): readonly string[] {
  const { checks, faults } = verdict;
  const held = checks.filter(({ outcome }) => outcome === "held").map(({ name, count }) => `${name} ${numberText(count)}`);
  const offenders = checks.flatMap((check) => (check.outcome === "held" ? (check.offenders ?? []) : []));
  const gaps = verdict.outcome === "inconclusive" ? gapsOf(verdict) : [];
  return [
    ...labelled("faults", faults[0]?.path === SEEDS_PATH ? wrapped(faults.map(describeCount)) : limited(faults.map(describeEffects))),
    ...labelled("held", wrapped(held)),
    ...labelled(
      "offenders",
      offenders.map(({ validator, view, what }) => `validator ${validator} signed in view ${view}: ${what}`),
    ),
    ...labelled("unchecked", describeChecks(checks, "unchecked")),
    ...labelled("violated", describeChecks(checks, "violated")),
    ...labelled("not tested", limited(gaps)),
  ];
}

/** For a command that prints each violation in full by itself. */
export const withoutViolations = (verdict: Verdict): Verdict => ({
  ...verdict,
  checks: verdict.checks.filter(({ outcome }) => outcome !== "violated"),
});

/** As in "3 passed, 0 failed, 1 inconclusive". Inconclusive runs count as passed where they are allowed. */
export function describeTotals(verdicts: readonly Pick<Verdict, "outcome">[], choice: InconclusiveChoice): string {
  const passed = verdicts.filter((verdict) => isAccepted(verdict, choice)).length;
  const failed = verdicts.filter(({ outcome }) => outcome === "violated").length;
  const inconclusive = verdicts.length - passed - failed;
  return `${passed} passed, ${failed} failed${inconclusive === 0 ? "" : `, ${inconclusive} inconclusive`}`;
}

export const describeCount = ({ count, unit }: Counted): string => `${unit}: ${numberText(count)}`;

export function describeEffects(effects: FaultEffects): string {
  return `${effects.fault} (${describeCount(effects)}${effects.count === 0 && effects.isOptional ? ", optional" : ""})`;
}

const describeChecks = (checks: readonly Check[], outcome: "unchecked" | "violated"): readonly string[] =>
  checks.flatMap((check) => (check.outcome === outcome ? `${check.name}: ${check.detail.split("\n")[0]}` : []));

const numberText = (count: number): string => count.toLocaleString("en-US");

const labelled = (label: string, lines: readonly string[]): readonly string[] =>
  lines.map((line, index) => `${index === 0 ? `  ${label}`.padEnd(INDENT.length) : INDENT}${line}`);

const limited = (lines: readonly string[]): readonly string[] =>
  lines.length <= FAULT_LINES_MAX ? lines : [...lines.slice(0, FAULT_LINES_MAX), `and ${lines.length - FAULT_LINES_MAX} more`];

function wrapped(items: readonly string[]): readonly string[] {
  const lines: string[] = [];
  for (const item of items) {
    const last = lines.at(-1);
    if (last !== undefined && INDENT.length + last.length + item.length + 3 <= LINE_LENGTH_MAX)
      lines[lines.length - 1] = `${last}, ${item}`;
    else lines.splice(-1, 1, ...(last === undefined ? [] : [`${last},`]), item);
  }
  return lines;
}
