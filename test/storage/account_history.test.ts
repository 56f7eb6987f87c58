/** The history of accounts against a plain list, over runs, merges, crashes and pages; and when it begins anew. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t, { type Test } from "tap";
import { AccountHistory } from "../../storage/indexes/account_history.ts";
import type { TransactionLocation } from "../../storage/interface.ts";
import { fromHex } from "../../types/bytes.ts";
import { type AccountId, type BlockHash, Height } from "../../types/ids.ts";

const accountOf = (number: number): AccountId => ((number * 37) % 256).toString(16).padStart(2, "0").repeat(32) as AccountId;
const blockHashAt = (height: number): BlockHash => height.toString(16).padStart(64, "0") as BlockHash;

const limits = { runPositions: 100, runHeights: 40 };

function fileOf(t: Test): string {
  const folder = mkdtempSync(join(tmpdir(), "sealstone-history-"));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  return join(folder, "history.sqlite");
}

/** Height h has a transaction of account h mod 40 that pays account h mod 7, and every 100th a second one. */
function placesIn(height: number): readonly (readonly AccountId[])[] {
  const first = [accountOf(height % 40), accountOf(40 + (height % 7))];
  return height % 100 === 0 ? [first, [accountOf(3)]] : [first];
}

function fill(history: AccountHistory, to: number, workEach: number): void {
  for (let next = history.height + 1; next <= to; next++) {
    const height = Height.of(next);
    for (const [index, accounts] of placesIn(next).entries()) history.note({ height, index }, accounts);
    history.finish(height, blockHashAt(next));
    for (let step = 0; step < workEach && history.isWorkDue; step++) history.work();
  }
}

function expected(account: AccountId, to: number): TransactionLocation[] {
  const found: TransactionLocation[] = [];
  for (let height = to; height > 0; height--) {
    for (const [index, accounts] of [...placesIn(height).entries()].reverse())
      if (accounts.includes(account)) found.push({ height: Height.of(height), index });
  }
  return found;
}

function pagesOf(history: AccountHistory, account: AccountId, count: number): TransactionLocation[] {
  const found: TransactionLocation[] = [];
  for (let page = history.find(account, { before: undefined, count }); page.length > 0;) {
    found.push(...page);
    page = history.find(account, { before: page.at(-1), count });
  }
  return found;
}

t.test("I4: seventy runs, merged over two levels and stopped hard in between, give every page of every account", (t) => {
  const file = fileOf(t);
  let history = AccountHistory.open({ file, blockHashAt, limits });
  for (const to of [810, 1_333, 2_901]) {
    fill(history, to, 2);
    // Nothing was closed: what stands in no run is gone, and is filled in again.
    history = AccountHistory.open({ file, blockHashAt, limits });
    t.ok(history.height < to && history.height > to - 200, `goes on from ${history.height}`);
    fill(history, to, 1);
    for (const number of [0, 3, 39, 41])
      t.same(pagesOf(history, accountOf(number), 97), expected(accountOf(number), to), `account ${number}`);
  }
  t.same(pagesOf(history, accountOf(99), 10), [], "nobody's");
  history.close();
  const again = AccountHistory.open({ file, blockHashAt, limits });
  t.equal(again.height, 2_901, "after a clean end nothing is missing");
  again.close();
  t.end();
});

t.test("AccountHistory.open: beside another chain, and on a damaged file, it begins anew", (t) => {
  const file = fileOf(t);
  const history = AccountHistory.open({ file, blockHashAt, limits });
  fill(history, 30, 1);
  history.close();
  const elsewhere = AccountHistory.open({ file, blockHashAt: () => undefined, limits });
  t.equal(elsewhere.height, 0);
  t.same(elsewhere.find(accountOf(3), { before: undefined, count: 9 }), []);
  elsewhere.close();
  writeFileSync(file, "no database".repeat(1_000));
  const mended = AccountHistory.open({ file, blockHashAt, limits });
  t.equal(mended.height, 0);
  fill(mended, 30, 1);
  t.same(pagesOf(mended, accountOf(3), 4), expected(accountOf(3), 30));
  mended.close();
  t.end();
});

/** Alike in all but the last bytes of the key, or spread over all first bytes. */
const manyOf = (number: number): AccountId =>
  `${(number % 2 === 0 ? 0xffff : (number * 2_654_435_761) % 2 ** 32).toString(16).padStart(8, "0")}${number.toString(16).padStart(24, "0")}${"0".repeat(32)}` as AccountId;

