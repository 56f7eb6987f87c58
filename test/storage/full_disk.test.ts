/** A disk without free space, in the errors that the runtimes and SQLite really give. */

import fs from "node:fs";
import os from "node:os";
import path from "node:path";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t from "tap";
import { MarketEvents } from "../../exchange/modules/markets/node/event_store.ts";
import { writeError } from "../../storage/errors.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { fullDiskOf } from "../../storage/files/full_disk.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { sqliteSettings } from "../../storage/indexes/sqlite.ts";
import { Height, TimestampMs } from "../../types/ids.ts";
import { failCommits, fillQuota, sqliteFull, sqliteIoError } from "../support/synced_databases.ts";
import { CHAIN_ID, describeStore, EMPTY, IDENTITY, scriptedSaves } from "./fixtures.ts";

const { EDQUOT, EFBIG, EIO } = os.constants.errno;

function thrownBy(act: () => unknown): unknown {
  try {
    act();
  } catch (error) {
    return error;
  }
  return undefined;
}

t.test("fullDiskOf: a full quota is waited for and a limit on files is not, in each form that Node 26 and Deno 2.9 give", async (t) => {
  // Recorded from both runtimes while the system call failed with each number.
  const unnamed = `Unknown system error -${EDQUOT}`;
  const cases = [
    ["Node, writevSync", { errno: -EDQUOT, code: unnamed, message: `${unnamed}: ${unnamed}, write` }, true],
    ["Node, writeSync; Deno, writeFile", { errno: -EDQUOT, code: "UNKNOWN", message: "UNKNOWN: unknown error, write" }, true],
    ["Deno, writevSync", { message: `Disk quota exceeded (os error ${EDQUOT})` }, true],
    ["Deno, a limit on files", { message: `File too large (os error ${EFBIG})` }, false],
    ["Deno, a broken disk", { message: `Input/output error (os error ${EIO})` }, undefined],
    ["Node, a broken disk", { errno: -EIO, code: "EIO", message: "EIO: i/o error, write" }, undefined],
  ] as const;
  for (const [name, fields, isWorthWaiting] of cases) {
    const failure = writeError("A save could not be written.", Object.assign(new Error(), fields, { path: "/data/journal" }));
    t.strictSame(fullDiskOf(failure), isWorthWaiting === undefined ? undefined : { path: "/data/journal", isWorthWaiting }, name);
    t.match(failure.message, isWorthWaiting === undefined ? /check the disk/ : /free space on/, name);
  }
});

t.test("writeAt: a short write is continued, so that it ends whole or with the system's error", async (t) => {
  const file = createRealFiles().create(`${t.testdir()}/blocks`);
  const { writeSync } = fs;
  let free = 4;
  fs.writeSync = (descriptor, bytes, offset, _length, position) => {
    if (free-- === 0) throw Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
    return writeSync(descriptor, bytes, offset, 1, position);
  };
  const [first, second] = [0, 3].map((position) => thrownBy(() => file.writeAt(Uint8Array.of(1, 2, 3), position)));
  fs.writeSync = writeSync;
  t.same([first, fullDiskOf(second)?.isWorthWaiting, [...file.read(0, 6)]], [undefined, true, [1, 2, 3, 1]]);
  file.close();
});

t.test("fullDiskOf: a full database is recognised in the errors of exec and of run", async (t) => {
  const database = new DatabaseSync(":memory:");
  t.teardown(() => database.close());
  database.exec("CREATE TABLE rows (bytes BLOB); PRAGMA max_page_count = 2");
  const insert = "INSERT INTO rows VALUES (zeroblob(100000))";
  t.equal(fullDiskOf(thrownBy(() => database.exec(insert)))?.isWorthWaiting, true);
  t.equal(fullDiskOf(thrownBy(() => database.prepare(insert).run()))?.isWorthWaiting, true);
  t.equal(fullDiskOf(thrownBy(() => database.exec("SELECT * FROM missing"))), undefined);
});

