/** Derives timing limits from `roundTripMs`, the round trip between validators that the node has measured or was given (LT6). */

export interface DelayBounds {
  readonly deltaMsMin: number;
  readonly deltaMsMax: number;
  readonly roundTripMs?: number | undefined;
}

export const PLANNED_ROUND_TRIP_MS_MAX = 2_000;
/** Up to this round trip, the default of 0 works. */
export const NEAR_ROUND_TRIP_MS = 25;
/** Δ ≥ 1.25 · round trip. A proposal has 2Δ, and needs up to two round trips if its parent was withheld. A larger factor would only give a
 *  faulty leader more time to waste. */
const DELTA_ROUND_TRIPS = 1.25;
/** A leader verifies each transaction before it pushes it, which takes about 15 ms for this many. */
const PUSHED_TRANSACTIONS_MAX = 256;

/** The lower bound of Δ, the unit of all timeouts, within the bounds of genesis. */
export function leastDeltaMsOf({ deltaMsMin, deltaMsMax, roundTripMs = 0 }: DelayBounds): number {
  return Math.min(deltaMsMax, Math.max(deltaMsMin, Math.ceil(DELTA_ROUND_TRIPS * roundTripMs)));
}

/** The most transactions that a leader sends along with its proposal. Close validators send none, since a fetch costs them less (LT7). */
export function pushedTransactionsMaxFor({ roundTripMs = 0 }: DelayBounds): number {
  return roundTripMs > NEAR_ROUND_TRIP_MS ? PUSHED_TRANSACTIONS_MAX : 0;
}

/** How often a node repeats what its peers may have missed. */
export const resendMsFor = (bounds: DelayBounds): number => Math.max(500, 4 * leastDeltaMsOf(bounds));
