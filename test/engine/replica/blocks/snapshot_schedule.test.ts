/** E28: which snapshots are worth taking. */

import t from "tap";
import { createSnapshotSchedule } from "../../../../engine/replica/blocks/snapshot_schedule.ts";
import { Height } from "../../../../types/ids.ts";

const MIB = 1024 * 1024;

/** In units of 1,024 heights. */
function takenWith({ stateBytes, blockBytes }: Readonly<Record<"stateBytes" | "blockBytes", number>>): readonly number[] {
  const schedule = createSnapshotSchedule({ snapshotBlocks: 1_024, commonHeightsApart: 4_096 });
  const taken: number[] = [];
  for (let height = 1; height <= 8_192; height++) {
    if (!schedule.isDueAfter(Height.of(height), blockBytes)) continue;
    taken.push(height / 1_024);
    schedule.noteTaken(stateBytes);
  }
  return taken;
}

t.test(
  "E28: createSnapshotSchedule: a large state under small blocks is written at common heights, any other as often as it may be",
  async (t) => {
    const all = [1, 2, 3, 4, 5, 6, 7, 8];
    t.same(takenWith({ stateBytes: 16 * MIB, blockBytes: 0 }), all);
    t.same(takenWith({ stateBytes: 128 * MIB, blockBytes: 16 * 1_024 }), all);
    t.same(takenWith({ stateBytes: 128 * MIB, blockBytes: 7 * 1_024 }), [1, 3, 4, 6, 8]);
    t.same(takenWith({ stateBytes: 128 * MIB, blockBytes: 1_024 }), [1, 4, 8]);
  },
);
