/** The index of one feed in one second, from its stored reports. Pure arithmetic.
 *  X49 the lower median of more than two thirds of the reporters. X87 a jump waits for confirmation. */

import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { oracles } from "../api.ts";
import { JUMP_CONFIRM_SECONDS, OUTLIER_PPM, REPORT_AGE_MS_MAX } from "../wire/feeds.ts";

export type Index = ValuesOf<typeof oracles.tables.indices.value>;
export type Report = ValuesOf<typeof oracles.tables.reports.value>;

export const NO_INDEX: Index = { status: "stale", counted: 0, price: 0, validMs: 0, median: 0, reportedMs: 0, jumpSecond: 0 };

export const secondOf = (timeMs: number): number => Math.floor(timeMs / 1_000);

export const isCounting = (report: Report, timeMs: number): boolean => report.price !== 0 && timeMs - report.timeMs <= REPORT_AGE_MS_MAX;

export const isOutlier = ({ price, median }: { readonly price: number; readonly median: number }): boolean =>
  isBeyond({ price, from: median, ppm: OUTLIER_PPM });

/** `reports` has one entry for each reporter of the feed. */
export function nextIndex(
  last: Index,
  { reports, jumpPpm, timeMs }: { readonly reports: readonly Report[]; readonly jumpPpm: number; readonly timeMs: number },
): Index {
  const isQuorum = (count: number): boolean => 3 * count > 2 * reports.length;
  const counting = reports.filter((report) => isCounting(report, timeMs)).sort((a, b) => a.price - b.price || a.timeMs - b.timeMs);
  const stale = { ...NO_INDEX, counted: counting.length, price: last.price, validMs: last.validMs };
  if (!isQuorum(counting.length)) return stale;
  const { price: median, timeMs: reportedMs } = counting[(counting.length - 1) >> 1] as Report;
  const valid: Index = { ...stale, status: "valid", price: median, validMs: timeMs, median, reportedMs };
  if (last.price === 0 || !isBeyond({ price: median, from: last.price, ppm: jumpPpm })) return valid;

  const second = secondOf(timeMs);
  const isSameJump = last.status === "jumping" && median > last.price === last.median > last.price;
  const jumpSecond = isSameJump ? last.jumpSecond : second;
  const renewed = counting.filter((report) => secondOf(report.timeMs) >= jumpSecond).length;
  const isConfirmed = second - jumpSecond >= JUMP_CONFIRM_SECONDS && isQuorum(renewed);
  return isConfirmed ? valid : { ...stale, status: "jumping", median, reportedMs, jumpSecond };
}

export function isBeyond({ price, from, ppm }: { readonly price: number; readonly from: number; readonly ppm: number }): boolean {
  return BigInt(Math.abs(price - from)) * 1_000_000n > BigInt(from) * BigInt(ppm);
}
