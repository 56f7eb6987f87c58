/** Decides when to use state sync instead of block sync (E30). Peers' claims only make us ask for a snapshot. Adopting one drops our own
 *  history, so it is loaded only if its certificate proves that we are far behind, enough validators say that they pruned our next block,
 *  or that block has not arrived for a long time. An archive that has blocks never loads one, since it may have their last copy. */

import type { Height } from "../../../types/ids.ts";
import type { PeerStatus } from "../../../types/sync/sync.ts";
import type { OwnChain } from "./interface.ts";

export interface NeedOptions {
  /** State sync is preferred when the chain is this many heights ahead. Undefined for a node that uses it only if no peer has the blocks
   *  any more. */
  readonly leadMin: number | undefined;
  /** The node must keep every block that it has. */
  readonly isArchive?: boolean | undefined;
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
  /** Peers have pruned our next block, but a snapshot would cost this archive its blocks. */
  readonly isArchiveStranded: boolean;
  /** Is a certified snapshot of this height far ahead of us? */
  isFar(height: Height): boolean;
}

/** In multiples of the request deadline. The short wait allows peers that have the block to connect. */
const WAIT_DEADLINES = { short: 1, long: 12 } as const;

export function createNeed({ leadMin, isArchive = false, commonHeightsApart, requestDeadlineMs }: NeedOptions): Need {
  const prefersBlocks = isArchive || leadMin === undefined;
  let seen: OwnChain | undefined;
  let waitingSinceMs: number | undefined;
  let [isClaimedFar, areBlocksGone, isArchiveStranded] = [false, false, false];

  return {
    update(own, claims, nowMs) {
      const ahead = claims.filter(({ status }) => status.finalHeight > own.finalHeight);
      const pruned = ahead.filter(({ status }) => status.oldestHeight > own.finalHeight + 1);
      // More than a third of the validators include an honest one. An empty store has nothing to lose.
      const validators = pruned.filter(({ isOfValidator }) => isOfValidator).length;
      const isBelieved = own.finalHeight === 0 || 3 * validators > own.validators.set.validators.length;
      const isUndisputed = isBelieved && pruned.length === ahead.length;
      // The only peer that has the blocks could send them arbitrarily slowly. Only a node that prefers blocks accepts any pace.
      const hasProgressed = own.finalHeight !== seen?.finalHeight || own.checkpointPages !== seen.checkpointPages;
      if (pruned.length === 0 || (hasProgressed && !isUndisputed && (prefersBlocks || !isBelieved))) waitingSinceMs = undefined;
      if (pruned.length > 0) waitingSinceMs ??= nowMs;
      seen = own;
      const waitMs = requestDeadlineMs * (isUndisputed ? WAIT_DEADLINES.short : WAIT_DEADLINES.long);
      const hasWaited = waitingSinceMs !== undefined && nowMs - waitingSinceMs >= waitMs;
      isArchiveStranded = hasWaited && isArchive && own.finalHeight > 0;
      areBlocksGone = hasWaited && !isArchiveStranded;
      isClaimedFar = !prefersBlocks && ahead.some(({ status }) => status.finalHeight - own.finalHeight >= leadMin);
    },
    get isSought() {
      return isClaimedFar || areBlocksGone;
    },
    get areBlocksGone() {
      return areBlocksGone;
    },
    get isArchiveStranded() {
      return isArchiveStranded;
    },
    // The newest snapshot lies up to one common height below the end of the chain.
    isFar: (height) => !prefersBlocks && seen !== undefined && height - seen.finalHeight > Math.max(0, leadMin - commonHeightsApart),
  };
}
