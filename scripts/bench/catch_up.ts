/** EL7: how fast a late validator catches up with threads and without, on a quiet machine and beside busy loops. Three validators go on
 *  from the chain of `long_chain.ts` under load, and the fourth begins with an empty store each time. */

import fs from "node:fs";
import { availableParallelism } from "node:os";
import path from "node:path";
import { Worker } from "node:worker_threads";
import { THREAD_NAMES } from "../../node/threads/count.ts";
import { validatorFilesOf } from "../../testnet/network/network_files.ts";
import { sendTransfers } from "./beside_snapshots.ts";
import type { ClusterBench } from "./cluster.ts";
import { inDirectory, medianOf, untilInterrupted } from "./harness.ts";
import { type ChainSize, endOf, VALIDATORS } from "./long_chain.ts";
import { copyNetwork, prepareNetwork } from "./long_network.ts";
import { type Figure, figure } from "./report.ts";
import { watchNode } from "./watched_node.ts";

export interface CatchUpPlan {
  /** The chain is built here, unless an earlier run has left it. */
  readonly directory: string;
  /** How often each side runs. */
  readonly pairs: Readonly<Record<(typeof MACHINES)[number], number>>;
}

const SIZE: ChainSize = { heights: 64, accounts: 1_024 };
const MACHINES = ["quiet", "busy"] as const;
const LOOPS_PER_CORE = { quiet: 0, busy: 3 } as const;
/** A run ends earlier if it reaches the end of the prepared chain. */
const MEASURED_MS = 5_000;
/** The rates on a busy machine vary more. */
const PAIRS = { quiet: 1, busy: 2 };
/** The chain goes on, and leaves the machine quiet. */
const TRANSFERS_PER_SECOND = 3;
const GIVE_UP_MS = 120_000;

export const CATCH_UP_BENCH: ClusterBench = {
  name: "catch-up-threads",
  about: `a late validator executes blocks of ten transfers, with threads and without; busy: ${LOOPS_PER_CORE.busy} busy loops for each core`,
  run: (_, say) => inDirectory((directory) => benchCatchUp({ directory, pairs: PAIRS }, say)),
};

export const benchCatchUp = ({ directory: parent, pairs }: CatchUpPlan, say: (line: string) => void): Promise<Figure[]> =>
  untilInterrupted(async (signal) => {
    await prepareNetwork(parent, SIZE);
    const { directory, configFiles } = await copyNetwork({ directory: parent, size: SIZE, stage: "whole", stores: VALIDATORS - 1 });
    for (const file of configFiles) addToConfig(file, { threads: 0 });
    const configFile = validatorFilesOf(directory, VALIDATORS - 1).configPath;
    const nodes = configFiles.map((file) => watchNode({ configFile: file }));
    const load = new AbortController();
    let sending: Promise<unknown> | undefined;
    try {
      const urls = await Promise.all(nodes.map(async (node) => (await node.next("started")).rpcUrl));
      sending = sendTransfers(urls, SIZE, load.signal, TRANSFERS_PER_SECOND).catch((error: unknown) => load.abort(error));
      const figures: Figure[] = [];
      for (const machine of MACHINES) {
        const loops = LOOPS_PER_CORE[machine] * availableParallelism();
        const rates = { with: [] as number[], without: [] as number[] };
        for (let pair = 0; pair < pairs[machine]; pair++) {
          for (const side of pair % 2 === 0 ? (["with", "without"] as const) : (["without", "with"] as const)) {
            AbortSignal.any([signal, load.signal]).throwIfAborted();
            const { rate, processorMs } = await blocksPerSecond({ configFile, loops, threads: side === "with" ? THREAD_NAMES.length : 0 });
            rates[side].push(rate);
            say(`  ${machine}, ${side} threads: ${Math.round(rate)} blocks a second, ${processorMs.toFixed(1)} ms of CPU for each`);
          }
        }
        const [parted, whole] = [middleOf(rates.with), middleOf(rates.without)];
        figures.push(
          figure(`${machine}: with threads`, parted, "blocks/s"),
          figure(`${machine}: without threads`, whole, "blocks/s"),
          figure(`${machine}: with / without`, parted / whole, "", "≥ 0.7"),
        );
      }
      return figures;
    } finally {
      load.abort();
      await sending;
      await Promise.all(nodes.map((node) => node.stop()));
    }
  });

/** The median, or the mean of the two values in the middle. */
const middleOf = (rates: readonly number[]): number => (medianOf(rates) - medianOf(rates.map((rate) => -rate))) / 2;

/** The busy loops and the count begin after the first stored block, which leaves out the start and the download of the headers. */
async function blocksPerSecond({
  configFile,
  threads,
  loops,
}: {
  readonly configFile: string;
  readonly threads: number;
  readonly loops: number;
}): Promise<{ readonly rate: number; readonly processorMs: number }> {
  fs.rmSync(path.join(path.dirname(configFile), "data"), { recursive: true, force: true });
  addToConfig(configFile, { threads, preferBlockSync: true, counterFile: undefined });
  const node = watchNode({ configFile, reportsHeights: true });
  let deadline: ReturnType<typeof setTimeout> | undefined;
  let spinning: readonly Worker[] = [];
  try {
    await node.next("started");
    deadline = setTimeout(() => void node.stop(), GIVE_UP_MS);
    await node.next("stored");
    spinning = Array.from({ length: loops }, () => new Worker("for (;;);", { eval: true }));
    const first = await node.next("stored");
    let last = await node.next("stored");
    while (last.ms - first.ms < MEASURED_MS && last.height < endOf(SIZE)) last = await node.next("stored");
    const blocks = last.height - first.height;
    return { rate: (1_000 * blocks) / (last.ms - first.ms), processorMs: (last.processorMs - first.processorMs) / blocks };
  } finally {
    clearTimeout(deadline);
    await Promise.all(spinning.map((worker) => worker.terminate()));
    await node.stop();
  }
}

function addToConfig(file: string, more: object): void {
  fs.writeFileSync(file, JSON.stringify({ ...JSON.parse(fs.readFileSync(file, "utf8")), ...more }));
}
