/** A verdict's faults and checks as HTML, for the pages of `simulate` and `chaos`. All text from a run is escaped. */

import { describeCount } from "../verdict/describe.ts";
import { type Check, type FaultEffects, gapsOf, type Verdict } from "../verdict/verdict.ts";
import { escapeMarkup } from "./escape.ts";

/** The class of each outcome in page.css. */
export const OUTCOME_CLASSES = { held: "good", violated: "bad", unchecked: "open", inconclusive: "open" } as const;

export const INCONCLUSIVE_HEADLINE = "Inconclusive: nothing was violated, but the run did not test all that it was to test";

/** Why a run is inconclusive, a paragraph for each reason. */
export const gapsMarkup = (verdict: Verdict): string =>
  gapsOf(verdict)
    .map((gap) => `<p>${escapeMarkup(gap)}.</p>\n`)
    .join("");

export function effectsTable(faults: readonly FaultEffects[]): string {
  if (faults.length === 0) return "";
  const rows = faults.map((effects) => {
    const { path, fault, count, isOptional, detail } = effects;
    const note = detail === undefined ? "" : `${detail}${isOptional ? " (optional)" : ""}`;
    const counted = cell(describeCount(effects), count > 0 ? "good" : "open");
    return `<tr><th scope="row">${escapeMarkup(path)}</th>${cell(fault, "wide")}${counted}${cell(note, "wide")}</tr>`;
  });
  return `<h2>Effects</h2>\n${table(["Entry", "Fault, with its planned times", "Effects", ""], rows)}`;
}

/** `markupOf` may describe a check in place of its detail. */
export function checksTable(checks: readonly Check[], markupOf?: (check: Check) => string | undefined): string {
  const rows = checks.map((check) => {
    const words = markupOf?.(check) ?? escapeMarkup(check.outcome === "held" ? "" : check.detail);
    const cells = `${cell(check.outcome, OUTCOME_CLASSES[check.outcome])}${cell(describeCount(check))}<td class="wide">${words}</td>`;
    return `<tr><th scope="row">${escapeMarkup(check.name)}</th>${cells}</tr>`;
  });
  return `<h2>Checks</h2>\n${table(["Check", "Verdict", "Looked at", ""], rows)}`;
}

export function table(heads: readonly string[], rows: readonly string[]): string {
  const head = heads.map((text) => `<th scope="col">${text}</th>`).join("");
  return `<div class="scroll"><table>\n<thead><tr>${head}</tr></thead>\n<tbody>\n${rows.join("\n")}\n</tbody></table></div>`;
}

export const cell = (text: string, className?: string): string =>
  `<td${className === undefined ? "" : ` class="${className}"`}>${escapeMarkup(text)}</td>`;
