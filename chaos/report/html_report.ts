/** Renders one run as a single self-contained HTML file (RP1): the verdict and replay command, a timeline of all validators, and tables
 *  of invariants, validators and coverage. All text from the run is escaped. */

import type { Violation } from "../checks/checker.ts";
import { describeScenario } from "../scenario/describe.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { COVERAGE_POINTS, type CoveragePoint } from "../trace/coverage.ts";
import type { TraceEvent } from "../trace/events.ts";
import type { Verdict } from "../verdict/verdict.ts";
import { describeTraceEvent } from "./describe_event.ts";
import { escapeMarkup, scriptJson } from "./escape.ts";
import { buildJoinedTimeline, lanesOf } from "./joined_timeline.ts";
import type { LaneTotals } from "./lanes.ts";
import { hiddenKindsOf, pageData } from "./page_data.ts";
import { pageScript, pageStyle } from "./page_files.ts";
import { renderPicture } from "./picture.ts";
import { TIMELINE_LIMITS, type Timeline, type TimelineLimits } from "./timeline.ts";
import { checksTable, effectsTable, gapsMarkup, INCONCLUSIVE_HEADLINE, OUTCOME_CLASSES } from "./verdict_tables.ts";
import { describeMoment, namesOf } from "./words.ts";

export interface ReportedRun {
  readonly scenario: Scenario;
  /** In order; iterated once. */
  readonly facts: Iterable<TraceEvent>;
  /** Those of clusters 1, 2 and so on. */
  readonly otherEvents?: readonly Iterable<TraceEvent>[];
  readonly result: ReportedResult;
  /** TIMELINE_LIMITS unless given. */
  readonly limits?: TimelineLimits;
}

export interface ReportedResult {
  readonly verdict: Verdict;
  /** In the order in which they were seen. A run that was to break agreement passes with some. */
  readonly violations: readonly Violation[];
  /** The trace event that showed the first of them, where one did. */
  readonly violatingEvent?: TraceEvent | undefined;
  readonly traceHash: string;
  readonly coverage: ReadonlyMap<CoveragePoint, number>;
  readonly replayCommand: string;
  readonly seed: number;
}

