/** E28: packs on a disk that is nearly full, that cannot read some of its sectors, or that holds a part twice. */

import t, { type Test } from "tap";
import type { ReplicaSnapshot } from "../../engine/replica/interface.ts";
import { FaultyDisk } from "../../simulator/cluster/faulty_files.ts";
import { openFileStore } from "../../storage/file_store.ts";
import type { FileRange, Files } from "../../storage/files/files.ts";
import { inspectStore } from "../../storage/inspection.ts";
import { STORE_LIMITS } from "../../storage/limits.ts";
import { nameOfBytes, Snapshots } from "../../storage/snapshots/snapshots.ts";
import { bytesOf, IDENTITY, scriptedSaves, snapshotOf } from "./fixtures.ts";
import { damagePart, packedParts } from "./pack_contents.ts";

const PAGE_BYTES = 1_000;
/** Four pages to a pack. */
const LIMITS = { ...STORE_LIMITS, packBytes: 4 * PAGE_BYTES, snapshotsKept: 2 };
const snapshotsOn = (files: Files, snapshotsKept = 2): Snapshots =>
  new Snapshots(files, { directory: "/data", limits: { ...LIMITS, snapshotsKept } });

/** Every fourth page is the same at all heights. The others are those of `version`. */
function stateAt(height: number, { pages = 12, version = height } = {}): ReplicaSnapshot {
  const chunks = Array.from({ length: pages }, (_, page) => bytesOf(`page ${page}/${page % 4 === 0 ? 0 : version}`, PAGE_BYTES));
  return { ...snapshotOf(height), chunks, names: chunks.map(nameOfBytes) };
}

const { names: NAMES, chunks: PAGES } = stateAt(1);
const failure = (code: string): Error => Object.assign(new Error(code), { code });
const usedBytes = (disk: FaultyDisk): number => [...disk.image().values()].reduce((sum, { length }) => sum + length, 0);

/** One byte of a pack, whatever that is renamed to. */
interface Sector {
  readonly stem: string;
  readonly position: number;
}

const WHERES = ["table", "part"] as const;

function sectorOf(files: Files, name: string | undefined, where: (typeof WHERES)[number]): Sector {
  const part = packedParts(files, "/data").findLast((each) => each.name === name);
  if (part === undefined) throw new Error(`part ${name} is in no pack`);
  return { stem: part.path.replace(/\.\w+$/, ""), position: where === "table" ? 0 : part.position };
}

const hasPackOf = (files: Files, { stem }: Sector): boolean => files.exists(`${stem}.pack`) || files.exists(`${stem}.damaged`);

/** Reads that touch the sector fail, as often as `times`. */
function failingAt(files: Files, sector: Sector, { code = "EIO", times = Number.POSITIVE_INFINITY } = {}): Files {
  let failures = 0;
  const readRange = (path: string, range: FileRange): Uint8Array => {
    const isTouched = path.startsWith(sector.stem) && range.position <= sector.position && sector.position < range.position + range.length;
    if (isTouched && failures++ < times) throw failure(code);
    return files.readRange(path, range);
  };
  return { ...files, readRange, readRangeLater: async (path, range) => readRange(path, range) };
}

async function filesWith(heights: readonly number[]): Promise<Files> {
  const files = new FaultyDisk().files();
  for (const height of heights) await snapshotsOn(files).save(stateAt(height));
  return files;
}

t.test("E28: save: the disk has space for little more than one pack, all sparse packs go all the same", async (t) => {
  const disk = new FaultyDisk();
  const files = disk.files();
  const pages = 64;
  for (const height of [1, 2]) await snapshotsOn(files).save(stateAt(height, { pages }));
  const before = usedBytes(disk);
  const capacity = before + 2 * LIMITS.packBytes;
  const replace: Files["replace"] = async (path, pieces) => {
    if (pieces.reduce((sum, { length }) => sum + length, usedBytes(disk)) > capacity) throw failure("ENOSPC");
    await files.replace(path, pieces);
  };
  await snapshotsOn({ ...files, replace }).save(stateAt(3, { pages, version: 2 }));
  t.ok(usedBytes(disk) <= before - 48 * PAGE_BYTES, "the pages of height 1 are gone");
  t.same(snapshotsOn(disk.crash("powerLost").files()).load(() => true).snapshot, stateAt(3, { pages, version: 2 }));
});

