/** Splits CSV text into rows of cells (RFC 4180), with the separators that spreadsheets write. */

import { CsvError, parse } from "csv-parse/sync";
import { InputError } from "../../types/assets/units.ts";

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
const LENIENT = { record_delimiter: "\n", ltrim: true, rtrim: true, relax_quotes: true, relax_column_count: true } as const;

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
  const rows: CsvRow[] = [];
  let line = 1;
  function takeRow(record: string[], { lines }: { readonly lines: number }): undefined {
    const cells = record.map((cell) => textOf(cell.trim(), line));
    while (cells.at(-1) === "") cells.pop();
    const isComment = /^(#|sep=)/.test(cells[0] ?? "") && !(keepsErrors && SPREADSHEET_ERROR.test(cells[0] ?? ""));
    if (cells.length > 0 && (keepsComments || !isComment)) rows.push({ line, cells });
    line = lines + 1;
  }
  try {
    parse(text.replace(/\r\n?/g, "\n"), { ...LENIENT, delimiter: separator, on_record: takeRow });
  } catch (error) {
    throw error instanceof CsvError ? openQuoteIn(line) : error;
  }
  return { separator, rows };
}

const openQuoteIn = (line: number): InputError => new InputError(`line ${line}: a quote is not closed, or text follows it`);

function textOf(cell: string, line: number): string {
  // Banks write `="007"`, so that a spreadsheet keeps the zeros.
  if (!cell.startsWith('="')) return cell;
  if (cell.length < 3 || !cell.endsWith('"')) throw openQuoteIn(line);
  return cell.slice(2, -1).trim();
}

/** The first separator that most lines have outside quotes. The one that gives the most cells would split `1,5;2,5` at its commas. */
function separatorOf(text: string): (typeof SEPARATORS)[number] {
  const lines = text
    .split(/[\r\n]+/, SAMPLE_LINES)
    .map((line) => line.replace(/"[^"]*"/g, "x"))
    .filter((line) => line.trim() !== "" && !line.startsWith("#"));
  return SEPARATORS.find((each) => 2 * lines.filter((line) => line.includes(each)).length > lines.length) ?? ",";
}
