/** FF6, E39: no-FC proofs are durable and bounded, and a store takes format 6 before it holds anything of fast finality. */

import t from "tap";
import type { Durable } from "../../engine/replica/interface.ts";
import { mergeDurable } from "../../node/driver/durable_batch.ts";
import { createSimulatedDisk } from "../../simulator/cluster/disk.ts";
import { type CrashMode, FaultyDisk } from "../../simulator/cluster/faulty_files.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { readIdentity } from "../../storage/files/identity_file.ts";
import type { Store } from "../../storage/interface.ts";
import { createMemoryStore } from "../../storage/memory_store.ts";
import { nameOfBytes } from "../../storage/snapshots/snapshots.ts";
import { blockCodec } from "../../types/blocks/block.ts";
import { Epoch, View } from "../../types/ids.ts";
import { bytesOfChunk, type Chunk } from "../../types/sync/chunk.ts";
import type { SignedVote } from "../../types/votes/vote.ts";
import {
  blockHashOf,
  blockOf,
  certificateOf,
  EMPTY,
  evidenceOf,
  finalityOf,
  IDENTITY,
  noFcProofOf,
  scriptedSaves,
  snapshotOf,
  votedRecord,
} from "./fixtures.ts";

const open = (disk: FaultyDisk, onDurableWrite = (): void => undefined) =>
  openFileStore({
    directory: "/data",
    identity: IDENTITY,
    limits: { beatenProofsMax: 2 },
    files: disk.files(),
    verify: "all",
    onDurableWrite,
  });
const formatOn = (disk: FaultyDisk) => readIdentity(disk.files(), "/data")?.format;
const proofOf = (store: Store, view: number) => store.beatenProof(Epoch.of(0), View.of(view));
const saveOf = (view: number): Durable => ({ ...EMPTY, beaten: [noFcProofOf(view)] });

const FIRST = { blockHash: blockHashOf(1), block: blockOf(1) };
const [FAST_VOTE] = noFcProofOf(1).votes as [SignedVote];
const FAST_SAVES: Readonly<Record<string, Partial<Durable>>> = {
  "a fast vote": { records: [{ ...votedRecord(1), isVoteFast: true }] },
  "a view entered by a KC": { records: [{ ...votedRecord(2), admittedBy: certificateOf("keep", 1) }] },
  "a block above a KC": { blocks: [{ blockHash: blockHashOf(2), block: { ...blockOf(2), parentCertificate: certificateOf("keep", 1) } }] },
  "an FC": { blocks: [FIRST], finality: [{ ...finalityOf(1), certificate: certificateOf("fastVote", 1) }] },
  "evidence with fast votes": {
    evidence: [{ type: "doubleVote", first: FAST_VOTE, second: { ...FAST_VOTE, ballot: noFcProofOf(1).ballot } }],
  },
  "a stop for a keep": { stop: { type: "stopped", stop: { kind: "keep", view: View.of(3) } } },
  "a beaten proof": saveOf(1),
};

for (const [name, save] of Object.entries(FAST_SAVES)) {
  t.test(`E39: ${name} is saved, the store has format 6 and reads it back`, async (t) => {
    const disk = new FaultyDisk();
    const twin = createMemoryStore({ identity: IDENTITY });
    for (const store of [twin, await open(disk)]) {
      await store.save({ ...EMPTY, ...save });
      await store.close();
    }
    const again = await open(disk);
    const contentsOf = (store: Store) => [store.recovered, store.evidence(), proofOf(store, 1)];
    t.same(contentsOf(again), contentsOf(twin.reopen()));
    t.equal(formatOn(disk), 6);
    await again.close();
  });
}

t.test("E39: the store keeps format 5 without fast finality, until it adopts a history under an FC", async (t) => {
  const disk = new FaultyDisk();
  const store = await open(disk);
  for (const save of scriptedSaves(8)) await store.save(save);
  t.equal(formatOn(disk), 5);
  const snapshot = { ...snapshotOf(20), keygenName: nameOfBytes(snapshotOf(20).keygen) };
  await store.snapshots.keepParts([
    ...snapshot.names.map((name, index) => ({ name, bytes: bytesOfChunk(snapshot.chunks[index] as Chunk) })),
    { name: snapshot.keygenName, bytes: snapshot.keygen },
    { name: blockHashOf(20), bytes: blockCodec.encode(blockOf(20)) },
  ]);
  await store.adopt({ snapshot, blocks: [blockHashOf(20)], certificate: certificateOf("fastVote", 21), boundaries: [] });
  t.equal(formatOn(disk), 6);
});

t.test("FF6: only the newest proofs stay, in memory and on disk, also with a restart after each", async (t) => {
  const disk = new FaultyDisk();
  const sizes: number[] = [];
  for (let view = 1; view <= 12; view++) {
    const store = await open(disk);
    await store.save({ ...saveOf(view), evidence: [evidenceOf(0)] });
    await store.close();
    sizes.push([...disk.image()].reduce((sum, [path, bytes]) => sum + (path.includes("evidence") ? bytes.length : 0), 0));
  }
  t.equal(Math.max(...sizes), sizes[3], "twice the limit");
  const store = await open(disk);
  t.same(
    [10, 11, 12].map((view) => proofOf(store, view)),
    [undefined, noFcProofOf(11), noFcProofOf(12)],
  );
  await store.close();
});

t.test("FF6: a crash at every write, the last acknowledged proof and the evidence are there, in format 6", async (t) => {
  const faults: string[] = [];
  for (const mode of ["kill", "powerLost", { torn: 1 }] satisfies CrashMode[]) {
    for (let crashAt = 0, saved = 0; saved < 5; crashAt++) {
      const disk = new FaultyDisk();
      let writesLeft = Number.POSITIVE_INFINITY;
      const store = await open(disk, () => {
        if (writesLeft-- <= 0) throw new Error("crash");
      });
      await store.save({ ...EMPTY, evidence: [evidenceOf(0)] });
      writesLeft = crashAt;
      for (saved = 0; saved < 5 && (await Promise.allSettled([store.save(saveOf(saved + 1))]))[0].status === "fulfilled";) saved++;
      const found = disk.crash(mode);
      await Promise.allSettled([store.close()]);
      const again = await open(found);
      const hasProof = proofOf(again, Math.max(1, saved)) !== undefined;
      const isRight = again.evidence().length === 1 && (hasProof ? formatOn(found) === 6 : saved === 0);
      if (!isRight) faults.push(`${JSON.stringify(mode)} at write ${crashAt}`);
      await again.close();
    }
  }
  t.same(faults, []);
});

t.test("FF6: the proofs of two steps share a write, and outlast a power cut of the simulated disk", async (t) => {
  const disk = createSimulatedDisk(IDENTITY);
  for (const save of [{ ...EMPTY, blocks: [FIRST] }, mergeDurable([saveOf(1), { ...saveOf(2), finality: [finalityOf(1)] }])]) {
    disk.begin(save as Durable);
    disk.commit();
  }
  disk.crash("lost");
  t.same([proofOf(disk.store, 1), proofOf(disk.store, 2)], [noFcProofOf(1), noFcProofOf(2)]);
});
