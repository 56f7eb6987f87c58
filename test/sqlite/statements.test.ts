/** What a handler can do with `db`, and how a statement fails. */

import t from "tap";
import { SLOW_STATEMENTS } from "../../scripts/bench/sql_bench.ts";
import { defineApplication, t as types } from "../../scripts/entries/engine.ts";
import { SqlError, sqlite } from "../../scripts/entries/sqlite.ts";
import { LAYOUT } from "../../sqlite/build.ts";
import { sharedEngine } from "../../sqlite/engine.ts";
import { pageOfRow, readOnlyFile } from "../../types/modules/database.ts";
import { queryOnPages } from "../../types/modules/page_query.ts";
import { openLab, versionOf } from "./chain.ts";

const NOTES = `CREATE TABLE notes (id INTEGER PRIMARY KEY, text UNIQUE);
  CREATE TABLE tags (note REFERENCES notes ON DELETE CASCADE, tag)`;
const FOREVER = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)";
const open = (options = {}, more = {}) => openLab(versionOf(NOTES, options, more));

t.test("values come back as they were bound", async (t) => {
  const { rows, run } = await open();
  const same = [
    null,
    0,
    -7,
    2 ** 53 - 1,
    2n ** 63n - 1n,
    -(2n ** 63n),
    0.1,
    Infinity,
    "",
    "\ufeffé\0😀",
    new Uint8Array(0),
    Uint8Array.of(0, 255),
  ];
  for (const value of same) t.strictSame(rows("SELECT ? AS value", value), [{ value }]);
  t.strictSame(rows("SELECT ? AS a, ? AS b, ? AS c", true, false, 5n), [{ a: 1, b: 0, c: 5 }]);
  const wrong = [
    [2n ** 63n, "tooBig"],
    ["a".repeat(2 ** 20 + 1), "tooBig"],
    [undefined, "error"],
    ["a\ud800", "error"],
    [Number.NaN, "error"],
    [{}, "error"],
  ];
  for (const [value, code] of wrong) t.match(run("SELECT ?", value).error, { name: "SqlError", code });
  t.match(run("SELECT ?, ?", 1).error, { message: "the statement takes 2 values, and got 1" });
  t.match(run("SELECT '\ud800'").error, { message: /not well-formed/ });
});

t.test("QL1: a value comes back whole from pages that lie in several chunks", async (t) => {
  const { rows, run } = await open();
  const bytes = Uint8Array.from({ length: 200_000 }, (_, at) => 1 + (at % 251));
  t.equal(run("INSERT INTO tags VALUES (NULL, ?)", bytes).result, "ok");
  t.strictSame(rows("SELECT tag = ? AS isSame FROM tags", bytes), [{ isSame: 1 }]);
});

t.test("get, all and run; a write that is read with get runs to its end", async (t) => {
  const { act, rows, run } = await open();
  t.strictSame(act((db) => db.get("INSERT INTO notes (text) VALUES ('a'), ('b'), ('c') RETURNING id")).value, { id: 1 });
  t.strictSame(act((db) => [db.get("SELECT 1 FROM notes WHERE id = 9"), db.get(`${FOREVER} SELECT i FROM n`)]).value, [
    undefined,
    { i: 1 },
  ]);
  t.equal(run("INSERT INTO tags VALUES (1, 'x'), (2, 'y'); -- a comment").value, 2);
  t.equal(run("DELETE FROM notes WHERE id < 2").value, 1);
  t.equal(run("SELECT * FROM notes").value, 0);
  t.strictSame(rows("SELECT text, tag FROM notes LEFT JOIN tags ON note = id"), [
    { text: "b", tag: "y" },
    { text: "c", tag: null },
  ]);
});

t.test("an output gets the types that it declares", async (t) => {
  const row = { done: types.bool, amount: types.u128, note: types.optional(types.string), size: types.nullable(types.u8) };
  const select = "SELECT 1 AS done, 5 AS amount, NULL AS note, NULL AS size";
  const queries = { both: { input: {}, output: { ...row, all: types.list(types.object(row), 9) } } };
  const application = versionOf(
    NOTES,
    {},
    {
      queries: { ...queries, wrong: { input: {}, output: { done: types.bool } } },
      respond: { both: (_, { db }) => ({ ...db.get(select), all: db.all(select) }), wrong: (_, { db }) => db.get("SELECT 2 AS done") },
      replies: { act: row },
    },
  );
  const { chain, act } = await openLab(application);
  const fitted = { done: true, amount: 5n, size: null };
  t.strictSame(chain.queries.both({}), { ...fitted, all: [fitted] });
  const state = { height: 1, timeMs: 0, parameters: {}, pageOf: (page) => pageOfRow(chain.tables.sqlPages.get({ page })) };
  t.strictSame(queryOnPages(application.handlers, { name: "both", input: {} }, state).output, { ...fitted, all: [fitted] }, "if proven");
  act((db, { reply }) => reply(db.get(select)));
  t.match(chain.reply, fitted);
  t.throws(() => chain.queries.wrong({}), /lab\.wrong returned an output that a node would refuse: done: /);
});

