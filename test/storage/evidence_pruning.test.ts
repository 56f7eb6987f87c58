/** E33, E35: evidence goes when its epoch has been over for long enough, and a crash in between loses none of the rest. */

import t from "tap";
import { type CrashMode, FaultyDisk } from "../../simulator/cluster/faulty_files.ts";
import { openFileStore } from "../../storage/file_store.ts";
import type { Store } from "../../storage/interface.ts";
import { createMemoryStore } from "../../storage/memory_store.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { Epoch, TimestampMs, View } from "../../types/ids.ts";
import { type Evidence, offenceOf } from "../../types/votes/evidence.ts";
import { boundaries } from "../conformance/epoch_samples.ts";
import { blockOf, EMPTY, evidenceOf, IDENTITY, noFcProofOf, scriptedSaves, snapshotOf } from "./fixtures.ts";

const HEIGHTS = 6;
const NOW_MS = blockOf(HEIGHTS).header.timeMs;
const LIMITS = {
  evidenceSegmentBytesMax: 600,
  blockSegmentBytesMax: 1_600,
  journalBytesMax: 2_500,
  stateSyncBlocks: 1,
  commonHeightsApart: 1,
};
const SAVES = scriptedSaves(HEIGHTS).map((save) => ({ ...save, evidence: [] }));

function evidenceIn(epoch: number, number: number): Evidence {
  const { first, second } = evidenceOf(number) as Evidence & { readonly type: "doubleVote" };
  const moved = (vote: typeof first): typeof first => ({ ...vote, ballot: { ...vote.ballot, epoch: Epoch.of(epoch) } });
  return { type: "doubleVote", first: moved(first), second: moved(second) };
}

/** Epoch 0 ended 500 ms ago, epoch 1 ended 100 ms ago, and epoch 2 goes on. */
async function fill(store: Store): Promise<void> {
  const [proof] = boundaries as readonly [BoundaryProof];
  const ended = [500, 100].map((agoMs, epoch) => ({
    ...proof,
    closing: { ...proof.closing, epoch: Epoch.of(epoch), timeMs: TimestampMs.of(NOW_MS - agoMs) },
  }));
  for (const save of SAVES.slice(0, -1)) await store.save(save);
  await store.save({ ...(SAVES.at(-1) ?? EMPTY), boundaries: ended });
  for (const [number, epoch] of [0, 1, 0, 2].entries()) await store.save({ ...EMPTY, evidence: [evidenceIn(epoch, number)] });
}

const epochsIn = (store: Store): string =>
  store
    .evidence()
    .map((evidence) => offenceOf(evidence).epoch)
    .join();
const optionsOf = (disk: FaultyDisk) =>
  ({ directory: "/data", identity: IDENTITY, limits: LIMITS, files: disk.files(), verify: "all" }) as const;
const segmentsOn = (disk: FaultyDisk): number => [...disk.image().keys()].filter((path) => path.includes("evidence")).length;

t.test("E33: pruneEvidence: epoch by epoch as the chain's time passes, never that of the present one; both stores", async (t) => {
  for (const store of [createMemoryStore({ identity: IDENTITY }), await openFileStore(optionsOf(new FaultyDisk()))]) {
    await fill(store);
    const seen: string[] = [];
    for (const keptMs of [501, 500, 101, 0]) seen.push(`${await store.pruneEvidence(keptMs)} go, ${epochsIn(store)} stay`);
    t.same(seen, ["0 go, 0,1,0,2 stay", "2 go, 1,2 stay", "0 go, 1,2 stay", "1 go, 2 stay"]);
    await store.close();
  }
});

t.test("E35: pruneEvidence: where evidence and history begin outlasts new journals and restarts", async (t) => {
  const disk = new FaultyDisk();
  const store = await openFileStore(optionsOf(disk));
  await fill(store);
  t.ok(segmentsOn(disk) > 1);
  await store.pruneEvidence(500);
  t.equal(segmentsOn(disk), 1);
  await store.saveSnapshot(snapshotOf(HEIGHTS));
  const oldestHeight = await store.prune(0);
  const journal = (): string | undefined => [...disk.image().keys()].find((path) => path.includes("journal"));
  for (let [number, first] = [4, journal()]; journal() === first; number++)
    await store.save({ ...EMPTY, evidence: [evidenceIn(2, number)] });
  const again = await openFileStore(optionsOf(disk.crash("powerLost")));
  t.same(again.evidence(), store.evidence());
  t.equal(again.oldestHeight, oldestHeight);
  await again.close();
  await t.rejects(store.close(), /the process is dead/);
});

t.test("E35: pruneEvidence: a crash at every write, all evidence is there or just what had not expired", async (t) => {
  const filled = new FaultyDisk();
  const first = await openFileStore(optionsOf(filled));
  await fill(first);
  await first.close();
  for (const mode of ["kill", "powerLost", { torn: 1 }, { torn: 2 }] satisfies CrashMode[]) {
    const outcomes = new Set<string>();
    for (let crashAt = 0, hasCrashed = true; hasCrashed; crashAt++) {
      const disk = new FaultyDisk(filled.image());
      let writesLeft = Number.POSITIVE_INFINITY;
      const onDurableWrite = (): void => {
        if (writesLeft-- <= 0) throw new Error("crash");
      };
      const store = await openFileStore({ ...optionsOf(disk), onDurableWrite });
      writesLeft = crashAt;
      hasCrashed = (await Promise.allSettled([store.pruneEvidence(500)]))[0].status === "rejected";
      const found = disk.crash(mode);
      await Promise.allSettled([store.close()]);
      const again = await openFileStore(optionsOf(found));
      outcomes.add(`${hasCrashed ? "crashed" : "done"}: ${epochsIn(again)}`);
      await again.pruneEvidence(500);
      outcomes.add(`again: ${epochsIn(again)} in ${segmentsOn(found)} file`);
      await again.close();
    }
    t.same([...outcomes].sort(), ["again: 1,2 in 1 file", "crashed: 0,1,0,2", "crashed: 1,2", "done: 1,2"], JSON.stringify(mode));
  }
});

t.test("E33, FF6: pruneEvidence: no-FC proofs go with the evidence of their epoch; both stores", async (t) => {
  const disk = new FaultyDisk();
  const proofs = [0, 1, 2].map((epoch) => noFcProofOf(9, epoch));
  const proofsIn = (store: Store) => proofs.map(({ ballot }) => store.beatenProof(ballot.epoch, View.of(9)));
  for (const store of [createMemoryStore({ identity: IDENTITY }), await openFileStore(optionsOf(disk))]) {
    await fill(store);
    await store.save({ ...EMPTY, beaten: proofs });
    t.equal(await store.pruneEvidence(500), 3);
    t.same(proofsIn(store), [undefined, ...proofs.slice(1)]);
    await store.close();
  }
  const again = await openFileStore(optionsOf(disk));
  t.same(proofsIn(again), [undefined, ...proofs.slice(1)]);
  await again.close();
});
