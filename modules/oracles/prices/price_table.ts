/** Prices over time from CSV text: a header, an optional column of times, and columns of prices. The reporter, the testnet and the
 *  simulator all read their files here. */

import { InputError } from "../../../types/assets/units.ts";
import { meantHint } from "../../../types/near.ts";
import { decimalMarkOf, isDateOrClock, isMissing, isNumber, numberOf, timesOf } from "./cells.ts";
import { type CsvRow, parseCsv } from "./csv.ts";

export interface PricePoint {
  /** Since the earliest row of the table. */
  readonly atMs: number;
  readonly price: number;
}

export interface PriceTable {
  /** The names of the columns that hold numbers, without that of the times. */
  readonly columns: readonly string[];
  /** For a caller that names none: "price" or "close" if there is such a column, and otherwise all. */
  readonly defaultColumns: readonly string[];
  /** The time of the earliest row. Without a column of times it is 0, and rows are a second apart. */
  readonly startMs: number;
  /** In order of time, without empty cells, and never empty. Case and punctuation of the name do not matter. Throws InputError.
   *  In a column `ofSizes` a 0 is left out, and an empty cell is a mistake; with `keepsZeros` a 0 stays. */
  series(column: string, options?: SeriesOptions): readonly PricePoint[];
}

interface SeriesOptions {
  readonly ofSizes: boolean;
  readonly keepsZeros?: boolean;
}

const TIME_NAME = /^(unix|open|trade)?(time|timestamp|date|datetime|day|seconds?|start|epoch|unix|ts|t)(s|ms|utc)?$/;
const UNIT = /^(|[([].*[)\]]|[^\p{L}\p{N}]+|m?s|UTC|USDT?|EUR)$/u;
const PRICE_NAMES = ["price", "close", "last"];

const keyOf = (name: string): string => name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, "");
const isValue = (cell: string): boolean => isNumber(cell) || isDateOrClock(cell);

/** Throws InputError with the line of the mistake. Of counts every row matters, and of their times only the order. */
export function parsePriceTable(text: string, noun: "price" | "count" = "price"): PriceTable {
  const { separator, rows: all } = parseCsv(text, { keepsErrors: noun === "count" });
  const { names, rows } = splitHeader(all, noun);
  const cellsOf = (column: number): readonly string[] => rows.map(({ cells }) => cells[column] ?? "");
  const fileMark = decimalMarkOf(rows.flatMap(({ cells }) => cells)) ?? (separator === "," ? "." : undefined);
  const timeColumns = timeColumnsOf(names, rows[0]?.cells ?? []);
  const stamps = rows.map(({ cells }, row) => (timeColumns.length === 0 ? `${row}` : timeColumns.map((at) => cells[at] ?? "").join(" ")));
  const timeName = noun === "count" ? "date" : (names[timeColumns[0] ?? -1] ?? "");
  const times = timesOf(stamps, { mark: decimalMarkOf(stamps) ?? fileMark ?? ".", name: timeName });
  const timed = rows.map((row, at) => {
    const timeMs = times[at];
    if (timeMs === undefined) throw cellError(row, stamps[at], "is no time; write Unix seconds, or as 2025-10-31T21:15:00Z");
    return { ...row, timeMs };
  });
  timed.sort((a, b) => a.timeMs - b.timeMs);
  const startMs = timed[0]?.timeMs ?? 0;
  const columns = names.filter((name, at) => name !== "" && !timeColumns.includes(at) && cellsOf(at).some(isNumber));
  if (columns.length === 0) throw new InputError(`no column holds ${noun}s`);
  const preferred = PRICE_NAMES.flatMap((key) => columns.filter((name) => keyOf(name) === key));

  function series(wanted: string, { ofSizes, keepsZeros }: SeriesOptions = { ofSizes: false }): readonly PricePoint[] {
    const [name, twin] = columns.filter((each) => keyOf(each) === keyOf(wanted));
    if (name === undefined)
      throw new InputError(`there is no column "${wanted}"${meantHint(wanted, columns)}; there are ${columns.join(", ")}`);
    if (twin !== undefined) throw new InputError(`two columns are named "${name}"; rename one`);
    const column = names.indexOf(name);
    const mark = decimalMarkOf(cellsOf(column)) ?? fileMark;
    return timed.flatMap((row) => {
      const cell = row.cells[column] ?? "";
      if (isMissing(cell) && !ofSizes) return [];
      const price = numberOf(cell, mark ?? ".");
      if (price === 0 && ofSizes) return keepsZeros === true ? [{ atMs: row.timeMs - startMs, price }] : [];
      if (price === undefined || !(price > 0 && price < Infinity))
        throw cellError(
          row,
          cell,
          `in column "${name}" is no ${ofSizes ? `${keepsZeros === true ? noun : "size"}; write 0 or remove the row` : "price above 0"}`,
        );
      if (mark === undefined && price !== numberOf(cell, ","))
        throw cellError(row, cell, "may have decimals or thousands; separate the cells by commas, and write decimals after a point");
      return [{ atMs: row.timeMs - startMs, price }];
    });
  }
  return { columns, defaultColumns: preferred.length > 0 ? preferred.slice(0, 1) : columns, startMs, series };
}

