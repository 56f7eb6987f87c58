/** QL13: the commands try a script without rows, and refuse a rebuild that leaves out a clause. */

import t from "tap";
import { requireSafeReplacements } from "../../cli/upgrade_replacements.ts";
import { plannableOf } from "../../node/config/named_modules.ts";
import { withApplication } from "../../node/modules/application_file.ts";
import { sqlite } from "../../scripts/entries/sqlite.ts";
import { createFolder } from "../applications/folder.ts";

const rebuildAs = (definition) => `CREATE TABLE copy ${definition}; INSERT INTO copy (a, b) SELECT a, b FROM notes;
  DROP TABLE notes; ALTER TABLE copy RENAME TO notes`;
const rehearse = (earlier, script, options?) => sqlite(script, options).rehearse(earlier.map((each) => sqlite(each)));

const LEFT_OUT = [
  ["(a DEFAULT 1, b)", "(a, b DEFAULT 1)", "the DEFAULT of the column a"],
  ["(a CHECK (a > 0), b)", "(a, b CHECK (b > 0))", "a CHECK on the column a"],
  ['(a, b, CONSTRAINT ordered check(abs("A") < [b]))', "(a CHECK (a > 0), b)", "a CHECK on the column b"],
  ["(a CHECK (a > 0), b)", "(a /* CHECK (a > 0) */, b CHECK (b <> 'a') -- CHECK (a)\n)", "a CHECK on the column a"],
  ["(a DECIMAL(9, 2), b COLLATE NOCASE)", "(a COLLATE NOCASE, b)", "the COLLATE of the column b"],
  ["(a, b, c AS (a + b))", "(a, b, c)", "the expression of the generated column c"],
  ["(a, b, c AS (a + b) STORED)", "(a, b, c)", "the expression of the generated column c"],
  ["(a ANY, b ANY) STRICT", "(a, b)", "STRICT"],
];

for (const [before, after, lost] of LEFT_OUT) {
  t.test(`QL13: ${before} rebuilt as ${JSON.stringify(after)} is refused`, async (t) => {
    const earlier = [`CREATE TABLE notes ${before}`];
    t.match(rehearse(earlier, rebuildAs(after)), `it rebuilds notes without ${lost}; if that is meant`);
    t.equal(rehearse(earlier, rebuildAs(before)), undefined, "the same definition passes");
    t.equal(rehearse(earlier, rebuildAs(after), { discards: ["notes"] }), undefined, "so does a table of discards");
    t.equal(rehearse([...earlier, rebuildAs(after)], "CREATE TABLE more (a)"), undefined, "and an earlier script");
  });
}

t.test("QL13: a rebuild may change a clause, and the table is followed through renames", async (t) => {
  const earlier = ["CREATE TABLE notes (x DEFAULT 1 CHECK (x > 0), b COLLATE NOCASE)", "ALTER TABLE notes RENAME x TO a"];
  t.equal(rehearse(earlier, rebuildAs("(b COLLATE BINARY, a DEFAULT NULL, CHECK (a > b))")), undefined);
  const viaOld = "ALTER TABLE notes RENAME TO old; CREATE TABLE notes (a DEFAULT 1, b COLLATE NOCASE); DROP TABLE old";
  t.match(rehearse(earlier, viaOld), "without a CHECK on the column a");
});

t.test("QL13: a script that depends on the chain's rows passes, and one that cannot run does not", async (t) => {
  const earlier = ["CREATE TABLE notes AS SELECT 1 AS a, 2 AS b; CREATE TABLE users (id INTEGER PRIMARY KEY)"];
  const roles = "CREATE TABLE roles (user NOT NULL REFERENCES users); INSERT INTO roles VALUES ((SELECT min(id) FROM users))";
  t.equal(rehearse(earlier, `${roles}; ${rebuildAs("(a PRIMARY KEY, b)")}`), undefined);
  const totals = "CREATE TABLE totals AS SELECT sum(id) AS total FROM users; ALTER TABLE totals ALTER total SET NOT NULL";
  t.equal(rehearse(earlier, totals), undefined);
  t.match(rehearse(earlier, "UPDATE notes SET c = 1"), "no such column: c");
  t.match(rehearse(earlier, "DROP TABLE users"), "it drops the table users");
});

t.test("QL13: the commands refuse the plan of such a version, unless the chain runs it already", async (t) => {
  const file = createFolder(t).write(
    "lab.mjs",
    `import { versionOf } from "${new URL("./chain.ts", import.meta.url)}";
    const first = versionOf("CREATE TABLE notes (a, b, c AS (a + b))");
    const second = versionOf(${JSON.stringify(rebuildAs("(a, b, c)"))}, {}, { previous: first });
    export const application = versionOf("", {}, { previous: second });`,
  );
  const modules = await plannableOf(await withApplication([], file));
  const { id } = modules.find(({ api }) => api.name === "lab").api;
  const plan = (version, active) => () =>
    requireSafeReplacements([{ name: "lab", version }], modules, active && { modules: [{ id, name: "lab", ...active }], lastPlan: null });
  const refusal = /^the script of version 2 of lab: it rebuilds notes without the expression of the generated column c/;
  t.throws(plan(2, { version: 1 }), { message: refusal });
  t.throws(plan(2, undefined), { message: /expression of the generated column c.*pass --node/ }, "also without a node");
  t.doesNotThrow(plan(2, { version: 2, parameters: { limit: 1 } }), "a plan that only sets parameters");
  t.doesNotThrow(plan(3, { version: 2 }));
});