t.test("QL2: now is the block's time, and row ids do not run out after the largest one", async (t) => {
  const { chain, act, run } = await open();
  chain.advance(86_400_123);
  t.equal(act((db) => db.get("SELECT strftime('%Y-%m-%dT%H:%M:%fZ') AS now").now).value, new Date(chain.timeMs).toISOString());
  run("INSERT INTO notes VALUES (?, 'last')", 2n ** 63n - 1n);
  const inOneBlock = act((db) => Array.from({ length: 300 }, () => db.run("INSERT INTO notes (text) VALUES (NULL)")));
  t.strictSame(inOneBlock.value, new Array(300).fill(1));
});

t.test("QL4: a failed statement changes nothing, and the handler goes on", async (t) => {
  const { act, rows, run } = await open();
  run("INSERT INTO notes VALUES (1, 'a')");
  for (const conflict of ["ABORT", "FAIL", "ROLLBACK"]) {
    const { error } = run(`INSERT OR ${conflict} INTO notes (text) VALUES ('new'), ('a')`);
    t.match(error, { code: "constraint", message: "UNIQUE constraint failed: notes.text" });
    t.ok(error instanceof SqlError);
  }
  t.match(run("INSERT INTO tags VALUES (9, 'x')").error, { code: "constraint" });
  act((db) => {
    db.run("INSERT INTO notes VALUES (2, 'before')");
    t.throws(() => db.run("INSERT INTO notes VALUES (3, 'a')"));
    db.run("INSERT INTO notes VALUES (4, 'after')");
  });
  t.equal(act((db) => db.run(`${FOREVER} INSERT INTO notes (text) SELECT i FROM n LIMIT 500`) && "undone").result, "undone");
  t.strictSame(rows("SELECT group_concat(text ORDER BY id) AS texts FROM notes"), [{ texts: "a,before,after" }]);
});

t.test("QL4: a handler cannot change the schema, reach the host or call a function that is not listed", async (t) => {
  const { ask, run } = await open();
  const refused = [
    ...[
      "BEGIN",
      "SAVEPOINT a",
      "PRAGMA foreign_keys = OFF",
      "SELECT * FROM pragma_page_count",
      "ATTACH ':memory:' AS other",
      "VACUUM",
      "ANALYZE",
    ],
    ...["DROP TABLE tags", "CREATE TEMP TABLE a (b)", "CREATE INDEX a ON tags (tag)", "ALTER TABLE tags ADD a", "REINDEX"],
    ...["random()", "RANDOMBLOB(1)", "changes()", "last_insert_rowid()", "sqlite_version()", "jsonb(1)", "fts5_source_id()"].map(
      (call) => `SELECT ${call}`,
    ),
    "SELECT datetime('now', 'localtime')",
  ];
  for (const sql of refused) t.match(run(sql).error, { code: "refused" }, sql);
  for (const table of ["sqlite_stmt", "sqlite_dbpage", "dbstat", "bytecode('SELECT 1')", "tables_used('SELECT 1')"])
    t.match(run(`SELECT * FROM ${table}`).error, { message: /^no such table/ }, table);
  await t.rejects(openLab(versionOf("CREATE VIEW lucky AS SELECT random()")), /read lucky: the function random\(\) is not allowed/);
  t.match(run("DELETE FROM sqlite_schema").error, { message: /may not be modified/ });
  for (const sql of ["", "SELECT 1; SELECT 2"]) t.match(run(sql).error, { message: "give exactly one statement" });
  t.match(run("DELETE FROM notes\0 WHERE id = 1").error, { message: /zero character/ });
  t.match(ask((db) => db.run("DELETE FROM notes WHERE 0")).error, { name: "TypeError", message: /cannot change the state/ });
  t.strictSame(ask((_, { tables }) => Object.keys(tables)).value, []);
});

t.test("QL5: an endless or huge statement ends as workExceeded, even if the handler catches it", async (t) => {
  const { rows, run } = await open();
  const names = ["loop", "instr", "glob", "trim", "concat", "sortLarge", "rows", "largeRows"];
  for (const name of names) t.equal(run(SLOW_STATEMENTS[name]).result, "workExceeded", name);
  t.equal(run(`${FOREVER} INSERT INTO notes (text) SELECT i FROM n`).result, "workExceeded");
  t.equal(run("SELECT instr(?, ?)", "a".repeat(900_000), `${"a".repeat(450_000)}b`).result, "workExceeded", "one slow step");
  t.throws(() => rows(SLOW_STATEMENTS.loop), /workExceeded/);
  t.strictSame(rows("SELECT count(*) AS n FROM notes"), [{ n: 0 }]);
});

