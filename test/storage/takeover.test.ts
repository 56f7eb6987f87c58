/** E32: a full node begins with the backup of any key. */

import { cpSync, statSync } from "node:fs";
import process from "node:process";
import t from "tap";
import { openFailure } from "../../node/driver/store_errors.ts";
import { copyStore, restoreStore } from "../../storage/copying.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { foreignOwnerHint } from "../../storage/files/foreign_owner.ts";
import { inspectStore } from "../../storage/inspection.ts";
import { IDENTITY, scriptedSaves } from "./fixtures.ts";

const FULL_NODE = { identity: { ...IDENTITY, validatorKey: "cd".repeat(32) }, isFullNode: true };

async function restoredOf(t, { hasRemoteSigner = false } = {}) {
  const root = t.testdir();
  const store = await openFileStore({ identity: IDENTITY, directory: `${root}/live`, hasRemoteSigner });
  for (const save of scriptedSaves(6)) await store.save(save);
  await store.close();
  await copyStore(`${root}/live`, `${root}/backup`);
  await restoreStore(`${root}/backup`, `${root}/restored`);
  return { root, directory: `${root}/restored`, finalHeight: store.finalHeight };
}

for (const hasRemoteSigner of [false, true]) {
  t.test(`E32: a full node takes a restored store over, which its key then cannot open; remote signer: ${hasRemoteSigner}`, async (t) => {
    const { root, directory, finalHeight } = await restoredOf(t, { hasRemoteSigner });
    const before = inspectStore(directory, { checksAll: false });
    for (const _ of ["takeover", "restart"]) {
      const store = await openFileStore({ ...FULL_NODE, directory, counterFile: `${root}/counter` });
      t.same([store.finalHeight, store.recovered.stop?.kind], [finalHeight, "store"]);
      t.not(store.id(), before.store);
      await store.close();
    }
    await t.rejects(openFileStore({ identity: IDENTITY, directory, hasRemoteSigner, acceptOldCopy: true }), { code: "foreign" });
  });
}

t.test("E32: no validator takes a store over, and no full node one that is live, of another chain, or not restored", async (t) => {
  const { root, directory } = await restoredOf(t);
  const counterFile = `${root}/live/counter`;
  for (const options of [
    { ...FULL_NODE, directory, isFullNode: false, acceptOldCopy: true },
    { ...FULL_NODE, directory, identity: { ...FULL_NODE.identity, chainId: "ef".repeat(32) } },
    { ...FULL_NODE, directory, counterFile },
    { ...FULL_NODE, directory: `${root}/live` },
    { ...FULL_NODE, directory: `${root}/backup` },
  ]) {
    await t.rejects(openFileStore(options), { code: "foreign" });
    t.equal(inspectStore(options.directory, { checksAll: false }).validatorKey, IDENTITY.validatorKey);
  }
  await t.rejects(openFileStore({ ...FULL_NODE, directory: `${root}/backup` }), /`sealstone store restore`/);
});

t.test("E32: wherever the process ends during a takeover, the next start completes it", async (t) => {
  const { root, directory: restored, finalHeight } = await restoredOf(t);
  for (let left = 0, isDone = false; !isDone; left++) {
    const options = { ...FULL_NODE, directory: `${root}/${left}`, counterFile: `${root}/counter-${left}` };
    cpSync(restored, options.directory, { recursive: true });
    let callsLeft = left;
    const onDurableWrite = (): void => {
      if (callsLeft-- <= 0) throw new Error("the process ends");
    };
    const first = await openFileStore({ ...options, onDurableWrite }).catch(() => undefined);
    callsLeft = Number.POSITIVE_INFINITY;
    await first?.close();
    isDone = first !== undefined;
    const store = await openFileStore(options);
    t.equal(store.finalHeight, finalHeight);
    await store.close();
  }
});

t.test("openFailure: a directory of another user is named, with both users and the remedy", async (t) => {
  const { directory } = await restoredOf(t);
  const { uid } = statSync(directory);
  const denied = new Error("unable to open database file");
  t.equal(foreignOwnerHint(denied, directory, uid), undefined);
  t.equal(foreignOwnerHint(new Error("disk I/O error"), directory, uid + 1), undefined);
  const { getuid } = process;
  process.getuid = () => uid + 1;
  const failure = openFailure(denied, directory);
  process.getuid = getuid;
  const remedy = `${directory} belongs to user ${uid}, and this process runs as user ${uid + 1}. As root, run: chown -R ${uid + 1} ${directory}`;
  t.match(failure, { code: "environment", message: remedy });
});
