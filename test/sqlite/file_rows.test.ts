/** The reader of SQLite's file format against SQLite itself, on files that `node:sqlite` writes. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { createStream } from "../../chaos/trace/streams.ts";
import { toHex } from "../../types/bytes.ts";
import { PAGE_BYTES } from "../../types/modules/database.ts";
import { readRows, SQL_ROWS_MAX } from "../../types/sqlite_file/rows.ts";
import { createFolder } from "../applications/folder.ts";

const { DatabaseSync } = process.getBuiltinModule("node:sqlite");

/** Each has the columns a, b and c. The second entry is the order of its key. */
const TABLES = [
  ["(a INTEGER PRIMARY KEY, b TEXT UNIQUE, c BLOB)", "a"],
  ["(a INT, b TEXT, c)", "rowid"],
  ["(b TEXT, a integer, c, CONSTRAINT [primary] PRIMARY KEY (A DESC))", "a"],
  ["(a INTEGER PRIMARY KEY DESC, b TEXT, c)", "a DESC"],
  ["(a INT UNIQUE, b VARCHAR(9, 2) PRIMARY KEY COLLATE NOCASE, c BLOB CHECK (c IS NOT ')'))", "b"],
  [
    "(a INT UNIQUE, \"b\" TEXT, -- PRIMARY KEY, (\n c BLOB, UNIQUE (a) UNIQUE (c), PRIMARY KEY (b COLLATE RTRIM DESC, 'a'))",
    "b COLLATE RTRIM DESC, a",
  ],
  ["(a INT, b TEXT, c, UNIQUE (b DESC), /* , d */ PRIMARY KEY (b))", "b DESC"],
  ["(a REAL, v AS (a || hex(c)) UNIQUE, b TEXT, c BLOB, PRIMARY KEY (c, a DESC, c)) WITHOUT ROWID", "c, a DESC"],
  ["(b TEXT, `a` INTEGER PRIMARY KEY DESC, c ANY, s INT GENERATED ALWAYS AS (length(b)) STORED) STRICT, WITHOUT ROWID", "a DESC"],
  ["(a, b TEXT, c BLOB, PRIMARY KEY (a, b))", "a, b"],
] as const;

function fileOf(t, write) {
  const path = join(createFolder(t).path, "file.db");
  const db = new DatabaseSync(path);
  t.teardown(() => db.close());
  db.exec(`PRAGMA page_size = ${PAGE_BYTES}; PRAGMA synchronous = OFF; BEGIN`);
  write(db);
  db.exec("COMMIT");
  const bytes = new Uint8Array(readFileSync(path));
  return { db, bytes, pageOf: (page) => bytes.subarray(page * PAGE_BYTES, (page + 1) * PAGE_BYTES) };
}

function readAll(pageOf, request) {
  const pages = [readRows(pageOf, request)];
  while (pages.at(-1).next !== undefined) pages.push(readRows(pageOf, { ...request, after: pages.at(-1).next }));
  return { ...pages[0], rows: pages.flatMap(({ rows }) => rows) };
}

const textOf = (value) => (value instanceof Uint8Array ? `0x${toHex(value)}` : String(value));
const linesOf = (rows) => rows.map((row) => Object.values(row).map(textOf).join("|"));

