/** Whom to ask when we are behind. What peers claim of themselves only makes us ask them: those who did not answer or had nothing to show
 *  come last, and their claims count for nothing for a while, longer each time. Among equals each comes first in turn. */

import { createBoundedMap } from "../../../types/collections/bounded_map.ts";
import { Height } from "../../../types/ids.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { PeerStatus } from "../../../types/sync/sync.ts";

/** Peers whose status is remembered; the one heard of longest ago is forgotten first. */
export const STATUSES_MAX = 256;
const PAUSE_MS_MAX = 60_000;

interface SyncPeer {
  status: PeerStatus;
  /** In a row. */
  failures: number;
  pausedUntilMs: number;
  /** Grows with each list that the peer was the first of. */
  turn: number;
}

export interface SyncPeers {
  noteStatus(peer: PeerKey, status: PeerStatus): void;
  forget(peer: PeerKey): void;
  noteFailure(peer: PeerKey, nowMs: number): void;
  noteAnswer(peer: PeerKey): void;
  /** E25: it has shown another chain than that of the checkpoint, and is treated like one that has failed for long. */
  noteOtherChain(peer: PeerKey, nowMs: number): void;
  isBelieved(peer: PeerKey, nowMs: number): boolean;
  /** The highest final height that anybody claims who is believed now. */
  claimedHeight(nowMs: number): Height;
  /** Do more than a third of all that are heard of claim a higher final height? Fewer may all be liars. */
  isPassed(height: Height): boolean;
  /** Peers that claim to hold `height` as final, in the order in which to ask them. None where only such claim it as are not believed now: others may
   *  hold the block without having executed it, so anybody is asked. */
  candidates(height: Height, nowMs: number): readonly PeerKey[];
}

export function createSyncPeers(options: { readonly pauseMs: number }): SyncPeers {
  const peers = createBoundedMap<PeerKey, SyncPeer>(STATUSES_MAX);
  let turns = 0;

  return {
    noteStatus(peer, status) {
      // Who is new, or has come again, has no turn before those who waited.
      const known = peers.peek(peer) ?? { failures: 0, pausedUntilMs: 0, turn: ++turns };
      peers.set(peer, { ...known, status });
    },
    forget: (peer) => void peers.delete(peer),
    noteFailure(peer, nowMs) {
      const known = peers.peek(peer);
      if (known === undefined) return;
      known.failures++;
      known.pausedUntilMs = nowMs + Math.min(PAUSE_MS_MAX, options.pauseMs * 2 ** Math.min(known.failures, 16));
    },
    noteAnswer(peer) {
      const known = peers.peek(peer);
      if (known !== undefined) Object.assign(known, { failures: 0, pausedUntilMs: 0 });
    },
    noteOtherChain(peer, nowMs) {
      const known = peers.peek(peer);
      if (known !== undefined) Object.assign(known, { failures: Number.MAX_SAFE_INTEGER, pausedUntilMs: nowMs + PAUSE_MS_MAX });
    },
    isBelieved: (peer, nowMs) => (peers.peek(peer)?.pausedUntilMs ?? Number.POSITIVE_INFINITY) <= nowMs,
    claimedHeight(nowMs) {
      let highest = Height.ZERO;
      for (const { status, pausedUntilMs } of peers.values()) {
        if (pausedUntilMs <= nowMs && status.finalHeight > highest) highest = status.finalHeight;
      }
      return highest;
    },
    isPassed(height) {
      let count = 0;
      for (const { status } of peers.values()) if (status.finalHeight > height) count++;
      return 3 * count > peers.size;
    },
    candidates(height, nowMs) {
      const holders = [...peers.entries()].filter(([, { status }]) => status.finalHeight >= height && status.oldestHeight <= height);
      if (holders.every(([, { pausedUntilMs }]) => pausedUntilMs > nowMs)) return [];
      holders.sort(([, left], [, right]) => left.failures - right.failures || left.turn - right.turn);
      const [first] = holders;
      if (first !== undefined) first[1].turn = ++turns;
      return holders.map(([peer]) => peer);
    },
  };
}
