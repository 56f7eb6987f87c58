/** What a peer may send over its link in a second. A frame is judged by its first bytes and its length, before anything of it is decoded. */

import { createBoundedMap } from "../types/bounded_map.ts";
import type { ValidatorIndex } from "../types/ids.ts";
import { VALIDATORS_MAX } from "../types/limits.ts";
import { isOpeningFrame } from "../types/message.ts";
import type { NetworkLimits } from "./limits.ts";
import type { Peer } from "./peer_table.ts";
import { createRateLimiter, type RateLimiter } from "./rate_limiter.ts";

/** skip: an honest validator may have sent it, and is asked again if it was needed. flood: no honest peer sends so much. */
export type RateVerdict = "read" | "skip" | "flood";

export function createLinkRates(limits: NetworkLimits): (peer: Peer, body: Uint8Array, nowMs: number) => RateVerdict {
  /** By validator, so that a new connection brings no new allowance. */
  const openings = createBoundedMap<ValidatorIndex, RateLimiter>(2 * VALIDATORS_MAX);

  function openingsOf(validator: ValidatorIndex, nowMs: number): RateLimiter {
    const known = openings.get(validator);
    if (known !== undefined) return known;
    const limiter = createRateLimiter({ perSecond: limits.openingBytesPerSecond, burst: limits.openingBytesAtOnce, nowMs });
    openings.set(validator, limiter);
    return limiter;
  }

  return (peer, body, nowMs) => {
    if (peer.linkRole === "peerBuilder") {
      return peer.builderFrameLimiter.take(1, nowMs) && peer.builderByteLimiter.take(body.length, nowMs) ? "read" : "flood";
    }
    const { validator } = peer.identity;
    if (validator === undefined || !isOpeningFrame(body)) return "read";
    return openingsOf(validator, nowMs).take(body.length, nowMs) ? "read" : "skip";
  };
}
