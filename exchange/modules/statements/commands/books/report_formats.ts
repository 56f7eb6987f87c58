/** The report for a terminal, a spreadsheet and a browser. BR29 Whatever a book holds stays text in each of them. */

import { csvTextOf, oneLine } from "../../../../../command/cells.ts";
import { escapeControls } from "../../../../../command/failure.ts";
import { formatTable } from "../../../../../command/result.ts";
import { plural, type Report, type ReportedBook, type ReportedDifference } from "./report_data.ts";

const TEXT_ROWS_MAX = 50;
const HTML_ROWS_MAX = 10_000;
const SIDES = ["chain", "outside"] as const;

const BOOK_HEADER = ["book", "entries", "from", "cut-off", "opening", "closing", "name"];
const DIFFERENCE_HEADER = ["class", "time", "amount", "reference", "where", "what"];

const bookRowOf = (side: string, { entries, from, cutOff, opening, closing, name }: ReportedBook): string[] =>
  [side, entries ?? "unknown", from ?? "-", cutOff ?? "-", opening ?? "-", closing ?? "-", name].map(String);

function differenceRowOf({ class: name, chain, outside, explanation, repair }: ReportedDifference): string[] {
  const entry = outside ?? chain;
  const where = [outside?.position, chain?.position].filter(Boolean).join("; ");
  const what = `${explanation}${repair === undefined ? "" : `; repair: ${repair}`}${entry?.text === undefined ? "" : ` (${entry.text})`}`;
  return [name, entry?.time ?? "-", entry?.amount ?? "-", entry?.reference ?? "-", where || "-", what];
}

const notesOf = ({ books }: Report): string[] =>
  SIDES.flatMap((side) => [books[side].reason ?? [], books[side].notes].flat().map((note) => `${side}: ${note}`));

const subjectOf = ({ account, asset, grace }: Report): string =>
  `${account.startsWith("bridge:") ? `The ends of ${account}` : `Account ${account}, in ${asset}`}, with a grace period of ${grace}`;

function restOf({ differences, omitted }: Report, shown: number, hint: string): string[] {
  const rest = differences.length + omitted - shown;
  return rest > 0 ? [`${plural(rest, "more difference is", "more differences are")} not shown; ${hint}.`] : [];
}

/** The report for a terminal, without a final line feed. The summary is last, where a long report leaves it in sight. */
export function reportText(report: Report): string {
  const tableOf = (rows: readonly string[][], right: number[]): string =>
    formatTable(
      rows.map((row) => row.map(oneLine)),
      { right },
    );
  const rows = report.differences.slice(0, TEXT_ROWS_MAX).map(differenceRowOf);
  return [
    [oneLine(subjectOf(report))],
    [tableOf([BOOK_HEADER, ...SIDES.map((side) => bookRowOf(side, report.books[side]))], [1, 4, 5])],
    notesOf(report).map(oneLine),
    rows.length === 0 ? [] : [tableOf([DIFFERENCE_HEADER, ...rows], [2]), ...restOf(report, rows.length, "--report FILE.csv lists more")],
    [report.summary],
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");
}

/** One row for each difference and each unknown book. The byte-order mark makes spreadsheets read it as UTF-8. */
export function reportCsv(report: Report): string {
  const fields = ["time", "amount", "reference", "counterparty", "position", "id", "text"] as const;
  const header = [
    "class",
    "becomes",
    "explanation",
    "repair",
    "asset",
    ...SIDES.flatMap((side) => fields.map((name) => `${side}_${name}`)),
  ];
  const rows = report.differences.map((each) => [
    each.class,
    each.becomes ?? "",
    ...[each.explanation, each.repair, report.asset].map((text) => csvTextOf(text)),
    ...SIDES.flatMap((side) => fields.map((name) => (name === "amount" ? (each[side]?.amount ?? "") : csvTextOf(each[side]?.[name])))),
  ]);
  const remark = (name: string, text: string): string[] => header.map((_, at) => [name, "", csvTextOf(text)][at] ?? "");
  const unknown = SIDES.map((side) => report.books[side]).filter(({ reason }) => reason !== undefined);
  const remarks = [
    ...unknown.map(({ name, reason }) => remark("unknown", `${name}: ${reason}`)),
    ...restOf(report, rows.length, "compare a shorter period").map((text) => remark("omitted", text)),
  ];
  return `\uFEFF${[header, ...rows, ...remarks].map((row) => `${row.join(",")}\r\n`).join("")}`;
}

export const reportJson = (value: unknown): string =>
  escapeControls(JSON.stringify(value, (_, each: unknown) => (typeof each === "bigint" ? each.toString() : each), 2));

const markupOf = (text: string): string => escapeControls(text).replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);

