/** Stores that are looked into, copied while somebody writes to them, and brought back. */

import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { setImmediate } from "node:timers/promises";
import t, { type Test } from "tap";
import { MarketEvents } from "../../exchange/modules/markets/node/event_store.ts";
import { copyStore, restoreStore } from "../../storage/copying.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { inspectStore } from "../../storage/inspection.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { Height, TimestampMs } from "../../types/ids.ts";
import { boundaries } from "../conformance/epoch_samples.ts";
import { DATABASES } from "../support/modules.ts";
import { describeStore, IDENTITY, scriptedSaves, snapshotOf } from "./fixtures.ts";
import { damagePart } from "./pack_contents.ts";

const HEIGHTS = 12;
const SAVES = scriptedSaves(HEIGHTS);
/** The journal is written anew every few saves, and logs have many segments. */
const LIMITS = {
  journalBytesMax: 3_000,
  blockSegmentBytesMax: 2_500,
  operationSegmentBytesMax: 700,

  framesPerLazySync: 6,
};

function temporary(t: Test): string {
  const root = fs.mkdtempSync(path.join(os.tmpdir(), "sealstone-copies-"));
  t.teardown(() => fs.rmSync(root, { recursive: true, force: true }));
  return root;
}

function imageOf(directory: string): ReadonlyMap<string, string> {
  const names = fs
    .readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((name) => fs.statSync(path.join(directory, name)).isFile());
  return new Map(names.map((name) => [name, fs.readFileSync(path.join(directory, name)).toString("hex")]));
}

t.test(
  "copyStore: after each save of a store in use, the copy holds at least what was saved, and opens with signing stopped alone",
  async (t) => {
    const root = temporary(t);
    const directory = path.join(root, "data");
    const store = await openFileStore({ directory, identity: IDENTITY, limits: LIMITS });
    for (const [index, save] of SAVES.entries()) {
      await store.save(save);
      if (index === 20) await store.saveSnapshot(snapshotOf(store.finalHeight));
      if (index % 5 !== 3) continue;
      const copy = path.join(root, `copy ${index}`);
      await copyStore(directory, copy);
      t.equal(inspectStore(copy, { checksAll: true }).finalHeight, store.finalHeight);
      await t.rejects(openFileStore({ directory: copy, identity: IDENTITY, limits: LIMITS }), { code: "counterMissing" });
      const again = path.join(root, `again ${index}`);
      await restoreStore(copy, again);
      const restored = await openFileStore({ directory: again, identity: IDENTITY });
      t.match(restored.recovered.stop, { kind: "store" });
      t.equal(describeStore(restored, HEIGHTS), describeStore(store, HEIGHTS));
      await restored.close();
    }
    await store.close();
  },
);

t.test("E24, E32: restoreStore: each restored store has an id of its own for good, and knows how epochs ended", async (t) => {
  const root = temporary(t);
  const [proof] = boundaries as readonly [BoundaryProof];
  const store = await openFileStore({ directory: path.join(root, "data"), identity: IDENTITY });
  await copyStore(path.join(root, "data"), path.join(root, "unused"));
  for (const [index, save] of SAVES.slice(0, 3).entries()) await store.save({ ...save, boundaries: index === 0 ? [proof] : [] });
  await copyStore(path.join(root, "data"), path.join(root, "used"));
  const ids = [store.id()];
  await store.close();
  for (const [index, copy] of ["unused", "used", "used"].entries()) {
    const directory = path.join(root, `again ${index}`);
    await restoreStore(path.join(root, copy), directory);
    ids.push(inspectStore(directory, { checksAll: true }).store);
    const restored = await openFileStore({ directory, identity: IDENTITY, acceptOldCopy: true });
    t.equal(restored.id(), ids.at(-1));
    t.same(restored.boundary(proof.closing.epoch), copy === "used" ? proof : undefined);
    await restored.close();
  }
  t.equal(new Set(ids).size, 4);
});

