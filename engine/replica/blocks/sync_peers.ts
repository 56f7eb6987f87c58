/** Chooses the peers to ask during catch-up. A peer's claimed height only makes it a candidate. Peers that failed to deliver come last,
 *  and their claims are ignored for a growing time. Equal peers take turns. */

import { createBoundedMap } from "../../../types/collections/bounded_map.ts";
import { Height } from "../../../types/ids.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { PeerStatus } from "../../../types/sync/sync.ts";

/** Peers whose status is remembered; the least recently seen is evicted first. */
export const STATUSES_MAX = 256;
const PAUSE_MS_MAX = 60_000;

interface SyncPeer {
  status: PeerStatus;
  /** Consecutive failed requests. */
  failures: number;
  pausedUntilMs: number;
  /** Incremented each time the peer heads the list of candidates. */
  turn: number;
}

export interface SyncPeers {
  noteStatus(peer: PeerKey, status: PeerStatus): void;
  forget(peer: PeerKey): void;
  noteFailure(peer: PeerKey, nowMs: number): void;
  noteResponse(peer: PeerKey): void;
  /** E25: the peer showed a chain that contradicts the checkpoint, and gets the longest back-off. */
  noteOtherChain(peer: PeerKey, nowMs: number): void;
  isBelieved(peer: PeerKey, nowMs: number): boolean;
  /** The highest final height claimed by a peer that is not in back-off. */
  claimedHeight(nowMs: number): Height;
  /** True if more than a third of the known peers claim a higher final height. Fewer could all be Byzantine. */
  isPassed(height: Height): boolean;
  /** Peers that claim `height` as final, in the order in which to ask them. Empty if only peers in back-off claim it: any peer is then
   *  asked, since others may hold the block without having executed it. */
  candidates(height: Height, nowMs: number): readonly PeerKey[];
}

export function createSyncPeers(options: { readonly pauseMs: number }): SyncPeers {
  const peers = createBoundedMap<PeerKey, SyncPeer>(STATUSES_MAX);
  let turns = 0;

  return {
    noteStatus(peer, status) {
      // A new or reconnected peer queues behind those that have waited.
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
    noteResponse(peer) {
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