t.test(
  "I9: the index meets a full disk first: lookups go on, the next save fails as on a full disk, and a start completes it",
  async (t) => {
    const root = t.testdir();
    const open = (name: string) => openFileStore({ identity: IDENTITY, directory: `${root}/${name}`, limits: { indexQueueRowsMax: 0 } });
    const [store, twin] = [await open("full"), await open("twin")];
    const saves = scriptedSaves(6);
    const lastWithRows = saves.findLastIndex(({ operations }) => operations.length > 0);
    for (const save of saves.slice(0, lastWithRows + 1)) await twin.save(save);
    let isFull = false;
    failCommits(t, () => (isFull ? sqliteFull() : undefined));
    for (const [index, save] of saves.slice(0, lastWithRows + 1).entries()) {
      isFull = index === lastWithRows;
      await store.save(save);
    }
    const expected = describeStore(twin, 6);
    t.equal(describeStore(store, 6), expected);
    const isWaitedFor = (done: Promise<unknown>) => done.catch((error) => fullDiskOf(error)?.isWorthWaiting);
    t.equal(await isWaitedFor(store.save(EMPTY)), true);
    await store.close();
    t.equal(await isWaitedFor(open("full")), true);
    isFull = false;
    const again = await open("full");
    t.equal(describeStore(again, 6), expected);
    for (const each of [again, twin]) await each.close();
  },
);

t.test("I9: an I/O error of the index is waited for only if a quota is full, and deletes no index", async (t) => {
  let [isFailing, isFull] = [false, false];
  const root = t.testdir();
  failCommits(t, () => (isFailing ? sqliteIoError() : undefined));
  fillQuota(t, () => isFull);
  const outcomeOf = (done: Promise<unknown>) => done.catch((error) => (fullDiskOf(error)?.isWorthWaiting ? "waits" : "ends"));
  for (const expected of ["ends", "waits"]) {
    const open = () => openFileStore({ identity: IDENTITY, directory: `${root}/${expected}`, limits: { indexQueueRowsMax: 0 } });
    const store = await open();
    const file = `${root}/${expected}/index.sqlite`;
    fs.linkSync(file, `${root}/${expected}.link`);
    [isFailing, isFull] = [true, expected === "waits"];
    const saveAll = async () => {
      for (const save of scriptedSaves(6)) await store.save(save);
    };
    t.equal(await outcomeOf(saveAll()), expected);
    await store.close();
    t.equal(await outcomeOf(open()), expected);
    t.equal(fs.statSync(file).nlink, 2, "the file is the same");
    [isFailing, isFull] = [false, false];
  }
});

t.test("sqliteSettings: a sync flushes the drive on macOS too", async (t) => {
  const database = new DatabaseSync(":memory:");
  t.teardown(() => database.close());
  database.exec(sqliteSettings(64));
  t.equal(database.prepare("PRAGMA fullfsync").get()?.fullfsync, 1);
});

t.test("MarketEvents.open: a database that cannot be used now is kept, and a damaged one begins again", async (t) => {
  const root = fs.mkdtempSync(path.join(os.tmpdir(), "sealstone-events-"));
  t.teardown(() => fs.rmSync(root, { recursive: true, force: true }));
  const file = path.join(root, "markets.sqlite");
  const open = (): MarketEvents => MarketEvents.open({ file, chainId: CHAIN_ID });
  const [height, hash] = [Height.of(1), new Uint8Array(32)];
  const events = open();
  events.write([{ height, timeMs: TimestampMs.of(1), events: hash, eventsRoot: hash, receiptsRoot: hash, names: [], trades: [] }]);
  events.close();
  const other = new DatabaseSync(file);
  other.exec("PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE");
  t.throws(open, /database is locked/);
  other.close();
  const kept = open();
  t.equal(kept.height, height);
  kept.close();
  fs.writeFileSync(file, "no database".repeat(99));
  const fresh = open();
  t.equal(fresh.height, 0);
  fresh.close();
});
