/** The mark of a store whose node has a remote signer, and changes that stay in memory. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { openFileStore } from "../../storage/file_store.ts";
import { readIdentity } from "../../storage/files/identity_file.ts";
import { createMemoryChanges } from "../../storage/files/memory_changes.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { EMPTY, IDENTITY, votedRecord } from "./fixtures.ts";

function place(t) {
  const root = mkdtempSync(join(tmpdir(), "sealstone-marked-"));
  t.teardown(() => rmSync(root, { recursive: true }));
  const directory = join(root, "data");
  const open = (hasRemoteSigner) => openFileStore({ directory, identity: IDENTITY, hasRemoteSigner });
  return { root, open, markOf: () => readIdentity(createRealFiles(), directory).signerMark };
}

t.test("RS15: a store that has signed nothing is marked, keeps its mark, and then opens only with a signer", async (t) => {
  const { open, markOf } = place(t);
  await (await open(false)).close();
  t.equal(markOf(), undefined);
  await (await open(true)).close();
  const mark = markOf();
  t.match(mark, /^[0-9a-f]{32}$/);
  await t.rejects(open(false), { code: "foreign", message: /belongs to a node with a remote signer/ });
  await (await open(true)).close();
  t.equal(markOf(), mark);
});

t.test("RS15: a store with safety records is refused with a signer, and stays unmarked", async (t) => {
  const { open, markOf } = place(t);
  const store = await open(false);
  await store.save({ ...EMPTY, records: [votedRecord(1)] });
  await store.close();
  await t.rejects(open(true), { code: "foreign", message: /sealstone signer import/ });
  t.equal(markOf(), undefined);
});

t.test("createMemoryChanges: a replaced and a discarded file read as changed, and the disk keeps both", async (t) => {
  const { root } = place(t);
  for (const name of ["a", "b"]) writeFileSync(join(root, name), "old");
  const files = createMemoryChanges(createRealFiles({ isReadOnly: true }));
  await files.replace(`${root}/a`, [Uint8Array.of(1, 2), Uint8Array.of(3)]);
  await files.discard(`${root}/b`);
  t.strictSame([files.list(root), [...(await files.readRangeLater(`${root}/a`, { position: 1, length: 2 }))]], [["a"], [2, 3]]);
  t.strictSame(
    readdirSync(root).map((name) => readFileSync(join(root, name), "utf8")),
    ["old", "old"],
  );
});