/** The whole page. */
export function renderHtmlReport({ scenario, facts: events, otherEvents = [], result, limits = TIMELINE_LIMITS }: ReportedRun): string {
  const [first] = result.violations;
  const timeline = buildJoinedTimeline(scenario, [events, ...otherEvents], { violationUs: first?.atUs, limits });
  const seed = `seed ${result.seed}`;
  const title = scenario.name.includes(seed) ? scenario.name : `${scenario.name} · ${seed}`;
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'">
<title>${escapeMarkup(title)}</title>
<style>
${pageStyle()}</style>
</head>
<body>
<header>
<h1>${escapeMarkup(title)}</h1>
${banner(result, scenario)}
${meta(scenario, timeline, result)}
</header>
<main>
${renderPicture(scenario, { hiddenKinds: hiddenKindsOf(scenario), notes: timeline.samplingNotes, hasViolation: first !== undefined })}
${effectsTable(result.verdict.faults)}
${checksTable(result.verdict.checks)}
${validatorTable(scenario, timeline)}
${coverageTable(result.coverage)}
</main>
<script type="application/json" id="data">${scriptJson(pageData(scenario, timeline, result.violations))}</script>
<script>
${pageScript()}</script>
</body>
</html>
`;
}

function banner(result: ReportedResult, { expect }: Scenario): string {
  const { verdict, violations, violatingEvent, replayCommand } = result;
  const [first] = violations;
  const lines: string[] = [`<strong>${escapeMarkup(headline(verdict, first, expect))}</strong>`];
  if (verdict.outcome === "inconclusive") lines.push(gapsMarkup(verdict));
  if (first !== undefined) {
    const who = first.validators.length === 0 ? "" : `, at ${namesOf(first.validators)}`;
    lines.push(`<p>${escapeMarkup(`At ${describeMoment(first.atUs)}${who}: ${first.detail}`)}</p>`);
  }
  if (violatingEvent !== undefined) lines.push(`<p>First violating event: ${escapeMarkup(describeTraceEvent(violatingEvent))}.</p>`);
  if (violations.length > 1) {
    lines.push(
      `<p>${escapeMarkup(
        `Also seen: ${violations
          .slice(1)
          .map(({ invariant, kind }) => `${invariant} (${kind})`)
          .join(", ")}.`,
      )}</p>`,
    );
  }
  const replay = `<p class="replay">Replay: <code id="replay">${escapeMarkup(replayCommand)}</code> <button type="button" id="copy">Copy</button></p>`;
  return `<div class="banner ${OUTCOME_CLASSES[verdict.outcome]}" role="status">\n${lines.join("\n")}\n${replay}\n</div>`;
}

function headline({ outcome }: Verdict, first: Violation | undefined, expect: Scenario["expect"]): string {
  if (outcome === "inconclusive") return INCONCLUSIVE_HEADLINE;
  if (outcome === "violated") return first === undefined ? "Failed" : `Failed: ${first.kind}, invariant “${first.invariant}”`;
  if (expect === "break") return "Passed: agreement broke, as this scenario expects, and the checkers detected it";
  return expect === "stall" ? "Passed: nothing became final without a quorum, as expected" : "Passed: all checked invariants hold";
}

function meta(scenario: Scenario, { endUs, facts: events }: Timeline, { traceHash }: ReportedResult): string {
  const sizes = [scenario, ...(scenario.clusters ?? [])].map(({ weights }) => weights.length);
  const text = `${sizes.join(" + ")} validators · ${describeMoment(endUs)} simulated · ${events} events · trace ${traceHash}`;
  return `<p class="meta">${escapeMarkup(text)}</p>
<details><summary>All options of the scenario</summary><p class="note"><code>${escapeMarkup(describeScenario(scenario))}</code></p></details>`;
}

const VALIDATOR_COLUMNS = [
  "Final height",
  "Highest view",
  "Views entered",
  "Lost (TC, KC)",
  "Sent",
  "Of them lost",
  "Received",
  "Restarts",
  "Down",
  "Byzantine acts",
] as const;

function validatorTable(scenario: Scenario, { totals }: Timeline): string {
  const rows = lanesOf(scenario).map(({ name, weight, roles }, at) => {
    const lane = totals[at] as LaneTotals;
    const { finalHeight, highestView, viewsEntered, viewsLost, sent, lost, received, restarts, downUs, misbehaviours } = lane;
    const numbers = [
      finalHeight,
      highestView,
      viewsEntered,
      viewsLost,
      sent,
      lost,
      received,
      restarts,
      describeMoment(downUs),
      misbehaviours,
    ];
    const cells = numbers.map((number) => `<td class="number">${number}</td>`).join("");
    const role = escapeMarkup(roles || "honest");
    return `<tr><th scope="row">${name}</th><td class="number">${weight}</td><td>${role}</td>${cells}</tr>`;
  });
  const heads = VALIDATOR_COLUMNS.map((name) => `<th scope="col" class="number">${name}</th>`).join("");
  return `<h2>Validators</h2>
<div class="scroll"><table>
<thead><tr><th scope="col">Validator</th><th scope="col" class="number">Weight</th><th scope="col">Role</th>${heads}</tr></thead>
<tbody>
${rows.join("\n")}
</tbody></table></div>`;
}

function coverageTable(coverage: ReadonlyMap<CoveragePoint, number>): string {
  const reached = COVERAGE_POINTS.filter(({ point }) => (coverage.get(point) ?? 0) > 0).length;
  const rows = COVERAGE_POINTS.map(({ point, description }) => {
    const count = coverage.get(point) ?? 0;
    return `<tr${count === 0 ? ' class="zero"' : ""}><td class="number">${count}</td><td>${escapeMarkup(description)}</td></tr>`;
  });
  return `<h2>Coverage</h2>
<p class="note">${reached} of ${COVERAGE_POINTS.length} were reached in this run.</p>
<div class="scroll"><table>
<thead><tr><th scope="col" class="number">Times</th><th scope="col">What happened</th></tr></thead>
<tbody>
${rows.join("\n")}
</tbody></table></div>`;
}
