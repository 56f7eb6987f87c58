/** The simulated disk: what a crash keeps, loses or tears, and what the next start notices. */

import { test } from "tap";
import type { Durable } from "../../../engine/replica/interface.ts";
import { createSimulatedDisk, type SimulatedDisk } from "../../../simulator/cluster/disk.ts";
import { type ChainId, Epoch, Height, View } from "../../../types/ids.ts";
import { emptySafetyRecord } from "../../../types/votes/safety_record.ts";
import { blockHashOf, blockOf, evidenceOf, finalityOf, operationOf, snapshotOf } from "../../storage/fixtures.ts";

const NOTHING: Durable = { records: [], blocks: [], finality: [], operations: [], evidence: [] };
const votedIn = (view: number): Durable => ({
  ...NOTHING,
  records: [{ ...emptySafetyRecord(Epoch.ZERO, View.of(view)), hasTimedOut: true }],
});

function disk(): SimulatedDisk {
  return createSimulatedDisk({ chainId: "00".repeat(32) as ChainId, validatorKey: "11".repeat(32) });
}

function viewsAfterRestart(of: SimulatedDisk): readonly number[] | string {
  const opened = of.open();
  return opened.ok ? opened.store.recovered.records.map(({ view }) => view as number) : opened.reason;
}

function written(...views: readonly number[]): SimulatedDisk {
  const made = disk();
  for (const view of views) {
    made.begin(votedIn(view));
    made.commit();
  }
  return made;
}

test("SIM3: disk: a crash between writes, what was synced is there", async (t) => {
  const made = written(1, 2);
  t.same(made.crash("lost"), { lostWrites: 0, kept: undefined });
  t.same(viewsAfterRestart(made), [1, 2]);
});

test("disk: a crash during a write, it is kept, lost, or torn", async (t) => {
  for (const [unsynced, views] of [
    ["kept", [1, 2]],
    ["lost", [1]],
    ["torn", [1]],
  ] as const) {
    const made = written(1);
    made.begin(votedIn(2));
    made.crash(unsynced);
    t.same(viewsAfterRestart(made), views, unsynced);
  }
});

test("disk: a bit flipped or the file cut off, the next start refuses", async (t) => {
  for (const kind of ["bitFlip", "truncate"] as const) {
    const made = written(1);
    made.damage(kind);
    t.match(viewsAfterRestart(made), /the store is damaged/);
  }
});

test("disk: an old copy put back, the counter shows it unless it went back too", async (t) => {
  const shown = written(1, 2, 3);
  shown.rollBack({ saves: 1, hidesCounter: false });
  t.match(viewsAfterRestart(shown), /an old copy/);
  const hidden = written(1, 2, 3);
  hidden.rollBack({ saves: 2, hidesCounter: true });
  t.same(viewsAfterRestart(hidden), [1]);
});

test("disk: a power cut, takes the last operations and the finality that came alone, but no decryption results of a synced height", async (t) => {
  const made = disk();
  const heights = [1, 2, 3, 4];
  const save = (durable: Partial<Durable>): void => {
    made.begin({ ...NOTHING, ...durable });
    made.commit();
  };
  save({ blocks: heights.map((height) => ({ blockHash: blockHashOf(height), block: blockOf(height) })) });
  for (const height of heights) {
    const operation = height % 2 === 0 ? operationOf(height) : { ...operationOf(height), openings: [] };
    save({ finality: [finalityOf(height)], operations: [operation] });
    if (height === 3) save({ blocks: [{ blockHash: blockHashOf(5), block: blockOf(5) }] });
  }
  made.crash("lost");
  const opening = made.open();
  const { store } = opening.ok ? opening : { store: undefined };
  t.same(
    heights.map((height) => store?.operation(Height.of(height))?.openings.length),
    [0, 2, undefined, undefined],
  );
  t.equal(store?.finalHeight, 3);
});

test("V4: disk: a power cut, leaves finality that any other save came after", async (t) => {
  const made = disk();
  for (const durable of [
    { blocks: [{ blockHash: blockHashOf(1), block: blockOf(1) }] },
    { finality: [finalityOf(1)] },
    { evidence: [evidenceOf(1)] },
  ]) {
    made.begin({ ...NOTHING, ...durable });
    made.commit();
  }
  made.crash("lost");
  const opening = made.open();
  t.equal(opening.ok && opening.store.finalHeight, 1);
});

test("V10: disk: a power cut, leaves finality that a restart has read", async (t) => {
  const made = disk();
  for (const durable of [{ blocks: [{ blockHash: blockHashOf(1), block: blockOf(1) }] }, { finality: [finalityOf(1)] }]) {
    made.begin({ ...NOTHING, ...durable });
    made.commit();
  }
  made.crash("kept");
  made.open();
  made.crash("lost");
  t.equal(made.open().store.finalHeight, 1);
});

test("E33: disk: pruned blocks stay gone after a power cut, and an old copy has them again", async (t) => {
  const made = disk();
  for (let height = 1; height <= 8; height++) {
    const blocks = [{ blockHash: blockHashOf(height), block: blockOf(height) }];
    made.begin({ ...NOTHING, blocks, finality: [finalityOf(height)], operations: [{ ...operationOf(height), openings: [] }] });
    made.commit();
  }
  t.notOk(made.pruneAllBut(2), "there is no snapshot");
  made.saveSnapshot(snapshotOf(6));
  t.same([made.pruneAllBut(6), made.pruneAllBut(2), made.pruneAllBut(2)], [false, true, false]);
  made.crash("lost");
  t.equal(made.store.oldestHeight, 5);
  made.rollBack({ saves: 4, hidesCounter: true });
  t.equal(made.store.oldestHeight, 1);
});
