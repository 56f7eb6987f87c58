/** Latency of what happened lately, from a histogram that only grows. */

import { type Histogram, percentile, subtractHistograms } from "./histogram.ts";

/** The result takes the histogram as it is now, and returns the median of what came to it within the last `windowMs`; undefined for nothing. */
export function createRecentLatency(windowMs: number): (total: Histogram, nowMs: number) => number | undefined {
  const marks: { readonly atMs: number; readonly total: Histogram }[] = [];
  return (total, nowMs) => {
    marks.push({ atMs: nowMs, total });
    while ((marks[1]?.atMs ?? nowMs) < nowMs - windowMs) marks.shift();
    return percentile(subtractHistograms(total, marks[0]?.total ?? total), 0.5);
  };
}
