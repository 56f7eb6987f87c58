/** Liveness of connections without a direct link. A validator and a full node exchange something every second: a status, or a request for
 *  one. */

import type { Peer } from "./peer_table.ts";

/** How long no frame has arrived, sampled on every tick. At most `pauseMsMax` counts per tick, so a stall of our own process is not
 *  blamed on peers. */
export function silentMs(
  peer: Pick<Peer, "activity">,
  { frames, nowMs, pauseMsMax }: { readonly frames: number; readonly nowMs: number; readonly pauseMsMax: number },
): number {
  const { activity } = peer;
  const passedMs = Math.min(nowMs - activity.atMs, pauseMsMax);
  peer.activity = { frames, atMs: nowMs, silentMs: frames === activity.frames ? activity.silentMs + passedMs : 0 };
  return peer.activity.silentMs;
}
