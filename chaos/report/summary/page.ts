/** Renders scenario runs as one page for readers who do not know the project: the verdict, the command that repeats the run, a chart, and
 *  the effect of each fault. TN12: it is a single HTML file that loads nothing and needs no script, and all text from a run is escaped. */

import { readFileSync } from "node:fs";
import { OUTCOME_WORDS } from "../../verdict/describe.ts";
import type { Check } from "../../verdict/verdict.ts";
import { escapeMarkup } from "../escape.ts";
import { pageStyle } from "../page_files.ts";
import { cell, checksTable, effectsTable, gapsMarkup, INCONCLUSIVE_HEADLINE, OUTCOME_CLASSES, table } from "../verdict_tables.ts";
import { nameOf, namesOf } from "../words.ts";
import { renderAnomaly } from "./anomalies.ts";
import { longestStallOf } from "./effects.ts";
import { headlineOf } from "./headline.ts";
import { whatHolds } from "./invariants.ts";
import { type LaneState, seconds } from "./lanes.ts";
import { renderPicture } from "./picture.ts";
import type { RecordedViolation, RunRecord } from "./record.ts";

export function renderChaosPage(runs: readonly RunRecord[]): string {
  const failed = runs.filter(isFailed).length;
  const open = runs.filter((run) => run.verdict.outcome === "inconclusive").length;
  const [only] = runs;
  const title =
    runs.length === 1 && only !== undefined
      ? only.name
      : `${runs.length} scenarios, ${failed} failed${open > 0 ? `, ${open} inconclusive` : ""}`;
  const prefix = failed > 0 ? "FAILED: " : open > 0 ? "INCONCLUSIVE: " : "";
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${escapeMarkup(`${prefix}${title}`)}</title>
<style>
${pageStyle()}${readFileSync(new URL("page.css", import.meta.url), "utf8")}</style>
</head>
<body>
<main>
${runs.length === 1 ? "" : overview(title, runs)}
${runs.map(section).join("\n")}
</main>
</body>
</html>
`;
}

const isFailed = (run: RunRecord): boolean => run.verdict.outcome === "violated";

function overview(title: string, runs: readonly RunRecord[]): string {
  const rows = runs.map((run, index) => {
    const [first] = run.violations;
    const verdict = cell(OUTCOME_WORDS[run.verdict.outcome], OUTCOME_CLASSES[run.verdict.outcome]);
    const name = `<th scope="row"><a href="#run-${index}">${escapeMarkup(run.name)}</a></th>`;
    return `<tr>${name}${verdict}${cell(first === undefined ? run.purpose : headlineOf(first, run), "wide")}</tr>`;
  });
  return `<h1>${escapeMarkup(title)}</h1>\n${table(["Scenario", "Verdict", ""], rows)}`;
}

function section(run: RunRecord, index: number): string {
  const { name, purpose, driver, validators, endMs, looks, recoveryMs } = run;
  const last = looks.at(-1);
  const who = validators === 1 ? "1 validator (V0)" : `${validators} validators (V0 to ${nameOf(validators - 1)})`;
  const events = [`${who}, ${driver}`, seconds(endMs), `final height ${last?.finalHeight ?? 0}`];
  if (recoveryMs !== undefined) events.push(`longest recovery ${recoveryMs} ms`);
  return `<section id="run-${index}">
<h1>${escapeMarkup(name)}</h1>
<p>${escapeMarkup(purpose)}</p>
${verdict(run)}
<p class="meta">${escapeMarkup(events.join(" · "))}</p>
${renderPicture(run)}
${key()}
${run.anomalies?.map(renderAnomaly).join("\n") ?? ""}
${faultTable(run)}
${effectsTable(run.verdict.faults)}
${checksTable(run.verdict.checks, (check) => checkMarkup(check, run))}
</section>`;
}

const PASSED = {
  pass: "Passed: all checked invariants hold.",
  stall: "Passed: nothing became final without a quorum, as expected.",
  break: "Passed: too many validators are Byzantine, so agreement broke as expected, and the checkers detected it.",
} as const satisfies Record<NonNullable<RunRecord["expect"]>, string>;

function verdict(run: RunRecord): string {
  const { violations, replayCommand, guilty } = run;
  const [first] = violations;
  const replay = `<p>Replay: <code>${escapeMarkup(replayCommand)}</code></p>`;
  if (first === undefined) {
    const named = guilty === undefined ? "" : `<p>${escapeMarkup(guilty)}</p>\n`;
    const { outcome } = run.verdict;
    const headline = {
      held: PASSED[run.expect ?? "pass"],
      inconclusive: `${INCONCLUSIVE_HEADLINE}.`,
      violated: "Failed in another cluster.",
    };
    const gaps = outcome === "inconclusive" ? gapsMarkup(run.verdict) : "";
    return `<div class="verdict ${OUTCOME_CLASSES[outcome]}" role="status"><strong>${headline[outcome]}</strong>\n${named}${gaps}${replay}</div>`;
  }
  const [headline, ...others] = new Set(violations.map((violation) => headlineOf(violation, run)));
  const lines = [
    `<strong>${escapeMarkup(`Failed: ${headline}.`)}</strong>`,
    `<div>${violationMarkup(first)}</div>`,
    ...(first.event === undefined ? [] : [`<p>${escapeMarkup(`First violating event: ${first.event}.`)}</p>`]),
    ...(guilty === undefined ? [] : [`<p>${escapeMarkup(guilty)}</p>`]),
    ...(others.length === 0 ? [] : [`<p>${escapeMarkup(`Also: ${others.join("; ")}.`)}</p>`]),
  ];
  return `<div class="verdict bad" role="status">${lines.join("\n")}\n${replay}</div>`;
}

/** The first sentence states the violation. The rest is detail for debugging. */
function violationMarkup({ atMs, validators, detail }: RecordedViolation): string {
  const when = atMs === undefined ? "At the end" : `After ${seconds(atMs)}`;
  const [lead = "", ...more] = detail.split(/(?<=\.)\s/);
  const head = escapeMarkup(`${when}${validators.length === 0 ? "" : `, at ${namesOf(validators)}`}: ${lead}`);
  if (more.length === 0) return head;
  return `${head}<details class="more"><summary>Details</summary>${escapeMarkup(more.join(" "))}</details>`;
}

const KEY: readonly (readonly [LaneState | "shade", string])[] = [
  ["level", "in sync"],
  ["behind", "lagging"],
  ["still", "stalled: no new block is final anywhere"],
  ["byzantine", "Byzantine"],
  ["paused", "paused"],
  ["down", "down"],
  ["shade", "active fault; a line above a lane marks the validators that it affects"],
];

function key(): string {
  const items = KEY.map(([name, meaning]) => {
    const className = name === "shade" ? "fault" : `lane ${name}`;
    return `<li><svg viewBox="0 0 18 11" aria-hidden="true"><rect width="18" height="11" class="${className}"/></svg>${meaning}</li>`;
  });
  return `<ul class="key">${items.join("")}</ul>`;
}

const NO_RECOVERY = { never: "no new final block", covered: "overlaps another fault", active: "active until the end" } as const;

function faultTable(run: RunRecord): string {
  if (run.faults.length === 0) return "";
  const rows = run.faults.map((fault) => {
    const { recovery } = fault;
    const isBad = recovery === "never" && isFailed(run);
    return `<tr>${[
      cell(fault.text, "wide"),
      cell(`${seconds(fault.fromMs)} to ${seconds(fault.toMs)}`, "number"),
      cell(seconds(longestStallOf(fault, run.looks)), "number"),
      cell(typeof recovery === "number" ? `${recovery} ms` : NO_RECOVERY[recovery], isBad ? "bad" : "number"),
    ].join("")}</tr>`;
  });
  return `<h2>Faults</h2>\n${table(["Fault", "Measured start and end", "Longest stall", "Recovery time"], rows)}`;
}

/** A violation says when it was seen, and a held check what it means. */
function checkMarkup(check: Check, { violations }: RunRecord): string | undefined {
  const first = violations.find(({ invariant }) => invariant === check.name);
  if (check.outcome === "violated") return first && violationMarkup(first);
  return check.outcome === "held" ? escapeMarkup(whatHolds(check.name)) : undefined;
}
