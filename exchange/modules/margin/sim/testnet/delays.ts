/** How long after a move of the true price its liquidations and takeovers came. The true prices change at each full second. */

import { quantileOf } from "../../../../../testnet/modules/senders.ts";

/** A valid index: the time of its block, and of the report that gave it. */
export interface IndexTimes {
  readonly feed: number;
  readonly timeMs: number;
  readonly reportedMs: number;
}

export interface Delays {
  readonly count: number;
  readonly p50: number | null;
  readonly p99: number | null;
}

/** A liquidation or takeover: when the account was found below its margin, and when the result was known to be final. */
export interface Act {
  readonly feed: number | undefined;
  readonly causedMs: number;
  readonly doneMs: number;
}

/** The quantiles cover the first so many of a run. */
export const ACTS_KEPT_MAX = 2_000;

/** A delay counts from the first price that the index before did not know, so a report that is late or lost lengthens it. `indices` are in
 *  order of time. */
export function delaysOf(indices: readonly IndexTimes[], acts: readonly Act[]): Delays {
  const secondOf = ({ reportedMs }: IndexTimes): number => Math.floor(reportedMs / 1_000);
  const delays = acts.flatMap(({ feed, causedMs, doneMs }) => {
    const own = indices.filter((each) => each.feed === feed && each.timeMs <= causedMs);
    const current = own.at(-1);
    const before = current && own.findLast((each) => secondOf(each) < secondOf(current));
    return before === undefined ? [] : [doneMs - 1_000 * (secondOf(before) + 1)];
  });
  return quantilesOf(delays);
}

export const quantilesOf = (ms: readonly number[]): Delays => ({ count: ms.length, p50: quantileOf(ms, 0.5), p99: quantileOf(ms, 0.99) });