const STYLE = `:root { color-scheme: light dark; font: 15px/1.45 system-ui, sans-serif; }
body { max-width: 84rem; margin: 2rem auto; padding: 0 1rem; overflow-wrap: anywhere; }
h1 { font-size: 1.5rem; border-left: 6px solid #888; padding-left: .7rem; }
h1.reconciled { border-color: #2a9d5c; }
h1.breaks { border-color: #d64545; }
h2 { font-size: 1.1rem; margin-top: 2rem; }
div { overflow-x: auto; }
table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; }
th, td { text-align: left; vertical-align: top; padding: .35rem .7rem; border-bottom: 1px solid #8884; white-space: nowrap; }
td:last-child { white-space: normal; min-width: 16rem; }
.number { text-align: right; }
pre { white-space: pre-wrap; font-size: .8rem; }`;

function htmlTableOf(header: readonly string[], rows: readonly string[][], right: readonly number[]): string {
  const rowOf = (cells: readonly string[], tag: string): string =>
    `<tr>${cells.map((cell, at) => `<${tag}${right.includes(at) ? ' class="number"' : ""}>${markupOf(cell)}</${tag}>`).join("")}</tr>\n`;
  return `<div><table>\n<thead>${rowOf(header, "th")}</thead>\n<tbody>\n${rows.map((row) => rowOf(row, "td")).join("")}</tbody></table></div>`;
}

/** One file that runs no script and loads nothing. */
export function reportHtml(report: Report): string {
  const shown = report.differences.slice(0, HTML_ROWS_MAX);
  const paragraphs = (texts: readonly string[]): string[] => texts.map((text) => `<p>${markupOf(text)}</p>`);
  const section = (title: string, some: readonly ReportedDifference[]): string[] =>
    some.length === 0 ? [] : [`<h2>${title}</h2>`, htmlTableOf(DIFFERENCE_HEADER, some.map(differenceRowOf), [2])];
  const entries = shown.flatMap(({ chain }) => (chain?.proof === undefined ? [] : [{ position: chain.position, proof: chain.proof }]));
  const proofs = { book: report.books.chain.proof, entries };
  const hasProofs = proofs.book !== undefined || entries.length > 0;
  return [
    '<!doctype html>\n<html lang="en">\n<meta charset="utf-8">\n<meta name="viewport" content="width=device-width, initial-scale=1">',
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">`,
    `<title>Reconciliation: ${markupOf(report.summary)}</title>\n<style>\n${STYLE}\n</style>`,
    `<h1 class="${report.status}">${markupOf(report.summary)}</h1>`,
    ...paragraphs([`${subjectOf(report)}. Amounts that leave the account are negative.`]),
    "<h2>Books</h2>",
    htmlTableOf(
      BOOK_HEADER,
      SIDES.map((side) => bookRowOf(side, report.books[side])),
      [1, 4, 5],
    ),
    ...paragraphs(notesOf(report)),
    ...section(
      "Breaks",
      shown.filter((each) => each.class !== "timing"),
    ),
    ...section(
      "Differences that may be a matter of timing",
      shown.filter((each) => each.class === "timing"),
    ),
    ...paragraphs(restOf(report, shown.length, "a report in CSV or JSON lists more")),
    ...(hasProofs ? [`<details><summary>Proofs of the chain's side</summary><pre>${markupOf(reportJson(proofs))}</pre></details>`] : []),
    "</html>\n",
  ].join("\n");
}
