/** Decides which block a builder bids for. T6 The builder runs ahead of its replica, whose notices may therefore be out of date. */

import type { Opportunity } from "../../types/blocks/building.ts";

/** True if the builder should turn from `current` to `next`. */
export function supersedes(next: Opportunity, current: Opportunity | undefined): boolean {
  // Between the replica's own notices the later one counts, since the views of a new epoch may begin lower.
  if (current?.unprocessed === undefined || next.view > current.view) return true;
  return next.view === current.view && (next.parentHash !== current.parentHash || next.leader !== current.leader);
}
