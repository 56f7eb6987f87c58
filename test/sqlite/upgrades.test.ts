/** QL9 to QL11: the schema changes by a plan, and loses no row unless the version says so. */

import t from "tap";
import { fetchReplacedTables, replacedTablesText } from "../../cli/upgrade_replacements.ts";
import { declarationHashOf } from "../../crypto/table_proof.ts";
import { plannableOf } from "../../node/config/named_modules.ts";
import { withApplication } from "../../node/modules/application_file.ts";
import { declarationFromJson, declarationToJson } from "../../types/modules/declaration_json.ts";
import { createFolder } from "../applications/folder.ts";
import { openLab, versionOf } from "./chain.ts";

t.setTimeout(300_000);

const FIRST = `CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT); CREATE TABLE empty (a);
  CREATE TABLE tags (note REFERENCES notes ON DELETE CASCADE, tag)`;
const previous = versionOf(FIRST);
const COUNTS = "SELECT (SELECT count(*) FROM notes) AS notes, (SELECT count(*) FROM tags) AS tags";
const rebuilding = (select) => `CREATE TABLE copy (id INTEGER PRIMARY KEY, text TEXT NOT NULL) STRICT; INSERT INTO copy ${select};
  DROP TABLE notes; ALTER TABLE copy RENAME TO notes`;

const TAGS = "CREATE TABLE tags (note REFERENCES notes ON DELETE CASCADE, tag)";
const LOGGING =
  "CREATE VIEW v AS SELECT * FROM notes; CREATE TRIGGER g AFTER INSERT ON empty BEGIN INSERT INTO notes VALUES (NULL, new.a); END;";

async function filled() {
  const lab = await openLab(previous);
  lab.run("INSERT INTO notes VALUES (1, 'a'), (2, 'a'), (3, 'b')");
  lab.run("INSERT INTO tags VALUES (1, 'x'), (3, 'y')");
  return lab;
}

t.test("QL9: a script runs before activate and keeps the rows; a new chain runs all scripts", async (t) => {
  const script = "ALTER TABLE notes ADD size INTEGER NOT NULL DEFAULT 0 CHECK (size >= 0); CREATE INDEX by_size ON notes (size)";
  const second = versionOf(script, {}, { previous, activate: ({ db }) => db.run("UPDATE notes SET size = id * 10") });
  const { chain, rows } = await filled();
  t.strictSame(rows("SELECT * FROM notes WHERE id = 3"), [{ id: 3, text: "b" }]);
  chain.upgrade(second);
  t.strictSame(rows("SELECT * FROM notes WHERE id = 3"), [{ id: 3, text: "b", size: 30 }]);
  const third = versionOf(script, {}, { previous: second });
  chain.upgrade(third);
  t.strictSame(rows(COUNTS), [{ notes: 3, tags: 2 }], "the same script does not run again");
  const schema = "SELECT sql FROM sqlite_schema";
  t.strictSame((await openLab(third)).rows(schema), rows(schema));
});

const KEEPING = {
  "a rebuilt table that others refer to": rebuilding("SELECT * FROM notes"),
  "a copy with the same columns": rebuilding("SELECT * FROM notes").replace(" NOT NULL) STRICT", ")"),
  "new constraints": "ALTER TABLE notes ALTER text SET NOT NULL; ALTER TABLE tags ADD CONSTRAINT short CHECK (length(tag) < 9)",
  "a table that is renamed, copied and dropped": `ALTER TABLE tags RENAME TO old; ${TAGS}; INSERT INTO tags SELECT * FROM old; DROP TABLE old`,
  "a rebuilt table that a view and a trigger name": LOGGING + rebuilding("SELECT * FROM notes"),
  "a rebuilt table whose name has another case": rebuilding("SELECT * FROM notes").replace("TO notes", "TO Notes"),
  "an update before a rebuild": `UPDATE notes SET text = upper(text); ${rebuilding("SELECT * FROM notes ORDER BY id DESC")}`,
  "a rebuild with other types and a new column": `CREATE TABLE b AS SELECT * FROM tags; DROP TABLE tags;
    CREATE TABLE tags (more, tag, note TEXT REFERENCES notes ON DELETE CASCADE); INSERT INTO tags SELECT 1, tag, note FROM b; DROP TABLE b`,
  "an upsert, and a new key for a row":
    "INSERT INTO notes VALUES (1, 'z') ON CONFLICT DO UPDATE SET text = 'z'; UPDATE notes SET id = 9 WHERE id = 2",
  "a view that takes only inserts": "CREATE VIEW v AS SELECT 1 AS a; CREATE TRIGGER g INSTEAD OF INSERT ON v BEGIN SELECT 1; END",
  "a table of its own that it drops again": "CREATE TABLE helper (a); INSERT INTO helper VALUES (1); DROP TABLE helper",
  "a written table that is renamed": "INSERT INTO empty VALUES (1); ALTER TABLE empty RENAME TO full; ALTER TABLE tags DROP tag",
  "views and triggers": "CREATE VIEW v AS SELECT 1; CREATE TRIGGER g AFTER INSERT ON tags BEGIN SELECT 1; END; DROP VIEW v; DROP TRIGGER g",
};

