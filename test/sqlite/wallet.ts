/** Writes the file of an application with money in SQL, in two versions. */

import { createFolder } from "../applications/folder.ts";

/** With `isFaulty`, a transfer to oneself creates money. `more` is appended. */
export function writeWallet(t, { isFaulty = false, script = undefined, more = "" } = {}) {
  const next = `{ ...first, version: 2, previous: defineApplication(first), database: sqlite(${JSON.stringify(script)}) }`;
  return createFolder(t).write(
    "wallet.mjs",
    `import { defineApplication, defineChaos, t } from "${new URL("../../scripts/entries/engine.ts", import.meta.url)}";
import { SqlError, sqlite } from "${new URL("../../scripts/entries/sqlite.ts", import.meta.url)}";
const SET = "INSERT INTO held (owner, amount) VALUES (?, ?) ON CONFLICT DO UPDATE SET amount = excluded.amount";
const first = {
  name: "wallet",
  database: sqlite(\`CREATE TABLE held (owner TEXT PRIMARY KEY, amount INTEGER NOT NULL CHECK (amount >= 0));
    CREATE TABLE grants (grant_id INTEGER PRIMARY KEY, owner TEXT, amount INTEGER, note BLOB)\`),
  operations: { grant: { amount: t.u16 }, send: { to: t.account, amount: t.u16 }, annotate: { grantId: t.u64, size: t.u16 } },
  gas: { annotate: 512 },
  errors: { tooLittle: "Ask for a grant.", notOwner: "Name your own grant." },
  queries: { balance: { input: { owner: t.account }, output: { amount: t.u64 } } },
  execute: {
    grant({ amount }, { sender, db }) {
      db.run("INSERT INTO held (owner, amount) VALUES (?, ?) ON CONFLICT DO UPDATE SET amount = amount + excluded.amount", sender, amount);
      // Only a row shows this id.
      db.run("INSERT INTO grants (grant_id, owner, amount) SELECT coalesce(max(grant_id), 0) + 987654321, ?, ? FROM grants", sender, amount);
      return "ok";
    },
    send({ to, amount }, { sender, db }) {
      const of = (owner) => db.get("SELECT amount FROM held WHERE owner = ?", owner)?.amount ?? 0;
      const [mine, theirs] = [of(sender), of(to)];
      try {
        db.run(SET, sender, mine - amount);
      } catch (error) {
        if (error instanceof SqlError && error.code === "constraint") return "tooLittle";
        throw error;
      }
      db.run(SET, to, ${isFaulty ? "theirs" : "of(to)"} + amount);
      return "ok";
    },
    annotate: ({ grantId, size }, { sender, db }) =>
      db.run("UPDATE grants SET note = zeroblob(?) WHERE grant_id = ? AND owner = ?", size, grantId, sender) ? "ok" : "notOwner",
  },
  respond: { balance: ({ owner }, { db }) => db.get("SELECT amount FROM held WHERE owner = ?", owner) },
  invariants: { conserved: ({ db }) => db.get("SELECT (SELECT total(amount) FROM held) = (SELECT total(amount) FROM grants) AS ok").ok === 1 },
};
export const application = defineApplication(${script === undefined ? "first" : next});
${more}`,
  );
}
