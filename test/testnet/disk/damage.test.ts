/** Stores that are damaged or outdated while nobody has them open, and what the next opening makes of it. */

import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t, { type Test } from "tap";
import { openFileStore } from "../../../storage/file_store.ts";
import { damageStore, type StoreDamage } from "../../../testnet/disk/damage.ts";
import { IDENTITY, scriptedSaves } from "../../storage/fixtures.ts";

const HEIGHTS = 6;

/** The store as a killed validator leaves it. */
async function storeAfterRun(t: Test, saves = scriptedSaves(HEIGHTS)): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "ss-damage-"));
  t.teardown(() => rm(directory, { recursive: true, force: true }));
  const running = join(directory, "running");
  const killed = join(directory, "killed");
  const store = await openFileStore({ directory: running, identity: IDENTITY });
  for (const durable of saves) await store.save(durable);
  await cp(running, killed, { recursive: true });
  await store.close();
  return killed;
}

t.test("damageStore: what the next start refuses, by the store's own words", async (t) => {
  const cases: readonly (readonly [StoreDamage, RegExp])[] = [
    [{ type: "bitFlip" }, /corrupt/],
    [{ type: "truncate" }, /corrupt/],
    [{ type: "rollback", saves: 2, hidesCounter: false }, /rolledBack/],
  ];
  for (const [damage, code] of cases) {
    const directory = await storeAfterRun(t);
    damageStore(directory, damage);
    await t.rejects(openFileStore({ directory, identity: IDENTITY }), { code }, damage.type);
  }
});

t.test("damageStore: a torn save is cut off, and nothing that was acknowledged is lost", async (t) => {
  const directory = await storeAfterRun(t);
  damageStore(directory, { type: "torn" });
  const store = await openFileStore({ directory, identity: IDENTITY });
  t.match(store.recovered.repairs, [/never acknowledged/]);
  t.equal(store.finalHeight, HEIGHTS);
  await store.close();
});

t.test("damageStore: a store's first save can be torn too", async (t) => {
  const directory = await storeAfterRun(t, []);
  damageStore(directory, { type: "torn" });
  const store = await openFileStore({ directory, identity: IDENTITY });
  t.match(store.recovered.repairs, [/never acknowledged/]);
  await store.close();
});

t.test("damageStore: an old copy with its own counter opens, and has forgotten the end", async (t) => {
  const directory = await storeAfterRun(t);
  damageStore(directory, { type: "rollback", saves: 6, hidesCounter: true });
  const store = await openFileStore({ directory, identity: IDENTITY });
  t.ok(store.finalHeight < HEIGHTS, `final height ${store.finalHeight}`);
  await store.close();
});

t.test("V4: damageStore: a store that ends in unsynced finality, is damaged where it was acknowledged", async (t) => {
  const saves = scriptedSaves(HEIGHTS).map((durable) => ({ ...durable, operations: [] }));
  const open = async (damage: StoreDamage) => {
    const directory = await storeAfterRun(t, saves);
    damageStore(directory, damage);
    return openFileStore({ directory, identity: IDENTITY });
  };
  await t.rejects(open({ type: "bitFlip" }), { code: /corrupt/ });
  await t.rejects(open({ type: "truncate" }), { code: /corrupt/ });
  await t.rejects(open({ type: "rollback", saves: 1, hidesCounter: false }), { code: /rolledBack/ });
  const emptied = await open({ type: "rollback", saves: 1_000_000, hidesCounter: true });
  t.equal(emptied.finalHeight, 0);
  await emptied.close();
});

t.test("damageStore: nothing to damage, says so", async (t) => {
  t.throws(() => damageStore("/nowhere", { type: "bitFlip" }), { code: "usage", message: /let the validator run first/ });
});
