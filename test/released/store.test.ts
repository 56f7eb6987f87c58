/** Stores of formats 3 and 4, with a file for each part of their snapshots, and backups of them: all open whole and go on. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import t, { type Test } from "tap";
import { copyStore, restoreStore } from "../../storage/copying.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { readIdentity } from "../../storage/files/identity_file.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { inspectStore } from "../../storage/inspection.ts";
import { createMemoryStore } from "../../storage/memory_store.ts";
import { nameOfBytes } from "../../storage/snapshots/snapshots.ts";
import { Height } from "../../types/ids.ts";
import { describeStore, EMPTY, IDENTITY, noFcProofOf, scriptedSaves, snapshotOf } from "../storage/fixtures.ts";
import { packedParts } from "../storage/pack_contents.ts";
import { unpack } from "./archive.ts";

const HEIGHTS = 8;
const [SHARED, OWN] = snapshotOf(HEIGHTS).names as readonly string[] as readonly [string, string];
/** Of a snapshot that was being loaded. */
const LOADED = snapshotOf(36).names[1] as string;

function unpacked(t: Test, archive = "store_9be944e.tar.br"): string {
  const root = mkdtempSync(join(tmpdir(), "sealstone-released-store-"));
  t.teardown(() => rmSync(root, { recursive: true, force: true }));
  unpack(archive, root);
  return root;
}

const open = (directory: string) => openFileStore({ directory, identity: IDENTITY });
const formatOf = (directory: string): string | undefined => /format (\d+)/.exec(readFileSync(join(directory, "identity"), "utf8"))?.[1];
const looseIn = (directory: string): string[] =>
  readdirSync(join(directory, "snapshots", "chunks")).flatMap((file) => (file.endsWith(".part") ? file.slice(0, 64) : []));

t.test("E39: format 4: the store, its backup and a new backup of it open whole, and are of format 5 from then on", async (t) => {
  const root = unpacked(t);
  const twin = createMemoryStore({ identity: IDENTITY });
  for (const save of scriptedSaves(HEIGHTS)) twin.saveNow(save);
  t.match(inspectStore(join(root, "data"), { checksAll: true }), { snapshotHeights: [6, 8], repairs: { length: 0 } });
  await copyStore(join(root, "data"), join(root, "new backup"));
  t.equal(formatOf(join(root, "data")), "4", "looking and copying change nothing");
  for (const backup of ["backup", "new backup"]) await restoreStore(join(root, backup), join(root, `${backup} restored`));
  for (const name of ["data", "backup restored", "new backup restored"]) {
    const store = await open(join(root, name));
    t.equal(formatOf(join(root, name)), "5", "before any pack is written");
    t.same([store.recovered.snapshot, store.recovered.repairs], [snapshotOf(HEIGHTS), []]);
    t.equal(describeStore(store, HEIGHTS), describeStore(twin, HEIGHTS));
    t.same((await store.snapshots.parts([OWN, LOADED, SHARED])).map(nameOfBytes), [OWN, LOADED, SHARED]);
    await store.close();
  }
});

t.test("E28: format 4: a file of a part serves while a snapshot names it or it is held, and goes then", async (t) => {
  const directory = join(unpacked(t), "data");
  const store = await open(directory);
  for (const save of scriptedSaves(14).slice(scriptedSaves(HEIGHTS).length)) await store.save(save);
  store.snapshots.hold(new Set([LOADED]));
  for (const height of [12, 13]) await store.saveSnapshot(snapshotOf(height));
  t.same(looseIn(directory).sort(), [SHARED, LOADED].sort());
  const packed = packedParts(createRealFiles(), directory).map(({ name }) => name);
  t.notOk(packed.includes(SHARED), "an unchanged page costs nothing");
  store.snapshots.hold(new Set());
  await store.saveSnapshot(snapshotOf(14));
  t.same(looseIn(directory), [SHARED]);
  await store.close();
  const again = await open(directory);
  t.same(again.recovered.snapshot, snapshotOf(14));
  await again.close();
});

