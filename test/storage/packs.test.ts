/** E28: parts of snapshots in packs: what reading costs, and what stays while packs come and go. */

import fs from "node:fs";
import path from "node:path";
import { setImmediate } from "node:timers/promises";
import t from "tap";
import type { ReplicaSnapshot } from "../../engine/replica/interface.ts";
import { FaultyDisk } from "../../simulator/cluster/faulty_files.ts";
import { copyStore } from "../../storage/copying.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { type Files, hookFiles } from "../../storage/files/files.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { inspectStore } from "../../storage/inspection.ts";
import { PARTS_READ_BYTES, STORE_LIMITS } from "../../storage/limits.ts";
import { createMemoryStore } from "../../storage/memory_store.ts";
import { nameOfBytes, Snapshots } from "../../storage/snapshots/snapshots.ts";
import { bytesOf, IDENTITY, scriptedSaves, snapshotOf } from "./fixtures.ts";
import { damagePart, packedParts } from "./pack_contents.ts";

const PAGE_BYTES = 1_000;
/** Four pages to a pack. */
const LIMITS = { ...STORE_LIMITS, packBytes: 4 * PAGE_BYTES, snapshotsKept: 1 };
const snapshotsOn = (files: Files, directory = "/data"): Snapshots => new Snapshots(files, { directory, limits: LIMITS });

/** Every fourth page is the same at all heights: so each save leaves the packs of the first one a quarter needed. */
function stateAt(height: number, pages = 12): ReplicaSnapshot {
  const chunks = Array.from({ length: pages }, (_, page) => bytesOf(`page ${page}/${page % 4 === 0 ? 0 : height}`, PAGE_BYTES));
  return { ...snapshotOf(height), chunks, names: chunks.map(nameOfBytes) };
}

const { names: NAMES, chunks: PAGES } = stateAt(1);

function counted(files: Files) {
  const counts = { now: 0, later: 0, bytes: 0, looks: 0 };
  const count = (kind: "now" | "later", read: Uint8Array): Uint8Array => {
    counts[kind] += 1;
    counts.bytes += read.length;
    return read;
  };
  const watched: Files = {
    ...files,
    readRange: (file, range) => count("now", files.readRange(file, range)),
    readRangeLater: async (file, range) => count("later", await files.readRangeLater(file, range)),
    exists: (file) => ++counts.looks > 0 && files.exists(file),
  };
  return { counts, files: watched };
}

t.test("E29: parts: neighbours take one read off the main thread and share its buffer, in whatever order they are asked for", async (t) => {
  const directory = t.testdir({});
  const { counts, files } = counted(createRealFiles());
  const snapshots = snapshotsOn(files, directory);
  await snapshots.save(stateAt(1));
  const asked = [3, 4, 1, 2, 0, 5, 3, 11];
  const parts = await snapshots.parts(asked.map((page) => NAMES[page] as string));
  t.same(
    parts,
    asked.map((page) => PAGES[page]),
  );
  t.same(counts, { now: 0, later: 3, bytes: 7 * PAGE_BYTES, looks: 0 });
  t.equal(new Set(parts.map(({ buffer }) => buffer)).size, 3);
});

t.test("E29: parts: ends before the first that is missing, damaged, cut short or removed, and that one can be kept again", async (t) => {
  const files = createRealFiles();
  const fileOf = (directory: string): string => packedParts(files, directory).find(({ name }) => name === NAMES[6])?.path ?? "";
  const harms: readonly [harm: (directory: string) => void, whole: number][] = [
    [(directory) => damagePart(files, directory, NAMES[6]), 6],
    [(directory) => fs.truncateSync(fileOf(directory), fs.statSync(fileOf(directory)).size - 1), 7],
    [(directory) => fs.rmSync(fileOf(directory)), 4],
  ];
  const root = t.testdir({});
  for (const [harm, whole] of harms) {
    const directory = path.join(root, String(whole));
    const snapshots = snapshotsOn(files, directory);
    await snapshots.save(stateAt(1));
    t.same(await snapshots.parts([...NAMES.slice(0, 2), "0".repeat(64), ...NAMES]), PAGES.slice(0, 2));
    harm(directory);
    t.same(await Promise.all([snapshots.parts(NAMES), snapshots.parts(NAMES)]), [PAGES.slice(0, whole), PAGES.slice(0, whole)]);
    await snapshots.keepParts(NAMES.map((name, page) => ({ name, bytes: PAGES[page] as Uint8Array })));
    t.same(await snapshotsOn(files, directory).parts(NAMES), PAGES);
  }
});

t.test("E29: parts: many large ones are asked for, no more is read than an answer holds, also by the twin", async (t) => {
  const large = [1, 2, 3, 4].map((fill) => new Uint8Array(PARTS_READ_BYTES / 2).fill(fill));
  const parts = large.map((bytes) => ({ name: nameOfBytes(bytes), bytes }));
  const { counts, files } = counted(new FaultyDisk().files());
  for (const snapshots of [snapshotsOn(files), createMemoryStore({ identity: IDENTITY }).snapshots]) {
    await snapshots.keepParts(parts);
    t.same(
      (await snapshots.parts(parts.map(({ name }) => name))).map(([fill]) => fill),
      [1, 2],
    );
  }
  t.equal(counts.bytes, PARTS_READ_BYTES);
});

t.test("E29: parts: their packs are removed while they are read, they are given all the same", async (t) => {
  const directory = t.testdir({});
  const snapshots = snapshotsOn(createRealFiles(), directory);
  await snapshots.save(stateAt(1));
  const reading = snapshots.parts(NAMES);
  fs.rmSync(path.join(directory, "snapshots", "chunks"), { recursive: true });
  t.same(await reading, PAGES);
});