for (const [name, script] of Object.entries(KEEPING)) {
  t.test(`QL10: it may have ${name}`, async (t) => {
    const { chain, rows } = await filled();
    chain.upgrade(versionOf(script, {}, { previous }));
    t.strictSame(rows(COUNTS), [{ notes: 3, tags: 2 }]);
  });
}

const FAILING = [
  ["ALTER TABLE notes ADD size; CREATE UNIQUE INDEX once ON notes (text)", /script of version 2: UNIQUE constraint failed/],
  ["DROP TABLE tags", /it drops the table tags; .*discards: \["tags"\]/],
  ["DROP TABLE empty", /it drops the table empty/],
  ["ALTER TABLE tags RENAME TO old; DROP TABLE old", /it drops the table tags/],
  [`DROP TABLE tags; ${TAGS}`, /keeps 0 of the 2 rows of tags/],
  [`DROP TABLE tags; ${TAGS}; INSERT INTO tags VALUES (1, 1), (2, 2)`, /keeps 0 of the 2 rows of tags/],
  [rebuilding("SELECT id, '' FROM notes"), /keeps 0 of the 3 rows of notes/],
  [`UPDATE notes SET text = upper(text); ${rebuilding("SELECT id, '' FROM notes")}`, /keeps 0 of the 3 rows of notes/],
  [rebuilding("SELECT * FROM notes WHERE id <> 2 UNION SELECT 9, 'a'"), /keeps 2 of the 3 rows of notes/],
  [`${rebuilding("SELECT * FROM notes")}; DELETE FROM notes WHERE id = 2`, /keeps 2 of the 3 rows of notes/],
  [rebuilding("SELECT id FROM notes ORDER BY text").replace(", text TEXT NOT NULL", ""), /rebuilds notes without the column text/],
  [
    `INSERT INTO empty VALUES (1), (1); CREATE TABLE c AS SELECT DISTINCT a FROM empty UNION SELECT 2; DROP TABLE empty;
    ALTER TABLE c RENAME TO empty`,
    /keeps 1 of the 2 rows of empty/,
  ],
  [
    `ALTER TABLE empty ADD b; INSERT INTO empty VALUES (1, 2); CREATE TABLE c (b, a); INSERT INTO c SELECT * FROM empty;
    DROP TABLE empty; ALTER TABLE c RENAME TO empty`,
    /keeps 0 of the 1 rows of empty/,
  ],
  [
    `INSERT INTO empty VALUES (1234567890123456800); CREATE TABLE c (a REAL); INSERT INTO c SELECT * FROM empty;
    DROP TABLE empty; ALTER TABLE c RENAME TO empty`,
    /keeps 0 of the 1 rows of empty/,
  ],
  ["DELETE FROM tags; INSERT INTO tags VALUES (1, 'x'), (3, 'y')", /it deletes rows of tags; .*discards: \["tags"\]/],
  ["DELETE FROM TAGS", /deletes rows of tags/],
  ["ALTER TABLE tags RENAME TO labels; DELETE FROM labels", /deletes rows of tags/],
  ["UPDATE OR REPLACE notes SET id = 1 WHERE id = 2; INSERT INTO notes VALUES (2, 'q')", /deletes rows of notes/, { discards: ["tags"] }],
  ["REPLACE INTO notes VALUES (2, 'q')", /deletes rows of notes/],
  [rebuilding("SELECT * FROM notes WHERE id <> 2"), /keeps 2 of the 3 rows of notes/],
  [rebuilding("SELECT id + 10, text FROM notes"), /rows of tags refer to rows that no longer exist/, { discards: ["notes"] }],
  [`${rebuilding("SELECT 9, 'a'")}; ALTER TABLE notes RENAME TO n`, /rows of tags refer to rows that no longer/, { discards: ["notes"] }],
  ["DELETE FROM notes WHERE id = 1", /deletes rows of tags/, { discards: ["notes"] }],
  ["DROP TABLE notes", /no handler could insert into tags: no such table: main.notes/, { discards: ["notes"] }],
  [`${LOGGING} ALTER TABLE notes ADD more`, /no handler could insert into empty: table notes has 3 columns/],
  ["CREATE VIEW v AS SELECT * FROM empty; DROP TABLE empty", /no handler could read v: no such table/, { discards: ["empty"] }],
  [
    `CREATE TRIGGER g AFTER DELETE ON notes BEGIN INSERT INTO empty VALUES (1); END; ALTER TABLE empty RENAME TO old;
    CREATE TABLE empty (a); DROP TABLE old`,
    /no handler could delete from notes: no such table: main.old/,
  ],
  ["CREATE TRIGGER g AFTER UPDATE OF tag ON tags BEGIN UPDATE notes SET txet = 1; END", /could update tags: no such column: txet/],
  ["CREATE TRIGGER g AFTER INSERT ON tags BEGIN SELECT random(); END", /could insert into tags: the function random/],
  ["CREATE VIEW v AS SELECT 1 AS a; CREATE TRIGGER g INSTEAD OF DELETE ON v BEGIN SELECT b; END", /could delete from v: no such column/],
  ["CREATE TABLE child (text REFERENCES notes (text))", /foreign key mismatch/],
  ["SELECT 1", /discards names tag, which is no table/, { discards: ["tag"] }],
  ["WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT zeroblob(900000) || i FROM n ORDER BY 1", /workExceeded/],
  ...["COMMIT", "PRAGMA writable_schema = ON", "ANALYZE", "CREATE TEMP TABLE a (b)", "CREATE VIRTUAL TABLE a USING fts5 (b)"].map(
    (script) => [script, /a script cannot use/],
  ),
  ["CREATE TABLE a (b CHECK (b > random()))", /random\(\) is not allowed/],
  ["CREATE TABLE a (b DEFAULT (random()))", /random\(\) is not allowed/],
  ["ALTER TABLE notes ADD b AS (jsonb(id))", /non-deterministic functions prohibited/],
  ["ALTER TABLE notes ADD CHECK (id < 3)", /constraint failed/],
];

