/** An application with a database, whose queries a client can prove, or for a reason cannot. */

import { defineApplication, t } from "../../scripts/entries/engine.ts";
import { sqlite } from "../../scripts/entries/sqlite.ts";

const name = t.text(20);
const loans = t.list(t.object({ title: t.string, cover: t.nullable(t.bytes(4_000)) }), 1_000);
const SERIES = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)";

export const application = defineApplication({
  name: "library",
  database: sqlite(`
    CREATE TABLE books (id INTEGER PRIMARY KEY, title TEXT UNIQUE, cover BLOB);
    CREATE TABLE loans (reader TEXT, book INTEGER, PRIMARY KEY (reader, book))`),
  tables: { notes: { key: {}, value: { count: t.u8 } } },
  operations: { stock: { count: t.u16, bytes: t.u16 }, lend: { reader: name, book: t.u32 }, cheap: { bytes: t.u16 } },
  replies: { cheap: { id: t.u64 } },
  gas: { stock: 16_000, cheap: 8 },
  queries: {
    loansOf: { input: { reader: name }, output: { loans } },
    find: { input: { title: name }, output: { id: t.u64 } },
    count: { input: {}, output: { count: t.u64 } },
    clock: { input: {}, output: { height: t.u64, timeMs: t.u64, now: t.u64 } },
    careless: { input: { title: name }, output: { id: t.u64 } },
    outside: { input: {}, output: { count: t.u8 } },
    endless: { input: {}, output: { count: t.u64 } },
    bytes: { input: {}, output: { bytes: t.u64 } },
  },
  execute: {
    stock({ count, bytes }, { db }) {
      const last = db.get("SELECT count(*) AS count FROM books").count;
      db.run(
        `${SERIES} INSERT INTO books SELECT ? + i, 'book ' || (? + i), iif(i % 2, zeroblob(?), NULL) FROM n`,
        count,
        last,
        last,
        bytes,
      );
      return "ok";
    },
    lend({ reader, book }, { db }) {
      db.run("INSERT INTO loans VALUES (?, ?)", reader, book);
      return "ok";
    },
    cheap({ bytes }, { db, reply }) {
      reply(db.get("INSERT INTO books (cover) VALUES (?) RETURNING id", new Uint8Array(bytes).fill(1)));
      return "ok";
    },
  },
  respond: {
    loansOf: ({ reader }, { db }) => ({
      loans: db.all("SELECT title, cover FROM loans JOIN books ON id = book WHERE reader = ? ORDER BY book", reader),
    }),
    find: ({ title }, { db }) => db.get("SELECT id FROM books WHERE title = ?", title),
    count: (_, { db }) => db.get("SELECT count(*) AS count FROM books"),
    clock: (_, { db, height, timeMs }) => ({ height, timeMs, ...db.get("SELECT unixepoch() AS now") }),
    careless({ title }, { db }) {
      try {
        return db.get("SELECT id FROM books WHERE title = ?", title);
      } catch {
        return undefined;
      }
    },
    outside: (_, { tables }) => tables.notes.get({}) ?? { count: 0 },
    endless: (_, { db }) => db.get(`${SERIES} SELECT count(*) AS count FROM n`, 2 ** 50),
    bytes: (_, { db }) => db.get("SELECT sum(length(cover || x'')) AS bytes FROM books"),
  },
});
