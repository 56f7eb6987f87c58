/** Merges the latency histograms of several validators. A validator's counts restart from zero when it restarts, and the accumulator
 *  keeps the earlier ones. */

/** `counts[i]` values lie in (boundsMs[i-1], boundsMs[i]]; a last extra count holds what is above all bounds. */
export interface Histogram {
  readonly boundsMs: readonly number[];
  readonly counts: readonly number[];
}

export const EMPTY_HISTOGRAM: Histogram = { boundsMs: [], counts: [] };

export function countOf(histogram: Histogram): number {
  return histogram.counts.reduce((sum, count) => sum + count, 0);
}

/** Adds two histograms with the same bounds. An empty one matches any bounds. If the bounds differ, the first is returned. */
export function addHistograms(left: Histogram, right: Histogram): Histogram {
  if (left.boundsMs.length === 0) return right;
  if (!haveSameBounds(left, right)) return left;
  return { boundsMs: left.boundsMs, counts: padded(left, right).map((count, index) => count + (right.counts[index] ?? 0)) };
}

/** The counts added since `earlier`, or all of `later` if it was reset in between. */
export function subtractHistograms(later: Histogram, earlier: Histogram): Histogram {
  if (!haveSameBounds(later, earlier)) return later;
  const counts = padded(later, earlier).map((count, index) => count - (earlier.counts[index] ?? 0));
  return counts.some((count) => count < 0) ? later : { boundsMs: later.boundsMs, counts };
}

/** The given quantile in ms, interpolated within its bucket, or undefined if there are no values. Values above the last bound count as
 *  that bound. */
export function percentile(histogram: Histogram, fraction: number): number | undefined {
  const total = countOf(histogram);
  if (total === 0) return undefined;
  const rank = fraction * total;
  let below = 0;
  for (const [index, count] of histogram.counts.entries()) {
    if (count > 0 && below + count >= rank) {
      const low = histogram.boundsMs[index - 1] ?? 0;
      const high = histogram.boundsMs[index] ?? low;
      return low + ((high - low) * (rank - below)) / count;
    }
    below += count;
  }
  return histogram.boundsMs.at(-1);
}

export interface HistogramAccumulator {
  /** Takes the current histogram of `source`, which only grows until that source restarts. */
  update(source: number, histogram: Histogram): void;
  /** The sum over all sources and their restarts. */
  readonly total: Histogram;
}

export function createHistogramAccumulator(): HistogramAccumulator {
  const latest = new Map<number, Histogram>();
  let total = EMPTY_HISTOGRAM;
  return {
    update(source, histogram) {
      total = addHistograms(total, subtractHistograms(histogram, latest.get(source) ?? EMPTY_HISTOGRAM));
      latest.set(source, histogram);
    },
    get total() {
      return total;
    },
  };
}

function haveSameBounds(left: Histogram, right: Histogram): boolean {
  return left.boundsMs.length === right.boundsMs.length && left.boundsMs.every((bound, index) => bound === right.boundsMs[index]);
}

/** The counts of `left`, with zeros up to the longer of the two. */
function padded(left: Histogram, right: Histogram): number[] {
  const length = Math.max(left.counts.length, right.counts.length);
  return Array.from({ length }, (_, index) => left.counts[index] ?? 0);
}
