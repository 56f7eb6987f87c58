/** V14: reads that the device fails, and syncs of SQLite files that fail (V10). failed_sync.test.ts has the syncs of the logs. */

import fs, { copyFileSync, statSync } from "node:fs";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import pino from "pino";
import t from "tap";
import { createShutdown } from "../../node/shutdown.ts";
import { errorFromData, errorToData } from "../../node/threads/errors.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { isIoError } from "../../storage/files/io_errors.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { ChainDatabase, lastHeightIn, openChainDatabase } from "../../storage/indexes/chain_database.ts";
import { sqliteSettings } from "../../storage/indexes/sqlite.ts";
import { createFailingFiles } from "../../testnet/disk/failing_files.ts";
import { sqliteCorrupt, sqliteIoError } from "../support/synced_databases.ts";
import { CHAIN_ID, describeStore, IDENTITY, scriptedSaves } from "./fixtures.ts";

const HEIGHTS = 4;

/** A closed store with some blocks. `open` takes a function that says whether the next read fails. */
async function usedStore(t) {
  const directory = t.testdir();
  function open(isFailing = () => false) {
    const fails = (operation) => (operation === "read" && isFailing() ? { reboot: false } : undefined);
    return openFileStore({ directory, identity: IDENTITY, files: createFailingFiles(createRealFiles(), { directory, fails }) });
  }
  const store = await open();
  for (const save of scriptedSaves(HEIGHTS)) await store.save(save);
  const content = describeStore(store, HEIGHTS);
  await store.close();
  return { directory, open, content };
}

t.test("isIoError: EIO as Node, Deno and SQLite report it, also as a cause, and no other error", async (t) => {
  const ofNode = Object.assign(new Error("EIO: i/o error, read"), { code: "EIO" });
  const errors = [ofNode, new Error("Input/output error (os error 5)"), sqliteIoError(), new Error("wrapped", { cause: ofNode })];
  t.same(errors.map(isIoError), [true, true, true, true]);
  t.same([Object.assign(new Error("EMFILE"), { code: "EMFILE" }), new Error("(os error 55)"), "EIO"].map(isIoError), [false, false, false]);
});

t.test("V14: a failed read names its file and the next step, and the store goes on", async (t) => {
  const { open, content } = await usedStore(t);
  let isFailing = false;
  const store = await open(() => isFailing);
  isFailing = true;
  t.throws(() => store.operation(1), { code: "readFailed", message: /could not read .*operations-0+1\.log.*EIO.*"Disk errors"/ });
  isFailing = false;
  t.equal(describeStore(store, HEIGHTS), content);
  await store.close();
});

t.test("V14: whichever read of an opening fails, the store is refused for that reason, and keeps its content and its index", async (t) => {
  const { directory, open, content } = await usedStore(t);
  const index = `${directory}/index.sqlite`;
  const hasMark = () => {
    using database = new DatabaseSync(index);
    return database.prepare("PRAGMA application_id").get().application_id === 7;
  };
  {
    using database = new DatabaseSync(index);
    database.exec("PRAGMA application_id = 7");
  }
  const outcomes = [];
  for (let failing = 0; ; failing++) {
    let reads = 0;
    const outcome = await open(() => reads++ === failing).then(
      (store) => store.close().then(() => "opened"),
      ({ code }) => code,
    );
    if (reads <= failing) break;
    outcomes.push(hasMark() ? outcome : "the index was deleted");
  }
  t.ok(outcomes.length > 10, `${outcomes.length} reads`);
  t.same([...new Set(outcomes)], ["readFailed"]);
  const store = await open();
  t.equal(describeStore(store, HEIGHTS), content);
  await store.close();
});

t.test("V14: a file that the device cannot look up does not count as missing", async (t) => {
  const { directory } = await usedStore(t);
  const { existsSync, statSync: original } = fs;
  const isHit = (path) => String(path).endsWith("/identity");
  t.teardown(() => Object.assign(fs, { statSync: original, existsSync }));
  fs.existsSync = (path) => !isHit(path) && existsSync(path);
  fs.statSync = (path, options) => {
    if (isHit(path)) throw Object.assign(new Error("EIO: i/o error, stat"), { code: "EIO" });
    return original(path, options);
  };
  // With this option, a store without its identity would be deleted and made anew.
  await t.rejects(openFileStore({ directory, identity: IDENTITY, acceptOldCopy: true }), { code: "readFailed", message: /identity/ });
});

