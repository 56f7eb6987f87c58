/** What a snapshot costs the store, without the network between: writing it (E28), serving (E29), and beginning with it (E30).
 *  Run: node scripts/bench/snapshots_bench.ts [accounts] */

import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import process from "node:process";
import { createLedger } from "../../ledger/ledger.ts";
import { STORE_LIMITS } from "../../storage/limits.ts";
import { createRealFiles } from "../../storage/real_files.ts";
import { Snapshots } from "../../storage/snapshots.ts";
import { createWorld, loadHasher } from "./ledger_bench.ts";

/** Processor time, but for `wallMs`. */
interface Cost {
  mainThreadMs: number;
  processMs: number;
  wallMs: number;
}

export interface SnapshotFigures {
  readonly stateMB: number;
  /** Read by the one who serves, judged by its root, and written by the newcomer. */
  readonly loadedMBPerSecond: number;
  readonly restoreMs: number;
  /** Of the whole state each. */
  readonly costs: Readonly<Record<"write" | "read" | "judge" | "keep" | "open", Cost>>;
}

const PARTS_ASKED = 16;

/** Works in a fresh directory below the system's temporary one and removes it. */
export async function benchSnapshots(options: { readonly accounts: number }): Promise<SnapshotFigures> {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), "sealstone-snapshots-bench-"));
  const open = (name: string): Snapshots =>
    new Snapshots(createRealFiles(), { directory: path.join(directory, name), limits: STORE_LIMITS });
  try {
    return await benchLoading(options.accounts, open);
  } finally {
    fs.rmSync(directory, { recursive: true, force: true });
  }
}

async function benchLoading(accounts: number, open: (name: string) => Snapshots): Promise<SnapshotFigures> {
  const hasher = await loadHasher();
  const { ledger, genesis, chainId } = createWorld(accounts, hasher);
  const snapshot = { ...ledger.snapshot(), keygen: new Uint8Array(0) };
  const plan = ledger.planOf(snapshot.manifest, snapshot.root);
  if (plan === undefined) throw new Error("the manifest does not reach its root");
  const [server, newcomer] = [open("server"), open("newcomer")];
  const costs = { write: noCost(), read: noCost(), judge: noCost(), keep: noCost(), open: noCost() };
  await charge(costs.write, () => server.save(snapshot));

  let bytes = 0;
  for (let from = 0; from < plan.names.length; from += PARTS_ASKED) {
    const names = plan.names.slice(from, from + PARTS_ASKED);
    const parts = await charge(costs.read, () => server.parts(names));
    if (parts.length !== names.length) throw new Error("a part is missing");
    if (!(await charge(costs.judge, () => parts.every((part, index) => plan.isChunk(from + index, part)))))
      throw new Error("a part is wrong");
    await charge(costs.keep, () => newcomer.keepBlocks(parts.map((part, index) => ({ name: names[index] as string, bytes: part }))));
    bytes += parts.reduce((sum, part) => sum + part.length, 0);
  }
  const loadedMs = costs.read.wallMs + costs.judge.wallMs + costs.keep.wallMs;

  // Adds the manifest: all pages are there.
  await newcomer.save(snapshot);
  const loaded = await charge(costs.open, () => open("newcomer").load(() => true).snapshot);
  const target = createLedger({ genesis, chainId, hasher });
  const restoreStartMs = performance.now();
  if (loaded === undefined || !target.restore(loaded)) throw new Error("what was loaded is not the state");
  const restoreMs = performance.now() - restoreStartMs;
  return { stateMB: bytes / 1e6, loadedMBPerSecond: bytes / 1e3 / loadedMs, restoreMs, costs };
}

const noCost = (): Cost => ({ mainThreadMs: 0, processMs: 0, wallMs: 0 });
const msOf = ({ user, system }: { readonly user: number; readonly system: number }): number => (user + system) / 1_000;

async function charge<Result>(cost: Cost, work: () => Result | Promise<Result>): Promise<Result> {
  const [thread, all, startMs] = [msOf(process.threadCpuUsage()), msOf(process.cpuUsage()), performance.now()];
  const result = await work();
  cost.mainThreadMs += msOf(process.threadCpuUsage()) - thread;
  cost.processMs += msOf(process.cpuUsage()) - all;
  cost.wallMs += performance.now() - startMs;
  return result;
}

if (import.meta.main) {
  const figures = await benchSnapshots({ accounts: Number(process.argv[2] ?? 1_000_000) });
  process.stdout.write(`${JSON.stringify(figures, undefined, 2)}\n`);
}
