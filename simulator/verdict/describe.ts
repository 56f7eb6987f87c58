/** A verdict as lines for people. */

import { type Check, type Counted, type FaultEffects, gapsOf, type Verdict } from "./verdict.ts";

const LINE_LENGTH_MAX = 100;
const INDENT = " ".repeat(13);
/** A soak has hundreds of faults. The JSON lists all. */
const FAULT_LINES_MAX = 20;

/** Faults first, then the checks by outcome, then why the run is inconclusive. Every line is indented. */
export function describeVerdict(verdict: Verdict): readonly string[] {
  const { checks, faults } = verdict;
  const held = checks.filter(({ outcome }) => outcome === "held").map(({ name, count }) => `${name} ${numberText(count)}`);
  const gaps = verdict.outcome === "inconclusive" ? gapsOf(verdict) : [];
  return [
    ...labelled("faults", limited(faults.map(describeEffects))),
    ...labelled("held", wrapped(held)),
    ...labelled("unchecked", describeChecks(checks, "unchecked")),
    ...labelled("violated", describeChecks(checks, "violated")),
    ...labelled("not tested", limited(gaps)),
  ];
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