t.test("inspectStore: reports what a store in use holds and changes none of its files", async (t) => {
  const directory = path.join(temporary(t), "data");
  const store = await openFileStore({ directory, identity: IDENTITY, limits: LIMITS });
  for (const save of SAVES) await store.save(save);
  await store.saveSnapshot(snapshotOf(HEIGHTS));
  const before = imageOf(directory);
  const { bytes, ...summary } = inspectStore(directory, { checksAll: true });
  t.same(summary, {
    chainId: IDENTITY.chainId,
    validatorKey: IDENTITY.validatorKey,
    oldestHeight: Height.of(1),
    finalHeight: Height.of(HEIGHTS),
    executedHeight: Height.of(HEIGHTS),
    snapshotHeights: [Height.of(HEIGHTS)],
    stop: undefined,
    hasCounter: true,
    store: store.id(),
    repairs: [],
  });
  t.ok(Object.values(bytes).every((size) => size > 0));
  t.same(imageOf(directory), before);
  await store.close();
});

t.test("inspectStore: damage anywhere in a finished segment, is found by a check of all", async (t) => {
  const directory = path.join(temporary(t), "data");
  const store = await openFileStore({ directory, identity: IDENTITY, limits: LIMITS });
  for (const save of SAVES) await store.save(save);
  await store.close();
  const file = path.join(directory, "blocks-00000002.log");
  const bytes = fs.readFileSync(file);
  bytes[300] = (bytes[300] as number) ^ 1;
  fs.writeFileSync(file, bytes);
  t.throws(() => inspectStore(directory, { checksAll: true }), { code: "corrupt", message: /blocks-00000002/ });
  t.equal(inspectStore(directory, { checksAll: false }).finalHeight, HEIGHTS);
});

t.test("copyStore: no store there, or something where the copy should go, says so and leaves all as it was", async (t) => {
  const root = temporary(t);
  const [directory, full] = [path.join(root, "data"), path.join(root, "full")];
  await t.rejects(copyStore(directory, path.join(root, "copy")), { code: "invalidCall", message: /There is no store in/ });
  t.same(fs.readdirSync(root), []);
  const store = await openFileStore({ directory, identity: IDENTITY });
  fs.mkdirSync(full);
  fs.writeFileSync(path.join(full, "mine"), "");
  await t.rejects(copyStore(directory, full), { code: "invalidCall", message: /is not empty/ });
  t.same(fs.readdirSync(full), ["mine"]);
  await t.rejects(copyStore(directory, path.join(full, "mine")), { code: "invalidCall", message: /is no directory/ });
  await t.rejects(copyStore(directory, path.join(directory, "copy")), { code: "invalidCall", message: /lies inside/ });
  t.notOk(fs.existsSync(path.join(directory, "copy")));
  await copyStore(directory, `${directory}-copy`);
  await store.close();
});

t.test("E32: restoreStore: a copy with damage that no opening reads, is refused and leaves nothing", async (t) => {
  const root = temporary(t);
  const [directory, copy, again] = [path.join(root, "data"), path.join(root, "copy"), path.join(root, "again")];
  const store = await openFileStore({ directory, identity: IDENTITY, limits: LIMITS });
  for (const save of SAVES) await store.save(save);
  await store.close();
  await copyStore(directory, copy);
  const file = path.join(copy, "blocks-00000001.log");
  fs.writeFileSync(file, fs.readFileSync(file).fill(0xaa, 500, 504));
  await t.rejects(restoreStore(copy, again), { code: "corrupt" });
  t.notOk(fs.existsSync(again));
  await restoreStore(copy, again, { acceptsDamage: true });
  t.equal(inspectStore(again, { checksAll: false }).finalHeight, HEIGHTS, "unless the operator wants what is left");
});

const PRUNED_LIMITS = {
  blockSegmentBytesMax: 2_500,
  operationSegmentBytesMax: 700,
  stateSyncBlocks: 2,
  commonHeightsApart: 1,
  commonSnapshotsKept: 1,
  snapshotsKept: 1,
};

