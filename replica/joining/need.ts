/** E30: when a snapshot is better than blocks. What peers claim only makes us ask for one. It is loaded where its certificate proves that we are far behind, or
 *  where catching up has brought nothing for a while: adopting it drops our own history, so no single claim may bring that about, or prevent it. */

import type { Height } from "../../types/ids.ts";
import type { PeerStatus } from "../../types/sync.ts";
import type { OwnChain } from "./interface.ts";

export interface NeedOptions {
  /** A chain so many heights ahead makes a snapshot better than blocks; undefined: only blocks that nobody has any more do. */
  readonly leadMin: number | undefined;
  readonly commonHeightsApart: number;
  readonly requestDeadlineMs: number;
}

export interface Need {
  update(own: OwnChain, statuses: readonly PeerStatus[], nowMs: number): void;
  /** Are peers to be asked for snapshots? */
  readonly isSought: boolean;
  /** Some peers have pruned our next block, and no other has served it. */
  readonly areBlocksGone: boolean;
  /** Is a certified snapshot of this height far ahead of us? */
  isFar(height: Height): boolean;
}

/** In request deadlines: so long catching up has to bring nothing where all peers have pruned our next block, and where some claim to have it. */
const STALL_DEADLINES = { allPruned: 1, somePruned: 12 } as const;

export function createNeed({ leadMin = Number.POSITIVE_INFINITY, commonHeightsApart, requestDeadlineMs }: NeedOptions): Need {
  let seen: OwnChain | undefined;
  let stalledSinceMs: number | undefined;
  let [isClaimedFar, areBlocksGone] = [false, false];

  return {
    update(own, statuses, nowMs) {
      const ahead = statuses.filter(({ finalHeight }) => finalHeight > own.finalHeight);
      const pruned = ahead.filter(({ oldestHeight }) => oldestHeight > own.finalHeight + 1);
      if (pruned.length === 0 || own.finalHeight !== seen?.finalHeight || own.syncAnswers !== seen.syncAnswers) stalledSinceMs = undefined;
      if (pruned.length > 0) stalledSinceMs ??= nowMs;
      seen = own;
      const deadlines = pruned.length === ahead.length ? STALL_DEADLINES.allPruned : STALL_DEADLINES.somePruned;
      areBlocksGone = stalledSinceMs !== undefined && nowMs - stalledSinceMs >= deadlines * requestDeadlineMs;
      isClaimedFar = ahead.some(({ finalHeight }) => finalHeight - own.finalHeight >= leadMin);
    },
    get isSought() {
      return isClaimedFar || areBlocksGone;
    },
    get areBlocksGone() {
      return areBlocksGone;
    },
    // The newest snapshot lies up to one common height below the end of the chain.
    isFar: (height) => seen !== undefined && height - seen.finalHeight > Math.max(0, leadMin - commonHeightsApart),
  };
}