for (const where of WHERES) {
  t.test(`E28: load: a ${where} that only the older snapshot needs cannot be read, the newest serves`, async (t) => {
    const files = await filesWith([1]);
    await snapshotsOn(files).save(snapshotOf(2));
    const snapshots = snapshotsOn(failingAt(files, sectorOf(files, NAMES[1], where)));
    t.strictSame(
      snapshots.load(() => true),
      { snapshot: snapshotOf(2), repairs: [] },
    );
    t.same(await snapshots.parts(NAMES), where === "table" ? [] : PAGES.slice(0, 1));
  });

  t.test(`E28: load: a ${where} of the newest snapshot cannot be read, the one before serves`, async (t) => {
    const files = await filesWith([1, 2]);
    const snapshots = snapshotsOn(failingAt(files, sectorOf(files, stateAt(2).names[1], where)));
    const { snapshot, repairs } = snapshots.load(() => true);
    t.same([snapshot, snapshots.heights, repairs.length], [stateAt(1), [1], 1]);
    t.match(repairs[0], /height 2 was set aside: part \w+ cannot be read \(EIO\)/);
  });

  t.test(`V14: load: a ${where} is unreadable for a while, its snapshot serves at the next start`, async (t) => {
    const files = await filesWith([1]);
    const snapshots = snapshotsOn(failingAt(files, sectorOf(files, NAMES[1], where)));
    t.same([snapshots.load(() => true).snapshot?.height, snapshots.heights], [undefined, []], "pruning and peers do not rely on it");
    t.equal(snapshotsOn(files).load(() => true).snapshot?.height, 1);
  });

  t.test(`V14: save: a snapshot with an unreadable ${where} displaces no usable one, and goes when it is old`, async (t) => {
    const files = await filesWith([1, 2]);
    const sector = sectorOf(files, stateAt(2).names[1], where);
    const snapshots = snapshotsOn(failingAt(files, sector));
    snapshots.load(() => true);
    await snapshots.save(stateAt(3));
    t.same(snapshots.heights, [1, 3]);
    t.equal(snapshotsOn(files).load(() => true, 2).snapshot?.height, 2);
    await snapshots.save(stateAt(4));
    t.same(snapshotsOn(files).heights, [3, 4]);
    t.notOk(hasPackOf(files, sector));
  });

  t.test(`V14: save: a snapshot with an unreadable ${where} is taken again, and serves`, async (t) => {
    const files = await filesWith([1]);
    const snapshots = snapshotsOn(failingAt(files, sectorOf(files, NAMES[1], where)));
    snapshots.load(() => true);
    await snapshots.save(stateAt(1));
    t.equal(snapshots.load(() => true).snapshot?.height, 1);
  });

  t.test(`E28: save: a ${where} stays unreadable, its pages are written again and its pack goes`, async (t) => {
    const files = await filesWith([1]);
    const sector = sectorOf(files, NAMES[0], where);
    const snapshots = snapshotsOn(failingAt(files, sector));
    for (const height of [2, 3, 4]) await snapshots.save(stateAt(height));
    t.notOk(hasPackOf(files, sector));
    t.strictSame(
      snapshotsOn(files).load(() => true),
      { snapshot: stateAt(4), repairs: [] },
    );
  });

  t.test(`E28: save: a ${where} is unreadable for a while, its pack stays as long as a kept snapshot lacks a part`, async (t) => {
    const files = await filesWith([1]);
    const sector = sectorOf(files, NAMES[1], where);
    const snapshots = snapshotsOn(failingAt(files, sector), 3);
    t.equal(snapshots.part(NAMES[1] as string), undefined);
    for (const height of [2, 3]) await snapshots.save(stateAt(height));
    t.same(await snapshotsOn(files).parts(NAMES), PAGES, "once the device reads again");
    await snapshots.save(stateAt(4));
    t.notOk(hasPackOf(files, sector));
  });

  t.test(`E28: load: a ${where} fails for another reason than the device, that is thrown and nothing changes`, async (t) => {
    const disk = new FaultyDisk();
    await snapshotsOn(disk.files()).save(stateAt(1));
    const before = disk.image();
    for (const code of ["EMFILE", "EACCES"]) {
      const files = failingAt(disk.files(), sectorOf(disk.files(), NAMES[0], where), { code });
      t.throws(() => snapshotsOn(files).load(() => true), { code });
      await t.rejects(async () => snapshotsOn(files).parts(NAMES), { code });
    }
    t.strictSame(disk.image(), before);
  });

  t.test(`E35: openFileStore: a ${where} of every snapshot cannot be read, a pruned store refuses and keeps them`, async (t) => {
    for (const isPruned of [true, false]) {
      const files = new FaultyDisk().files();
      const options = {
        directory: "/data",
        identity: IDENTITY,
        limits: { ...LIMITS, blockSegmentBytesMax: 3_000, stateSyncBlocks: 2, commonHeightsApart: 12 },
      };
      const store = await openFileStore({ ...options, files });
      for (const save of scriptedSaves(12)) await store.save(save);
      for (const height of [10, 12]) await store.saveSnapshot(stateAt(height));
      if (isPruned) t.ok(await store.prune(0));
      await store.close();
      const failing = failingAt(files, sectorOf(files, NAMES[0], where));
      if (isPruned) {
        const refusal = { code: "readFailed", message: /height 12 .* cannot be read \(EIO\).* Nothing was removed/ };
        await t.rejects(openFileStore({ ...options, files: failing }), refusal);
        t.throws(() => inspectStore("/data", { checksAll: true, files: failing }), refusal);
      }
      const again = await openFileStore({ ...options, files: isPruned ? files : failing });
      const found = [again.recovered.snapshot, again.snapshots.heights, again.recovered.repairs.length];
      t.same(found, isPruned ? [stateAt(12), [10, 12], 0] : [undefined, [], 2], isPruned ? "it reads again" : "genesis serves");
      await again.close();
    }
  });
}