t.test(
  "V14: a failed read that nothing handles ends the node with exit code 2, also from another thread; a bug still crashes",
  async (t) => {
    const { open } = await usedStore(t);
    let isFailing = false;
    const store = await open(() => isFailing);
    isFailing = true;
    const failure = await Promise.try(() => store.operation(1)).catch((error) => error);
    await store.close();
    function endWith(error) {
      const shutdown = createShutdown({ log: pino({ level: "silent" }), cleanups: [], signer: undefined, dataDirectory: "data" });
      shutdown.end(error);
      return shutdown.ended;
    }
    for (const error of [failure, errorFromData(errorToData(failure)), sqliteIoError()])
      t.match(await endWith(error), { exitCode: 2, reason: /could not read .*"Disk errors".*start it again/, waitsForSpaceOf: undefined });
    for (const error of [sqliteCorrupt(), errorFromData(errorToData(sqliteCorrupt())), new Error(sqliteCorrupt().message)])
      t.match(await endWith(error), { exitCode: 2, reason: /damaged or unreadable.*check the disk/ });
    t.match(await endWith(new TypeError("a bug")), { exitCode: 127 });
  },
);

t.test("V14: a failed sync of a directory, or write of a file that replaces another, names its path", async (t) => {
  const directory = t.testdir();
  const { fsyncSync, writev } = fs;
  t.teardown(() => Object.assign(fs, { fsyncSync, writev }));
  const failure = () => Object.assign(new Error("EIO: i/o error"), { code: "EIO" });
  fs.fsyncSync = () => {
    throw failure();
  };
  fs.writev = (_descriptor, _parts, done) => done(failure());
  const files = createRealFiles();
  t.throws(() => files.syncDirectory(directory), { code: "EIO", path: directory });
  await t.rejects(files.replace(`${directory}/pack`, [new Uint8Array(1)]), { code: "EIO", path: `${directory}/pack` });
});

class Heights extends ChainDatabase {
  constructor(file: string) {
    const settings = sqliteSettings(64);
    const schema = `${settings}; CREATE TABLE marks (version INTEGER, chain TEXT, first INTEGER, height INTEGER)`;
    super(openChainDatabase({ file, chainId: CHAIN_ID, version: 1, settings, schema }), { deletions: [], loggedTables: [] });
  }

  add(height: number): void {
    this.append([{ height }], () => undefined);
  }
}

t.test("V10: after a failed sync of a history, neither a retry nor a restart relies on its write-ahead log", async (t) => {
  const directory = t.testdir();
  const file = `${directory}/history.sqlite`;
  /** A hole at the start of the log loses all of it. */
  function heightWithoutLog(): number {
    copyFileSync(file, `${directory}/copy.sqlite`);
    return lastHeightIn(`${directory}/copy.sqlite`);
  }
  const history = new Heights(file);
  history.add(1);
  history.sync();
  function failSyncOf(height: number): void {
    history.add(height);
    const { exec } = DatabaseSync.prototype;
    DatabaseSync.prototype.exec = function (sql) {
      if (sql.startsWith("PRAGMA user_version =")) throw sqliteIoError();
      exec.call(this, sql);
    };
    t.throws(() => history.sync(), /disk I\/O error/);
    DatabaseSync.prototype.exec = exec;
    t.ok(statSync(`${file}-wal`).size > 0 && heightWithoutLog() < height, "only the log has the block");
  }
  failSyncOf(2);
  history.sync();
  t.equal(heightWithoutLog(), 2);

  failSyncOf(3);
  // The first process is killed, so it closes nothing.
  const restarted = new Heights(file);
  restarted.sync();
  t.equal(heightWithoutLog(), 3);
  for (const each of [history, restarted]) each.close();
});
