/** Skews or jumps the wall clock of a validator's whole process. The monotonic clock, which measures durations, is not affected. */

import type { FaultFeed } from "./faults/in_force.ts";

/** Must be called before any code captures the system's clock. */
export function setClock(feed: FaultFeed, self: number): void {
  const systemNow = Date.now.bind(Date);
  let offsetMs = 0;
  Date.now = () => systemNow() + offsetMs;
  feed.follow((faults) => {
    const own = faults.flatMap(({ action }) => (action.type === "clockSkew" && action.validator === self ? [action.offsetMs] : []));
    offsetMs = own.reduce((sum, offset) => sum + offset, 0);
  });
}
