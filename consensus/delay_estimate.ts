/** Estimates the delay of one leader's views: the time from when a proposal was due (or seen, if earlier) to its QC. As for TCP (RFC 6298),
 *  estimate = smoothed mean + 4 · deviation, within the configured bounds. leader_times.ts derives Δ, the unit of all timeouts, from the
 *  estimates of all leaders (LT1). */

import { type DelayBounds, leastDeltaMsOf } from "./distance.ts";

export interface DelayEstimate {
  /** Undefined until something was measured. */
  readonly meanMs: number | undefined;
  readonly deviationMs: number;
}

export const NO_ESTIMATE: DelayEstimate = { meanMs: undefined, deviationMs: 0 };

/** Before anything is measured Δ is this multiple of its lower bound. */
const INITIAL_DELTA_FACTOR = 4;

/** Adds one sample. A negative one (the clock went back) is ignored, and others are clamped to the bounds. */
export function measureDelay(estimate: DelayEstimate, sampleMs: number, bounds: DelayBounds): DelayEstimate {
  if (sampleMs < 0) return estimate;
  const sample = Math.min(sampleMs, bounds.deltaMsMax);
  if (estimate.meanMs === undefined) {
    // One sample has no deviation, so it is guessed, and capped so that the guess cannot raise the estimate above its initial value.
    const headroomMs = Math.max(0, deltaMsOf(NO_ESTIMATE, bounds) - sample);
    return { meanMs: sample, deviationMs: Math.min(sample / 2, headroomMs / 4) };
  }
  const deviationMs = (3 * estimate.deviationMs + Math.abs(sample - estimate.meanMs)) / 4;
  return { meanMs: (7 * estimate.meanMs + sample) / 8, deviationMs };
}

/** Δ in whole ms, without back-off. */
export function deltaMsOf(estimate: DelayEstimate, bounds: DelayBounds): number {
  const leastMs = leastDeltaMsOf(bounds);
  const wanted = estimate.meanMs === undefined ? INITIAL_DELTA_FACTOR * leastMs : estimate.meanMs + 4 * estimate.deviationMs;
  return Math.min(bounds.deltaMsMax, Math.max(leastMs, Math.ceil(wanted)));
}

/** Returns min(deltaMsMax, Δ · 2^doublings), so a long outage lengthens views only up to the bound (LT2). */
export function backedOffDeltaMs(deltaMs: number, doublings: number, bounds: DelayBounds): number {
  return Math.min(bounds.deltaMsMax, deltaMs * 2 ** Math.min(doublings, BACK_OFF_DOUBLINGS_MAX));
}

const BACK_OFF_DOUBLINGS_MAX = 16;
