/** Reads the prices and sizes of a replayed crash from CSV files. Errors are CommandFailures that name the file. */

import { usageFailure } from "../../../../command/failure.ts";
import { readPriceFile } from "../../../../node/config/price_file.ts";
import { type PricePoint, pointAt } from "../../../../node/config/price_table.ts";
import { CRASH_CONTRACTS_MAX } from "./crash_market.ts";

/** A week. */
export const CRASH_SECONDS_MAX = 604_800;
const SIZE_NAME = /^(notional|size|value)s?\b/i;

export interface PriceChoice {
  /** Empty: the file's default columns. */
  readonly columns: readonly string[];
  /** Seconds since the first row. */
  readonly from: number;
  /** Undefined: to the end. */
  readonly seconds: number | undefined;
}

/** For each column, the price of each second. A price holds until the next one, and the first one also before its time. */
export async function readCrashPrices(path: string, { columns, from, seconds }: PriceChoice): Promise<readonly (readonly number[])[]> {
  const table = await readPriceFile(path);
  const all = (columns.length > 0 ? columns : table.defaultColumns).map((column) => table.series(column));
  if (all.length > CRASH_CONTRACTS_MAX) throw usageFailure(`choose at most ${CRASH_CONTRACTS_MAX} columns of ${path} with --column`);
  const end = Math.ceil(Math.max(...all.map((series) => (series.at(-1) as PricePoint).atMs)) / 1_000) + 1;
  if (from >= end) throw usageFailure(`the price file ${path} has ${end} seconds; --from must be less`);
  const length = Math.min(seconds ?? end, end - from);
  if (length > CRASH_SECONDS_MAX) throw usageFailure(`the price file ${path} has ${end} seconds; choose a part with --from and --seconds`);
  return all.map((series) => Array.from({ length }, (_, at) => (pointAt(series, (from + at) * 1_000) ?? (series[0] as PricePoint)).price));
}

/** The values above 0 of the column "notional", "size" or "value", or of the only column. */
export async function readCrashSizes(path: string): Promise<readonly number[]> {
  const table = await readPriceFile(path, "the file of sizes");
  const column = table.columns.length === 1 ? table.columns[0] : table.columns.find((name) => SIZE_NAME.test(name));
  if (column === undefined) throw usageFailure(`the file of sizes ${path} needs a column "notional"; it has ${table.columns.join(", ")}`);
  const sizes = table.series(column, { ofSizes: true }).map(({ price }) => price);
  if (sizes.length === 0) throw usageFailure(`the file of sizes ${path} has no size above 0`);
  return sizes;
}
