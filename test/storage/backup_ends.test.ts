/** E32: a backup lists its files and how each ends, so that a transfer that broke off is noticed. */

import fs from "node:fs";
import os from "node:os";
import path from "node:path";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t, { type Test } from "tap";
import { MarketEvents } from "../../exchange/modules/markets/node/event_store.ts";
import { copyStore, restoreStore } from "../../storage/copying.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { inspectStore } from "../../storage/inspection.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { boundaries } from "../conformance/epoch_samples.ts";
import { DATABASES } from "../support/modules.ts";
import { EMPTY, IDENTITY, scriptedSaves, snapshotOf, votedRecord } from "./fixtures.ts";

t.setTimeout(300_000);

const HEIGHTS = 4;

/** A store with every kind of file, and its backup. */
async function backedUp(t: Test): Promise<{ readonly at: (name: string) => string; readonly backup: string }> {
  const root = fs.mkdtempSync(path.join(os.tmpdir(), "sealstone-backup-"));
  t.teardown(() => fs.rmSync(root, { recursive: true, force: true }));
  const at = (name: string): string => path.join(root, name);
  const store = await openFileStore({ directory: at("data"), identity: IDENTITY });
  await store.save({ ...EMPTY, boundaries: boundaries as readonly BoundaryProof[] });
  for (const save of scriptedSaves(HEIGHTS)) await store.save(save);
  await store.saveSnapshot(snapshotOf(HEIGHTS));
  await store.close();
  MarketEvents.open({ file: at("data/markets.sqlite"), chainId: IDENTITY.chainId }).close();
  await copyStore(at("data"), at("backup"), { databases: DATABASES });
  return { at, backup: at("backup") };
}

const journalOf = (directory: string): string => path.join(directory, "journal-00000001.log");

t.test("E32: any file of a backup is cut short, ends in zeros or is missing: check, restore and another backup refuse it", async (t) => {
  const { at, backup } = await backedUp(t);
  const names = fs
    .readdirSync(backup, { recursive: true, encoding: "utf8" })
    .filter((name) => fs.statSync(path.join(backup, name)).isFile());
  t.equal(names.length, 10, names.join(" "));
  for (const name of names) {
    const file = path.join(backup, name);
    const whole = fs.readFileSync(file);
    const arrived = Math.floor((whole.length * 2) / 3);
    const faults = {
      cut: () => fs.truncateSync(file, arrived),
      preallocated: () => fs.writeFileSync(file, Uint8Array.from(whole).fill(0, arrived)),
      ...(name === "identity" ? {} : { missing: () => fs.rmSync(file) }),
    };
    for (const [fault, apply] of Object.entries(faults)) {
      apply();
      const refusal = { code: "corrupt", message: new RegExp(name) };
      t.throws(() => inspectStore(backup, { checksAll: true }), refusal, `${name} ${fault}`);
      await t.rejects(restoreStore(backup, at("restored")), refusal);
      await t.rejects(copyStore(backup, at("restored")), refusal);
      t.notOk(fs.existsSync(at("restored")));
      fs.writeFileSync(file, whole);
    }
  }
  t.equal(inspectStore(backup, { checksAll: true }).finalHeight, HEIGHTS);
});

t.test("E32: one byte of a database in a backup has changed: check and restore refuse it, wherever the byte is", async (t) => {
  const { at } = await backedUp(t);
  const database = new DatabaseSync(at("data/markets.sqlite"));
  database.exec("CREATE TABLE filler AS SELECT zeroblob(1500000) AS bytes");
  database.close();
  await copyStore(at("data"), at("large"), { databases: DATABASES });
  const whole = fs.readFileSync(at("large/markets.sqlite"));
  for (const offset of [100_000, 1_200_000]) {
    fs.writeFileSync(at("large/markets.sqlite"), Uint8Array.from(whole).with(offset, whole[offset] ^ 1));
    const refusal = { code: "corrupt", message: /markets.sqlite has changed/ };
    t.throws(() => inspectStore(at("large"), { checksAll: true }), refusal);
    await t.rejects(restoreStore(at("large"), at(`refused-${offset}`), { databases: DATABASES }), refusal);
  }
  const accepting = { databases: DATABASES, acceptsDamage: true };
  t.same(await restoreStore(at("large"), at("damaged"), accepting), ["markets.sqlite"]);
  t.notOk(fs.existsSync(at("damaged/markets.sqlite")), "with damage accepted, its wrong rows are not restored");
  fs.writeFileSync(at("large/markets.sqlite"), whole);
  t.same(await restoreStore(at("large"), at("whole"), accepting), []);
  t.ok(fs.existsSync(at("whole/markets.sqlite")));
  await restoreStore(at("large"), at("restored"), { databases: DATABASES });
  t.equal(inspectStore(at("restored"), { checksAll: true }).finalHeight, HEIGHTS);
});

t.test("E32: restoreStore: with damage accepted, a backup with a cut journal gives the heights that are left", async (t) => {
  const { at, backup } = await backedUp(t);
  fs.truncateSync(journalOf(backup), Math.floor((fs.statSync(journalOf(backup)).size * 2) / 3));
  await restoreStore(backup, at("restored"), { acceptsDamage: true });
  t.match(inspectStore(at("restored"), { checksAll: true }), { finalHeight: 2, stop: { kind: "store" } });
});

t.test("E32: a backup that is opened in place is a store from then on, and its files may grow", async (t) => {
  const { backup } = await backedUp(t);
  const store = await openFileStore({ directory: backup, identity: IDENTITY, acceptMissingCounter: true });
  await store.save({ ...EMPTY, records: [votedRecord(HEIGHTS + 1)] });
  await store.close();
  fs.rmSync(path.join(backup, "counter"));
  t.equal(inspectStore(backup, { checksAll: true }).finalHeight, HEIGHTS);
});

t.test("copyStore, restoreStore: lost+found of a new volume counts as empty, and stays when the copy fails", async (t) => {
  const { at, backup } = await backedUp(t);
  for (const volume of ["one", "two"]) fs.mkdirSync(at(`${volume}/lost+found`), { recursive: true });
  await restoreStore(backup, at("one"));
  t.equal(inspectStore(at("one"), { checksAll: true }).finalHeight, HEIGHTS);
  fs.writeFileSync(at("data/markets.sqlite"), "no database".repeat(99));
  await t.rejects(copyStore(at("data"), at("two"), { databases: DATABASES }), { code: "writeFailed" });
  t.strictSame(fs.readdirSync(at("two")), ["lost+found"]);
});

t.test("E32: a refused start in a backup with a torn journal leaves it fit to restore", async (t) => {
  const { at } = await backedUp(t);
  fs.appendFileSync(journalOf(at("data")), new Uint8Array(20).fill(7));
  await copyStore(at("data"), at("torn"));
  await t.rejects(openFileStore({ directory: at("torn"), identity: IDENTITY }), { code: "counterMissing" });
  await restoreStore(at("torn"), at("restored"));
  t.equal(inspectStore(at("restored"), { checksAll: true }).finalHeight, HEIGHTS);
});
