/** HK6: where a replay can begin. */

import type { Store } from "../../storage/interface.ts";
import { REPLAY_BLOCKS_MAX } from "../../storage/limits.ts";

export interface ReplayedStore extends Pick<Store, "oldestHeight" | "finalHeight"> {
  readonly snapshots: Pick<Store["snapshots"], "heights">;
}

/** The snapshots whose later blocks are all stored, ascending. Genesis is 0. */
export function replayStartsOf({ oldestHeight, finalHeight, snapshots }: ReplayedStore): readonly number[] {
  return [...(finalHeight <= REPLAY_BLOCKS_MAX ? [0] : []), ...snapshots.heights].filter((height) => height + 1 >= oldestHeight);
}
