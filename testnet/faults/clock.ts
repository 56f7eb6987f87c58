/** Skews or jumps the wall clock of a validator's whole process. The monotonic clock, which measures durations, is not affected. */

import type { CountingFeed } from "./in_force.ts";

/** Must be called before any code captures the system's clock. */
export function setClock(feed: CountingFeed, self: number): void {
  const systemNow = Date.now.bind(Date);
  let offsetMs = 0;
  let ids: readonly number[] = [];
  Date.now = () => {
    if (offsetMs !== 0) for (const id of ids) feed.countEffect(id);
    return systemNow() + offsetMs;
  };
  feed.follow((faults) => {
    const own = faults.flatMap(({ id, action }) => (action.type === "clockSkew" && action.validator === self ? [{ id, ...action }] : []));
    offsetMs = own.reduce((sum, skew) => sum + skew.offsetMs, 0);
    ids = own.map(({ id }) => id);
  });
}
