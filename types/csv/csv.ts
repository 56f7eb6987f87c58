/** Splits CSV text into rows of cells (RFC 4180), with the separators that spreadsheets write. */

import { InputError } from "../assets/units.ts";

export interface CsvRow {
  /** Where the row begins, from 1. */
  readonly line: number;
  /** Without quotes and surrounding spaces, and without empty cells at the end. */
  readonly cells: readonly string[];
}

/** A comma is last, because it also stands inside numbers. */
export const SEPARATORS = ["\t", ";", "|", ","] as const;
const SPREADSHEET_ERROR = /^(#[A-Z/0]+[!?]|#N\/?[AV]|#{3,})$/;
const SAMPLE_LINES = 50;

export interface CsvOptions {
  /** A row that begins with a spreadsheet's error is no comment. */
  readonly keepsErrors?: boolean;
  /** No row is a comment. */
  readonly keepsComments?: boolean;
  /** Default: the one that most lines have. */
  readonly separator?: (typeof SEPARATORS)[number];
}

/** Leaves out empty rows and comments. Throws InputError for a quote that is not closed. */
export function parseCsv(
  text: string,
  { keepsErrors = false, keepsComments = false, separator = separatorOf(text) }: CsvOptions = {},
): { readonly separator: string; readonly rows: readonly CsvRow[] } {
  const cell = new RegExp(` *(?:=?"([^"]*(?:""[^"]*)*)" *|([^${separator}\\r\\n]*))([${separator}]|\\r\\n?|\\n|$)`, "y");
  const rows: CsvRow[] = [];
  let cells: string[] = [];
  for (let line = 1, first = 1, end: string | undefined; end !== ""; ) {
    const [, quoted, plain = "", after = ""] = cell.exec(text) ?? [];
    if (plain.startsWith('"')) throw new InputError(`line ${line}: a quote is not closed, or text follows it`);
    cells.push((quoted?.replaceAll('""', '"') ?? plain).trim());
    line += quoted?.match(/\r\n?|\n/g)?.length ?? 0;
    end = after;
    if (end === separator) continue;
    while (cells.at(-1) === "") cells.pop();
    const isComment = /^(#|sep=)/.test(cells[0] ?? "") && !(keepsErrors && SPREADSHEET_ERROR.test(cells[0] ?? ""));
    if (cells.length > 0 && (keepsComments || !isComment)) rows.push({ line: first, cells });
    cells = [];
    first = ++line;
  }
  return { separator, rows };
}

/** The first separator that most lines have outside quotes. */
function separatorOf(text: string): (typeof SEPARATORS)[number] {
  const lines = text
    .split(/[\r\n]+/, SAMPLE_LINES)
    .map((line) => line.replace(/"[^"]*"/g, "x"))
    .filter((line) => line.trim() !== "" && !line.startsWith("#"));
  return SEPARATORS.find((each) => 2 * lines.filter((line) => line.includes(each)).length > lines.length) ?? ",";
}