t.test("E28: load, parts: a read fails once, nothing is missing", async (t) => {
  const flaky = async (): Promise<Snapshots> => {
    const files = await filesWith([1]);
    return snapshotsOn(failingAt(files, sectorOf(files, NAMES[1], "part"), { times: 1 }));
  };
  t.strictSame(
    (await flaky()).load(() => true),
    { snapshot: stateAt(1), repairs: [] },
  );
  t.same(await (await flaky()).parts(NAMES), PAGES);
});

t.test("E29: parts: a pack fails whenever it is read off the main thread and never else, the call ends", async (t) => {
  const snapshots = snapshotsOn({ ...(await filesWith([1])), readRangeLater: () => Promise.reject(failure("EIO")) });
  t.same(await snapshots.parts(NAMES), []);
});

/** As a kill leaves it between a copy and the removal of the packs that it has emptied. Then the copy of the first page is damaged. */
async function filesWithDamagedCopy(t: Test): Promise<Files> {
  const files = await filesWith([1, 2]);
  await t.rejects(snapshotsOn({ ...files, discard: () => Promise.reject(failure("killed")) }).save(stateAt(3)), { code: "killed" });
  t.equal(packedParts(files, "/data").filter(({ name }) => name === NAMES[0]).length, 2);
  damagePart(files, "/data", NAMES[0]);
  return files;
}

t.test("E28: load, parts: the later of two copies is damaged, the earlier one serves", async (t) => {
  t.strictSame(
    snapshotsOn(await filesWithDamagedCopy(t)).load(() => true),
    { snapshot: stateAt(3), repairs: [] },
  );
  t.same(await snapshotsOn(await filesWithDamagedCopy(t)).parts(stateAt(3).names), stateAt(3).chunks);
});

t.test("E28: save: the later of two copies is damaged and was never read, the earlier one is not given up for it", async (t) => {
  const files = await filesWithDamagedCopy(t);
  await snapshotsOn(files).save(stateAt(4));
  t.strictSame(
    snapshotsOn(files).load(() => true),
    { snapshot: stateAt(4), repairs: [] },
  );
  t.equal(packedParts(files, "/data").filter(({ name }) => name === NAMES[0]).length, 1);
});
