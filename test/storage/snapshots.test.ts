/** E28: writing snapshots beside a busy event loop, and beside parts that come from peers. Turns of the loop are counted, not time. */

import { randomBytes } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import t from "tap";
import { FaultyDisk } from "../../simulator/cluster/faulty_files.ts";
import type { Files } from "../../storage/files/files.ts";
import { STORE_LIMITS } from "../../storage/limits.ts";
import { packBytesOf } from "../../storage/snapshots/snapshot_packs.ts";
import { nameOfBytes, Snapshots } from "../../storage/snapshots/snapshots.ts";
import { bytesOfChunk } from "../../types/sync/chunk.ts";
import { snapshotOf } from "./fixtures.ts";
import { damageByte, packedParts } from "./pack_contents.ts";

const PAGES = 640;
const PAGE_BYTES = 65_536;
const MEMORY = new Uint8Array(randomBytes(PAGE_BYTES + PAGES));
const chunks = Array.from({ length: PAGES }, (_, page) => MEMORY.subarray(page, page + PAGE_BYTES));
const names = chunks.map(nameOfBytes);
/** The state of key generation is equal to a page, so there are just PAGES parts. */
const largeAt = (height: number) => ({ ...snapshotOf(height), chunks, names, keygen: chunks[0] as Uint8Array });
const namesLoaded = (snapshots: Snapshots) =>
  snapshots
    .load(() => true)
    .snapshot?.chunks.map(bytesOfChunk)
    .map(nameOfBytes);
const snapshotsOn = (files: Files): Snapshots => new Snapshots(files, { directory: "/data", limits: STORE_LIMITS });

async function turnsOf(work: Promise<void>): Promise<number> {
  let [turns, isOver] = [0, false];
  const ended = work.finally(() => {
    isOver = true;
  });
  for (; !isOver; turns++) await setImmediate();
  await ended;
  return turns;
}

t.test("E28: save: a large state takes far fewer turns of the event loop than it has pages, and an unchanged one hardly any", async (t) => {
  const snapshots = snapshotsOn(new FaultyDisk().files());
  const [first, second] = [await turnsOf(snapshots.save(largeAt(1))), await turnsOf(snapshots.save(largeAt(2)))];
  t.ok(first >= PAGES / 32 && first <= PAGES / 8, `${first} turns`);
  t.ok(second <= 4, `${second} turns`);
  t.same(namesLoaded(snapshots), names);
});

/** Its time passes only while it sleeps. */
function pacedSnapshots(onSleep?: (snapshots: Snapshots) => void) {
  const sleepsMs: number[] = [];
  const nowMs = (): number => sleepsMs.reduce((sum, ms) => sum + ms, 0);
  const sleep = async (ms: number): Promise<void> => {
    sleepsMs.push(Math.round(ms));
    onSleep?.(snapshots);
  };
  const snapshots = new Snapshots(new FaultyDisk().files(), { directory: "/data", limits: STORE_LIMITS, clock: { nowMs, sleep } });
  return { snapshots, sleepsMs, nowMs };
}

t.test("E28: save: writing and removing are spread evenly over the time given, but never slower than 16 ms a page", async (t) => {
  const { snapshots, sleepsMs, nowMs } = pacedSnapshots();
  await snapshots.save(largeAt(1), 6_400);
  t.same(sleepsMs, new Array(PAGES / 16 - 1).fill(120));
  t.same(namesLoaded(snapshots), names);
  sleepsMs.length = 0;
  await snapshots.save(snapshotOf(2), 6_400);
  t.same(sleepsMs, [], "a small one does not wait");
  await snapshots.save(snapshotOf(3), 6_400);
  t.ok(nowMs() > 1_400 && nowMs() <= 1_600, `the large one is removed in ${nowMs()} ms`);
  sleepsMs.length = 0;
  await snapshots.save(largeAt(4), 3_600_000);
  t.same(sleepsMs, new Array(PAGES / 16 - 1).fill(256));
});

t.test("E28: hurry: a snapshot under way waits no more, and is whole", async (t) => {
  const { snapshots, sleepsMs } = pacedSnapshots((paced) => void paced.hurry(undefined));
  await snapshots.save(largeAt(1), 6_400);
  t.same([sleepsMs, namesLoaded(snapshots)], [[120], names]);
});

