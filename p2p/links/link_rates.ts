/** What a peer may send over its link in a second. A frame is judged by its first bytes and its length, before anything of it is decoded. */

import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import { VALIDATORS_MAX } from "../../types/limits.ts";
import { openingKindOf } from "../../types/message.ts";
import type { NetworkLimits } from "../limits.ts";
import type { Peer } from "../peers/peer_table.ts";
import { createRateLimiter, type RateLimiter } from "../rate_limiter.ts";

/** skip: an honest validator may have sent it, and is asked again if it was needed. flood: no honest peer sends so much. */
export type RateVerdict = "read" | "skip" | "flood";

export function createLinkRates(limits: NetworkLimits): (peer: Peer, body: Uint8Array, nowMs: number) => RateVerdict {
  /** By validator, so that a new connection brings no new allowance. And by kind: shares that are repeated must not crowd out the proofs that are waited for. */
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
    const kind = openingKindOf(body);
    if (validator === undefined || kind === undefined) return "read";
    return limiterOf(validator, kind, nowMs).take(body.length, nowMs) ? "read" : "skip";
  };
}
