/** Keeps one snapshot of the ledger in the database, so the indexer needs no disk and one backup covers everything (IX3). Chunks are
 *  named by their content, and only new ones are written. Call both functions inside a transaction. */

import { CommandFailure } from "../../../../command/failure.ts";
import type { ReplicaSnapshot } from "../../../../engine/replica/interface.ts";
import { bytesOfChunk, type Chunk } from "../../../../types/sync/chunk.ts";
import type { Database } from "./database.ts";

const PARTS_AT_ONCE = 32;

export async function writeSnapshot(database: Database, { height, root, names, chunks, manifest, keygen }: ReplicaSnapshot): Promise<void> {
  const stored = new Set((await database.query("SELECT name FROM snapshot_parts")).map(({ name }) => String(name)));
  const wanted = new Map<string, Chunk>(names.map((name, at) => [name, chunks[at] as Chunk]));
  const unused = [...stored].flatMap((name) => (wanted.has(name) ? [] : { name }));
  await database.remove("snapshot_parts", unused);
  const head = new TextEncoder().encode(JSON.stringify({ height, root, names }));
  const parts = [...Object.entries({ head, manifest, keygen }), ...[...wanted].filter(([name]) => !stored.has(name))];
  for (let at = 0; at < parts.length; at += PARTS_AT_ONCE) {
    // An empty part has no row, because SQLite's driver may bind it as NULL.
    const rows = parts
      .slice(at, at + PARTS_AT_ONCE)
      .flatMap(([name, chunk]) => (chunk.length === 0 ? [] : { name, content: bytesOfChunk(chunk) }));
    await database.insert("snapshot_parts", rows);
  }
}

/** Undefined if there is none yet. Restoring it verifies its content. */
export async function readSnapshot(database: Database): Promise<ReplicaSnapshot | undefined> {
  const parts = new Map<string, Uint8Array>();
  for await (const page of database.pages("SELECT name, content FROM snapshot_parts")) {
    for (const { name, content } of page) parts.set(String(name), new Uint8Array(content as Uint8Array));
  }
  if (parts.size === 0) return undefined;
  const partOf = (name: string): Uint8Array => parts.get(name) ?? new Uint8Array(0);
  try {
    const head = JSON.parse(new TextDecoder().decode(partOf("head"))) as Pick<ReplicaSnapshot, "height" | "root" | "names">;
    return { ...head, manifest: partOf("manifest"), keygen: partOf("keygen"), chunks: head.names.map(partOf) };
  } catch {
    throw damagedSnapshot();
  }
}

export const damagedSnapshot = (): CommandFailure =>
  new CommandFailure(
    "safety",
    "the snapshot in the index does not restore. Use the nodes' release, --application and --config. If it is damaged, run " +
      "DELETE FROM snapshot_parts, and follow an archive: the indexer then executes from genesis, and keeps its rows",
  );
