/** Numbers and times as spreadsheets and exchanges write them. What can be read in two ways is refused, never guessed. */

import { InputError } from "../assets/units.ts";
import { instantsOf, splitZone, UTC, type Zone } from "./zones.ts";

export type DecimalMark = "." | ",";

export const isMissing = (cell: string): boolean => /^(|-+|–|—|#?n\/?a|nan|null|none|nil|\\n)$/i.test(cell);

/** Without currency signs, and without the spaces and apostrophes that group digits. */
const bare = (cell: string): string =>
  cell
    .normalize("NFKC")
    .replace(/^(US\$|USD|EUR)|(USD|EUR)$|[$€£¥\s'’]/g, "")
    .replace("−", "-");

const NUMBERS: Readonly<Record<DecimalMark, RegExp>> = {
  ".": /^[+-]?(?:(?:\d+|[1-9]\d{0,2}(?:,\d{2,3})*,\d{3})(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i,
  ",": /^[+-]?(?:(?:\d+|[1-9]\d{0,2}(?:\.\d{3})+)(?:,\d*)?|,\d+)(?:e[+-]?\d+)?$/i,
};

/** The cell's number with all its digits, a point before the decimals, and no marks between thousands. */
export function numberTextOf(cell: string, mark: DecimalMark): string | undefined {
  const text = bare(cell);
  return NUMBERS[mark].test(text) ? text.replaceAll(mark === "." ? "," : ".", "").replace(",", ".") : undefined;
}

export function numberOf(cell: string, mark: DecimalMark): number | undefined {
  const text = numberTextOf(cell, mark);
  return text === undefined ? undefined : Number(text);
}

export const isNumber = (cell: string): boolean => numberOf(cell, ".") !== undefined || numberOf(cell, ",") !== undefined;

/** The mark with which more of the cells are numbers. Undefined if both read equally many. */
export function decimalMarkOf(cells: readonly string[]): DecimalMark | undefined {
  let lead = 0;
  for (const text of cells.map(bare)) lead += Number(NUMBERS["."].test(text)) - Number(NUMBERS[","].test(text));
  return lead === 0 ? undefined : lead > 0 ? "." : ",";
}

const CLOCK = /(?:^|[T ,]+)(\d{1,2}):(\d\d)(?::(\d\d(?:[.,]\d+)?))? ?([ap]m)? ?(?:Z|UTC|GMT)?(?:([+-])(\d\d):?(\d\d)?)?$/i;
const MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split(" ");

/** Spreadsheets count days from the end of 1899. */
export const SERIAL_DAYS = { of1970: 25_569, of2100: 73_051 } as const;

export type DateOrder = "dayFirst" | "monthFirst";

export function isDateOrClock(cell: string): boolean {
  const { local } = splitZone(cell);
  return (dateMsOf(local, "dayFirst") ?? dateMsOf(local, "monthFirst")) !== undefined;
}

/** The times of a column in ms; undefined where a cell is none. A time that names no zone is in its row's of `zones`, or else in UTC.
 *  Throws InputError if day and month can be swapped, and that would change the distances between the rows. */
export function timesOf(
  cells: readonly string[],
  { mark, name, zones }: { readonly mark: DecimalMark; readonly name: string; readonly zones: readonly (Zone | undefined)[] },
): (number | undefined)[] {
  const counts = cells.map((cell) => numberOf(cell, mark) ?? Number.NaN);
  if (counts.every((count) => count >= SERIAL_DAYS.of1970 && count < SERIAL_DAYS.of2100) && !/second|ms\b/i.test(name)) {
    if (/date|day/i.test(name))
      return counts.map((days, at) => instantsOf(Math.round((days - SERIAL_DAYS.of1970) * 86_400) * 1_000, zones[at] ?? UTC)[0]);
    throw new InputError(`"${cells[0]}" may be seconds, or days as a spreadsheet counts them; name the column "seconds" or "date"`);
  }
  const [dayFirst = [], monthFirst = []] = (["dayFirst", "monthFirst"] as const).map((order) =>
    cells.map((cell, at) => zonedMsOf(cell, order, zones[at]) ?? countedMsOf(numberOf(cell, mark), name)),
  );
  const [byDay = [], byMonth = []] = [dayFirst, monthFirst].map((times) => times.filter((ms) => ms !== undefined));
  if (byDay.length !== byMonth.length) return byDay.length > byMonth.length ? dayFirst : monthFirst;
  if (new Set(byDay.map((ms, at) => ms - (byMonth[at] ?? 0))).size <= 1) return dayFirst;
  throw new InputError(`"${cells[0]}" may have the day or the month first; write dates as 2025-10-31`);
}

/** X189. Throws InputError for a time that the zone's clocks show twice. */
function zonedMsOf(cell: string, order: DateOrder, rowZone: Zone | undefined): number | undefined {
  const { local, zone = rowZone } = splitZone(cell);
  const localMs = dateMsOf(local, order);
  if (localMs === undefined || zone === undefined || !local.includes(":")) return localMs;
  const [timeMs, again] = instantsOf(localMs, zone);
  if (again !== undefined)
    throw new InputError(`"${cell}" occurs twice in its zone, as clocks are set back; write times with their offset`);
  return timeMs;
}

/** Unix time is told from its size: seconds until the year 5138, then ms, µs and ns. */
function countedMsOf(count: number | undefined, name: string): number | undefined {
  if (count === undefined || !(count >= 0 && count < 1e20)) return undefined;
  const least = /(^|[^a-z])ms\)?$|[a-z]Ms$|milli/.test(name) ? 1 : 1_000;
  return Math.round(count * (count < 1e11 ? least : count < 1e14 ? 1 : count < 1e17 ? 1e-3 : 1e-6));
}

/** A date, a time of day, or both. Without a zone it is in UTC. */
export function dateMsOf(cell: string, order: DateOrder): number | undefined {
  const clock = CLOCK.exec(cell);
  const date = cell.slice(0, clock?.index);
  const dayMs = date === "" && clock !== null ? 0 : dayMsOf(date, order);
  if (dayMs === undefined || clock === null) return dayMs;
  const [, hours, minutes, seconds = "0", half, sign, zoneHours = 0, zoneMinutes = 0] = clock;
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (half.toLowerCase() === "pm" ? 12 : 0);
  const zone = (sign === "-" ? -1 : 1) * (60 * Number(zoneHours) + Number(zoneMinutes));
  const second = Number(seconds.replace(",", "."));
  if (hour > 24 || Number(minutes) > 59 || second >= 61) return undefined;
  return dayMs + 60_000 * (60 * hour + Number(minutes) - zone) + Math.round(1_000 * second);
}

function dayMsOf(text: string, order: DateOrder): number | undefined {
  const [, first = "", mark, second = "", third = ""] =
    /^(\d{1,4}|[a-z]{3,9})([-/. ]) ?(\d\d?|[a-z]{3,9})[-/., ] ?(\d{1,4})$/i.exec(text) ?? [];
  if (mark === undefined) return undefined;
  const isMonthFirst = /^\D/.test(first) || (order === "monthFirst" && mark !== "." && /^\d/.test(second));
  const [year, month, day] = /^\d{4}$/.test(first)
    ? [first, second, third]
    : isMonthFirst
      ? [third, first, second]
      : [third, second, first];
  const monthIndex = /^\d/.test(month) ? Number(month) - 1 : MONTHS.indexOf(month.slice(0, 3).toLowerCase());
  return year.length === 3 ? undefined : civilMsOf({ year: Number(year) + (year.length <= 2 ? 2_000 : 0), monthIndex, day: Number(day) });
}

/** Midnight UTC of a day in the Gregorian calendar; undefined if there is no such day. */
function civilMsOf({ year, monthIndex, day }: Readonly<Record<"year" | "monthIndex" | "day", number>>): number | undefined {
  const leapYearsUpTo = (last: number): number => Math.floor(last / 4) - Math.floor(last / 100) + Math.floor(last / 400);
  const lengths = [31, 28 + leapYearsUpTo(year) - leapYearsUpTo(year - 1), 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];
  if (!(year >= 0 && day >= 1 && day <= (lengths[monthIndex] ?? 0))) return undefined;
  const beforeYear = 365 * (year - 1_970) + leapYearsUpTo(year - 1) - leapYearsUpTo(1_969);
  return 86_400_000 * lengths.slice(0, monthIndex).reduce((sum, length) => sum + length, beforeYear + day - 1);
}
