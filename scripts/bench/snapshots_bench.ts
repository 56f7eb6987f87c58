/** What beginning with a snapshot costs without the network between (E30).
 *  Run: node scripts/bench/snapshots_bench.ts [accounts] */

import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import process from "node:process";
import { createLedger } from "../../ledger/ledger.ts";
import { createSnapshotServer } from "../../node/network/snapshot_server.ts";
import { runInSlices } from "../../node/network/time_slices.ts";
import { openFileStore } from "../../storage/file_store.ts";
import type { Store } from "../../storage/interface.ts";
import type { ChunkName } from "../../types/application.ts";
import type { ChainId } from "../../types/ids.ts";
import { COMMON_HEIGHTS_APART } from "../../types/limits.ts";
import { createWorld, loadHasher } from "./ledger_bench.ts";
import { hashOf } from "./storage_bench.ts";

export interface SnapshotFigures {
  readonly stateMB: number;
  /** Read by the one who serves, judged by its root, and written by the newcomer. */
  readonly loadedMBPerSecond: number;
  readonly restoreMs: number;
}

const PARTS_ASKED = 16;

/** Works in a fresh directory below the system's temporary one and removes it. */
export async function benchSnapshots(options: { readonly accounts: number }): Promise<SnapshotFigures> {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), "sealstone-snapshots-bench-"));
  const open = (name: string): Promise<Store> =>
    openFileStore({ directory: path.join(directory, name), identity: { chainId: hashOf<ChainId>(1, 0), validatorKey: "bench" } });
  try {
    return await benchLoading(options.accounts, open);
  } finally {
    fs.rmSync(directory, { recursive: true, force: true });
  }
}

async function benchLoading(accounts: number, open: (name: string) => Promise<Store>): Promise<SnapshotFigures> {
  const hasher = await loadHasher();
  const { ledger, genesis, chainId } = createWorld(accounts, hasher);
  const snapshot = ledger.snapshot();
  const plan = ledger.planOf(snapshot.manifest, snapshot.root);
  if (plan === undefined) throw new Error("the manifest does not reach its root");
  const [server, newcomer] = [await open("server"), await open("newcomer")];
  for (const [index, name] of plan.names.entries()) await server.snapshots.keepPart(name, snapshot.chunks[index] as Uint8Array);
  const serve = createSnapshotServer({ store: server, commonHeightsApart: COMMON_HEIGHTS_APART });

  const startMs = performance.now();
  let bytes = 0;
  for (let from = 0; from < plan.names.length; from += PARTS_ASKED) {
    const names: readonly ChunkName[] = plan.names.slice(from, from + PARTS_ASKED);
    const answer = await runInSlices(serve({ type: "parts", names }));
    if (answer.type !== "parts" || answer.parts.length !== names.length) throw new Error("a part is missing");
    if (!answer.parts.every((part, index) => plan.isChunk(from + index, part))) throw new Error("a part is wrong");
    await Promise.all(answer.parts.map((part, index) => newcomer.snapshots.keepPart(names[index] as string, part)));
    bytes += answer.parts.reduce((sum, part) => sum + part.length, 0);
  }
  const loadedMs = performance.now() - startMs;

  const chunks = plan.names.map((name) => newcomer.snapshots.part(name) as Uint8Array);
  const target = createLedger({ genesis, chainId, hasher });
  const restoreStartMs = performance.now();
  if (!target.restore({ ...snapshot, chunks })) throw new Error("what was loaded is not the state");
  const restoreMs = performance.now() - restoreStartMs;
  await Promise.all([server.close(), newcomer.close()]);
  return { stateMB: bytes / 1e6, loadedMBPerSecond: bytes / 1e3 / loadedMs, restoreMs };
}

if (import.meta.main) {
  const figures = await benchSnapshots({ accounts: Number(process.argv[2] ?? 1_000_000) });
  process.stdout.write(`${JSON.stringify(figures, undefined, 2)}\n`);
}
