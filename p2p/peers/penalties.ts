/** Acts on peers' scores. Below `scoreMin` an ordinary peer is banned. A validator is only throttled, because consensus needs its votes. */

import type { ValidatorIndex } from "../../types/ids.ts";
import type { PeerKey, PenaltyReason, Sender } from "../../types/sender.ts";
import type { NetworkLimits } from "../limits.ts";
import type { Peer } from "./peer_table.ts";
import type { ScoreTable } from "./scores.ts";
import { type FrameCost, takeThrottledFrame } from "./throttle.ts";

export interface Penalties {
  /** Call when `peer` has proven that it holds the validator's key. */
  noteValidator(validator: ValidatorIndex, peer: PeerKey): void;
  penalize(sender: Sender, reason: PenaltyReason): void;
  /** Whether to read a frame of this peer. False if the peer is throttled and has used up its budget. */
  isRead(peer: Peer, cost: FrameCost): boolean;
}

export interface PenaltiesOptions {
  readonly limits: NetworkLimits;
  readonly scores: ScoreTable;
  readonly nowMs: () => number;
  /** True for the operator's own nodes, which are never banned (CN2). */
  readonly isOwn: (peer: PeerKey) => boolean;
  readonly report: (detail: string, peer: PeerKey) => void;
  /** Ends the peer's connection, if it has one. */
  readonly disconnect: (peer: PeerKey, detail: string) => void;
}

export function createPenalties({ limits, scores, nowMs, isOwn, report, disconnect }: PenaltiesOptions): Penalties {
  /** The last peer id that proved each validator's key, so that penalties apply while the validator is disconnected. */
  const keyOfValidator = new Map<ValidatorIndex, PeerKey>();
  const throttled = new Set<PeerKey>();

  function penalize(sender: Sender, reason: PenaltyReason): void {
    if (sender.type === "self") return;
    const { peer } = sender;
    const now = nowMs();
    const isValidator = [...keyOfValidator.values()].includes(peer);
    const score = scores.penalize({ peer, reason, isRelayedByValidator: isValidator && sender.type === "relay", nowMs: now });
    if (score >= limits.scoreMin) return;
    if (isValidator) {
      if (throttled.has(peer)) return;
      throttled.add(peer);
      report(`validator throttled until its score heals; last reason: ${reason}`, peer);
      return;
    }
    if (isOwn(peer)) return;
    scores.ban(peer, now);
    report(`banned for ${limits.banMs} ms; last reason: ${reason}`, peer);
    disconnect(peer, `banned: ${reason}`);
  }

  function isRead(peer: Peer, cost: FrameCost): boolean {
    if (!throttled.has(peer.key)) return true;
    if (scores.isPoor(peer.key, nowMs())) return takeThrottledFrame(peer, cost, limits, nowMs());
    throttled.delete(peer.key);
    return true;
  }

  return { noteValidator: (validator, peer) => void keyOfValidator.set(validator, peer), penalize, isRead };
}
