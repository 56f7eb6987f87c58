/** LT6: what follows from a node's setting `roundTripMs`, the longest round trip between two validators. */

export interface DelayBounds {
  readonly deltaMsMin: number;
  readonly deltaMsMax: number;
  readonly roundTripMs?: number | undefined;
}

export const PLANNED_ROUND_TRIP_MS_MAX = 2_000;
/** Validators this close need no setting. */
export const NEAR_ROUND_TRIP_MS = 25;
/** A proposal takes up to two round trips if its parent was withheld, and has 2Δ. A faulty leader can use all that is added. */
const DELTA_ROUND_TRIPS = 1.25;
/** A leader verifies each of them first, which takes about 15 ms for all. */
const PUSHED_TRANSACTIONS_MAX = 256;

/** The least Δ of a node, within the bounds of genesis. */
export function leastDeltaMsOf({ deltaMsMin, deltaMsMax, roundTripMs = 0 }: DelayBounds): number {
  return Math.min(deltaMsMax, Math.max(deltaMsMin, Math.ceil(DELTA_ROUND_TRIPS * roundTripMs)));
}

/** LT7: the largest block whose transactions a leader sends with its proposal. Among close validators a fetch costs less. */
export function pushedTransactionsMaxFor({ roundTripMs = 0 }: DelayBounds): number {
  return roundTripMs > NEAR_ROUND_TRIP_MS ? PUSHED_TRANSACTIONS_MAX : 0;
}

/** How often a node repeats what its peers may have missed. */
export const resendMsFor = (bounds: DelayBounds): number => Math.max(500, 4 * leastDeltaMsOf(bounds));
