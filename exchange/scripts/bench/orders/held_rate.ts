/** Searches for the highest rate of random arrivals that a cluster holds. */

import type { LoadResult } from "./load.ts";

const FIRST_PER_SECOND = 100;
const PER_SECOND = { min: 10, max: 100_000 } as const;
/** Two halvings of the last doubling find the rate within 19 %. */
const REFINEMENTS = 2;
const MEDIAN_MS_MAX = 500;
const P99_MS_MAX = 1_000;

/** CL33: a rate is held if no order fails and none of the times passes its bound. Returns the highest such run, or the last run with a
 *  rate of 0. */
export async function findHeldRate(runAt: (perSecond: number) => Promise<LoadResult>): Promise<LoadResult> {
  let held: { readonly offered: number; readonly result: LoadResult } | undefined;
  let missed: number | undefined;
  for (let offered = FIRST_PER_SECOND, refinements = 0; ;) {
    const result = await runAt(offered);
    const { failed, medianMs, p99Ms } = result;
    if (failed === 0 && medianMs !== null && p99Ms !== null && medianMs <= MEDIAN_MS_MAX && p99Ms <= P99_MS_MAX) held = { offered, result };
    else missed = offered;
    if (held === undefined) offered /= 2;
    else if (missed === undefined) offered *= 2;
    else if (refinements++ < REFINEMENTS) offered = Math.sqrt(held.offered * missed);
    else return held.result;
    if (offered < PER_SECOND.min || offered > PER_SECOND.max) return held?.result ?? { ...result, perSecond: 0 };
  }
}
