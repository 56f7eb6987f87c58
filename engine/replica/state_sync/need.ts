/** E30: when a snapshot is better than blocks. What peers claim only makes us ask for one. Adopting it drops our own history, so it is loaded only where its
 *  certificate proves that we are far behind, where enough validators say that they have pruned our next block, or where that block has not come for long. */

import type { Height } from "../../../types/ids.ts";
import type { PeerStatus } from "../../../types/sync/sync.ts";
import type { OwnChain } from "./interface.ts";

export interface NeedOptions {
  /** A chain so many heights ahead makes a snapshot better than blocks; undefined, for an archive: only blocks that nobody has any more do. */
  readonly leadMin: number | undefined;
  readonly commonHeightsApart: number;
  readonly requestDeadlineMs: number;
}

export interface Claim {
  readonly status: PeerStatus;
  readonly isOfValidator: boolean;
}

export interface Need {
  update(own: OwnChain, claims: readonly Claim[], nowMs: number): void;
  /** Are peers to be asked for snapshots? */
  readonly isSought: boolean;
  /** Peers have pruned our next block, and we wait for it no longer. */
  readonly areBlocksGone: boolean;
  /** Is a certified snapshot of this height far ahead of us? */
  isFar(height: Height): boolean;
}

/** In request deadlines. The short wait is for peers that have the block and are not connected yet. */
const WAIT_DEADLINES = { short: 1, long: 12 } as const;

export function createNeed({ leadMin, commonHeightsApart, requestDeadlineMs }: NeedOptions): Need {
  const isArchive = leadMin === undefined;
  let seen: OwnChain | undefined;
  let waitingSinceMs: number | undefined;
  let [isClaimedFar, areBlocksGone] = [false, false];

  return {
    update(own, claims, nowMs) {
      const ahead = claims.filter(({ status }) => status.finalHeight > own.finalHeight);
      const pruned = ahead.filter(({ status }) => status.oldestHeight > own.finalHeight + 1);
      // More than a third of the validators include an honest one. An empty store has nothing to lose.
      const validators = pruned.filter(({ isOfValidator }) => isOfValidator).length;
      const isBelieved = own.finalHeight === 0 || 3 * validators > own.validators.set.validators.length;
      const isUndisputed = isBelieved && pruned.length === ahead.length;
      // The one peer that has the blocks could let them trickle. Only an archive takes them at any pace.
      const hasProgressed = own.finalHeight !== seen?.finalHeight || own.checkpointPages !== seen.checkpointPages;
      if (pruned.length === 0 || (hasProgressed && !isUndisputed && (isArchive || !isBelieved))) waitingSinceMs = undefined;
      if (pruned.length > 0) waitingSinceMs ??= nowMs;
      seen = own;
      const waitMs = requestDeadlineMs * (isUndisputed ? WAIT_DEADLINES.short : WAIT_DEADLINES.long);
      areBlocksGone = waitingSinceMs !== undefined && nowMs - waitingSinceMs >= waitMs;
      isClaimedFar = !isArchive && ahead.some(({ status }) => status.finalHeight - own.finalHeight >= leadMin);
    },
    get isSought() {
      return isClaimedFar || areBlocksGone;
    },
    get areBlocksGone() {
      return areBlocksGone;
    },
    // The newest snapshot lies up to one common height below the end of the chain.
    isFar: (height) => !isArchive && seen !== undefined && height - seen.finalHeight > Math.max(0, leadMin - commonHeightsApart),
  };
}
