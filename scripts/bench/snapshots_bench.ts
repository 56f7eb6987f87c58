/** The store's cost of a snapshot, without the network: writing it (E28), serving it (E29), and starting from it (E30). Run: node
 *  scripts/bench/snapshots_bench.ts [accounts] */

import path from "node:path";
import process from "node:process";
import { createLedger } from "../../ledger/ledger.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { STORE_LIMITS } from "../../storage/limits.ts";
import { Snapshots } from "../../storage/snapshots/snapshots.ts";
import { bytesOfChunk } from "../../types/sync/chunk.ts";
import { inDirectory } from "./harness.ts";
import { createFixture, loadHasher } from "./ledger_bench.ts";
import { STATES } from "./states.ts";

/** CPU time, except for `wallMs`. */
interface Cost {
  readonly mainThreadMs: number;
  readonly processMs: number;
  readonly wallMs: number;
}

export interface SnapshotFigures {
  readonly stateMB: number;
  /** Pages are read by the server, verified against their root, and written by the new node. */
  readonly loadedMBPerSecond: number;
  readonly openMs: number;
  readonly restoreMs: number;
  /** Each cost is for the whole state. */
  readonly write: Cost;
  readonly read: Cost;
  readonly keep: Cost;
}

const PARTS_ASKED = 16;

/** Works in a fresh directory below the system's temporary one and removes it. */
export function benchSnapshots(options: { readonly accounts: number }): Promise<SnapshotFigures> {
  return inDirectory((directory) => {
    const open = (name: string): Snapshots =>
      new Snapshots(createRealFiles(), { directory: path.join(directory, name), limits: STORE_LIMITS });
    return benchLoading(options.accounts, open);
  });
}

async function benchLoading(accounts: number, open: (name: string) => Snapshots): Promise<SnapshotFigures> {
  const hasher = await loadHasher();
  const { ledger, genesis, chainId } = createFixture(accounts, hasher);
  const snapshot = { ...ledger.snapshot(), keygen: new Uint8Array(0) };
  const plan = ledger.planOf(snapshot.manifest, snapshot.root);
  if (plan === undefined) throw new Error("the manifest does not reach its root");
  const [server, keeper, newcomer] = [open("server"), open("keeper"), open("newcomer")];
  const chunks = snapshot.chunks.map(bytesOfChunk);
  const pages = plan.names.map((name, index) => ({ index, name, bytes: chunks[index] as Uint8Array }));
  const answers = Array.from({ length: Math.ceil(pages.length / PARTS_ASKED) }, (_, at) =>
    pages.slice(at * PARTS_ASKED, (at + 1) * PARTS_ASKED),
  );
  const served = async (answer: typeof pages): Promise<typeof pages> => {
    const parts = await server.parts(answer.map(({ name }) => name));
    if (parts.length !== answer.length) throw new Error("a part is missing");
    return answer.map((page, at) => ({ ...page, bytes: parts[at] as Uint8Array }));
  };
  const costOfAll = (work: (answer: typeof pages) => Promise<unknown>): Promise<Cost> =>
    costOf(async () => {
      for (const answer of answers) await work(answer);
    });
  const write = await costOf(() => server.save(snapshot));
  const read = await costOfAll(served);
  const keep = await costOfAll((answer) => keeper.keepParts(answer));
  const loading = await costOfAll(async (answer) => {
    const parts = await served(answer);
    if (!parts.every(({ index, bytes }) => plan.isChunk(index, bytes))) throw new Error("a part is wrong");
    await newcomer.keepParts(parts);
  });

  // Adds the manifest: all pages are there.
  await newcomer.save(snapshot);
  const openStartMs = performance.now();
  const loaded = open("newcomer").load(() => true).snapshot;
  const openMs = performance.now() - openStartMs;
  const target = createLedger({ genesis, chainId, modules: STATES, hasher });
  const restoreStartMs = performance.now();
  if (loaded === undefined || !target.restore(loaded)) throw new Error("what was loaded is not the state");
  const restoreMs = performance.now() - restoreStartMs;
  const stateMB = pages.reduce((sum, { bytes }) => sum + bytes.length, 0) / 1e6;
  return { stateMB, loadedMBPerSecond: (1_000 * stateMB) / loading.wallMs, openMs, restoreMs, write, read, keep };
}

const msOf = ({ user, system }: { readonly user: number; readonly system: number }): number => (user + system) / 1_000;

/** Only for long work, since the system counts a thread's CPU time in ticks. */
async function costOf(work: () => Promise<void>): Promise<Cost> {
  const [threadMs, allMs, startMs] = [msOf(process.threadCpuUsage()), msOf(process.cpuUsage()), performance.now()];
  await work();
  const wallMs = performance.now() - startMs;
  return { mainThreadMs: msOf(process.threadCpuUsage()) - threadMs, processMs: msOf(process.cpuUsage()) - allMs, wallMs };
}

if (import.meta.main) {
  const figures = await benchSnapshots({ accounts: Number(process.argv[2] ?? 1_000_000) });
  process.stdout.write(`${JSON.stringify(figures, undefined, 2)}\n`);
}
