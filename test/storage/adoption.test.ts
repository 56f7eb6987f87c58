/** E30: a store begins anew with a history that was loaded from others: whole, or as if nothing had been, whenever the process is killed. */

import t from "tap";
import { type CrashMode, FaultyDisk } from "../../simulator/cluster/faulty_files.ts";
import { openFileStore } from "../../storage/file_store.ts";
import type { AdoptedHistory, Store } from "../../storage/interface.ts";
import { createMemoryStore } from "../../storage/memory_store.ts";
import { nameOfBytes } from "../../storage/snapshots/snapshots.ts";
import { blockCodec } from "../../types/blocks/block.ts";
import { Epoch, Height } from "../../types/ids.ts";
import { bytesOfChunk } from "../../types/sync/chunk.ts";
import { boundaries } from "../conformance/epoch_samples.ts";
import {
  blockHashOf,
  blockOf,
  certificateOf,
  describeRecovered,
  describeStore,
  EMPTY,
  finalityOf,
  IDENTITY,
  operationOf,
  scriptedSaves,
  snapshotOf,
  votedRecord,
} from "./fixtures.ts";

const OLD_HEIGHTS = 4;
const [FIRST, LAST] = [30, 36];
const HEIGHTS = Array.from({ length: LAST - FIRST + 1 }, (_, index) => FIRST + index);
/** More than there are writes. */
const CRASHES_MAX = 200;
const LIMITS = { blockSegmentBytesMax: 2_000, finalitySegmentEntries: 3, journaledBlockBytesMax: 800, commonHeightsApart: 4 };
/** Signed in a view above all of the adopted ones: it stays recorded. */
const SIGNED = { ...EMPTY, records: [votedRecord(50)], blocks: [{ blockHash: blockHashOf(50), block: blockOf(50) }] };

function historyOf(): AdoptedHistory {
  const { height, root, manifest, names, keygen } = snapshotOf(LAST);
  const snapshot = { height, root, manifest, names, keygenName: nameOfBytes(keygen) };
  return { snapshot, blocks: HEIGHTS.map((each) => blockHashOf(each)), certificate: certificateOf("commit", LAST + 1), boundaries };
}

async function load(store: Store): Promise<void> {
  const { chunks, names, keygen } = snapshotOf(LAST);
  for (const [index, chunk] of chunks.map(bytesOfChunk).entries()) await store.snapshots.keepPart(names[index] as string, chunk);
  await store.snapshots.keepPart(nameOfBytes(keygen), keygen);
  const blocks = HEIGHTS.map((height) => ({ name: blockHashOf(height), bytes: blockCodec.encode(blockOf(height)) }));
  for (const { name, bytes } of blocks.slice(0, 2)) await store.snapshots.keepPart(name, bytes);
  await store.snapshots.keepParts(blocks.slice(2));
}

const describe = (store: Store): string => `${describeRecovered(store.recovered)}\n${describeStore(store, LAST + 3)}`;
const goOn = { ...EMPTY, blocks: [{ blockHash: blockHashOf(LAST + 1), block: blockOf(LAST + 1) }] };
const next = { ...EMPTY, finality: [finalityOf(LAST + 1)], operations: [operationOf(LAST + 1)] };

async function expected(): Promise<string> {
  const twin = createMemoryStore({ identity: IDENTITY });
  for (const save of [...scriptedSaves(OLD_HEIGHTS), SIGNED]) twin.saveNow(save);
  await load(twin);
  twin.adoptNow(historyOf());
  return describe(twin.reopen());
}

t.test("E30: adopt: the store begins with the loaded history, as its twin does, keeps what was signed, and goes on", async (t) => {
  const options = { directory: t.testdir({}), identity: IDENTITY, limits: LIMITS };
  const store = await openFileStore(options);
  for (const save of [...scriptedSaves(OLD_HEIGHTS), SIGNED]) await store.save(save);
  // A part that is late comes from two peers.
  await Promise.all([load(store), load(store)]);
  await store.adopt(historyOf());
  await t.rejects(store.save(EMPTY), { code: "closed" });
  for (const verify of ["tail", "all"] as const) {
    const again = await openFileStore({ ...options, verify });
    t.equal(describe(again), await expected());
    t.same([again.oldestHeight, again.finalHeight, again.recovered.snapshot?.height], [LAST + 1, LAST, LAST]);
    t.equal(again.recovered.records.length, 1, "what was signed above");
    t.same(again.boundary(Epoch.of(1)), boundaries.at(-1));
    await again.close();
  }
  const again = await openFileStore(options);
  await again.save(goOn);
  await again.save(next);
  t.equal(again.operation(Height.of(LAST + 1))?.height, LAST + 1);
  await again.close();
  const last = await openFileStore(options);
  t.same([last.finalHeight, last.recovered.snapshot?.height], [LAST + 1, LAST]);
  await last.close();
});

t.test("E30: adopt: a part is missing, is refused and the old history stays", async (t) => {
  const options = { directory: t.testdir({}), identity: IDENTITY, limits: LIMITS };
  const store = await openFileStore(options);
  for (const save of scriptedSaves(OLD_HEIGHTS)) await store.save(save);
  await t.rejects(store.adopt(historyOf()), { code: "invalidCall", message: /is missing/ });
  await store.close();
  const again = await openFileStore(options);
  t.equal(again.finalHeight, OLD_HEIGHTS);
  await again.close();
});

for (const mode of ["kill", "powerLost", { torn: 5 }] as const satisfies readonly CrashMode[]) {
  t.test(`E30: adopt: a crash (${JSON.stringify(mode)}) at every durable write, the store is the old one or the new one`, async (t) => {
    const seen = new Set<number>();
    const complaints: string[] = [];
    for (let crashAt = 0, hasCrashed = true; hasCrashed && crashAt < CRASHES_MAX; crashAt++) {
      const disk = new FaultyDisk();
      let isCounting = false;
      let count = 0;
      const onDurableWrite = (): void => {
        if (isCounting && count++ === crashAt) throw new Error("crash");
      };
      const store = await openFileStore({ directory: "/data", identity: IDENTITY, limits: LIMITS, files: disk.files(), onDurableWrite });
      for (const save of [...scriptedSaves(OLD_HEIGHTS), SIGNED]) await store.save(save);
      await load(store);
      isCounting = true;
      hasCrashed = await store.adopt(historyOf()).then(
        () => false,
        () => true,
      );
      const files = disk.crash(mode).files();
      const again = await openFileStore({ directory: "/data", identity: IDENTITY, limits: LIMITS, files, verify: "all" });
      seen.add(again.finalHeight);
      const isNew = again.finalHeight === LAST;
      if (isNew ? describe(again) !== (await expected()) : again.finalHeight !== OLD_HEIGHTS) complaints.push(`crash at ${crashAt}`);
      await again.close();
    }
    t.same(
      [...seen].sort((left, right) => left - right),
      [OLD_HEIGHTS, LAST],
    );
    t.same(complaints, []);
  });
}
