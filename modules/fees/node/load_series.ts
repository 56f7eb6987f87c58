/** FE12: reads a series of load from a CSV file. Each row is one step, and its load is the sum of its columns. */

import { messageOf, systemCodeOf, usageFailure } from "../../../command/failure.ts";
import { decodePriceFile } from "../../../node/config/price_file.ts";
import type { PricePoint } from "../../../node/config/price_table.ts";
import { tableBytesMax } from "../../../node/config/text_file.ts";
import { readWithinSync } from "../../../storage/files/read_within.ts";
import { LARGE_FILE_BYTES_MAX } from "../../../types/file_limits.ts";

export interface LoadSeries {
  readonly columns: readonly string[];
  readonly counts: readonly number[];
}

const WHAT = "the load series";
const COUNT_MAX = 1e12;
/** A Unix time in ms below this is before 1974, so the column is more likely one of counts. */
const TIME_MS_MIN = 1e11 + 1e10;

/** `wanted` are column names with commas between. By default all count but times and row numbers. Throws CommandFailure "usage". */
export function readLoadSeries(path: string, wanted?: string): LoadSeries {
  const table = decodePriceFile(bytesOf(path), path, WHAT, "count");
  const names = wanted === undefined ? table.columns : [...new Set(wanted.split(",").map((name) => name.trim()))];
  const all = names.map((name) => ({ name, points: table.series(name, { ofSizes: true, keepsZeros: true }) }));
  const used = wanted === undefined && all.length > 1 ? all.filter(({ points }) => !isNumbering(points)) : all;
  const points = used[0]?.points ?? [];
  if (names.join() === "count" && table.startMs < TIME_MS_MIN && points.some(({ atMs }, row) => atMs === points[row + 1]?.atMs))
    throw usageFailure(`${WHAT} ${path}: the first column repeats, so it holds no times; give both columns other names in a header`);
  const counts = points.map((_, row) => used.reduce((sum, each) => sum + (each.points[row]?.price ?? 0), 0));
  if (!counts.some((count) => count > 0)) throw usageFailure(`${WHAT} ${path} has no count above 0`);
  if (counts.some((count) => count > COUNT_MAX)) throw usageFailure(`${WHAT} ${path} has a row above 10^12; name the columns that count`);
  return { columns: used.map(({ name }) => name), counts };
}

const isNumbering = (points: readonly PricePoint[]): boolean =>
  points.length > 3 && points.every(({ price }, row) => price - row === points[0]?.price);

function bytesOf(path: string): Uint8Array {
  try {
    return readWithinSync(path, tableBytesMax(LARGE_FILE_BYTES_MAX));
  } catch (error) {
    throw usageFailure(`${WHAT} ${path} ${systemCodeOf(error) === "ENOENT" ? "does not exist" : `cannot be read (${messageOf(error)})`}`);
  }
}
