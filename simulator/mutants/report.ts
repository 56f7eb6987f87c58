/** The output of a mutation run: one line per planted bug, and the summary. */

import type { Mutant } from "./mutant.ts";
import { type MutationResult, replayCommand } from "./mutation_run.ts";

/** One JSON line for scripts. */
export function eventOf(result: MutationResult): { readonly type: "mutant" } & Readonly<Record<string, unknown>> {
  const { mutant, outcome, found, cases, unsound, stuckIn } = result;
  return {
    type: "mutant",
    name: mutant.name,
    rule: mutant.rule,
    class: mutant.class,
    outcome,
    seconds: rounded(result.seconds),
    cases,
    ...(found === undefined ? {} : { case: found.case.name, ...found.finding, replay: replayCommand(mutant, found.case) }),
    ...(stuckIn === undefined ? {} : { stuckIn }),
    ...(unsound.length === 0 ? {} : { unsound }),
  };
}

/** Some lines for people. */
export function describeResult(result: MutationResult): string {
  const { mutant, found, cases, unsound, stuckIn } = result;
  const head = `${result.outcome.padEnd(8)} ${mutant.rule.padEnd(3)} ${mutant.name.padEnd(42)} ${rounded(result.seconds).toFixed(1).padStart(6)} s`;
  const lines = [found === undefined ? `${head}  ${cases} cases` : `${head}  ${found.case.name}: ${found.finding.invariant}`];
  if (found === undefined) {
    lines.push(`         ${mutant.what}`);
    if (mutant.needs !== undefined) lines.push(`         It takes: ${mutant.needs}`);
  }
  if (result.outcome === "untested") lines.push(`         ${mutant.test} did not load the bug, or ended without a failed assertion.`);
  if (stuckIn !== undefined) lines.push(`         The process had to be ended: ${stuckIn} did not end.`);
  if (unsound.length > 0) lines.push(`         These cases fail without the bug too: ${unsound.join(", ")}`);
  return lines.join("\n");
}

export interface MutantSummary {
  readonly type: "summary";
  readonly mutants: number;
  readonly killed: number;
  readonly survived: readonly string[];
  /** Left out if there are none. */
  readonly untested?: readonly string[];
  /** The median over the killed mutants; null if there are none. */
  readonly medianSecondsToKill: number | null;
}

export function summaryOf(results: readonly MutationResult[]): MutantSummary {
  const killed = results.filter(({ outcome }) => outcome === "killed");
  const seconds = killed.map((result) => result.seconds).sort((left, right) => left - right);
  const middle = seconds.length >> 1;
  const upper = seconds[middle];
  const lower = seconds.length % 2 === 0 ? seconds[middle - 1] : upper;
  const untested = results.filter(({ outcome }) => outcome === "untested").map(({ mutant }) => mutant.name);
  return {
    type: "summary",
    mutants: results.length,
    killed: killed.length,
    survived: results.filter(({ outcome }) => outcome === "survived").map(({ mutant }) => mutant.name),
    ...(untested.length > 0 && { untested }),
    medianSecondsToKill: upper === undefined || lower === undefined ? null : rounded((lower + upper) / 2),
  };
}

export function describeSummary({ mutants, killed, survived, untested, medianSecondsToKill }: MutantSummary): string {
  const median = medianSecondsToKill === null ? "" : `, after ${medianSecondsToKill} s in the median`;
  const listed = (word: string, names: readonly string[] = []): string => (names.length === 0 ? "" : `; ${word}: ${names.join(", ")}`);
  return `${killed} of ${mutants} planted bugs found${median}${listed("survived", survived)}${listed("untested", untested)}`;
}

export function describeMutant({ name, rule, file, what, needs }: Mutant): string {
  return `${name} (${rule}, ${file})\n    ${what}${needs === undefined ? "" : ` Needs: ${needs}`}`;
}

const rounded = (seconds: number): number => Math.round(seconds * 100) / 100;
