/** A replicated key-value store in SQLite, with compare-and-swap and an HTTP API. */

import { Buffer } from "node:buffer";
import { hash } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import { DatabaseSync } from "node:sqlite";
import { json } from "node:stream/consumers";
import { type Client, ReplicaError, type ReplicatedEntry, replicate } from "../client/index.ts";
import { whyForeignHost } from "../scripts/entries/node.ts";

type Reply = readonly [status: number, body: object];

const isValue = (value: unknown): boolean => typeof value === "string" || value === null;

/** The state machine. Values are stored as JSON, and null means that the key is absent. */
export function openMachine(file: string) {
  const db = new DatabaseSync(file);
  // A power cut may undo the last commits. Their cursor is undone with them, so the replica applies those entries again.
  db.exec(`PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;
    CREATE TABLE IF NOT EXISTS kv (key TEXT PRIMARY KEY, value TEXT NOT NULL);
    CREATE TABLE IF NOT EXISTS progress (id INTEGER PRIMARY KEY, cursor TEXT NOT NULL, digest TEXT NOT NULL)`);
  const select = db.prepare("SELECT value FROM kv WHERE key = ?");
  const put = db.prepare("INSERT INTO kv VALUES (?, ?) ON CONFLICT DO UPDATE SET value = excluded.value");
  const remove = db.prepare("DELETE FROM kv WHERE key = ?");
  const progress = db.prepare("SELECT cursor, digest FROM progress");
  const advance = db.prepare("REPLACE INTO progress VALUES (1, ?, ?)");
  const get = (key: string): string | null => JSON.parse(String(select.get(key)?.value ?? null));
  const digest = (): string => String(progress.get()?.digest ?? "");

  /** Only replicas write, and they have validated the entry. The result depends on nothing but the entry and the database. */
  function write(text: string): Reply {
    const { key, value, expected } = JSON.parse(text);
    if (expected !== undefined && expected !== get(key)) return [409, { value: get(key) }];
    if (value === null) remove.run(key);
    else put.run(key, JSON.stringify(value));
    return [200, { value }];
  }

  function apply(entries: readonly ReplicatedEntry[], cursor: string): Reply[] {
    db.exec("BEGIN");
    // The digest is a running hash of all writes and their results, so it never reads the whole table.
    let running = digest();
    const replies = entries.map(({ data }) => {
      const text = Buffer.from(data).toString();
      const reply = write(text);
      running = hash("sha256", `${running}${reply[0]}${text}`);
      return reply;
    });
    advance.run(cursor, running);
    db.exec("COMMIT");
    return replies;
  }

  return { apply, digest, get, cursor: () => progress.get()?.cursor as string | undefined, close: () => db.close() };
}

/** `GET /KEY` is linearizable, and `GET /KEY?stale` is not. `PUT /KEY` takes `{ "value": …, "expected": … }`. */
export async function serve({ client, replicas, file, port }: { client: Client; replicas: string[]; file: string; port: number }) {
  const machine = openMachine(file);
  const replica = replicate({ client, name: "kv", machine, writers: replicas, digests: { replicas }, create: true });

  async function respond(request: IncomingMessage): Promise<Reply> {
    // A web page that points its own name at 127.0.0.1 could otherwise read and write.
    const foreign = whyForeignHost(request);
    if (foreign !== undefined) return [403, { error: foreign }];
    const { pathname: key, searchParams } = new URL(`http://localhost${request.url}`);
    if (request.method === "GET") {
      if (!searchParams.has("stale")) await replica.barrier();
      return [200, { value: machine.get(key) }];
    }
    if (request.method !== "PUT") return [405, { error: "Use GET or PUT." }];
    if (!(Number(request.headers["content-length"]) <= 48 * 1024)) return [413, { error: "Give a Content-Length of at most 48 KiB." }];
    const { value, expected } = (await json(request)) as Record<string, unknown>;
    if (!isValue(value) || !isValue(expected ?? null)) return [400, { error: "`value` and `expected` are strings or null." }];
    return replica.submit(JSON.stringify({ key, value, expected }));
  }

  /** After 504 the write may have happened, or still may. After any other error it never will. */
  function replyTo(error: Error): Reply {
    if (!(error instanceof ReplicaError)) return [400, { error: error.message }];
    if (error.reason !== "outcomeUnknown" && error.reason !== "resultLost") return [503, { error: error.message }];
    return [504, { error: "The write may have happened, or still may. Repeat it only with `expected`." }];
  }

  const server = createServer((request, response) => {
    const send = ([status, body]: Reply) =>
      response.writeHead(status, { "Content-Type": "application/json" }).end(`${JSON.stringify(body)}\n`);
    void respond(request).catch(replyTo).then(send);
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  const ended = replica.ended.finally(() => {
    server.close().closeAllConnections();
    machine.close();
  });
  return { url: `http://127.0.0.1:${(server.address() as { port: number }).port}`, ended, stop: replica.stop };
}
