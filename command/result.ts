/** Prints a command's result: text for people, or JSON for programs. */

import process from "node:process";
import { escapeControls, usageFailure } from "./failure.ts";
import type { TextStream } from "./output.ts";

/** The part of a command's parsed options that selects the format. */
export interface JsonChoice {
  readonly json?: boolean | undefined;
}

export interface ResultFormat extends JsonChoice {
  /** The text for people, without a final line feed. Default: `describeValue` of the result. */
  readonly text?: string | undefined;
  /** What a pipe or a file gets without `--json` or `--text`. The default is JSON, which scripts rely on wherever a release printed it. */
  readonly pipe?: "json" | "text";
}

/** A process runs one command at a time, so its `--text` holds for all that it prints. */
let hasTextOption = false;

/** Call it with a command's options before it runs. Throws CommandFailure "usage". */
export function chooseFormat({ json, text }: JsonChoice & { readonly text?: boolean | undefined }): void {
  if (json === true && text === true) throw usageFailure("--json and --text exclude each other");
  hasTextOption = text === true;
}

/** Whether a person reads the stream: it is a terminal, or the command has `--text`. */
export const isForPeople = (stream: TextStream = process.stdout): boolean => hasTextOption || stream.isTTY === true;

/** Prints JSON with `--json`, text on a terminal or with `--text`, and otherwise what `pipe` says. Amounts in JSON are decimal strings. */
export function printResult(value: unknown, format: ResultFormat, stream: TextStream = process.stdout): void {
  const isText = format.json !== true && (isForPeople(stream) || format.pipe === "text");
  stream.write(escapeControls(`${isText ? (format.text ?? describeValue(value)) : jsonOf(value)}\n`));
}

const jsonOf = (value: unknown): string =>
  JSON.stringify(value, (_, each: unknown) => (typeof each === "bigint" ? each.toString() : each), 2);

/** Aligns rows in columns, two spaces apart. `right` lists the columns that hold numbers. */
export function formatTable(rows: readonly (readonly string[])[], { right = [] }: { readonly right?: readonly number[] } = {}): string {
  const widths: number[] = [];
  for (const row of rows) for (const [column, cell] of row.entries()) widths[column] = Math.max(widths[column] ?? 0, cell.length);
  const pad = (cell: string, column: number): string => cell[right.includes(column) ? "padStart" : "padEnd"](widths[column] ?? 0);
  return rows.map((row) => row.map(pad).join("  ").trimEnd()).join("\n");
}

/** Any result as indented lines of names and values. The names are those of the JSON. */
export const describeValue = (value: unknown): string => linesOf(JSON.parse(jsonOf(value ?? null))).join("\n");

function linesOf(value: unknown): string[] {
  const short = inlineOf(value);
  if (short !== undefined) return [short];
  if (Array.isArray(value)) return value.flatMap((item) => linesOf(item).map((line, at) => `${at === 0 ? "-" : " "} ${line}`));
  const fields = Object.entries(value as object).map(([name, each]) => ({ name: oneLine(name), each, short: inlineOf(each) }));
  const width = fields.reduce((widest, { name, short }) => (short === undefined ? widest : Math.max(widest, name.length + 1)), 0);
  return fields.flatMap(({ name, each, short }) =>
    short === undefined ? [`${name}:`, ...linesOf(each).map((line) => `  ${line}`)] : [`${`${name}:`.padEnd(width)} ${short}`],
  );
}

const INLINE_LIST_CHARACTERS_MAX = 80;

/** Undefined if the value needs lines of its own. */
function inlineOf(value: unknown): string | undefined {
  if (value === null) return "none";
  if (typeof value !== "object") return value === "" ? '""' : oneLine(String(value));
  const items: unknown[] = Object.values(value);
  if (items.length === 0) return "none";
  if (!Array.isArray(value) || !items.every((item) => typeof item === "number" || /^[\w.-]+$/.test(typeof item === "string" ? item : "")))
    return undefined;
  const list = items.join(", ");
  return list.length <= INLINE_LIST_CHARACTERS_MAX ? list : undefined;
}

/** Text with a line break is quoted, so that it cannot pass for another field. */
const oneLine = (text: string): string => (/[\n\t]/.test(text) ? JSON.stringify(text) : text);
