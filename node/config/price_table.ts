/** Prices over time from CSV text: a header, an optional column of times, and columns of prices. The reporter, the testnet and the
 *  simulator all read their files here. */

import { InputError } from "../../types/assets/units.ts";
import { decimalMarkOf, isDateOrClock, isMissing, isNumber, numberOf, timesOf } from "../../types/csv/cells.ts";
import { type Zone, zoneOf, zoneTextIn } from "../../types/csv/zones.ts";
import { meantHint } from "../../types/near.ts";
import { type CsvRow, parseCsv } from "./csv_text.ts";

export interface PricePoint {
  /** Since the earliest row of the table. */
  readonly atMs: number;
  readonly price: number;
}

export interface PriceTable {
  /** The names of the columns that hold numbers, without that of the times. */
  readonly columns: readonly string[];
  /** For a caller that names none: "price" or "close" if there is such a column, and otherwise all but volumes and ids. */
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
const PRICE_NAMES = ["price", "close", "last", "closelast", "closeprice", "closingprice", "lastprice", "adjclose"];
/** X188: words in the name of a column. */
const TIME_WORD = /\b(time|timestamp|date|datetime|epoch|unix|ts|at)\b/;
const COUNT_WORD = /\b(volume|vol|quantity|qty|size|count|trades|turnover|cap|id|seq|sequence)\b/;
/** From 2001 to 2033, in s, ms, µs or ns. */
const UNIX_TIME = /^1\d{9}(\d{3}){0,3}([.,]\d+)?$/;
/** X189: names of columns that say what a row's price is of, or in. */
const SUBJECT_NAME = /^(symbol|ticker|pair|market|instrument(id)?|asset|coin|productid|(quote)?currency|ccy|unit)$/;
const SCALE_WORD = /\b(cents?|pence|thousands?|millions?|000s)\b/;

const keyOf = (name: string): string => name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, "");
const wordsOf = (name: string): string =>
  name
    .replace(/([a-z])([A-Z])/g, "$1 $2")
    .replaceAll("_", " ")
    .toLowerCase();
const isValue = (cell: string): boolean => isNumber(cell) || isDateOrClock(cell);

