/** Which snapshots are written when they come due faster than the disk takes them. */

import { setImmediate } from "node:timers/promises";
import pino from "pino";
import t from "tap";
import { createSnapshotSaver } from "../../../node/driver/effects.ts";
import type { ReplicaSnapshot } from "../../../replica/interface.ts";
import { snapshotOf } from "../../storage/fixtures.ts";

async function writtenOf(due: readonly number[]): Promise<readonly number[]> {
  const written: number[] = [];
  const store = { saveSnapshot: async ({ height }: ReplicaSnapshot) => void written.push(height), boundary: () => undefined };
  const save = createSnapshotSaver({ store, log: pino({ level: "silent" }) });
  for (const height of due) save(snapshotOf(height));
  await setImmediate();
  return written;
}

t.test("E26: createSnapshotSaver: of those that wait the newest is written, but none takes the place of a common one", async (t) => {
  t.same(await writtenOf([1_024, 2_048, 3_072]), [1_024, 3_072]);
  t.same(await writtenOf([2_048, 3_072, 4_096, 5_120]), [2_048, 4_096]);
  t.same(await writtenOf([3_072, 4_096, 8_192, 9_216]), [3_072, 8_192]);
});
