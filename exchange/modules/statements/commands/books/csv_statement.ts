/** BR27 Reads a CSV statement as banks and spreadsheets save it: with lines above the header, and with balances, totals and remarks among
 *  the rows. */

import { parseCsv, SEPARATORS } from "../../../../../node/config/csv_text.ts";
import { InputError } from "../../../../../types/assets/units.ts";
import { type Columns, columnsOf, hasOnlyRoleNames, isHeader, parseColumnChoice, type Role } from "../../books/columns.ts";
import { type BookContent, counted, quoted, type ReadOptions, shortened } from "../../books/reading.ts";
import { PENDING, type Row } from "../../books/rows.ts";
import { readTable } from "../../books/table.ts";
import { isAmount, isTime, type Value } from "../../books/values.ts";

const PREAMBLE_LINES_MAX = 100;
const HEADER_CHARACTERS_MAX = 16_384;

const BALANCE_LABELS = {
  opening:
    /^((opening|beginning|starting|previous) balance|balance at start of period|saldo anterior|beginsaldo|(balance )?brought forward|anfangssaldo|anfangsbestand|alter kontostand)/i,
  closing:
    /^((closing|ending|final) balance|balance at end of period|eindsaldo|(balance )?carried forward|endsaldo|endbestand|schlusssaldo|neuer kontostand)/i,
} as const;
/** Only a date may follow a label, so that "Closing balance of loan 7" stays a payment. */
const AFTER_LABEL = /^( (as of|as at|at|on|am|vom))?[\d ./:-]*$/i;
const BOOKED_TITLE = /^(posted|booked|cleared|settled|completed|gebucht|transactions|ums(ä|ae)tze)/i;
const TOTAL = /^((grand |sub-?)?totals?|sum|summe|gesamt)( (debits?|credits?|amount))?:?$/i;

/** `savedMs` is when the file was written. Throws InputError that names the line. */
export function readCsvStatement(text: string, options: ReadOptions & { readonly savedMs: number }): BookContent {
  const choice = parseColumnChoice(options.columns);
  const { separator, above } = findHeader(text, choice);
  const body = "\n".repeat(above.length) + text.replace(new RegExp(`^(?:[^\\r\\n]*(?:\\r\\n?|\\n)){${above.length}}`), "");
  const [header, ...below] = parseCsv(body, { separator, keepsComments: true }).rows;
  const names = header?.cells ?? [];
  const columns = columnsOf(names, choice);
  const balances = { opening: [] as Value[], closing: [] as Value[] };
  const takeBalance = ({ cells, position }: Row, figures: readonly string[]): boolean =>
    (["opening", "closing"] as const).some((name) => {
      if (!cells.some((cell) => BALANCE_LABELS[name].test(cell) && AFTER_LABEL.test(cell.replace(BALANCE_LABELS[name], "")))) return false;
      const text = figures.find((cell) => isAmount(cell, options));
      if (text !== undefined) balances[name].push({ text, position });
      return true;
    });
  const remarks: Row[] = above.map((line, at) => ({ cells: cellsOf(line, separator), position: `line ${at + 1}` }));
  for (const row of remarks) if (row.cells.filter((cell) => isAmount(cell, options)).length === 1) takeBalance(row, row.cells);
  let pendingTitle = remarks.reduce<string | undefined>((title, { cells }) => pendingTitleAfter(cells, title), undefined);
  const unendedLine = /[\r\n]$/.test(text) ? undefined : below.at(-1)?.line;
  const rows = below.flatMap(({ cells, line }): Row[] => {
    const row = { cells, position: `line ${line}` };
    if (cells[0] === names[0] && cells.join() === names.join()) return [];
    if (cells.length > names.length)
      throw new InputError(
        `line ${line} has ${cells.length} cells, and the header ${names.length}; name each column, and quote cells that hold a "${separator}"`,
      );
    if (takeBalance(row, balanceCellsOf(cells, columns))) return [];
    if (!isRemark(cells, columns, options)) return [{ ...row, pendingTitle, mayBeCut: line === unendedLine }];
    pendingTitle = pendingTitleAfter(cells, pendingTitle);
    remarks.push(row);
    return [];
  });
  // A statement of several pages carries a balance from each to the next. Those say nothing about its ends.
  const [opening, closing] = [balances.opening, balances.closing].map((all) => (all.length === 1 ? all[0] : undefined));
  // A remark between two rows continues the text of the first, and says nothing about the table.
  const lineOf = (row: Row | undefined): number => Number(row?.position.slice("line ".length));
  const around = remarks
    .filter((row) => !(lineOf(row) > lineOf(rows[0]) && lineOf(row) < lineOf(rows.at(-1))))
    .map((row) => ({ ...row, cells: row.cells.map(shortened) }));
  const { book, days } = readTable(
    { names, columns, rows, remarks: around, opening, closing, isMadeForReader: hasOnlyRoleNames(names) },
    options,
  );
  return {
    ...book,
    fromMs: Math.min(days?.firstMs ?? Infinity, options.savedMs),
    cutOffMs: Math.min(days?.lastMs ?? Infinity, options.savedMs),
    notes: [...(book.notes ?? []), ...counted("Lines left out as totals or remarks", remarks.length - above.length)],
  };
}

