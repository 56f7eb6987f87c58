/** Rate limits for a peer's link. A frame is checked by its first bytes and its length, before any of it is decoded. */

import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import { VALIDATORS_MAX } from "../../types/limits.ts";
import { decryptionKindOf } from "../../types/message.ts";
import type { NetworkLimits } from "../limits.ts";
import type { Peer } from "../peers/peer_table.ts";
import { createRateLimiter, type RateLimiter } from "../rate_limiter.ts";

/** skip: drop the frame; an honest validator may have sent it, and it is requested again if needed. flood: no honest peer sends this
 *  much. */
export type RateVerdict = "read" | "skip" | "flood";

export function createLinkRates(limits: NetworkLimits): (peer: Peer, body: Uint8Array, nowMs: number) => RateVerdict {
  /** Keyed by validator, so that reconnecting does not reset the allowance, and by kind, so that resent shares cannot crowd out awaited
   *  proofs. */
  const openings = createBoundedMap<ValidatorIndex, Map<number, RateLimiter>>(2 * VALIDATORS_MAX);

  function limiterOf(validator: ValidatorIndex, kind: number, nowMs: number): RateLimiter {
    const byKind = openings.get(validator) ?? new Map<number, RateLimiter>();
    const known = byKind.get(kind);
    if (known !== undefined) return known;
    const limiter = createRateLimiter({ perSecond: limits.openingBytesPerSecond, burst: limits.openingBytesAtOnce, nowMs });
    openings.set(validator, byKind.set(kind, limiter));
    return limiter;
  }

  return (peer, body, nowMs) => {
    if (peer.linkRole === "peerBuilder") {
      return peer.builderFrameLimiter.take(1, nowMs) && peer.builderByteLimiter.take(body.length, nowMs) ? "read" : "flood";
    }
    const { validator } = peer.identity;
    const kind = decryptionKindOf(body);
    if (validator === undefined || kind === undefined) return "read";
    return limiterOf(validator, kind, nowMs).take(body.length, nowMs) ? "read" : "skip";
  };
}