t.test("E28: save: one page cannot be written, it fails when the others have ended, and no manifest names it", async (t) => {
  const files = new FaultyDisk().files();
  let underWay = 0;
  const replace: Files["replace"] = async (path, parts) => {
    if (parts.includes(chunks[20] as Uint8Array)) throw new Error("the disk is full");
    underWay++;
    await setImmediate();
    await files.replace(path, parts);
    underWay--;
  };
  const snapshots = snapshotsOn({ ...files, replace });
  await t.rejects(snapshots.save(largeAt(1)), /the disk is full/);
  t.same([underWay, snapshots.heights], [0, []]);
  const answer = chunks.slice(16, 80).map((bytes) => ({ name: nameOfBytes(bytes), bytes }));
  await t.rejects(snapshots.keepParts(answer), /the disk is full/);
  t.same([underWay, snapshots.part(names[20] as string)], [0, undefined], "the same for pages from a peer");
});

t.test("E30: save: snapshots of our own end while another is being loaded, what is held stays until the loading is given up", async (t) => {
  const snapshots = snapshotsOn(new FaultyDisk().files());
  const [loaded, shared, other] = [Uint8Array.of(1, 2, 3), chunks[0] as Uint8Array, chunks[1] as Uint8Array];
  const found = () =>
    [loaded, shared, other]
      .map(nameOfBytes)
      .map((name) => snapshots.part(name))
      .map((part) => part && nameOfBytes(part));
  await snapshots.save(largeAt(1));
  snapshots.hold(new Set([loaded, shared].map(nameOfBytes)));
  await snapshots.keepPart(nameOfBytes(loaded), loaded);
  for (const height of [2, 3, 4]) await snapshots.save(snapshotOf(height));
  t.same(found(), [nameOfBytes(loaded), nameOfBytes(shared), undefined], "also a page that only an old snapshot of ours had");
  snapshots.hold(new Set());
  await snapshots.save(snapshotOf(5));
  t.same(found(), [undefined, undefined, undefined]);
});

const blocks = [1, 2, 3].map((length) => new Uint8Array(100 * length).fill(length)).map((bytes) => ({ name: nameOfBytes(bytes), bytes }));
const blocksIn = (snapshots: Snapshots) => blocks.map(({ name }) => snapshots.part(name));
const BLOCK_BYTES = blocks.map(({ bytes }) => bytes);
const CHUNKS = "/data/snapshots/chunks";

t.test("E30: keepParts: those of an answer take one file, also when two peers send them, and a restart finds each", async (t) => {
  const disk = new FaultyDisk();
  const snapshots = snapshotsOn(disk.files());
  await Promise.all([snapshots.keepParts(blocks), snapshots.keepParts(blocks)]);
  await snapshots.keepParts(blocks.slice(1));
  t.same([blocksIn(snapshots), disk.files().list(CHUNKS).length], [BLOCK_BYTES, 1]);
  const again = snapshotsOn(disk.crash("kill").files());
  again.load(() => true);
  t.same(blocksIn(again), BLOCK_BYTES);
});

t.test("E30: keepParts: any byte of the file is damaged, no block comes back wrong, and what is missing can be kept again", async (t) => {
  const wrong: number[] = [];
  for (let at = 0; at < packBytesOf(BLOCK_BYTES); at += 3) {
    const files = new FaultyDisk().files();
    await snapshotsOn(files).keepParts(blocks);
    damageByte(files, `${CHUNKS}/${files.list(CHUNKS)[0]}`, at);
    const snapshots = snapshotsOn(files);
    const missing = blocks.filter(({ name }) => snapshots.part(name) === undefined);
    await snapshots.keepParts(missing);
    if (missing.length === 0 || blocksIn(snapshots).join() !== BLOCK_BYTES.join()) wrong.push(at);
  }
  t.same(wrong, []);
});

t.test("E30: save: loaded blocks stay while they are held, and go with the first snapshot after that", async (t) => {
  const files = new FaultyDisk().files();
  const snapshots = snapshotsOn(files);
  snapshots.hold(new Set(blocks.map(({ name }) => name)));
  await snapshots.keepParts(blocks);
  await snapshots.save(snapshotOf(1));
  t.same(blocksIn(snapshots), BLOCK_BYTES);
  snapshots.hold(new Set());
  await snapshots.save(snapshotOf(2));
  t.same(
    [blocksIn(snapshots), packedParts(files, "/data").filter(({ name }) => blocks.some((block) => block.name === name))],
    [[undefined, undefined, undefined], []],
  );
});
