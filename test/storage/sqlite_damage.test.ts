/** V14: SQLite reports a read that fails with EIO during a statement as a damaged file. Here its statements throw that error, and the
 *  reads of node:fs fail as the device would. */

import fs from "node:fs";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t from "tap";
import { openFileStore } from "../../storage/file_store.ts";
import { AccountHistory } from "../../storage/indexes/account_history.ts";
import { ModuleEvents } from "../../storage/module_events.ts";
import { sqliteCorrupt } from "../support/synced_databases.ts";
import { CHAIN_ID, IDENTITY, scriptedSaves } from "./fixtures.ts";

const LIMITS = { runPositions: 8, runHeights: 8 };
const openAccounts = (file, blockHashAt = () => undefined) => AccountHistory.open({ file, blockHashAt, limits: LIMITS });
const openStore = (file) => openFileStore({ directory: file.replace("/index.sqlite", ""), identity: IDENTITY });

/** `sql` matches the statement that fails. */
const CASES = [
  { what: "a history", name: "events.sqlite", sql: /chain FROM marks/, open: (file) => ModuleEvents.open({ file, chainId: CHAIN_ID }) },
  { what: "an account history", name: "accounts.sqlite", sql: /block FROM marks/, open: openAccounts },
  { what: "the index, while it is opened", name: "index.sqlite", sql: /operation_height FROM marks/, open: openStore },
  { what: "the index, while it is compared with the logs", name: "index.sqlite", sql: /FROM blocks WHERE/, open: openStore },
];

const MARK = 7;

function setMark(file: string): void {
  using database = new DatabaseSync(file);
  database.exec(`PRAGMA application_id = ${MARK}`);
}

/** False if the file was replaced. */
function hasMark(file: string): boolean {
  using database = new DatabaseSync(file);
  return database.prepare("PRAGMA application_id").get().application_id === MARK;
}

/** The statement fails so many times. */
function failStatement(t, sql: RegExp, times: number): { left: number } {
  const failures = { left: times };
  const { prepare } = DatabaseSync.prototype;
  DatabaseSync.prototype.prepare = function (text) {
    const statement = prepare.call(this, text);
    if (!sql.test(text)) return statement;
    const get = statement.get.bind(statement);
    statement.get = (...values) => {
      if (failures.left === 0) return get(...values);
      failures.left--;
      throw sqliteCorrupt();
    };
    return statement;
  };
  t.teardown(() => Object.assign(DatabaseSync.prototype, { prepare }));
  return failures;
}

const ioError = (): Error => Object.assign(new Error("EIO: i/o error, read"), { code: "EIO" });

function failReadsOf(t, file: string): void {
  const { openSync } = fs;
  fs.openSync = (path, ...rest) => {
    if (path === file) throw ioError();
    return openSync(path, ...rest);
  };
  t.teardown(() => Object.assign(fs, { openSync }));
}

for (const { what, name, sql, open } of CASES) {
  async function markedFile(t): Promise<string> {
    const file = `${t.testdir()}/${name}`;
    const opened = await open(file);
    if (open === openStore) for (const save of scriptedSaves(4)) await opened.save(save);
    await opened.close();
    setMark(file);
    return file;
  }

  t.test(`V14: ${what}: one read fails, the file is opened and kept`, async (t) => {
    const file = await markedFile(t);
    const failures = failStatement(t, sql, 1);
    await (await open(file)).close();
    t.same([failures.left, hasMark(file)], [0, true]);
  });

  for (const end of ["", "-wal"]) {
    t.test(`V14: ${what}: ${name}${end} stays unreadable, the error names it and the file is kept`, async (t) => {
      const file = await markedFile(t);
      failStatement(t, sql, 2);
      failReadsOf(t, `${file}${end}`);
      await t.rejects(async () => open(file), { code: "readFailed", message: `could not read ${file}${end}.` });
      t.ok(hasMark(file));
    });
  }

  t.test(`V14: ${what}: the error recurs in a readable file, which is replaced`, async (t) => {
    const file = await markedFile(t);
    failStatement(t, sql, 2);
    await (await open(file)).close();
    t.notOk(hasMark(file));
  });
}

t.test("V14: an account history is kept if the store cannot read the block to compare it with", async (t) => {
  const file = `${t.testdir()}/accounts.sqlite`;
  const history = openAccounts(file);
  history.finish(1, "ab".repeat(32));
  history.close();
  setMark(file);
  const failing = () => {
    throw ioError();
  };
  t.throws(() => openAccounts(file, failing), { code: "EIO" });
  t.ok(hasMark(file));
});
