/** LT6: the settings that suit the distance between validators. */

/** The default `deltaMsMin` suits round trips up to half of it. */
const NEAR_DELTA_MS_MIN = 50;
/** Above 100 ms, which is a usual choice for close validators on slow machines. */
const DISTANT_DELTA_MS_MIN = 120;
/** A leader verifies each of them first, which takes about 15 ms for all. */
const PUSHED_TRANSACTIONS_MAX = 256;

/** The `deltaMsMin` for a chain whose longest round trip between two validators is this long. */
export function deltaMsMinFor(roundTripMs: number): number {
  const wantedMs = Math.ceil(2 * roundTripMs);
  return wantedMs <= NEAR_DELTA_MS_MIN ? NEAR_DELTA_MS_MIN : Math.max(DISTANT_DELTA_MS_MIN, wantedMs);
}

/** The round trip that this `deltaMsMin` was chosen for; 0 on a chain of close validators. */
export const plannedRoundTripMs = (deltaMsMin: number): number => (deltaMsMin >= DISTANT_DELTA_MS_MIN ? deltaMsMin / 2 : 0);

/** LT7: the largest block whose transactions a leader sends with its proposal. Among close validators a fetch costs less. */
export function pushedTransactionsMaxFor(deltaMsMin: number): number {
  return plannedRoundTripMs(deltaMsMin) > 0 ? PUSHED_TRANSACTIONS_MAX : 0;
}

/** How often a node repeats what its peers may have missed. */
export const resendMsFor = (deltaMsMin: number): number => Math.max(500, 4 * deltaMsMin);
