/** A registry of permits that several organisations keep together. Each decides who of its staff may issue and revoke its permits. */

import { type DefinedApplication, defineApplication, type OperationContext, t } from "../scripts/entries/engine.ts";
import { type Database, sqlite } from "../scripts/entries/sqlite.ts";

type Context = Pick<OperationContext, "db" | "sender" | "members">;
type Permit = { number: number; title: string; issuer: string };

/** `revoke` deletes a permit's documents too, and that must fit the work of one operation. */
const DOCUMENTS_MAX = 100;
const key = { owner: t.text(40), title: t.text(100) };
const permit = t.object({ number: t.u64, title: t.string, issuer: t.string });

/** An organisation's own account is its administrator. Its other writers have the role that it has granted them, or none. */
function roleOf({ db, sender, members }: Context): string {
  if (members.list().some(({ owner }) => owner === sender)) return "administrator";
  const sql = "SELECT role FROM roles WHERE member = ? AND account = ?";
  return db.get<{ role: string }>(sql, members.of(sender) ?? "", sender)?.role ?? "none";
}

const find = ({ db }: Pick<Context, "db">, owner: string, title: string) =>
  db.get<Permit>("SELECT number, title, issuer FROM permits WHERE owner = ? AND title = ?", owner, title);

/** A later version that changes only the schema gives its own `version`, `previous` and `database`. */
export const define = (later?: { version: number; previous: DefinedApplication; database: Database }) =>
  defineApplication({
    name: "permits",
    database: sqlite(`
    CREATE TABLE roles (member TEXT, account TEXT, role TEXT NOT NULL, PRIMARY KEY (member, account));
    CREATE TABLE permits (number INTEGER PRIMARY KEY AUTOINCREMENT, owner TEXT, title TEXT, issuer TEXT NOT NULL, UNIQUE (owner, title));
    CREATE TABLE documents (permit INTEGER REFERENCES permits ON DELETE CASCADE, name TEXT, body BLOB, PRIMARY KEY (permit, name))`),
    operations: {
      grant: { account: t.account, role: t.enum("none", "clerk", "supervisor") },
      issue: key,
      attach: { ...key, name: t.text(40), body: t.trailingBytes(40_000) },
      revoke: key,
    },
    replies: { issue: { number: t.u64 } },
    errors: {
      forbidden: "Ask the issuer's administrator for a role.",
      taken: "Choose another title.",
      missing: "Issue the permit first.",
      full: `A permit has at most ${DOCUMENTS_MAX} documents. Replace one of them.`,
    },
    queries: {
      list: { input: { owner: key.owner, after: key.title }, output: { permits: t.list(permit, 50) } },
      document: { input: { ...key, name: t.text(40) }, output: { body: t.bytes(40_000) } },
    },
    execute: {
      grant({ account, role }, context) {
        if (roleOf(context) !== "administrator") return "forbidden";
        context.db.run("REPLACE INTO roles VALUES (?, ?, ?)", context.members.of(context.sender) ?? "", account, role);
        return "ok";
      },
      issue({ owner, title }, context) {
        const { db, sender, members, reply } = context;
        if (roleOf(context) === "none") return "forbidden";
        // The first page of `list` begins after "", so nobody would see such a permit.
        if (title === "") return "taken";
        const sql = "INSERT INTO permits (owner, title, issuer) VALUES (?, ?, ?) ON CONFLICT DO NOTHING RETURNING number";
        const issued = db.get<{ number: number }>(sql, owner, title, members.of(sender) ?? "");
        if (issued === undefined) return "taken";
        reply(issued);
        return "ok";
      },
      attach({ owner, title, name, body }, context) {
        const found = find(context, owner, title);
        if (found === undefined) return "missing";
        if (found.issuer !== context.members.of(context.sender) || roleOf(context) === "none") return "forbidden";
        const sql = "SELECT 1 FROM documents WHERE permit = ? AND name <> ? LIMIT 1 OFFSET ?";
        if (context.db.get(sql, found.number, name, DOCUMENTS_MAX - 1)) return "full";
        context.db.run("REPLACE INTO documents VALUES (?, ?, ?)", found.number, name, body);
        return "ok";
      },
      revoke({ owner, title }, context) {
        const found = find(context, owner, title);
        if (found === undefined) return "missing";
        if (found.issuer !== context.members.of(context.sender) || ["none", "clerk"].includes(roleOf(context))) return "forbidden";
        context.db.run("DELETE FROM permits WHERE number = ?", found.number);
        return "ok";
      },
    },
    respond: {
      list({ owner, after }, { db }) {
        const sql = "SELECT number, title, issuer FROM permits WHERE owner = ? AND title > ? ORDER BY title LIMIT 50";
        return { permits: db.all<Permit>(sql, owner, after) };
      },
      document: ({ owner, title, name }, { db }) =>
        db.get("SELECT body FROM documents JOIN permits ON permit = number WHERE owner = ? AND title = ? AND name = ?", owner, title, name),
    },
    invariants: { documentsHavePermits: ({ db }) => !db.get("SELECT 1 FROM documents WHERE permit NOT IN (SELECT number FROM permits)") },
    ...later,
  });

export const application = define();
