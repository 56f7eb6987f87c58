/** Which snapshots are written when they come due faster than the disk takes them. */

import { setImmediate } from "node:timers/promises";
import pino from "pino";
import t from "tap";
import type { ReplicaSnapshot } from "../../../engine/replica/interface.ts";
import { createSnapshotSaver } from "../../../node/driver/effects.ts";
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

t.test("E28: createSnapshotSaver: a snapshot may take half the time since the one before, and none if it had to wait", async (t) => {
  const allowedMs: (number | undefined)[] = [];
  const store = { saveSnapshot: async (_: ReplicaSnapshot, withinMs?: number) => void allowedMs.push(withinMs), boundary: () => undefined };
  let nowMs = 1_000;
  const save = createSnapshotSaver({ store, log: pino({ level: "silent" }) }, () => nowMs);
  for (const [index, atMs] of [21_000, 81_000, 82_000].entries()) {
    nowMs = atMs;
    save(snapshotOf(1_024 * (index + 1)));
    if (index !== 1) await setImmediate();
  }
  t.same(allowedMs, [10_000, 30_000, 0]);
});
