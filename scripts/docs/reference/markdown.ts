/** What the generated pages share: their heading, tables, and prose that ends at 100 columns. */

import { CommandFailure } from "../../../command/failure.ts";

const COLUMNS = 100;

/** `source` says where a reader can change the page. */
export function pageOf(title: string, source: string, parts: readonly string[]): string {
  const note = `<!-- Generated from ${source}.\n     Do not edit: run \`npm run docs -- generate\`. -->`;
  return `${[`# ${title}`, note, ...parts.filter((part) => part !== "")].join("\n\n")}\n`;
}

/** A line never breaks inside a code span or a link. */
export function prose(text: string): string {
  const lines: string[] = [];
  for (const word of text.match(/(?:`[^`]*`|\[[^\]]*\]\(|\S)+/g) ?? []) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + word.length < COLUMNS) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines.join("\n");
}

/** Leaves out columns without content, and is empty if there are no rows. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return "";
  const used = (cells: readonly string[]) => cells.filter((_, column) => rows.some((row) => row[column] !== ""));
  const lineOf = (cells: readonly string[]) =>
    `| ${cells.map((cell) => cell.replaceAll("|", "\\|").replace(/\s*\n\s*/g, " ")).join(" | ")} |`;
  return [lineOf(used(head)), `|${"---|".repeat(used(head).length)}`, ...rows.map((row) => lineOf(used(row)))].join("\n");
}

export type Row = readonly string[];

/** The rows that a page prints once, sorted: for each first cell its most frequent row, if that occurs `countMin` times or more. */
export function sharedRowsOf(rows: readonly Row[], countMin: number): Row[] {
  const frequent = [...Map.groupBy(rows, (row) => row.join("|")).values()].filter((same) => same.length >= countMin);
  // The later entry of a map wins.
  const byName = new Map(frequent.sort((a, b) => a.length - b.length).map(([row = []]) => [row[0] ?? "", row]));
  return [...byName].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, row]) => row);
}

/** A table of the rows that are not shared, and a line that names the others and links to the section that explains them. */
export function tableWithShared(
  head: Row,
  rows: readonly Row[],
  shared: { readonly link: string; readonly rows: readonly Row[] },
): string[] {
  const isShared = (row: Row): boolean => shared.rows.some((each) => each.join("|") === row.join("|"));
  const names = rows.filter(isShared).map(([name = ""]) => name.replace(/ <[^`]*/, ""));
  const own = rows.filter((row) => !isShared(row));
  return [table(head, own), names.length === 0 ? "" : prose(`${shared.link}: ${names.join(", ")}.`)];
}

export const code = (text: string): string => `\`${text}\``;

export const fenced = (text: string): string => `\`\`\`text\n${text}\n\`\`\``;

/** Turns a description from the code into a sentence in which nothing reads as HTML or emphasis. Code spans stay. */
export function sentence(text: string): string {
  const escaped = text.trim().replace(/`[^`]*`|[<*]/g, (part) => (part.length === 1 ? `\\${part}` : part));
  const capitalized = escaped.replace(/^(?!null|ms )[a-z](?=[a-z-]*(?:[ ,;:]|$))/, (first) => first.toUpperCase());
  return /^$|[.?!:]$/.test(capitalized) ? capitalized : `${capitalized}.`;
}

/** Throws unless every name has a description, and lists all that lack one. */
export function requireDescriptions(what: string, described: readonly (readonly [name: string, text: string | undefined])[]): void {
  const missing = described.filter(([, text]) => (text ?? "").trim() === "").map(([name]) => name);
  if (missing.length > 0) throw new CommandFailure("usage", `these ${what} have no description in the code: ${missing.join(", ")}`);
}