/** Throws InputError with the line of the mistake. Of counts every row matters, and of their times only the order. */
export function parsePriceTable(text: string, noun: "price" | "count" = "price"): PriceTable {
  const { separator, rows: all } = parseCsv(text, { keepsErrors: noun === "count" });
  const { names, rows } = splitHeader(all, noun);
  const cellsOf = (column: number): readonly string[] => rows.map(({ cells }) => cells[column] ?? "");
  const fileMark = decimalMarkOf(rows.flatMap(({ cells }) => cells)) ?? (separator === "," ? "." : undefined);
  const timeColumns = timeColumnsOf(names, rows[0]?.cells ?? []);
  if (timeColumns.length === 0 && noun === "price") refuseUnnamedTimes(names, cellsOf);
  const stamps = rows.map(({ cells }, row) => (timeColumns.length === 0 ? `${row}` : timeColumns.map((at) => cells[at] ?? "").join(" ")));
  const timeName = noun === "count" ? "date" : (names[timeColumns[0] ?? -1] ?? "");
  const zones = zonesOf(names, rows, timeColumns);
  const times = timesOf(stamps, { mark: decimalMarkOf(stamps) ?? fileMark ?? ".", name: timeName, zones });
  const timed = rows.map((row, at) => {
    const timeMs = times[at];
    if (timeMs === undefined) throw cellError(row, stamps[at], "is no time; write Unix seconds, or as 2025-10-31T21:15:00Z");
    return { ...row, timeMs };
  });
  timed.sort((a, b) => a.timeMs - b.timeMs);
  const startMs = timed[0]?.timeMs ?? 0;
  const columns = names.filter((name, at) => name !== "" && !timeColumns.includes(at) && cellsOf(at).some(isNumber));
  if (columns.length === 0) throw new InputError(`no column holds ${noun}s`);

  function series(wanted: string, { ofSizes, keepsZeros }: SeriesOptions = { ofSizes: false }): readonly PricePoint[] {
    const [name, twin] = columns.filter((each) => keyOf(each) === keyOf(wanted));
    if (name === undefined)
      throw new InputError(`there is no column "${wanted}"${meantHint(wanted, columns)}; there are ${columns.join(", ")}`);
    if (twin !== undefined) throw new InputError(`two columns are named "${name}"; rename one`);
    const column = names.indexOf(name);
    if (noun === "price" && !ofSizes) checkOneUnit(names, rows, column);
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
  return { columns, defaultColumns: defaultColumnsOf(columns), startMs, series };
}

/** X188: one column that is named as the price; or the closes of several assets; or all that are no volumes or ids. */
function defaultColumnsOf(columns: readonly string[]): readonly string[] {
  const choices = [
    PRICE_NAMES.flatMap((key) => columns.filter((name) => keyOf(name) === key)).slice(0, 1),
    columns.filter((name) => /(?<!\badj )\bclose$/.test(wordsOf(name))),
    columns.filter((name) => !COUNT_WORD.test(wordsOf(name)) && !TIME_WORD.test(wordsOf(name))),
  ];
  return choices.find(({ length }) => length > 0) ?? columns;
}

/** X189: each row's zone, from a column of zones or from the name of the times. */
function zonesOf(names: readonly string[], rows: readonly CsvRow[], timeColumns: readonly number[]): readonly (Zone | undefined)[] {
  const column = names.findIndex((name) => /^(timezone|tz|utcoffset|zeitzone)$/.test(keyOf(name)));
  const named = timeColumns.map((at) => zoneTextIn(names[at] ?? "")).find(Boolean) ?? "";
  const texts = rows.map(({ cells }) => cells[column] || named);
  const zones = new Map([...new Set(texts)].map((text) => [text, zoneOf(text)]));
  // One zone for all rows changes no distance between them.
  const unknown = zones.size === 1 ? -1 : texts.findIndex((text) => text !== "" && zones.get(text) === undefined);
  if (unknown >= 0) throw cellError(rows[unknown] as CsvRow, texts[unknown], "names no zone, or several; write an offset such as -06:00");
  return texts.map((text) => zones.get(text));
}

/** X189: the prices of a column are of one asset, and in whole units of one currency. */
function checkOneUnit(names: readonly string[], rows: readonly CsvRow[], column: number): void {
  const name = names[column] ?? "";
  if (SCALE_WORD.test(wordsOf(name)))
    throw new InputError(`the name of column "${name}" has a unit; write the prices as the feed counts them, and remove it from the name`);
  const priced = rows.filter(({ cells }) => !isMissing(cells[column] ?? ""));
  const currencyOf = (cell: string): string =>
    (/[$€£¥]|USD|EUR/.exec(cell.normalize("NFKC"))?.[0] ?? "").replace("USD", "$").replace("EUR", "€");
  for (const [at, each] of names.entries()) {
    if (at !== column && !SUBJECT_NAME.test(keyOf(each))) continue;
    const marks = priced.map(({ cells }) =>
      at === column ? currencyOf(cells[at] ?? "") : keyOf((cells[at] ?? "").normalize("NFKC")).toUpperCase(),
    );
    const first = marks.find(Boolean);
    const other = priced[marks.findIndex((mark) => mark !== "" && mark !== first)];
    if (other !== undefined)
      throw cellError(other, other.cells[at], `in column "${each}" differs from ${first} above; keep one asset in one currency`);
  }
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
  const names =
    stackedNamesOf(all.slice(0, first)) ?? all[first - (hasUnits === true ? 2 : 1)]?.cells ?? plainNamesOf(all[first] as CsvRow, noun);
  const last = all.findLastIndex((row) => hasValue(row) && !/^(grand )?(total|sum|average|mean)\b/i.test(row.cells[0] ?? ""));
  const rows = all.slice(first, last + 1).filter(({ cells }) => cells.join() !== names.join());
  const long = rows.find(({ cells }) => cells.length > names.length);
  if (long === undefined) return { names, rows };
  const isHeaderShort = first > 1 && rows.every(({ cells }) => cells.length > names.length);
  const advice = `${isHeaderShort ? "name all columns in one row directly above the values, and " : ""}quote numbers that hold a comma`;
  throw new InputError(`line ${long.line} has ${long.cells.length} cells, and the header ${names.length}; ${advice}`);
}

/** X188: yfinance writes a row "Price" and a row "Ticker", and below them the name of the times. With several tickers, a name has both. */
function stackedNamesOf(above: readonly CsvRow[]): readonly string[] | undefined {
  const rows = above.slice(-3).map(({ cells }) => cells);
  const tickers = rows.find((cells) => cells.map(keyOf).includes("ticker")) ?? [];
  const column = tickers.map(keyOf).indexOf("ticker");
  const fields = rows.find((cells) => keyOf(cells[column] ?? "") === "price");
  const named = fields?.filter((field) => field !== "") ?? [];
  const hasSeveral = new Set(named).size < named.length;
  return fields?.map((field, at) => (at === column ? "Date" : hasSeveral ? `${tickers[at] ?? ""} ${field}`.trim() : field));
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
  if (dated.length > 0) return dated.slice(0, 1);
  const unix = names.findIndex((name, at) => TIME_WORD.test(wordsOf(name)) && UNIX_TIME.test(first[at] ?? ""));
  if (unix >= 0) return [unix];
  // Under any other name but that of an id or a volume, a first column of ten digits or more is Unix time.
  return names.length > 1 && /^1\d{9,}$/.test(first[0] ?? "") && !COUNT_WORD.test(wordsOf(names[0] ?? "")) ? [0] : [];
}

/** X188: rows without times are a second apart, which would silently be wrong if a column of another name held them. */
function refuseUnnamedTimes(names: readonly string[], cellsOf: (column: number) => readonly string[]): void {
  const name = names.find((each, at) => {
    const cells = cellsOf(at);
    if (names.length === 1 || COUNT_WORD.test(wordsOf(each)) || PRICE_NAMES.includes(keyOf(each))) return false;
    return TIME_WORD.test(wordsOf(each)) ? cells.every(isNumber) : cells.every((cell) => UNIX_TIME.test(cell));
  });
  if (name !== undefined)
    throw new InputError(`column "${name}" may hold the times; if so name it "time", and otherwise add such a column`);
}

const cellError = ({ line }: CsvRow, cell: string | undefined, what: string): InputError =>
  new InputError(`line ${line}: ${JSON.stringify(cell?.slice(0, 40))} ${what}`);