t.test("I4: accounts that fill many pages, thousands that are alike and named twice, at great heights and through failed writes", (t) => {
  const file = fileOf(t);
  const options = { file, blockHashAt, limits: { runPositions: 18_000, runHeights: 40 } };
  const history = AccountHistory.open(options);
  const other = new DatabaseSync(file);
  const busy = accountOf(1);
  const model = new Map([busy, ...[0, 1, 2, 2_999, 5_998, 5_999].map(manyOf)].map((account) => [account, [] as TransactionLocation[]]));
  const check = (found: AccountHistory): void => {
    for (const [account, places] of model) t.equal(JSON.stringify(pagesOf(found, account, 5_000)), JSON.stringify(places.toReversed()));
  };
  const named = Array.from({ length: 6_000 }, (_, number) => fromHex(manyOf(number)));
  let pieces = 0;
  for (let block = 1; block <= 10; block++) {
    const height = Height.of(2 ** 30 + 1_000 * block);
    for (let index = 0; index < 9_000; index++) {
      const number = (index + block) % named.length;
      const sink = history.begin({ height, index });
      sink.add(busy);
      for (let times = 0; times < 2; times++) sink.addAt(named[number] as Uint8Array, 0);
      for (const account of [busy, manyOf(number)]) model.get(account)?.push({ height, index });
    }
    history.finish(height, blockHashAt(height));
    while (block < 10 && history.isWorkDue) {
      // The second piece of the first run, and a piece within the merge, find the database locked.
      if (++pieces === 2 || pieces === 26) {
        other.exec("BEGIN IMMEDIATE");
        t.throws(() => history.work(), /locked/);
        other.exec("ROLLBACK");
      } else history.work();
    }
  }
  check(history);
  history.close();
  const again = AccountHistory.open(options);
  check(again);
  again.close();
  const numbersOf = (sql: string) =>
    other
      .prepare(sql)
      .all()
      .map((row) => Object.values(row)[0]);
  t.same(numbersOf("SELECT level FROM page_runs ORDER BY first"), [1, 0, 0]);
  t.same(
    numbersOf("SELECT DISTINCT run FROM pages ORDER BY run"),
    numbersOf("SELECT run FROM page_runs ORDER BY run"),
    "no page is left over",
  );
  other.close();
  t.end();
});

/** A file of release 0.2.0 up to height 300, stopped in a merge and in the writing of a run. */
function writeOldRows(file: string): void {
  const database = new DatabaseSync(file);
  database.exec(`PRAGMA journal_mode = WAL; BEGIN;
    CREATE TABLE marks (version INTEGER NOT NULL, height INTEGER NOT NULL, block TEXT NOT NULL);
    CREATE TABLE runs (run INTEGER PRIMARY KEY, level INTEGER NOT NULL, first INTEGER NOT NULL, state TEXT NOT NULL);
    CREATE TABLE places (run INTEGER NOT NULL, account BLOB NOT NULL, place INTEGER NOT NULL, PRIMARY KEY (run, account, place)) WITHOUT ROWID;
    INSERT INTO marks VALUES (1, 300, '${blockHashAt(300)}')`);
  const insert = database.prepare("INSERT INTO places VALUES (?, ?, ?)");
  const runs = [
    [1, 1, 50, "removing"],
    [2, 101, 300, "complete"],
    [3, 1, 100, "complete"],
    [4, 1, 120, "merging"],
    [5, 301, 320, undefined],
  ] as const;
  for (const [run, from, to, state] of runs) {
    if (state !== undefined) database.prepare("INSERT INTO runs VALUES (?, 0, ?, ?)").run(run, from * 2 ** 16, state);
    for (let height = from; height <= to; height++)
      for (const [index, accounts] of placesIn(height).entries())
        for (const account of accounts) insert.run(run, fromHex(account.slice(0, 32)), height * 2 ** 16 + index);
  }
  database.exec("COMMIT");
  database.close();
}

t.test("I6: a file of release 0.2.0 stays while it cannot be written, then opens whole and goes on", (t) => {
  const file = fileOf(t);
  writeOldRows(file);
  const other = new DatabaseSync(file);
  other.exec("BEGIN IMMEDIATE");
  t.throws(() => AccountHistory.open({ file, blockHashAt, limits }), /locked/);
  other.close();
  for (const [from, to] of [
    [300, 800],
    [800, 900],
  ] as const) {
    const history = AccountHistory.open({ file, blockHashAt, limits });
    t.equal(history.height, from);
    fill(history, to, 2);
    for (const number of [0, 3, 41]) t.same(pagesOf(history, accountOf(number), 7), expected(accountOf(number), to), `account ${number}`);
    history.close();
  }
  t.end();
});