t.test("recovered: format 4: the file of a part is damaged, the snapshot before serves and the part is written again", async (t) => {
  const directory = join(unpacked(t), "data");
  const fileOf = (name: string): string => join(directory, "snapshots", "chunks", `${name}.part`);
  writeFileSync(fileOf(OWN), readFileSync(fileOf(LOADED)));
  const store = await open(directory);
  t.match(store.recovered, { snapshot: { height: 6 }, repairs: [/Snapshot of height 8 was set aside/] });
  t.equal(store.recovered.repairs.length, 1);
  await store.saveSnapshot(snapshotOf(HEIGHTS));
  await store.close();
  const again = await open(directory);
  t.same(again.recovered.snapshot, snapshotOf(HEIGHTS));
  await again.close();
});

const bareIn = (directory: string): string[] =>
  readdirSync(join(directory, "snapshots", "chunks"))
    .filter((file) => /^[0-9a-f]{64}$/.test(file))
    .sort();

async function recoveredIn(directory: string): Promise<unknown> {
  const store = await open(directory);
  const { snapshot, repairs } = store.recovered;
  await store.close();
  return { snapshot, repairs };
}

t.test("E39: format 3: a snapshot loads, also from a backup, stays whole beside a new one, and is swept after the next", async (t) => {
  const root = unpacked(t, "store_35ac78c.tar.br");
  const directory = join(root, "data");
  t.same([formatOf(directory), bareIn(directory).length], ["3", 5]);
  await copyStore(directory, join(root, "backup"));
  await restoreStore(join(root, "backup"), join(root, "restored"));
  for (const name of ["data", "restored"])
    t.strictSame(await recoveredIn(join(root, name)), { snapshot: snapshotOf(HEIGHTS), repairs: [] });

  const store = await open(directory);
  for (const save of scriptedSaves(14).slice(scriptedSaves(HEIGHTS).length)) await store.save(save);
  await store.saveSnapshot(snapshotOf(12));
  await store.close();
  t.strictSame(bareIn(directory), [SHARED, OWN, nameOfBytes(snapshotOf(HEIGHTS).keygen)].sort(), "those of height 6 alone went");

  const again = await open(directory);
  t.strictSame(again.recovered.snapshot, snapshotOf(12));
  again.recoverBelow(Height.of(HEIGHTS));
  t.strictSame([again.recovered.snapshot, again.recovered.repairs], [snapshotOf(HEIGHTS), []]);
  await again.saveSnapshot(snapshotOf(14));
  await again.close();
  t.strictSame(bareIn(directory), []);
  t.strictSame(await recoveredIn(directory), { snapshot: snapshotOf(14), repairs: [] });
});

t.test("recovered: format 3: a chunk is damaged, the snapshot before serves", async (t) => {
  const directory = join(unpacked(t, "store_35ac78c.tar.br"), "data");
  writeFileSync(join(directory, "snapshots", "chunks", OWN), "other bytes");
  t.strictSame(await recoveredIn(directory), {
    snapshot: snapshotOf(6),
    repairs: [`Snapshot of height 8 was set aside: part ${OWN} is missing or damaged. The state is replayed from an earlier one.`],
  });
});

for (const archive of ["store_35ac78c.tar.br", "members_9268fa6b.tar.br"]) {
  t.test(`E39: ${archive}: the store takes format 6 with its first beaten proof, and it and its backup open whole`, async (t) => {
    const root = unpacked(t, archive);
    const file = readdirSync(root, { recursive: true, encoding: "utf8" }).find((name) => name.endsWith("identity"));
    const data = dirname(join(root, file as string));
    const identity = readIdentity(createRealFiles(), data) ?? IDENTITY;
    const store = await openFileStore({ directory: data, identity, acceptMissingCounter: true });
    const { finalHeight } = store;
    const before = describeStore(store, finalHeight);
    t.equal(formatOf(data), "5");
    const proof = noFcProofOf(9);
    await store.save({ ...EMPTY, beaten: [proof] });
    await store.close();
    await copyStore(data, join(root, "new backup"));
    await restoreStore(join(root, "new backup"), join(root, "restored"));
    for (const directory of [data, join(root, "restored")]) {
      const again = await openFileStore({ directory, identity });
      t.same([formatOf(directory), again.beatenProof(proof.ballot.epoch, proof.ballot.view)], ["6", proof]);
      t.equal(describeStore(again, finalHeight), before);
      await again.close();
    }
  });
}
