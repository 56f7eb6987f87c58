/** E28: after which heights a snapshot is taken. Those of common heights are for others. One in between only shortens a restart, so it is left out while
 *  the blocks since the last one are little beside the state: a large state would be written anew all the time to spare a second. */

import type { Height } from "../../../types/ids.ts";
import { isCommon } from "../../../types/sync/common_heights.ts";

export interface SnapshotSchedule {
  /** Call for each executed block, in order. `bytes`: of what it has ordered. */
  isDueAfter(height: Height, bytes: number): boolean;
  noteTaken(stateBytes: number): void;
}

/** A state up to this size is written whenever it may be. */
const SMALL_STATE_BYTES = 16 * 1024 * 1024;
/** To replay an empty block costs about as much as so many bytes of transactions. */
const BLOCK_BYTES = 2 * 1024;
/** To replay a byte of transactions costs about as much as to restore so many of state. */
const STATE_BYTES_PER_BYTE = 8;

export function createSnapshotSchedule(distances: {
  readonly snapshotBlocks: number;
  readonly commonHeightsApart: number;
}): SnapshotSchedule {
  /** Not known before the first snapshot of a process. */
  let stateBytes = 0;
  let replayedBytes = 0;
  return {
    isDueAfter(height, bytes) {
      replayedBytes += BLOCK_BYTES + bytes;
      if (height % distances.snapshotBlocks !== 0) return false;
      const isWorthIt = stateBytes <= Math.max(SMALL_STATE_BYTES, STATE_BYTES_PER_BYTE * replayedBytes);
      return isWorthIt || isCommon(height, distances.commonHeightsApart);
    },
    noteTaken(bytes) {
      stateBytes = bytes;
      replayedBytes = 0;
    },
  };
}