t.test("E28: load: reads the tables of all packs, and the pages of its snapshot once", async (t) => {
  const disk = new FaultyDisk();
  await snapshotsOn(disk.files()).save(stateAt(1));
  const { counts, files } = counted(disk.files());
  t.same(snapshotsOn(files).load(() => true).snapshot, stateAt(1));
  const packs = [...disk.image()].filter(([file]) => file.endsWith(".pack"));
  const bytes = packs.reduce((sum, [, { length }]) => sum + length, 0);
  t.ok(counts.now <= 3 * packs.length && counts.bytes <= bytes + 44 * packs.length, JSON.stringify(counts));
});

t.test("E28: save: a page was found damaged before a restart, it is written again, and its pack goes", async (t) => {
  const disk = new FaultyDisk();
  const before = snapshotsOn(disk.files());
  await before.save(stateAt(1));
  for (const page of [1, 2]) damagePart(disk.files(), "/data", NAMES[page]);
  t.same([before.part(NAMES[1] as string), before.part(NAMES[3] as string)], [undefined, PAGES[3]]);
  const files = disk.crash("kill").files();
  await snapshotsOn(files).save({ ...stateAt(1), height: stateAt(2).height });
  t.same(snapshotsOn(files).load(() => true).snapshot?.chunks, PAGES);
  t.equal(packedParts(files, "/data").length, PAGES.length + 1);
});

t.test("E28: save: pages are moved, their new pack is durable under its name before an old one goes", async (t) => {
  const changes: string[] = [];
  const snapshots = snapshotsOn(hookFiles(new FaultyDisk().files(), (_, label) => void changes.push(label)));
  for (const height of [1, 2]) await snapshots.save(stateAt(height));
  const ended = changes.filter((label) => label.startsWith("after")).map((label) => label.replace(/^after |\S+\./g, ""));
  t.same(ended.slice(-5), ["replace pack", "syncDirectory chunks", "remove pack", "remove pack", "remove pack"]);
});

t.test("E28: save: somebody has removed a pack of a running node, its pages are written again", async (t) => {
  const files = new FaultyDisk().files();
  const snapshots = snapshotsOn(files);
  await snapshots.save(stateAt(1));
  files.remove(packedParts(files, "/data")[0]?.path as string);
  await snapshots.save(stateAt(2));
  t.same(snapshotsOn(files).load(() => true).snapshot, stateAt(2));
});

t.test("E30: save: a page is held at any moment while its pack is being given up, it stays if it was found then", async (t) => {
  const seen = new Set<boolean>();
  for (let turns = 0; turns < 12; turns++) {
    const snapshots = snapshotsOn(new FaultyDisk().files());
    await snapshots.save(stateAt(1));
    const saving = snapshots.save(stateAt(2));
    for (let turn = 0; turn < turns; turn++) await setImmediate();
    snapshots.hold(new Set([NAMES[5] as string]));
    const found = snapshots.part(NAMES[5] as string);
    await saving;
    t.same(snapshots.part(NAMES[5] as string), found);
    seen.add(found !== undefined);
  }
  t.equal(seen.size, 2);
});

/** A closed store with a snapshot of height 2, and what is in its directory of parts once the pages that all heights share have moved. */
async function storeBeforeMove(root: string, pages: number): Promise<{ readonly directory: string; readonly move: () => void }> {
  const [directory, later] = [path.join(root, "data"), path.join(root, "later")];
  const options = { identity: IDENTITY, limits: { ...LIMITS, commonHeightsApart: 2 } };
  const store = await openFileStore({ ...options, directory });
  for (const save of scriptedSaves(4)) await store.save(save);
  // Held, so that their packs stay as they are for now.
  store.snapshots.hold(new Set(stateAt(1, pages).names));
  for (const height of [1, 2]) await store.saveSnapshot(stateAt(height, pages));
  await store.close();
  fs.cpSync(directory, later, { recursive: true });
  const running = await openFileStore({ ...options, directory: later });
  await running.saveSnapshot(stateAt(2, pages));
  await running.close();
  const chunksOf = (store: string): string => path.join(store, "snapshots", "chunks");
  const move = (): void => {
    const [old, moved] = [fs.readdirSync(chunksOf(directory)), fs.readdirSync(chunksOf(later))];
    for (const file of moved) if (!old.includes(file)) fs.linkSync(path.join(chunksOf(later), file), path.join(chunksOf(directory), file));
    for (const file of old) if (!moved.includes(file)) fs.rmSync(path.join(chunksOf(directory), file));
  };
  return { directory, move };
}

t.test("E32: copyStore: the node moves pages to other packs while these are copied, the copy has the whole snapshot", async (t) => {
  const root = t.testdir({});
  const { directory, move } = await storeBeforeMove(root, 48);
  const copy = path.join(root, "copy");
  const copying = copyStore(directory, copy);
  while (createRealFiles().list(path.join(copy, "snapshots", "chunks")).length === 0) await setImmediate();
  move();
  await copying;
  t.match(inspectStore(copy, { checksAll: true }), { snapshotHeights: [2], repairs: { length: 0 } });
});

t.test("inspectStore: the node moves pages to other packs before any one read, that is no damage", async (t) => {
  const root = t.testdir({});
  const real = createRealFiles({ isReadOnly: true });
  for (const before of [0, 3, 12, 14]) {
    const { directory, move } = await storeBeforeMove(path.join(root, String(before)), 12);
    let reads = 0;
    const readRange: Files["readRange"] = (file, range) => {
      if (reads++ === before) move();
      return real.readRange(file, range);
    };
    t.same(inspectStore(directory, { checksAll: true, files: { ...real, readRange } }).repairs, []);
    t.ok(reads > before);
  }
});
