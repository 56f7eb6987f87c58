/** Stores that are looked into, copied while somebody writes to them, and brought back. */

import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import t, { type Test } from "tap";
import { copyStore, restoreStore } from "../../storage/copying.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { inspectStore } from "../../storage/inspection.ts";
import type { BoundaryProof } from "../../types/boundary.ts";
import { Height } from "../../types/ids.ts";
import { boundaries } from "../conformance/epoch_samples.ts";
import { describeStore, IDENTITY, scriptedSaves, snapshotOf } from "./fixtures.ts";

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

t.test("inspectStore: tells what a store in use holds and changes none of its files", async (t) => {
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
  await store.close();
});