/** BR91: a title such as "Pending transactions" holds until one such as "Posted transactions". */
function pendingTitleAfter(cells: readonly string[], title: string | undefined): string | undefined {
  const [text = "", ...others] = cells.filter(Boolean);
  if (others.length > 0 || /\d/.test(text)) return title;
  return PENDING.test(text) ? text : BOOKED_TITLE.test(text) ? undefined : title;
}

/** The header is the first line that names a time and an amount, and that decides the separator. */
function findHeader(text: string, choice: ReadonlyMap<Role, string>): { separator: (typeof SEPARATORS)[number]; above: string[] } {
  const lines = text.split(/\r\n?|\n/, PREAMBLE_LINES_MAX).map((line) => line.slice(0, HEADER_CHARACTERS_MAX));
  let widest: readonly string[] = [];
  for (const at of lines.keys()) {
    // A quoted name may hold line breaks.
    const spans = [1, 2, 3, 4].map((count) => lines.slice(at, at + count).join("\n"));
    for (const separator of SEPARATORS) {
      const names = spans.map((span) => cellsOf(span, separator)).find((cells) => cells.length > 0) ?? [];
      if (lines[at]?.trim() !== "" && isHeader(names, choice)) return { separator, above: lines.slice(0, at) };
      if (names.length > widest.length && !names.some((name) => isTime(name) || /\d[./-]\d+[./-]\d/.test(name))) widest = names;
    }
  }
  if (widest.length > 1) columnsOf(widest, choice);
  const first = lines.find((line) => line.trim() !== "");
  if (first === undefined) throw new InputError("it is empty");
  throw new InputError(`it has no header; add one, such as date,amount,reference, above ${quoted(first)}`);
}

/** None if the text is no row with this separator. */
function cellsOf(text: string, separator: (typeof SEPARATORS)[number]): readonly string[] {
  try {
    return parseCsv(text, { separator, keepsComments: true }).rows[0]?.cells ?? [];
  } catch (error) {
    if (error instanceof InputError) return [];
    throw error;
  }
}

/** Where a row that is labelled as a balance may have its figure, the best first. */
function balanceCellsOf(cells: readonly string[], columns: Columns): readonly string[] {
  const [balance = "", amount = ""] = [cells[columns.balance ?? cells.length], cells[columns.amount ?? cells.length]];
  // In other columns a figure's sign is in doubt, unless the row holds nothing but label and figure.
  return [balance, columns.direction === undefined ? amount : "", cells.length === 2 ? (cells[1] ?? "") : ""];
}

/** A row without a date that is a total, or has no amount and no date in any other cell. */
function isRemark(cells: readonly string[], columns: Columns, options: ReadOptions): boolean {
  const date = cells[columns.time ?? 0] ?? "";
  if (/^\d/.test(date) || isTime(date)) return false;
  if (TOTAL.test(cells.find(Boolean) ?? "")) return true;
  const figures = [columns.amount, columns.debit, columns.credit].map((at) => cells[at ?? cells.length] ?? "");
  return !figures.some((cell) => isAmount(cell, options)) && !(cells.length > 2 && cells.some(isTime));
}
