/** The index of an earlier release goes on in place. */

import fs from "node:fs";
import path from "node:path";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t from "tap";
import { openFileStore } from "../../storage/file_store.ts";
import { receiptPositions } from "../../storage/indexes/receipt_positions.ts";
import type { Store } from "../../storage/interface.ts";
import { Height } from "../../types/ids.ts";
import { IDENTITY, scriptedSaves } from "./fixtures.ts";

const open = (directory: string): Promise<Store> => openFileStore({ identity: IDENTITY, directory, limits: { indexRunTransactions: 3 } });

/** The index as release 35ac78c made it. */
const OLD_INDEX = `
  CREATE TABLE marks (version INTEGER NOT NULL, store TEXT NOT NULL, final_height INTEGER NOT NULL, operation_height INTEGER NOT NULL);
  CREATE TABLE blocks (hash BLOB PRIMARY KEY, height INTEGER NOT NULL) WITHOUT ROWID;
  CREATE TABLE operations (height INTEGER PRIMARY KEY, segment INTEGER NOT NULL, offset INTEGER NOT NULL, length INTEGER NOT NULL);
  CREATE TABLE transactions (hash BLOB PRIMARY KEY, height INTEGER NOT NULL, position INTEGER NOT NULL) WITHOUT ROWID;`;

t.test("I3: rows of an index of release 35ac78c are read for ever, and what is new stands in runs", async (t) => {
  const directory = t.testdir({});
  const first = await open(directory);
  const saves = scriptedSaves(12);
  for (const save of saves.slice(0, 9)) await first.save(save);
  const placesIn = (store: Store, from: number, to: number) =>
    Array.from({ length: to - from + 1 }, (_, index) => Height.of(from + index)).flatMap((height) => {
      const entry = store.operation(height);
      if (entry === undefined) return [];
      const hashes = new Set<string>();
      const first = receiptPositions(entry).filter(({ hash }) => !hashes.has(hash) && hashes.add(hash));
      return first.map((place) => ({ height, ...place }));
    });
  const before = placesIn(first, 1, 12);
  await first.close();
  const file = path.join(directory, "index.sqlite");
  const old = new DatabaseSync(`${file}.old`);
  old.exec(OLD_INDEX);
  old.prepare("ATTACH ? AS new").run(file);
  for (const table of ["blocks", "operations"]) old.exec(`INSERT INTO main.${table} SELECT * FROM new.${table}`);
  old.exec("INSERT INTO main.marks SELECT 1, store, final_height, operation_height FROM new.marks");
  const insert = old.prepare("INSERT INTO main.transactions VALUES (?, ?, ?)");
  for (const { hash, height, index } of before) insert.run(Buffer.from(hash.slice(0, 32), "hex"), height, index);
  old.close();
  fs.renameSync(`${file}.old`, file);
  const all: typeof before = [];
  for (let opening = 0; opening < 2; opening++) {
    const store = await open(directory);
    for (const save of opening === 0 ? saves.slice(9) : []) await store.save(save);
    all.splice(0, all.length, ...placesIn(store, 1, 12));
    for (const { hash, height, index } of all) t.same(store.locate(hash), { height, index });
    await store.close();
  }
  const kept = new DatabaseSync(file, { readOnly: true });
  t.teardown(() => kept.close());
  const counts = kept.prepare("SELECT (SELECT count(*) FROM transactions) AS old, (SELECT sum(entries) FROM runs) AS new");
  t.same(counts.get(), { old: before.length, new: all.length - before.length });
  t.ok(before.length > 0 && all.length > before.length);
});
