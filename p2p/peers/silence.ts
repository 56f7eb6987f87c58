/** Signs of life on connections without a link. Between a validator and a full node something comes each second: a status, or the request for one. */

import type { Peer } from "./peer_table.ts";

/** For how long no frame has come, as looked at on every tick. Of the time between two looks `pauseMsMax` counts: while our own process stood still,
 *  nobody was silent. */
export function silentMs(
  peer: Pick<Peer, "heard">,
  { frames, nowMs, pauseMsMax }: { readonly frames: number; readonly nowMs: number; readonly pauseMsMax: number },
): number {
  const { heard } = peer;
  const passedMs = Math.min(nowMs - heard.atMs, pauseMsMax);
  peer.heard = { frames, atMs: nowMs, silentMs: frames === heard.frames ? heard.silentMs + passedMs : 0 };
  return peer.heard.silentMs;
}