t.test("E32: copyStore: the node replaces all its snapshots while the logs are copied, the copy has one to start from", async (t) => {
  const root = temporary(t);
  const [directory, copy] = [path.join(root, "data"), path.join(root, "copy")];
  const store = await openFileStore({ directory, identity: IDENTITY, limits: PRUNED_LIMITS });
  const saves = scriptedSaves(30);
  for (const save of saves.slice(0, -12)) await store.save(save);
  await store.saveSnapshot(snapshotOf(20));
  await store.prune(0);
  const copying = copyStore(directory, copy);
  while (!fs.existsSync(copy) || !fs.readdirSync(copy).some((name) => name.startsWith("blocks"))) await setImmediate();
  for (const save of saves.slice(-12)) await store.save(save);
  await store.saveSnapshot(snapshotOf(30));
  await copying;
  await store.close();
  await restoreStore(copy, path.join(root, "again"));
  const restored = await openFileStore({ directory: path.join(root, "again"), identity: IDENTITY });
  t.ok(restored.oldestHeight > 1);
  t.ok(restored.recovered.snapshot);
  await restored.close();
});

t.test("E32, NM4: copyStore, restoreStore: what happened in the markets comes along, since no block gives it back", async (t) => {
  const root = temporary(t);
  const open = (name: string) => MarketEvents.open({ file: path.join(root, name, "markets.sqlite"), chainId: IDENTITY.chainId });
  const store = await openFileStore({ directory: path.join(root, "data"), identity: IDENTITY });
  const events = open("data");
  const [height, hash] = [Height.of(1), new Uint8Array(32)];
  const block = { height, timeMs: TimestampMs.of(1), events: new Uint8Array(64).fill(7), eventsRoot: hash, receiptsRoot: hash };
  events.write([{ ...block, names: [], trades: [] }]);
  await copyStore(path.join(root, "data"), path.join(root, "copy"), { databases: DATABASES });
  events.close();
  await store.close();
  const copied = imageOf(path.join(root, "copy"));
  await restoreStore(path.join(root, "copy"), path.join(root, "again"), { databases: DATABASES });
  t.same(imageOf(path.join(root, "copy")), copied, "a backup is only read");
  const restored = open("again");
  t.same(restored.blockAt(height), block);
  restored.close();
  fs.writeFileSync(path.join(root, "data", "markets.sqlite"), "no database".repeat(99));
  await t.rejects(copyStore(path.join(root, "data"), path.join(root, "later"), { databases: DATABASES }), {
    message: /markets\.sqlite could not be copied.*remove it/,
  });
  t.notOk(fs.existsSync(path.join(root, "later")));
});

t.test("inspectStore: a damaged snapshot is a repair where all blocks are there, and damage where history was pruned", async (t) => {
  const directory = path.join(temporary(t), "data");
  const store = await openFileStore({ directory, identity: IDENTITY, limits: PRUNED_LIMITS });
  for (const save of SAVES) await store.save(save);
  await store.saveSnapshot(snapshotOf(HEIGHTS));
  damagePart(createRealFiles(), directory, snapshotOf(HEIGHTS).names[1]);
  const { repairs } = inspectStore(directory, { checksAll: true });
  t.match(repairs, [/Snapshot of height 12 was set aside/]);
  t.equal(repairs.length, 1);
  t.ok(await store.prune(0));
  t.throws(() => inspectStore(directory, { checksAll: true }), { code: "corrupt", message: /no snapshot is whole/ });
  await store.close();
});

t.test("E35: inspectStore: the node prunes while the blocks are read, that is no damage", async (t) => {
  const directory = path.join(temporary(t), "data");
  const store = await openFileStore({ directory, identity: IDENTITY, limits: PRUNED_LIMITS });
  for (const save of SAVES) await store.save(save);
  await store.saveSnapshot(snapshotOf(HEIGHTS));
  await store.close();
  const real = createRealFiles({ isReadOnly: true });
  const pruned = path.join(directory, "operations-00000001.log");
  const open = (name: string) => {
    const file = real.open(name);
    const read = file.read.bind(file);
    if (name.endsWith("blocks-00000001.log")) {
      file.read = (position, length) => {
        fs.rmSync(pruned, { force: true });
        return read(position, length);
      };
    }
    return file;
  };
  const { oldestHeight, repairs } = inspectStore(directory, { checksAll: true, files: { ...real, open } });
  t.strictSame({ oldestHeight, repairs }, { oldestHeight: 1, repairs: [] });
  t.notOk(fs.existsSync(pruned));
});
