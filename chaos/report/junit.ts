/** Results as JUnit XML, which CI systems show: one test case for each seed or scenario, with its verdict as its output. */

import type { Violation } from "../checks/checker.ts";
import { describeCount, describeEffects } from "../verdict/describe.ts";
import { gapsOf, type InconclusiveChoice, type Verdict } from "../verdict/verdict.ts";
import { escapeMarkup } from "./escape.ts";
import { describeMoment, namesOf } from "./words.ts";

export interface JunitCase {
  /** "seed 7", or the file's name. */
  readonly name: string;
  /** How long it took, or simulated time; shown only. */
  readonly seconds: number;
  readonly verdict: Verdict;
  /** The violation that failed the run, where its time and validators are known. */
  readonly violation?: (Omit<Violation, "invariant"> & { readonly invariant: string }) | undefined;
  /** More lines for people, such as the replay command. */
  readonly notes?: readonly string[];
}

/** VD2: an inconclusive run is an error, or is skipped where that is allowed. */
export function renderJunit(cases: readonly JunitCase[], suite = "simulator", { allowsInconclusive }: InconclusiveChoice = {}): string {
  const countOf = (outcome: Verdict["outcome"]): number => cases.filter(({ verdict }) => verdict.outcome === outcome).length;
  const tag = allowsInconclusive === true ? "skipped" : "error";
  const [errors, skipped] = tag === "error" ? [countOf("inconclusive"), 0] : [0, countOf("inconclusive")];
  const seconds = cases.reduce((sum, each) => sum + each.seconds, 0);
  const counts = `tests="${cases.length}" failures="${countOf("violated")}" errors="${errors}" skipped="${skipped}"`;
  const head = `name="${escapeMarkup(suite)}" ${counts} time="${seconds.toFixed(3)}"`;
  const body = cases.map((each) => renderCase(each, { suite, tag })).join("");
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites>\n  <testsuite ${head}>\n${body}  </testsuite>\n</testsuites>\n`;
}

function renderCase(each: JunitCase, { suite, tag }: { readonly suite: string; readonly tag: string }): string {
  const { name, seconds, verdict } = each;
  const open = `<testcase classname="${escapeMarkup(suite)}" name="${escapeMarkup(name)}" time="${seconds.toFixed(3)}">`;
  const lines = [
    ...verdict.faults.map((effects) => `${effects.path}: ${describeEffects(effects)}`),
    ...verdict.checks.map((check) => `${check.name}: ${check.outcome} (${describeCount(check)})`),
  ];
  const gaps = escapeMarkup(`inconclusive: ${gapsOf(verdict).join("; ")}`);
  const children = [
    ...(verdict.outcome === "inconclusive" ? [`<${tag} message="${gaps}"/>`] : renderFailure(each)),
    `<system-out>${escapeMarkup(lines.join("\n"))}</system-out>`,
  ];
  return `    ${open}\n${children.map((child) => `      ${child}\n`).join("")}    </testcase>\n`;
}

/** Empty if nothing is violated. */
function renderFailure({ verdict, violation, notes = [] }: JunitCase): readonly string[] {
  const check = verdict.checks.find((each) => each.outcome === "violated");
  const shown = violation ?? (check && { ...check, invariant: check.name });
  if (shown === undefined) return [];
  const { invariant, kind, detail } = shown;
  const where = violation === undefined ? [] : [`At ${describeMoment(violation.atUs)}, shown by ${namesOf(violation.validators)}.`];
  const text = escapeMarkup([detail, ...where, ...notes].join("\n"));
  return [`<failure type="${escapeMarkup(kind)}" message="${escapeMarkup(`${invariant}: ${detail}`)}">${text}</failure>`];
}
