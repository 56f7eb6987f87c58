/** V10: each sync of a scripted run fails once, in turn. The process restarts on the same page cache and completes the run, and the power is cut
 *  after one of the next saves or at the end. Whatever the restarted store read or acknowledged must then be on the device. */

import t from "tap";
import type { Durable } from "../../engine/replica/interface.ts";
import { FaultyDisk } from "../../simulator/cluster/faulty_files.ts";
import { openFileStore } from "../../storage/file_store.ts";
import type { Store } from "../../storage/interface.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { Height } from "../../types/ids.ts";
import { boundaries } from "../conformance/epoch_samples.ts";
import { describeStore, EMPTY, IDENTITY, scriptedSaves } from "./fixtures.ts";

t.setTimeout(300_000);

const HEIGHTS = 8;
const LIMITS = {
  journalBytesMax: 6_000,
  blockSegmentBytesMax: 1_600,
  operationSegmentBytesMax: 900,
  evidenceSegmentBytesMax: 300,
  finalitySegmentEntries: 3,
  framesPerLazySync: 5,
  journaledBlockBytesMax: 800,
};
const [PROOF] = boundaries as readonly [BoundaryProof];
const SAVES = scriptedSaves(HEIGHTS).map((save, index): Durable => (index === 4 ? { ...save, boundaries: [PROOF] } : save));

const open = (disk: FaultyDisk): Promise<Store> =>
  openFileStore({ directory: "/data", identity: IDENTITY, limits: LIMITS, files: disk.files(), verify: "all" });

const describe = (store: Store): string =>
  `${describeStore(store, HEIGHTS)}\nboundary ${store.boundary(PROOF.closing.epoch) !== undefined}`;

/** Runs the script until the sync with this ordinal fails. Undefined when the script has fewer syncs. */
async function failAt(ordinal: number): Promise<{ readonly disk: FaultyDisk; readonly path: string; readonly saved: number } | undefined> {
  const disk = new FaultyDisk();
  const store = await open(disk);
  let [syncs, saved] = [0, 0];
  let path: string | undefined;
  disk.isSyncFailing = (synced) => {
    if (syncs++ === ordinal) path = synced;
    return syncs === ordinal + 1;
  };
  try {
    for (; saved < SAVES.length; saved++) await store.save(SAVES[saved] as Durable);
  } catch (error) {
    if (path === undefined) throw error;
  }
  disk.isSyncFailing = () => false;
  await store.close();
  return path === undefined ? undefined : { disk: disk.crash("kill"), path, saved };
}

/** As a replica does, it saves only the heights that the store lacks, and executes again what was cut off. */
async function resume(store: Store, from: number, count: number): Promise<void> {
  for (const [index, save] of SAVES.slice(0, from + count).entries()) {
    const finality = save.finality.filter(({ height }) => height > store.finalHeight);
    const operations = save.operations.filter(({ height }) => store.operation(Height.of(height)) === undefined);
    const isKnown = index < from || (save.finality.length > 0 && finality.length === 0);
    const proofs = store.boundary(PROOF.closing.epoch) === undefined ? (save.boundaries ?? []) : [];
    await store.save({ ...(isKnown ? EMPTY : save), finality, operations, boundaries: proofs });
  }
}

t.test("FaultyDisk: a failed sync leaves bytes that can be read, and that later syncs skip until they are written again", async (t) => {
  for (const [isWrittenAgain, expected] of [
    [false, [1, 0, 3]],
    [true, [1, 2, 3]],
  ] as const) {
    const disk = new FaultyDisk(new Map([["/d/f", Uint8Array.of(1)]]));
    const file = disk.files().open("/d/f");
    file.append([Uint8Array.of(2)]);
    disk.isSyncFailing = () => true;
    t.throws(() => file.sync(), { code: "EIO" });
    const restarted = disk.crash("kill");
    const again = restarted.files().open("/d/f");
    t.same([...again.read(0, 9)], [1, 2]);
    if (isWrittenAgain) again.writeAt(Uint8Array.of(2), 1);
    again.append([Uint8Array.of(3)]);
    again.sync();
    t.same([...(restarted.crash("powerLost").image().get("/d/f") ?? [])], expected);
  }
});

t.test("V10: a restart after any failed sync, then a power cut: the store opens with all that it had", async (t) => {
  const complaints: string[] = [];
  const failedFiles = new Set<string>();
  for (let ordinal = 0; ; ordinal++) {
    const failed = await failAt(ordinal);
    if (failed === undefined) break;
    failedFiles.add(/[a-z]+(?=[^/]*$)/.exec(failed.path)?.[0] ?? "");
    for (const count of [0, 2, SAVES.length]) {
      const where = `sync ${ordinal} (${failed.path}), ${count} saves later`;
      const disk = failed.disk.crash("kill");
      const store = await open(disk);
      await resume(store, failed.saved, count);
      const before = describe(store);
      await store.close();
      try {
        const rebooted = await open(disk.crash("powerLost"));
        if (describe(rebooted) !== before) complaints.push(`${where}: something is lost`);
        await rebooted.close();
      } catch (error) {
        complaints.push(`${where}: ${String(error).slice(0, 120)}`);
      }
    }
  }
  t.strictSame(complaints, []);
  t.strictSame([...failedFiles].sort(), ["blocks", "boundaries", "counter", "evidence", "finality", "journal", "operations"]);
});