t.test("QL4, QL9, QL10: a script that fails or loses rows drops the plan, and the old version goes on", async (t) => {
  for (const [script, message, options] of FAILING) {
    const { chain, rows, run } = await filled();
    t.throws(() => chain.upgrade(versionOf(script, options, { previous })), message, script);
    t.equal(run("INSERT INTO notes VALUES (4, 'c')").value, 1);
    t.strictSame(rows(COUNTS), [{ notes: 4, tags: 2 }]);
  }
});

t.test("QL10: discards allows the loss; the database itself goes only with replaces", async (t) => {
  const { chain, rows } = await filled();
  const second = versionOf("DELETE FROM notes WHERE id = 1; DROP TABLE empty", { discards: ["notes", "tags", "empty"] }, { previous });
  chain.upgrade(second);
  t.strictSame(rows(COUNTS), [{ notes: 2, tags: 1 }]);
  const dropped = versionOf(undefined, {}, { previous: second });
  t.throws(() => chain.upgrade(dropped), /lacks the table sqlPages/);
  const other = await filled();
  const without = versionOf(undefined, {}, { previous, replaces: { sqlPages: "discarded" } });
  other.chain.upgrade(without);
  other.chain.upgrade(versionOf("CREATE TABLE notes (a)", {}, { previous: without }));
  t.strictSame(other.rows("SELECT name FROM sqlite_schema"), [{ name: "notes" }]);
});

