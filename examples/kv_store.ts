/** A replicated key-value store in SQLite, with compare-and-swap and an HTTP API. */

import { hash } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import { DatabaseSync } from "node:sqlite";
import { json } from "node:stream/consumers";
import type { Client } from "../client/index.ts";
import { whyForeignHost, withoutForeignWal } from "../scripts/entries/node.ts";
import { ReplicaError, type ReplicatedEntry, replicate } from "../scripts/entries/replicate.ts";

type Reply = readonly [status: number, body: object];

const INVALID: Reply = [400, { error: "A write has `value` and may have `expected`. Each is a string or null." }];
const isValue = (value: unknown): boolean => typeof value === "string" || value === null;
const isWrite = ({ value, expected = null, ...unknown }: Record<string, unknown>): boolean =>
  isValue(value) && isValue(expected) && Object.keys(unknown).length === 0;

/** A faulty replica can append any bytes, and a throw in `apply` would stop all others. A key is a URL's path, and so has no NUL. */
function parseEntry(data: Uint8Array) {
  try {
    const { key, ...write } = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(data));
    return typeof key === "string" && /^[!-~]+$/.test(key) && isWrite(write) ? { key, ...write } : undefined;
  } catch {
    return undefined;
  }
}

/** The state machine. Values are stored as JSON, and null means that the key is absent. */
export function openMachine(file: string) {
  const db = new DatabaseSync(withoutForeignWal(file));
  // A power cut may undo the last commits. Their cursor is undone with them, so the replica applies those entries again.
  db.exec(`PRAGMA busy_timeout = 10000; PRAGMA fullfsync = ON; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;
    CREATE TABLE IF NOT EXISTS kv (key TEXT PRIMARY KEY, value TEXT NOT NULL);
    CREATE TABLE IF NOT EXISTS progress (id INTEGER PRIMARY KEY, cursor TEXT NOT NULL, digest TEXT NOT NULL)`);
  const select = db.prepare("SELECT * FROM kv WHERE key = ?");
  const put = db.prepare("INSERT INTO kv (key, value) VALUES (?, ?) ON CONFLICT DO UPDATE SET value = excluded.value");
  const remove = db.prepare("DELETE FROM kv WHERE key = ?");
  const progress = db.prepare("SELECT cursor, digest FROM progress");
  const advance = db.prepare("REPLACE INTO progress VALUES (1, ?, ?)");
  const get = (key: string): string | null => JSON.parse(String(select.get(key)?.value ?? null));
  const digest = (): string => String(progress.get()?.digest ?? "");

  /** The result depends on nothing but the entry and the database. */
  function write({ key, value, expected }: { key: string; value: string | null; expected?: string | null }): Reply {
    if (expected !== undefined && expected !== get(key)) return [409, { value: get(key) }];
    if (value === null) remove.run(key);
    else put.run(key, JSON.stringify(value));
    return [200, { value }];
  }

  function apply(entries: readonly ReplicatedEntry[], cursor: string): Reply[] {
    db.exec("BEGIN IMMEDIATE");
    // The digest is a running hash of each row as it is stored after a write, so it never reads the whole table.
    let running = digest();
    const replies = entries.map(({ data }) => {
      const entry = parseEntry(data);
      const reply = entry === undefined ? INVALID : write(entry);
      if (entry !== undefined) running = hash("sha256", JSON.stringify([running, entry.key, select.get(entry.key)]));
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
  const replica = replicate({ client, name: "kv", machine, writers: replicas, create: true });

  async function respond(request: IncomingMessage): Promise<Reply> {
    if (whyForeignHost(request) !== undefined) return [403, { error: "Use 127.0.0.1 or localhost. Another name may be a web page's." }];
    const { pathname: key, search } = new URL(`http://localhost${request.url}`);
    if (search !== "" && !(search === "?stale" && request.method === "GET")) return [400, { error: "Only GET takes a query: ?stale" }];
    if (request.method === "GET" && search === "") await replica.barrier();
    if (request.method === "GET") return [200, { value: machine.get(key) }];
    if (request.method !== "PUT") return [405, { error: "Use GET or PUT." }];
    if (!(Number(request.headers["content-length"]) <= 48 * 1024)) return [413, { error: "Give a Content-Length of at most 48 KiB." }];
    const write = { ...((await json(request)) as object) };
    return isWrite(write) ? replica.submit(JSON.stringify({ key, ...write })) : INVALID;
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