t.test("QL5: a statement without a bound on its work still ends at the bound on memory", async (t) => {
  const errors = [];
  const invariants = { sorts: ({ db, height }) => height === 0 || db.all(SLOW_STATEMENTS.sortLarge).length > 0 };
  const { chain } = await open({}, { invariants });
  try {
    chain.advance(1);
  } catch (error) {
    errors.push(error.message);
  }
  t.match(errors, [/lab\.sorts does not hold: it threw/]);
  t.strictSame((await open()).rows("SELECT 1 AS one"), [{ one: 1 }]);
});

t.test("QL5: a statement gets no memory that it cannot pay for", async (t) => {
  await open();
  const { machine, unopened } = sharedEngine();
  const { work } = machine.run({ image: unopened, file: undefined, workMax: 1_024 }, () => machine.exports.malloc(200 * 2 ** 20));
  t.equal(work, Infinity);
  t.ok(machine.words[LAYOUT.heapEndAt / 4] < 2 ** 20, "the next statement has nothing to clear");
});

t.test("QL5: a hook's statement may use the margin beyond hookWork", async (t) => {
  const endBlock = ({ db, work }) => {
    while (work.left > 0) db.run(`${FOREVER} INSERT INTO tags SELECT NULL, i FROM n LIMIT 100`);
  };
  const { chain, rows } = await open({}, { hookWork: 10, endBlock });
  chain.advance(1);
  t.strictSame(rows("SELECT count(*) AS n FROM tags"), [{ n: 100 }]);
});

t.test("QL7: deep nesting fails the statement before it reaches the end of the runtime's stack", async (t) => {
  const { rows, run } = await open();
  const nested = (depth) => "[".repeat(depth) + "]".repeat(depth);
  t.strictSame(rows("SELECT json_valid(?) AS valid", nested(200)), [{ valid: 1 }]);
  t.strictSame(rows(`SELECT ${"abs(".repeat(90)}1${")".repeat(90)} AS one`), [{ one: 1 }]);
  const deepest = ["json(?1)", "json_pretty(?1)", "json_set(?1, '$.a', 1)", "json_patch(?1, ?1)", "(SELECT count(*) FROM json_tree(?1))"];
  for (const call of deepest) {
    for (const json of [nested(500), nested(1_000), `${'{"a":'.repeat(1_000)}1${"}".repeat(1_000)}`])
      t.notMatch(run(`SELECT ${"length(".repeat(20)}${call}${")".repeat(20)}`, json).error?.message ?? "", /nested too deeply/, call);
  }
  const chained = (length, rest = "") => {
    const tables = Array.from({ length }, (_, at) => `c${at + 1} AS (SELECT * FROM c${at}${rest})`);
    return `WITH c0 AS (SELECT 1), ${tables.join()} SELECT * FROM c${length}`;
  };
  t.match(run(chained(200)).error, { code: "tooBig", message: /nested too deep$/ });
  t.match(run(chained(8, `${" UNION ALL SELECT 2".repeat(60)} LIMIT 9`)).error, { code: "tooBig", message: /nested too deeply$/ });
  t.equal(rows(chained(2, " UNION ALL SELECT 2".repeat(99))).length, 199, "the longest compound fits, also within another");
  t.match(run("SELECT json_set('{}', ?, 1)", `$${".a".repeat(50_000)}`).error, { name: "SqlError" });
  t.match(run("SELECT ? LIKE ?", "a".repeat(20_000), "%a".repeat(10_000)).error, { code: "tooBig", message: /pattern too complex/ });
  t.match(run(`${"SELECT * FROM (".repeat(800)}SELECT 1${")".repeat(800)}`).error, { name: "SqlError" });
});

