/** VC3: which frames of a validator with a poor score are read. Proposals, votes and certificates have an allowance of their own. */

import type { NetworkLimits } from "../limits.ts";
import type { Peer } from "./peer_table.ts";

export interface FrameCost {
  readonly bytes: number;
  /** A proposal, vote or certificate. */
  readonly isConsensus: boolean;
}

export function takeThrottledFrame(peer: Peer, { bytes, isConsensus }: FrameCost, limits: NetworkLimits, nowMs: number): boolean {
  const frames = Math.ceil(bytes / limits.throttledFrameBytes);
  if (!isConsensus) return peer.frameLimiter.take(frames, nowMs);
  // Votes are resent in a fixed order, so a steady refill would admit the same first ones every time.
  return peer.consensusFrameLimiter.take(frames, nowMs - (nowMs % limits.throttledRefillMs));
}
