/** The cost of a long chain with a large state: a validator's start, a new node's state sync until it has caught up (E30), and finality
 *  while snapshots are written and served (E28, E29). Each node is its own process on loopback; `long_chain.ts` builds the chain. Run:
 *  node scripts/bench/joining_bench.ts [--heights N] [--accounts N] [--keep DIRECTORY] [--only start|idle|newcomer|finality|nothing]…
 *  [--seconds N]. With `--keep`, the chain is built once and reused by later runs. */

import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { integerOf } from "../../command/options.ts";
import { printResult } from "../../command/result.ts";
import { writeGuestFiles } from "../../testnet/guests/guest_files.ts";
import { benchFinality, type LoadedCluster, sendTransfers, statusOf } from "./beside_snapshots.ts";
import { medianOf } from "./harness.ts";
import { type ChainSize, endOf, VALIDATORS } from "./long_chain.ts";
import { copyNetwork, prepareNetwork, stagesOf, stateMBOf } from "./long_network.ts";
import { type NodeEvent, watchNode } from "./watched_node.ts";

export const JOINING_PARTS = ["start", "idle", "newcomer", "finality"] as const;

export interface JoiningPlan {
  readonly size: ChainSize;
  readonly parts: readonly string[];
  /** How long finality is measured. */
  readonly seconds: number;
  /** Left out: a temporary directory. */
  readonly keep?: string | undefined;
}

const STARTS = 7;
const DEADLINE_MS = 180_000;
const WARMING_MS = 5_000;

export async function benchStateSync({ size, parts, seconds, keep }: JoiningPlan) {
  const directory = keep ?? fs.mkdtempSync(path.join(os.tmpdir(), "sealstone-joining-bench-"));
  try {
    await prepareNetwork(directory, size);
    const start = parts.includes("start") ? await benchStart(directory, size) : undefined;
    const idle = parts.includes("idle") ? await withValidators({ directory, size, isIdle: true }, benchNewcomer) : undefined;
    const newcomer = parts.includes("newcomer") ? await withValidators({ directory, size }, benchNewcomer) : undefined;
    const finality = parts.includes("finality")
      ? await withValidators({ directory, size }, (cluster) => benchFinality(cluster, seconds))
      : undefined;
    return { start, idle, newcomer, finality };
  } finally {
    fs.rmSync(keep === undefined ? directory : path.join(directory, "run"), { recursive: true, force: true });
  }
}

/** The time from one validator's process start until it serves, alternating between both stores. Their state is small, so that loading it
 *  does not dominate. */
async function benchStart(directory: string, size: ChainSize) {
  const stages = ["few", "many"] as const;
  const networks = await Promise.all(stages.map((stage) => copyNetwork({ directory, size, stage, stores: 1 })));
  const starts: NodeEvent[][] = [[], []];
  for (let turn = 0; turn < 2 * STARTS; turn++) {
    const node = watchNode({ configFile: networks[turn % 2]?.configFiles[0] ?? "" });
    starts[turn % 2]?.push(await node.next("started"));
    await node.stop();
  }
  const figuresAt = (index: 0 | 1) => ({
    height: stagesOf(size)[stages[index]],
    readyMs: medianOf(starts[index]?.map(({ ms }) => ms) ?? []),
    processorMs: medianOf(starts[index]?.map(({ processorMs }) => processorMs) ?? []),
  });
  const [few, many] = [figuresAt(0), figuresAt(1)];
  return { few, many, ratio: many.readyMs / few.readyMs };
}

/** Runs four validators from the end of the chain, with 200 transfers a second or none. */
async function withValidators<Figures>(
  { directory: parent, size, isIdle }: { readonly directory: string; readonly size: ChainSize; readonly isIdle?: boolean },
  measure: (cluster: LoadedCluster) => Promise<Figures>,
) {
  const { directory, configFiles } = await copyNetwork({ directory: parent, size, stage: "whole", stores: VALIDATORS });
  let listener: ((event: NodeEvent) => void) | undefined;
  const nodes = configFiles.map((configFile) => watchNode({ configFile }, (event) => listener?.(event)));
  const load = new AbortController();
  let guests = 0;
  try {
    const urls = await Promise.all(nodes.map(async (node) => (await node.next("started")).rpcUrl));
    await until("the chain goes on", async () => (await statusOf(urls[0] ?? "")).executedHeight > endOf(size));
    const cluster: LoadedCluster = {
      urls,
      newConfigFile: () => writeGuestFiles({ directory, validators: VALIDATORS, name: `g${guests++}`, twinOf: undefined }),
      serverConfigFile: configFiles[0] ?? "",
      listen(given) {
        listener = given;
      },
    };
    const measured = sleep(WARMING_MS).then(() => measure(cluster));
    const [figures, transfersPerSecond] = await Promise.all([
      measured.finally(() => load.abort()),
      isIdle === true ? 0 : sendTransfers(urls, size, load.signal),
    ]);
    return { ...figures, transfersPerSecond };
  } finally {
    load.abort();
    await Promise.all(nodes.map((node) => node.stop()));
  }
}

/** `loadingMs` runs from the choice of a snapshot until state and blocks are durable. `inStepMs` runs from the process start. */
async function benchNewcomer({ urls, newConfigFile }: LoadedCluster) {
  const configFile = await newConfigFile();
  const node = watchNode({ configFile });
  try {
    const [started, loading, loaded] = [await node.next("started"), await node.next("loading"), await node.next("loaded")];
    const stateMB = stateMBOf(configFile);
    const again = await node.next("started");
    const againMs = performance.now();
    const heightOf = async (url = ""): Promise<number> => (await statusOf(url)).executedHeight;
    await until("it is in step", async () => (await heightOf(urls[0])) - 2 <= (await heightOf(again.rpcUrl)));
    const [catchingUpMs, loadingMs] = [performance.now() - againMs, loaded.ms - loading.ms];
    const { executedHeight: height, oldestHeight } = await statusOf(again.rpcUrl);
    return {
      height,
      blocksExecuted: height - oldestHeight + 1,
      stateMB,
      loadedMBPerSecond: (stateMB * 1_000) / loadingMs,
      startMs: started.ms,
      seekingMs: loading.ms - started.ms,
      loadingMs,
      loadingProcessorMs: loaded.processorMs - loading.processorMs,
      restartMs: again.ms - loaded.ms,
      catchingUpMs,
      inStepMs: again.ms + catchingUpMs,
    };
  } finally {
    await node.stop();
  }
}

async function until(what: string, isTrue: () => Promise<boolean>): Promise<void> {
  for (const endMs = performance.now() + DEADLINE_MS; !(await isTrue()); await sleep(200)) {
    if (performance.now() > endMs) throw new Error(`waited in vain until ${what}`);
  }
}

if (import.meta.main) {
  const text = { type: "string" } as const;
  const { values } = parseArgs({
    options: { heights: text, accounts: text, seconds: text, keep: text, only: { ...text, multiple: true } },
  });
  const size = {
    heights: integerOf(values.heights, { name: "--heights", min: 16_384, max: 100_000_000, fallback: 1_000_000 }),
    accounts: integerOf(values.accounts, { name: "--accounts", min: 1_024, max: 4_000_000, fallback: 1_000_000 }),
  };
  const seconds = integerOf(values.seconds, { name: "--seconds", min: 30, max: 3_600, fallback: 120 });
  printResult(await benchStateSync({ size, seconds, keep: values.keep, parts: values.only ?? JOINING_PARTS }), { json: true });
}