t.test("QL7: each limit fails the statement as tooBig", async (t) => {
  const { run } = await openLab(
    versionOf(`CREATE TABLE counted (id INTEGER PRIMARY KEY AUTOINCREMENT); INSERT INTO counted VALUES (9223372036854775807);
      CREATE TABLE links (id INTEGER PRIMARY KEY, parent REFERENCES links ON DELETE CASCADE);
      ${FOREVER} INSERT INTO links SELECT i, nullif(i - 1, 0) FROM n LIMIT 40`),
  );
  const beyond = {
    value: "SELECT zeroblob(1048577)",
    row: "INSERT INTO links VALUES (99, zeroblob(1048576))",
    text: `SELECT '${"a".repeat(2 ** 17)}'`,
    expression: `SELECT 1${" + 1".repeat(100)}`,
    parentheses: `SELECT ${"(".repeat(600)}1${")".repeat(600)}`,
    union: `SELECT 1${" UNION SELECT 1".repeat(100)}`,
    join: `SELECT 1 FROM links${", links".repeat(64)}`,
    cascade: "DELETE FROM links WHERE id = 1",
    pattern: `SELECT 'a' GLOB '${"a".repeat(257)}'`,
    rowId: "INSERT INTO counted VALUES (NULL)",
  };
  for (const [name, sql] of Object.entries(beyond)) t.match(run(sql).error, { code: "tooBig" }, name);
  t.match(run("SELECT json_extract('{}', 'too deep')").error, { code: "error" });
});

t.test("QL6: a write counts each page and each record that it changes", async (t) => {
  const { act, run } = await open();
  run("INSERT INTO tags VALUES (NULL, ?)", "a".repeat(800));
  const workOf = (text) =>
    act((db, { work }) => {
      const before = work.left;
      db.run("UPDATE tags SET tag = ?", text);
      return before - work.left;
    }).value;
  const [one, all] = [workOf(`b${"a".repeat(799)}`), workOf("c".repeat(800))];
  t.equal(all - one, 7);
});

t.test("QL8: a write beyond the limit fails as tableFull, and deleting makes room", async (t) => {
  const { chain, rows, run } = await open({ mebibytesMax: 1 });
  const add = () => run("INSERT INTO tags VALUES (NULL, zeroblob(300000))").result;
  t.strictSame([add(), add(), add(), add()], ["ok", "ok", "ok", "tableFull"]);
  t.ok(chain.tables.sqlPages.count <= 1_024);
  t.strictSame(rows("SELECT count(*) AS n FROM tags"), [{ n: 3 }]);
  t.strictSame([run("DELETE FROM tags WHERE rowid = 1").result, add(), add()], ["ok", "ok", "tableFull"]);
});

t.test("QL1: deleted text is in no page, and a write leaves the first page alone", async (t) => {
  const { chain, run } = await open();
  const { sqlPages } = chain.tables;
  const file = () => Buffer.concat(Array.from({ length: sqlPages.count }, (_, page) => pageOfRow(sqlPages.get({ page }))));
  const first = sqlPages.get({ page: 0 });
  run("INSERT INTO notes VALUES (1, 'a secret'), (2, 'other')");
  t.ok(file().includes("a secret"));
  t.strictSame(sqlPages.get({ page: 0 }), first);
  run("DELETE FROM notes WHERE id = 1");
  t.notOk(file().includes("a secret"));
});

t.test("readOnlyFile: a reader repeats a query on the pages that it has touched, and fails without one of them", async (t) => {
  const { chain, run } = await open();
  run(`${FOREVER} INSERT INTO notes SELECT i, 'note ' || i FROM n LIMIT 3000`);
  const read = (pageOf, workMax = 65_536) => {
    const file = readOnlyFile({ timeMs: 0, workMax, pageOf });
    return { file, find: () => sqlite("").connect(file).all("SELECT id FROM notes WHERE text = ?", "note 2345") };
  };
  const pageOf = (page) => pageOfRow(chain.tables.sqlPages.get({ page }));
  const { file, find } = read(pageOf);
  t.strictSame(find(), [{ id: 2345 }]);
  t.ok(file.touched.size <= 5);
  const missing = new Error("no proof");
  for (const lacking of file.touched) {
    const reader = read((page) => {
      if (page === lacking) throw missing;
      return pageOf(page);
    });
    t.throws(reader.find, missing);
    t.equal(reader.file.failure.error, missing);
  }
  t.throws(read(pageOf, 3).find, /workExceeded/);
});

t.test("mistakes in the declaration are named", async (t) => {
  const define = (more) => () => defineApplication({ name: "lab", operations: {}, execute: {}, ...more });
  t.throws(define({ database: "CREATE TABLE a (b)" }), /database: expected sqlite\(/);
  t.throws(define({ database: sqlite(""), tables: { sqlPages: { key: {}, value: {} } } }), /tables\.sqlPages: the database has this name/);
  t.throws(() => sqlite("", { mebibytesMax: 0 }), /from 1 to 4096/);
  t.throws(() => sqlite("", { discard: [] }), /not discard/);
  t.match((await openLab(versionOf(undefined))).run("SELECT 1").error, { message: /db needs a database/ });
  await t.rejects(openLab(versionOf("CREATE TABEL a (b)")), /the script of version 1: near "TABEL": syntax error/);
});