/** The last point at or before `atMs`. */
export function pointAt(series: readonly PricePoint[], atMs: number): PricePoint | undefined {
  let [low, high] = [0, series.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((series[middle] as PricePoint).atMs <= atMs) low = middle + 1;
    else high = middle;
  }
  return series[low - 1];
}

/** The header is the row before the first one that is mostly values. Titles above it, a row of units, repeated headers, and notes and totals below the
 *  last row are left out. */
function splitHeader(all: readonly CsvRow[], noun: string): { readonly names: readonly string[]; readonly rows: readonly CsvRow[] } {
  const hasValue = ({ cells }: CsvRow): boolean => cells.some(isValue);
  const first = all.findIndex(
    (row, at) => (hasValue(row) || row.cells[0]?.startsWith("#")) && all.slice(at + 1, at + 3).every((next) => !isHeaderBelow(next, row)),
  );
  if (first < 0) throw new InputError(`no row holds ${noun}s`);
  const hasUnits = first > 1 && all[first - 1]?.cells.every((cell) => UNIT.test(cell));
  const names = all[first - (hasUnits === true ? 2 : 1)]?.cells ?? plainNamesOf(all[first] as CsvRow, noun);
  const last = all.findLastIndex((row) => hasValue(row) && !/^(grand )?(total|sum|average|mean)\b/i.test(row.cells[0] ?? ""));
  const rows = all.slice(first, last + 1).filter(({ cells }) => cells.join() !== names.join());
  const long = rows.find(({ cells }) => cells.length > names.length);
  if (long === undefined) return { names, rows };
  throw new InputError(`line ${long.line} has ${long.cells.length} cells, and the header ${names.length}; quote numbers that hold a comma`);
}

/** A title may hold a date or a number, but then a header that is at least as wide follows it. */
const isHeaderBelow = ({ cells }: CsvRow, title: CsvRow): boolean =>
  cells.length > 1 && cells.length >= title.cells.length && !cells.some(isValue) && !title.cells.every(isValue);

function plainNamesOf({ cells, line }: CsvRow, noun: string): readonly string[] {
  if (cells.length <= 2) return ["time", noun].slice(-cells.length);
  throw new InputError(`line ${line} has ${cells.length} cells and no header above it; add one, such as time,${noun}`);
}

/** One column, or a date and a time of day, or none. */
function timeColumnsOf(names: readonly string[], first: readonly string[]): readonly number[] {
  const dated = first.flatMap((cell, at) => (isDateOrClock(cell) ? [at] : []));
  const [date, clock] = [false, true].map((isClock) => dated.find((at) => /^\d\d?:/.test(first[at] ?? "") === isClock));
  if (date !== undefined && clock !== undefined && !first[date]?.includes(":")) return [date, clock];
  const named = names.findIndex((name) => TIME_NAME.test(keyOf(name)));
  if (named >= 0) return [named];
  // Under any other name, a first column of ten digits or more is Unix time.
  return dated.length > 0 ? dated.slice(0, 1) : names.length > 1 && /^1\d{9,}$/.test(first[0] ?? "") ? [0] : [];
}

const cellError = ({ line }: CsvRow, cell: string | undefined, what: string): InputError =>
  new InputError(`line ${line}: ${JSON.stringify(cell?.slice(0, 40))} ${what}`);
