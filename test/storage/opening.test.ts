/** What an opening reads, on a real disk, where the index is still there: as much after a long history as after a short one. */

import { readFileSync, statSync, writeFileSync } from "node:fs";
import t from "tap";
import { FaultyDisk } from "../../simulator/cluster/faulty_files.ts";
import { openFileStore } from "../../storage/file_store.ts";
import type { Files, OpenFile } from "../../storage/files/files.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import type { Store } from "../../storage/interface.ts";
import { FIRST_LAZY_FRAMES } from "../../storage/limits.ts";
import { Height } from "../../types/ids.ts";
import { blockHashOf, blockOf, EMPTY, finalityOf, IDENTITY, scriptedSaves } from "./fixtures.ts";

t.setTimeout(120_000);

const BLOCKS = "blocks-00000001.log";
const LIMITS = { framesPerLazySync: 16 };
const real = createRealFiles();
/** Thousands of saves, and no power cut. */
const unsynced = (file: OpenFile): OpenFile => ({
  path: file.path,
  sync: () => undefined,
  close: () => file.close(),
  truncate: (length) => file.truncate(length),
  append: (parts) => file.append(parts),
  writeAt: (bytes, at) => file.writeAt(bytes, at),
  read: (at, count) => file.read(at, count),
  get size() {
    return file.size;
  },
});
const files: Files = { ...real, create: (path) => unsynced(real.create(path)), open: (path) => unsynced(real.open(path)) };

async function storeOf(directory: string, heights: number): Promise<void> {
  const store = await openFileStore({ directory, identity: IDENTITY, limits: LIMITS, files });
  for (const save of scriptedSaves(heights)) await store.save(save);
  await store.close();
}

/** Bytes of blocks, finality and operations. */
async function readAtOpening(directory: string): Promise<number> {
  let read = 0;
  const open = (path: string): OpenFile => {
    const file = files.open(path);
    const counted = (at: number, count: number): Uint8Array => {
      const bytes = file.read(at, count);
      read += bytes.length;
      return bytes;
    };
    return /(blocks|finality|operations)-\d+\.log$/.test(path) ? Object.create(file, { read: { value: counted } }) : file;
  };
  await (await openFileStore({ directory, identity: IDENTITY, limits: LIMITS, files: { ...files, open } })).close();
  return read;
}

t.test("openFileStore: ten times the history in the same segments, no more of them is read", async (t) => {
  const directory = t.testdir({});
  await storeOf(`${directory}/short`, 30);
  await storeOf(`${directory}/long`, 300);
  const [short, long] = [await readAtOpening(`${directory}/short`), await readAtOpening(`${directory}/long`)];
  t.ok(long < 1.5 * short, `${long} bytes against ${short}`);
});

t.test(
  "openFileStore: a bit flips in the segment that is still written to, an old block is refused when read, the newest at once",
  async (t) => {
    const directory = t.testdir({});
    await storeOf(directory, 60);
    // Too large for the journal, so it is synced at once.
    const last = await openFileStore({ directory, identity: IDENTITY, limits: { journaledBlockBytesMax: 0 }, files });
    await last.save({ ...EMPTY, blocks: [{ blockHash: blockHashOf(61), block: blockOf(61) }] });
    await last.save({ ...EMPTY, finality: [finalityOf(61)] });
    await last.close();
    const whole = readFileSync(`${directory}/${BLOCKS}`);
    const openWith = (flipped: number, verify: "tail" | "all"): Promise<Store> => {
      writeFileSync(`${directory}/${BLOCKS}`, whole.with(flipped, (whole[flipped] as number) ^ 1));
      return openFileStore({ directory, identity: IDENTITY, limits: LIMITS, files, verify });
    };
    const damaged = { code: "corrupt", message: /blocks-00000001\.log: the record at byte \d+ is damaged/ };
    await t.rejects(openWith(200, "all"), damaged);
    await t.rejects(openWith(50, "tail"), damaged, "the header");
    await t.rejects(openWith(whole.length - 1, "tail"), damaged);
    const store = await openWith(200, "tail");
    t.throws(() => store.blockAt(Height.of(1)), damaged);
    t.equal(store.blockAt(Height.of(60))?.header.height, 60);
    await store.close();
  },
);

t.test("openFileStore: some saves after the journal was written anew, the logs are not read from their start", async (t) => {
  const directory = t.testdir({});
  const store = await openFileStore({ directory, identity: IDENTITY, limits: { journalBytesMax: 200_000 }, files });
  let savesSince = 0;
  for (const save of scriptedSaves(400)) {
    await store.save(save);
    if (real.exists(`${directory}/journal-00000002.log`) && ++savesSince > 2 * FIRST_LAZY_FRAMES) break;
  }
  await store.close();
  t.ok(savesSince > 0, "the journal was written anew");
  const [read, stored] = [await readAtOpening(directory), statSync(`${directory}/${BLOCKS}`).size];
  t.ok(read < stored / 4, `${read} bytes, of ${stored} in blocks alone`);
});

t.test("V4: openFileStore: the first of several journaled blocks of one save has filled its segment, all come back", async (t) => {
  const disk = new FaultyDisk();
  const options = { directory: "/data", identity: IDENTITY, limits: { blockSegmentBytesMax: 200 } };
  const store = await openFileStore({ ...options, files: disk.files() });
  const saved = (heights: readonly number[]) => heights.map((height) => ({ blockHash: blockHashOf(height), block: blockOf(height) }));
  await store.save({ ...EMPTY, blocks: saved([1, 2]) });
  await store.save({ ...EMPTY, blocks: saved([3, 4]) });
  const again = await openFileStore({ ...options, files: disk.crash("kill").files() });
  t.same(again.recovered.pendingBlocks, saved([1, 2, 3, 4]));
  await Promise.allSettled([store.close(), again.close()]);
});
