/** E33 to E36: what is pruned, what stays, and that a store which has forgotten its beginning is whole in every other way. */

import fs from "node:fs";
import path from "node:path";
import t from "tap";
import { copyStore, restoreStore } from "../../storage/copying.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { inspectStore } from "../../storage/inspection.ts";
import type { StoreLimits } from "../../storage/limits.ts";
import { createMemoryStore, type MemoryStore } from "../../storage/memory_store.ts";
import { columnOf } from "../../types/collections/hash_column.ts";
import type { Height } from "../../types/ids.ts";
import { boundaries } from "../conformance/epoch_samples.ts";
import {
  describeRecovered,
  describeStore,
  EMPTY,
  IDENTITY,
  operationOf,
  scriptedSaves,
  snapshotOf,
  transactionHashOf,
} from "./fixtures.ts";

const HEIGHTS = 60;
const SAVES = scriptedSaves(HEIGHTS);
const LIMITS: Partial<StoreLimits> = {
  blockSegmentBytesMax: 6_000,
  operationSegmentBytesMax: 2_000,
  stateSyncBlocks: 5,
  commonHeightsApart: 1,
  commonSnapshotsKept: 1,
  snapshotsKept: 2,
  indexRunHeights: 3,
  // Every range of the index ends as soon as it may.
  indexRangeBytes: 1,
  indexFlushDelayMs: 0,
};

const twinAt = (oldestHeight: Height): MemoryStore => {
  const twin = createMemoryStore({ identity: IDENTITY });
  for (const save of SAVES) twin.saveNow(save);
  twin.pruneTo(oldestHeight);
  return twin;
};

const filesOf = (directory: string, name: RegExp): string[] => fs.readdirSync(directory).filter((file) => name.test(file));

t.test("E33, E34: prune: one segment of blocks at a time and what lies below it, down to what joiners need", async (t) => {
  const directory = path.join(t.testdir({}), "data");
  const options = { directory, identity: IDENTITY, limits: { ...LIMITS, finalitySegmentEntries: 4 } };
  const store = await openFileStore(options);
  for (const [index, save] of SAVES.entries()) {
    await store.save(save);
    // A range of the index ends when the one before it is written.
    if (index % 8 === 0) await new Promise((resolve) => setTimeout(resolve, 2));
  }
  t.equal(await store.prune(0), undefined, "without a snapshot everything is needed");
  for (const height of [40, 50, 56]) await store.saveSnapshot(snapshotOf(height));
  t.equal(await store.prune(10 ** 9), undefined, "there is room");
  const ranges = filesOf(directory, /^index.*sqlite$/).length;
  t.ok(ranges > 3, `${ranges} ranges of the index`);
  const oldest = [store.oldestHeight];
  for (let height = await store.prune(0); height !== undefined; height = await store.prune(0)) {
    oldest.push(height);
    t.equal(filesOf(directory, /^blocks/)[0], `blocks-0000000${oldest.length}.log`);
  }
  const last = oldest.at(-1) as Height;
  t.ok(oldest.length > 4 && last > 40 && last <= 50 - 5 + 1, `the history began with ${oldest.join(", ")}`);
  t.ok(filesOf(directory, /^index.*sqlite$/).length < ranges - 2, "files of the index went");
  t.equal(describeStore(store, HEIGHTS), describeStore(twinAt(last), HEIGHTS));
  await store.close();
  for (const verify of ["tail", "all"] as const) {
    const again = await openFileStore({ ...options, verify });
    t.same(again.recovered.repairs, []);
    t.equal(again.recovered.snapshot?.height, 56);
    t.equal(describeStore(again, HEIGHTS), describeStore(twinAt(last), HEIGHTS));
    await again.close();
  }
  for (const file of filesOf(directory, /^index/)) fs.rmSync(path.join(directory, file));
  const indexed = await openFileStore(options);
  t.equal(describeStore(indexed, HEIGHTS), describeStore(twinAt(last), HEIGHTS), "the index is made again");
  t.same(indexed.locate(transactionHashOf(HEIGHTS, 0), { isLate: true })?.height, HEIGHTS);
  const hashes = columnOf(Array.from({ length: 2 * HEIGHTS }, (_, height) => transactionHashOf(1 + height, 0)));
  const isFound = hashes.map((hash) => indexed.locate(hash, { isLate: true }) !== undefined);
  const mayBe = hashes.map((_, position) => indexed.mayBeLate(hashes, position));
  t.ok(
    isFound.every((found, position) => !found || mayBe[position]),
    "I5: mayBeLate rules out nothing that is found",
  );
  t.ok(mayBe.includes(false), "and some of the rest");
  await indexed.close();
});