t.test("QL10: a rebuilt table must keep its indexes and triggers, and keeps its counter", async (t) => {
  const [index, trigger] = [
    "CREATE UNIQUE INDEX once ON p (no);",
    "CREATE TRIGGER fixed BEFORE UPDATE ON p BEGIN SELECT raise(ABORT, 'no'); END;",
  ];
  const columns = "(id INTEGER PRIMARY KEY AUTOINCREMENT, no)";
  const first = versionOf(
    `CREATE TABLE p ${columns}; ${index} ${trigger} INSERT INTO p (no) VALUES (1), (2), (3); DELETE FROM p WHERE id = 3`,
  );
  const rebuilt = (select) => `CREATE TABLE q ${columns}; INSERT INTO q SELECT ${select} FROM p; DROP TABLE p; ALTER TABLE q RENAME TO p;`;
  async function upgraded(script, options = {}) {
    const lab = await openLab(first);
    lab.chain.upgrade(versionOf(script, options, { previous: first }));
    return lab.act((db) => db.get("INSERT INTO p (no) VALUES (9) RETURNING id").id).value;
  }
  await t.rejects(upgraded(rebuilt("id, no") + trigger), /without the index once/);
  await t.rejects(upgraded(rebuilt("id, no") + index), /without the trigger fixed/);
  await t.rejects(upgraded(rebuilt("id, no") + trigger, { discards: ["p"] }), /without the index once/);
  t.equal(await upgraded(`DROP TRIGGER fixed; ${rebuilt("id, no")} ${index}`), 4);
});

t.test("QL10: a rebuilt table must keep its keys and NOT NULL, unless discards names it", async (t) => {
  const columns = `id INTEGER PRIMARY KEY AUTOINCREMENT, a NOT NULL, b COLLATE NOCASE,
    up REFERENCES p ON DELETE CASCADE ON UPDATE SET NULL, UNIQUE (a, b)`;
  const first = versionOf(`CREATE TABLE p (${columns}); INSERT INTO p VALUES (1, 1, 1, 1)`);
  async function rebuilt(from, to, options = {}) {
    const script = `CREATE TABLE q (${columns.replace(from, to)}); INSERT INTO q SELECT * FROM p; DROP TABLE p; ALTER TABLE q RENAME TO p`;
    (await openLab(first)).chain.upgrade(versionOf(script, options, { previous: first }));
  }
  for (const [from, to, message] of [
    [", UNIQUE (a, b)", "", /rebuilds p without the unique key \(a, b collate nocase\)/],
    [" COLLATE NOCASE", "", /without the unique key \(a, b collate nocase\)/],
    ["PRIMARY KEY AUTOINCREMENT", "", /without the unique key \(id\)/],
    [" AUTOINCREMENT", "", /without AUTOINCREMENT/],
    [" NOT NULL", "", /without NOT NULL of the column a/],
    [/REFERENCES.*NULL/, "", /without the foreign key \(up\)/],
    [" ON DELETE CASCADE", "", /without ON DELETE CASCADE of the foreign key \(up\)/],
    [" ON UPDATE SET NULL", "", /without ON UPDATE SET NULL/],
  ])
    await t.rejects(rebuilt(from, to), message);
  await t.resolves(rebuilt("(a, b)", "(B, A), UNIQUE (up)"));
  await t.resolves(rebuilt(", UNIQUE (a, b)", "", { discards: ["p"] }));
});

