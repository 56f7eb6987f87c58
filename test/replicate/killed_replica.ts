/** A replica in SQLite that kills its own process before or after its first commit, or else ends after the third entry. */

import process from "node:process";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import { createClient, replicate } from "../../client/index.ts";

const [url, file, moment, writer] = process.argv.slice(2);
const db = new DatabaseSync(file);
db.exec("PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS log (text TEXT); CREATE TABLE IF NOT EXISTS cursors (cursor TEXT)");

const machine = {
  cursor: () => db.prepare("SELECT cursor FROM cursors ORDER BY rowid DESC").get()?.cursor,
  digest: () => "",
  apply(entries, cursor) {
    db.exec("BEGIN");
    for (const { data } of entries) db.prepare("INSERT INTO log VALUES (?)").run(new TextDecoder().decode(data));
    db.prepare("INSERT INTO cursors VALUES (?)").run(cursor);
    if (moment === "before") process.kill(process.pid, "SIGKILL");
    db.exec("COMMIT");
    if (moment === "after") process.kill(process.pid, "SIGKILL");
    if (entries.at(-1)?.index === 2) process.exit(0);
    return entries;
  },
};

// A checkpoint after each frame makes each a batch of its own.
const digests = { replicas: [writer], everyMs: 1 };
await replicate({ client: createClient({ url }), name: "crash", machine, writers: [writer], digests }).ended;