t.test("PQ4: readRows: paging and search give the rows that SQLite gives, for each kind of key", async (t) => {
  const random = createStream(1, "file rows");
  const size = () => (random.chance(0.1) ? random.below(2_500) : random.below(4));
  const integer = () =>
    random.pick([0n, 1n, BigInt(random.below(300) - 100), BigInt.asIntN(64, BigInt(`0x${toHex(random.bytes(1 + random.below(8)))}`))]);
  const text = () => Array.from({ length: size() }, () => random.pick(["a", "A", "b", " ", "é", "_", "😀"])).join("");
  const { db, pageOf } = fileOf(t, (db) => {
    for (const [at, [sql]] of TABLES.entries()) {
      db.exec(`CREATE TABLE "old ${at}" ${sql}; ALTER TABLE "old ${at}" RENAME TO t${at}`);
      const insert = db.prepare(`INSERT OR IGNORE INTO t${at} (a, b, c) VALUES (?, ?, ?)`);
      insert.setReadBigInts(true);
      const isReal = /REAL|\(a,/.test(sql);
      for (let count = 0; count < 400; count++) {
        const a = isReal ? random.below(40) / 4 : integer();
        insert.run(a, random.chance(0.03) ? null : text(), new Uint8Array(random.bytes(1 + size())));
      }
      db.exec(`DELETE FROM t${at} WHERE length(c) = 2`);
    }
  });
  for (const [at, [sql, order]] of TABLES.entries()) {
    const table = `t${at}`;
    const { columns, keyColumns, rows } = readAll(pageOf, { table, key: [] });
    const select = (where, ...values) => {
      const statement = db.prepare(
        `SELECT ${columns.join()} FROM ${table} ${where} ORDER BY ${order}${/WITHOUT/.test(sql) ? "" : ", rowid"}`,
      );
      statement.setReadBigInts(true);
      return linesOf(statement.all(...values));
    };
    t.ok(rows.length > 3 * SQL_ROWS_MAX);
    t.same(linesOf(rows), select(""), sql);
    t.same(
      keyColumns,
      order.split(", ").map((part) => part.split(" ")[0]),
    );
    for (let count = 0; count < 10; count++) {
      const row = random.pick(rows);
      const key = keyColumns.slice(0, 1 + random.below(keyColumns.length)).map((name) => row[columns.indexOf(name)]);
      if (key.includes(null)) continue;
      if (count % 3 === 0 && typeof key[0] === "string") key[0] = `${key[0].toUpperCase()} `.slice(0, count % 2 === 0 ? undefined : -1);
      const where = order
        .split(", ")
        .slice(0, key.length)
        .map((part) => `${part.replace(" DESC", "")} = ?`);
      t.same(linesOf(readAll(pageOf, { table, key: key.map(textOf) }).rows), select(`WHERE ${where.join(" AND ")}`, ...key));
    }
  }
});

t.test("readRows: a row that is older than a column has its default, and large rows make a short page", async (t) => {
  const { pageOf } = fileOf(t, (db) =>
    db.exec(`CREATE TABLE "a ""b""" (id INTEGER PRIMARY KEY AUTOINCREMENT, body); CREATE VIEW shown AS SELECT 1;
      INSERT INTO "a ""b""" VALUES (1, zeroblob(1000000)), (2, CAST(x'ff' AS TEXT));
      ALTER TABLE "a ""b""" ADD level DEFAULT -1.5e+3; ALTER TABLE "a ""b""" ADD note DEFAULT 'it''s, (new)';
      ALTER TABLE "a ""b""" ADD parent REFERENCES other ON DELETE SET DEFAULT`),
  );
  const first = readRows(pageOf, { key: [] });
  t.same([first.tables, first.columns, first.rows.length], [['a "b"'], ["id", "body", "level", "note", "parent"], 1]);
  const { rows, next } = readRows(pageOf, { key: [], after: first.next });
  t.same([rows, next], [[[2, Uint8Array.of(255), { defaultSql: "-1.5e+3" }, { defaultSql: "'it''s, (new)'" }, null]], undefined]);
  t.match(readRows(pageOf, { table: "shown", key: [] }), { table: undefined, rows: [] });
  for (const request of [{ key: ["1", "2"] }, { key: [], after: "i" }, { key: [], after: "tz" }])
    t.throws(() => readRows(pageOf, request), RangeError);
});

t.test("readRows: on a damaged file the reader ends, and throws only a RangeError", async (t) => {
  const { bytes } = fileOf(t, (db) =>
    db.exec(`CREATE TABLE t (a TEXT PRIMARY KEY, b);
      WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 20) INSERT INTO t SELECT i, zeroblob(i * i * 4) FROM n`),
  );
  const random = createStream(2, "damage");
  const thrown = new Set();
  for (let round = 0; round < 500; round++) {
    const damaged = bytes.slice();
    for (let count = 0; count < 40; count++) damaged[random.below(damaged.length)] = random.pick([0, 1, 2, 3, 5, 10, 13, 40, 41, 255]);
    try {
      readRows((page) => damaged.subarray(page * PAGE_BYTES, (page + 1) * PAGE_BYTES), { key: [] });
    } catch (error) {
      thrown.add(error.name);
    }
  }
  t.same([...thrown], ["RangeError"]);
});
