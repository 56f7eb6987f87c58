/** E28: decides after which heights a snapshot is taken. Snapshots at common heights serve state sync. Others only shorten a restart, so
 *  they are skipped while replaying would be cheap compared with writing the state. */

import type { Height } from "../../../types/ids.ts";
import { isCommon } from "../../../types/sync/common_heights.ts";

export interface SnapshotSchedule {
  /** Call for each executed block, in order. `bytes`: the size of its transactions. */
  isDueAfter(height: Height, bytes: number): boolean;
  noteTaken(stateBytes: number): void;
}

/** A state up to this size is written at every opportunity. */
const SMALL_STATE_BYTES = 16 * 1024 * 1024;
/** Replaying an empty block costs about as much as this many bytes of transactions. */
const BLOCK_BYTES = 2 * 1024;
/** Replaying a byte of transactions costs about as much as restoring this many bytes of state. */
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