t.test("E33: prune: nothing while no snapshot serves state sync", async (t) => {
  const limits = { ...LIMITS, commonHeightsApart: 28 };
  const store = await openFileStore({ directory: path.join(t.testdir({}), "data"), identity: IDENTITY, limits });
  for (const save of SAVES) await store.save(save);
  for (const height of [40, 50]) await store.saveSnapshot(snapshotOf(height));
  t.same([await store.prune(0), store.oldestHeight], [undefined, 1]);
  await store.saveSnapshot(snapshotOf(56));
  while ((await store.prune(0)) !== undefined);
  t.ok(store.oldestHeight > 40 && store.oldestHeight <= 50 - 5 + 1, "a restart may still need the snapshot before");
  await store.close();
});

t.test("E35: openFileStore: a crash has left files below the beginning, removes them", async (t) => {
  const directory = path.join(t.testdir({}), "data");
  const options = { directory, identity: IDENTITY, limits: LIMITS };
  const store = await openFileStore(options);
  for (const save of SAVES) await store.save(save);
  await store.saveSnapshot(snapshotOf(50));
  const first = fs.readFileSync(path.join(directory, "blocks-00000001.log"));
  t.ok(await store.prune(0));
  await store.close();
  fs.writeFileSync(path.join(directory, "blocks-00000001.log"), first);
  await (await openFileStore(options)).close();
  t.equal(filesOf(directory, /^blocks/)[0], "blocks-00000002.log");
});

t.test("E33: prune: the snapshot, the signing records and the proof of an epoch's end outlast their blocks", async (t) => {
  const options = { directory: path.join(t.testdir({}), "data"), identity: IDENTITY, limits: LIMITS };
  const [proof] = boundaries;
  const filled = await openFileStore(options);
  for (const [index, save] of SAVES.entries()) await filled.save({ ...save, boundaries: index === 0 ? [proof] : [] });
  for (const height of [50, 56]) await filled.saveSnapshot(snapshotOf(height));
  await filled.close();
  const whole = await openFileStore(options);
  while ((await whole.prune(0)) !== undefined);
  await whole.close();
  const pruned = await openFileStore(options);
  t.ok(pruned.oldestHeight > 40);
  t.same([pruned.boundary(proof.closing.epoch), describeRecovered(pruned.recovered)], [proof, describeRecovered(whole.recovered)]);
  await pruned.close();
});

t.test("copyStore: history is pruned meanwhile, the copy is whole and begins where the store does", async (t) => {
  const root = t.testdir({});
  const directory = path.join(root, "data");
  const store = await openFileStore({ directory, identity: IDENTITY, limits: LIMITS });
  for (const save of SAVES) await store.save(save);
  await store.saveSnapshot(snapshotOf(56));
  const copying = copyStore(directory, path.join(root, "copy"));
  while ((await store.prune(0)) !== undefined) await new Promise((resolve) => setImmediate(resolve));
  await copying;
  const copied = inspectStore(path.join(root, "copy"), { checksAll: true });
  t.strictSame([copied.oldestHeight, copied.finalHeight, copied.repairs], [store.oldestHeight, HEIGHTS, []]);
  await copyStore(directory, path.join(root, "later"));
  await restoreStore(path.join(root, "later"), path.join(root, "again"));
  const restored = await openFileStore({ directory: path.join(root, "again"), identity: IDENTITY });
  t.equal(describeStore(restored, HEIGHTS), describeStore(store, HEIGHTS));
  await restored.save({ ...EMPTY, operations: [operationOf(HEIGHTS)] });
  await restored.close();
  await store.close();
});

t.test("recoverBelow: the newest snapshot up to that height, else genesis, unless the first blocks are pruned", async (t) => {
  const options = { directory: path.join(t.testdir({}), "data"), identity: IDENTITY, limits: LIMITS };
  let [store, twin] = [await openFileStore(options), createMemoryStore({ identity: IDENTITY })];
  for (const each of [store, twin]) {
    for (const save of SAVES) await each.save(save);
    for (const height of [50, 56]) await each.saveSnapshot(snapshotOf(height));
  }
  async function requireStart(height: number, expected: number | undefined): Promise<void> {
    await store.close();
    [store, twin] = [await openFileStore(options), twin.reopen()];
    for (const each of [store, twin]) {
      each.recoverBelow(height as Height);
      t.strictSame([each.recovered.snapshot?.height, each.recovered.repairs], [expected, []], `up to ${height}`);
    }
  }
  await requireStart(55, 50);
  await requireStart(49, undefined);
  await requireStart(56, 56);
  twin.pruneTo((await store.prune(0)) as Height);
  await requireStart(50, 50);
  await requireStart(49, 56);
  await store.close();
});
