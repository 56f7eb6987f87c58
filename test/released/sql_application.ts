/** The application whose chains are in sql_COMMIT.tar.br, in its two versions. It is part of that record, so only its imports may change. */

import { defineApplication, t } from "../../scripts/entries/engine.ts";
import { SqlError, sqlite } from "../../scripts/entries/sqlite.ts";

const FIRST_SCHEMA = `CREATE TABLE notes (id INTEGER PRIMARY KEY AUTOINCREMENT, title TEXT UNIQUE, owner TEXT, body BLOB, written TEXT);
  CREATE TABLE tags (note REFERENCES notes ON DELETE CASCADE, tag TEXT);
  CREATE TABLE summaries (figures TEXT, score REAL);
  CREATE TRIGGER tagged AFTER INSERT ON notes BEGIN INSERT INTO tags VALUES (new.id, upper(substr(new.title, 1, 3))); END`;

const SECOND_SCHEMA = `ALTER TABLE notes ADD size INTEGER NOT NULL DEFAULT 0 CHECK (size >= 0); CREATE INDEX by_size ON notes (size);
  CREATE TABLE copy (figures TEXT NOT NULL, score REAL) STRICT; INSERT INTO copy SELECT * FROM summaries;
  DROP TABLE summaries; ALTER TABLE copy RENAME TO summaries`;

const SUMMARY = `INSERT INTO summaries SELECT json_group_object(title, position), total(sqrt(bytes) * ln(id + 1) + sin(id))
  FROM (SELECT id, title, length(body) AS bytes, rank() OVER (ORDER BY length(body)) AS position FROM notes)`;

const COUNT = "WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < ?) SELECT count(*) FROM numbers";

const shared = {
  name: "notes",
  tables: { visits: { key: { owner: t.account, day: t.u32 }, value: {}, ordered: true } },
  operations: {
    write: { title: t.text(32), size: t.u16 },
    remove: { title: t.text(32) },
    summarize: {},
    count: { to: t.u32 },
    visit: { day: t.u32 },
    attempt: { sql: t.text(100) },
  },
  gas: { write: 256, remove: 256, summarize: 512, count: 128 },
  errors: { constraint: "Choose another title.", refused: "Send allowed SQL.", tooBig: "Send less.", error: "Correct the SQL." },
  events: { visited: { days: t.u32 } },
  execute: {
    write: ({ title, size }, { db, sender }) =>
      resultOf(() =>
        db.run("INSERT INTO notes (title, owner, body, written) VALUES (?, ?, zeroblob(?), datetime('now'))", title, sender, size),
      ),
    remove: ({ title }, { db }) => resultOf(() => db.run("DELETE FROM notes WHERE title = ?", title)),
    summarize: (_, { db }) => resultOf(() => db.run(SUMMARY)),
    count: ({ to }, { db }) => resultOf(() => db.get(COUNT, to)),
    visit({ day }, { tables: { visits }, sender, emit }) {
      visits.put({ owner: sender, day }, {});
      emit.visited({ days: visits.list({ prefix: { owner: sender }, limit: 10 }).entries.length });
      return "ok";
    },
    attempt: ({ sql }, { db }) => resultOf(() => db.run(sql)),
  },
};

export const first = defineApplication({ ...shared, database: sqlite(FIRST_SCHEMA) });

export const second = defineApplication({
  ...shared,
  version: 2,
  previous: first,
  database: sqlite(SECOND_SCHEMA),
  activate: ({ db }) => db.run("UPDATE notes SET size = length(body)"),
});

function resultOf(statement: () => unknown): string {
  try {
    statement();
    return "ok";
  } catch (error) {
    if (error instanceof SqlError) return error.code;
    throw error;
  }
}