t.test("QL10: activate may delete only from new and discarded tables, and later handlers from any", async (t) => {
  const first = versionOf(
    "CREATE TABLE a (k PRIMARY KEY) WITHOUT ROWID; CREATE TABLE b (k); INSERT INTO a VALUES (1); INSERT INTO b VALUES (1)",
  );
  async function upgraded(script, sql, options = {}) {
    const lab = await openLab(first);
    lab.chain.upgrade(versionOf(script, options, { previous: first, activate: ({ db }) => db.run(sql) }));
    return lab.run("DELETE FROM a").value;
  }
  const [same, rebuilt] = [first.handlers.database.script, "CREATE TABLE c AS SELECT * FROM b; DROP TABLE b; ALTER TABLE c RENAME TO b"];
  await t.rejects(upgraded("", "REPLACE INTO a VALUES (1)"), /it deletes rows of a; .*discards/);
  for (const script of ["", same, rebuilt]) {
    await t.rejects(upgraded(script, "DELETE FROM b"), /it deletes rows of b/);
    t.equal(await upgraded(script, "DELETE FROM b", { discards: ["b"] }), 1);
  }
  t.equal(await upgraded("CREATE TABLE c AS SELECT 1", "DELETE FROM c"), 1);
});

t.test("QL10: upgrade plan lists the tables of discards, unless the version runs nothing", async (t) => {
  const file = createFolder(t).write(
    "lab.mjs",
    `import { versionOf } from "${new URL("./chain.ts", import.meta.url)}";
    const after = (previous, more) => versionOf("DELETE FROM tags", { discards: ["tags"] }, { previous, ...more });
    export const application = after(after(after(versionOf("CREATE TABLE tags (a)"))), { activate() {} });`,
  );
  const modules = await plannableOf(await withApplication([], file));
  async function listed(version) {
    const list = { modules: [{ id: previous.id, name: "lab", version: version - 1 }], lastPlan: null };
    return replacedTablesText(await fetchReplacedTables([{ name: "lab", version }], { list, modules }, {}));
  }
  t.match(await listed(2), /^lab\.tags is a SQL table .* may DELETE all of its rows\.$/);
  t.equal(await listed(3), undefined, "the same script does not run again");
  t.match(await listed(4), /^lab\.tags /, "activate may delete");
});

t.test("QL7: the deepest JSON that a sender can store does not fail a later script", async (t) => {
  const first = versionOf("CREATE TABLE docs (doc CHECK (json_valid(doc)))");
  const { chain, rows, run } = await openLab(first);
  const stored = [594, 1_000, 1_001].map((depth) => run("INSERT INTO docs VALUES (?)", "[".repeat(depth) + "]".repeat(depth)));
  t.match(stored, [{ value: 1 }, { value: 1 }, { error: { code: "constraint" } }]);
  chain.upgrade(versionOf("ALTER TABLE docs ADD size DEFAULT 0 CHECK (size >= 0)", {}, { previous: first }));
  t.strictSame(rows("SELECT count(size) AS n FROM docs"), [{ n: 2 }]);
});

t.test("QL8: a version raises the limit, and a lower one loses nothing", async (t) => {
  const small = versionOf(FIRST, { mebibytesMax: 1 });
  const { chain, run } = await openLab(small);
  const add = () => run("INSERT INTO empty VALUES (zeroblob(700000))").result;
  t.strictSame([add(), add()], ["ok", "tableFull"]);
  const large = versionOf("", { mebibytesMax: 2 }, { previous: small });
  chain.upgrade(large);
  t.strictSame([add(), add()], ["ok", "tableFull"]);
  chain.upgrade(versionOf("", { mebibytesMax: 1 }, { previous: large }));
  t.strictSame([run("DELETE FROM empty").value, add(), add(), add()], [2, "ok", "ok", "tableFull"]);
});

t.test("QL11: the declaration's hash covers scripts and options, also of earlier versions, and its JSON keeps it", async (t) => {
  const versions = [
    versionOf("", {}, { previous }),
    versionOf(" ", {}, { previous }),
    versionOf("", { mebibytesMax: 5 }, { previous }),
    versionOf("", { discards: ["tags"] }, { previous }),
    versionOf("", {}, { previous: versionOf(`${FIRST};`) }),
  ];
  t.equal(new Set(versions.map(declarationHashOf)).size, versions.length);
  t.equal(declarationHashOf(declarationFromJson(declarationToJson(previous)).api), declarationHashOf(previous));
  t.equal(previous.database, "236de79d515efda94ee2c65450370941d93f42a521b49a014db76acb5b294a18", "stored chains name this digest");
});
