/** Peer scores. 0 is neutral, a penalty subtracts its weight, and a score decays by half in each half-life.
 *
 *  Below `scoreMin` a full node is disconnected and banned for `banMs`. A validator is never banned, because a quorum may need its votes.
 *  It is throttled instead (see `PROTOCOLS.md`) until its score has recovered. Content that a validator only relayed counts a tenth:
 *  relaying proves nothing about the author, and a hostile author must not turn honest relays against each other. No score falls below
 *  twice `scoreMin`, so a peer that behaves again is trusted after one half-life, however long it misbehaved. */

import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { PeerKey, PenaltyReason } from "../../types/sender.ts";

export const PENALTY_WEIGHTS: Readonly<Record<PenaltyReason, number>> = {
  invalidSignature: 20,
  invalidCertificate: 20,
  invalidProposal: 20,
  invalidBlock: 20,
  invalidTransaction: 2,
  malformedMessage: 40,
  unsolicitedResponse: 20,
  wrongResponse: 20,
  equivocation: 50,
  invalidOpening: 20,
  invalidList: 20,
  invalidBid: 20,
  flood: 5,
};

const RELAYED_FACTOR = 0.1;

/** Penalty reasons about content that the peer may only have relayed. */
const CONTENT_REASONS: ReadonlySet<PenaltyReason> = new Set<PenaltyReason>([
  "invalidSignature",
  "invalidCertificate",
  "invalidProposal",
  "invalidBlock",
  "invalidTransaction",
  "equivocation",
]);

export interface ScoreTable {
  scoreOf(peer: PeerKey, nowMs: number): number;
  /** Is the score below the bound now? */
  isPoor(peer: PeerKey, nowMs: number): boolean;
  penalize(penalty: {
    readonly peer: PeerKey;
    readonly reason: PenaltyReason;
    /** A validator relayed content that somebody else created. */
    readonly isRelayedByValidator: boolean;
    readonly nowMs: number;
  }): number;
  ban(peer: PeerKey, nowMs: number): void;
  isBanned(peer: PeerKey, nowMs: number): boolean;
  readonly count: number;
}

export interface ScoreBounds {
  readonly scoreMin: number;
  readonly scoreHalfLifeMs: number;
  readonly banMs: number;
  readonly scoresMax: number;
  readonly bansMax: number;
}

export function createScoreTable(bounds: ScoreBounds): ScoreTable {
  /** Least recently penalized first. */
  const scores = createBoundedMap<PeerKey, { readonly score: number; readonly atMs: number }>(bounds.scoresMax);
  /** When each ban ends, oldest ban first. */
  const bans = createBoundedMap<PeerKey, number>(bounds.bansMax);

  function scoreOf(peer: PeerKey, nowMs: number): number {
    const entry = scores.peek(peer);
    if (entry === undefined) return 0;
    return entry.score * 2 ** (-Math.max(0, nowMs - entry.atMs) / bounds.scoreHalfLifeMs);
  }

  return {
    scoreOf,
    isPoor: (peer, nowMs) => scoreOf(peer, nowMs) < bounds.scoreMin,
    penalize({ peer, reason, isRelayedByValidator, nowMs }) {
      const factor = isRelayedByValidator && CONTENT_REASONS.has(reason) ? RELAYED_FACTOR : 1;
      const score = Math.max(2 * bounds.scoreMin, scoreOf(peer, nowMs) - PENALTY_WEIGHTS[reason] * factor);
      scores.set(peer, { score, atMs: nowMs });
      return score;
    },
    ban(peer, nowMs) {
      bans.set(peer, nowMs + bounds.banMs);
    },
    isBanned(peer, nowMs) {
      const untilMs = bans.peek(peer);
      if (untilMs === undefined) return false;
      if (nowMs < untilMs) return true;
      bans.delete(peer);
      return false;
    },
    get count() {
      return scores.size + bans.size;
    },
  };
}
