/** GR1, GR2: tells a message that its author repeats from a copy that came by another way. Both have the same bytes. */

import type { PeerKey } from "../../types/sender.ts";
import type { NetworkLimits } from "../limits.ts";

export interface Treatment {
  readonly isHandedOver: boolean;
  readonly isForwarded: boolean;
}

export interface Repetitions {
  /** Whether this copy can be dropped unread. */
  isCopy(id: string, from: PeerKey, nowMs: number): boolean;
  take(id: string, arrival: { readonly from: PeerKey; readonly isVote: boolean; readonly nowMs: number }): Treatment;
  /** What we publish is neither handed over nor forwarded when it comes back. */
  noteOwn(id: string, nowMs: number): void;
}

interface Seen {
  /** Of a vote: the peer whose repetitions are forwarded. */
  readonly source: PeerKey | undefined;
  readonly forwardedMs: number;
  readonly handedOverMs: number;
}

export function createRepetitions(limits: Pick<NetworkLimits, "gossipSeenMs" | "gossipRepeatMs" | "gossipSeenMax">): Repetitions {
  /** Two generations: the older one is forgotten as a whole. */
  let [newer, older] = [new Map<string, Seen>(), new Map<string, Seen>()];
  let newerSinceMs = Number.NEGATIVE_INFINITY;

  function find(id: string, nowMs: number): Seen | undefined {
    const seen = newer.get(id) ?? older.get(id);
    return seen !== undefined && nowMs - seen.forwardedMs < limits.gossipSeenMs ? seen : undefined;
  }

  function remember(id: string, seen: Seen, nowMs: number): void {
    if (nowMs - newerSinceMs >= limits.gossipSeenMs || newer.size >= limits.gossipSeenMax)
      [newer, older, newerSinceMs] = [new Map(), newer, nowMs];
    newer.set(id, seen);
  }

  const treatmentOf = (seen: Seen | undefined, from: PeerKey, nowMs: number): Treatment => ({
    isHandedOver: seen === undefined || nowMs - seen.handedOverMs >= limits.gossipRepeatMs,
    isForwarded: seen === undefined || (seen.source === from && nowMs - seen.forwardedMs >= limits.gossipRepeatMs),
  });

  return {
    isCopy(id, from, nowMs) {
      const { isHandedOver, isForwarded } = treatmentOf(find(id, nowMs), from, nowMs);
      return !isHandedOver && !isForwarded;
    },
    take(id, { from, isVote, nowMs }) {
      const seen = find(id, nowMs);
      const treatment = treatmentOf(seen, from, nowMs);
      const next = seen ?? { source: isVote ? from : undefined, forwardedMs: nowMs, handedOverMs: nowMs };
      const forwardedMs = treatment.isForwarded ? nowMs : next.forwardedMs;
      remember(id, { source: next.source, forwardedMs, handedOverMs: treatment.isHandedOver ? nowMs : next.handedOverMs }, nowMs);
      return treatment;
    },
    noteOwn: (id, nowMs) => remember(id, { source: undefined, forwardedMs: nowMs, handedOverMs: Number.POSITIVE_INFINITY }, nowMs),
  };
}
