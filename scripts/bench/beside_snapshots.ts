/** The median finality of four validators while they write snapshots, serve one, or do neither (E28, E29). The phases alternate, so that
 *  a slow minute of the machine affects all of them. The validators measure finality themselves, from a transaction's arrival to its
 *  commit certificate. */

import { setTimeout as sleep } from "node:timers/promises";
import { createRpc } from "../../client/index.ts";
import { HEIGHT_DISTANCES } from "../../node/limits.ts";
import type { ChainId } from "../../types/ids.ts";
import { type ChainSize, endOf, transactionAt, transactionCountAt } from "./long_chain.ts";
import { stateMBOf } from "./long_network.ts";
import { watchReader } from "./page_reader.ts";
import { medianMs } from "./rpc_bench.ts";
import { type NodeEvent, type WatchedNode, watchNode } from "./watched_node.ts";

export interface LoadedCluster {
  readonly urls: readonly string[];
  /** Writes the configuration of a full node with an empty store. */
  newConfigFile(): Promise<string>;
  /** The configuration of a validator. */
  readonly serverConfigFile: string;
  /** Subscribes to the validators' events. */
  listen(listener: (event: NodeEvent) => void): void;
}

interface Status {
  readonly chainId: ChainId;
  readonly executedHeight: number;
  readonly oldestHeight: number;
  readonly cpuMs: number;
  readonly finality: { readonly histogram: { readonly counts: readonly number[] } };
}

const TRANSFERS_PER_SECOND = 200;
const TICK_MS = 20;
const DEADLINE_MS = 30_000;
const REST_MS = 4_000;
/** No state sync starts within this many heights of the next snapshot, since overlapping phases are not counted. */
const VISIT_HEIGHTS = 800;

export async function statusOf(url: string): Promise<Status> {
  return (await (await fetch(`${url}/v1/status`, { signal: AbortSignal.timeout(DEADLINE_MS) })).json()) as Status;
}

/** Sends to the validators in rotation, without waiting for responses. Returns the accepted transfers per second. */
export async function sendTransfers(
  urls: readonly string[],
  size: ChainSize,
  signal: AbortSignal,
  perSecond = TRANSFERS_PER_SECOND,
): Promise<number> {
  const rpcs = urls.map((baseUrl) => createRpc({ baseUrl, deadlineMs: DEADLINE_MS }));
  const [first, startMs] = [transactionCountAt(size, endOf(size)), performance.now()];
  const answers: Promise<number>[] = [];
  let status = await statusOf(urls[0] ?? "");
  for (let sent = 0; !signal.aborted; await sleep(TICK_MS)) {
    if (answers.length % 200 === 0) status = await statusOf(urls[0] ?? "");
    const length = Math.floor(((performance.now() - startMs) * perSecond) / 1_000) - sent;
    const place = { chainId: status.chainId, height: status.executedHeight };
    const batch = Array.from({ length }, () => transactionAt(size, first + sent++, place));
    const answer = length === 0 ? undefined : rpcs[answers.length % rpcs.length]?.submitMany(batch);
    if (answer !== undefined)
      answers.push(answer.then((each) => (each.ok ? each.value.filter(({ type }) => type === "accepted").length : 0)));
  }
  const seconds = (performance.now() - startMs) / 1_000;
  return (await Promise.all(answers)).reduce((sum, count) => sum + count, 0) / seconds;
}

/** followed: the reader of `page_reader.ts` is connected and receives what any full node does. read: it also requests pages. served: a
 *  real node does a state sync, on the validators' cores and disk. mixed: two phases overlap, or a process starts or ends; this is not
 *  counted. */
type Phase = "alone" | "made" | "followed" | "read" | "served" | "mixed";

interface Sums {
  ms: number;
  processorMs: number;
  counts: readonly number[];
}

export async function benchFinality(cluster: LoadedCluster, seconds: number) {
  const sums = new Map<Phase, Sums>();
  const read = async (): Promise<Sums> => {
    const [ms, all] = [performance.now(), await Promise.all(cluster.urls.map(statusOf))];
    const counts = all.map(({ finality }) => finality.histogram.counts).reduce((sum, each) => added(sum, each, 1));
    return { ms, processorMs: all.reduce((sum, { cpuMs }) => sum + cpuMs, 0), counts };
  };
  let phase: Phase = "mixed";
  let reading = read();
  const enter = (next: Phase): void => {
    const ended = phase;
    if (next === ended) return;
    phase = next;
    reading = Promise.all([reading, read()]).then(([before, after]) => {
      const sum = sums.get(ended) ?? { ms: 0, processorMs: 0, counts: [] };
      const [ms, processorMs] = [sum.ms + after.ms - before.ms, sum.processorMs + after.processorMs - before.processorMs];
      sums.set(ended, { ms, processorMs, counts: added(added(after.counts, before.counts, -1), sum.counts, 1) });
      return after;
    });
  };
  const writing = new Set<string>();
  let reader: Exclude<Phase, "made"> = "alone";
  const note = (next = reader): void => {
    reader = next;
    enter(writing.size === 0 ? reader : reader === "alone" ? "made" : "mixed");
  };
  let snapshots = 0;
  cluster.listen(({ type, rpcUrl }) => {
    if (type === "making") writing.add(rpcUrl);
    if (type === "made" && writing.delete(rpcUrl)) snapshots += 1 / cluster.urls.length;
    note();
  });
  const [ofReader, ofNewcomer] = [createLoads(cluster, note), createLoads(cluster, note)];
  note();
  for (let turn = 0, endMs = performance.now() + seconds * 1_000; performance.now() < endMs;) {
    await sleep(REST_MS);
    const { commonHeightsApart } = HEIGHT_DISTANCES;
    const heightsLeft = commonHeightsApart - ((await statusOf(cluster.urls[0] ?? "")).executedHeight % commonHeightsApart);
    if (writing.size > 0 || heightsLeft < VISIT_HEIGHTS) continue;
    note("mixed");
    const configFile = await cluster.newConfigFile();
    if (turn++ % 2 === 0) {
      const node = watchReader({ configFile, serverConfigFile: cluster.serverConfigFile, listeningMs: REST_MS });
      await node.next("started");
      note("followed");
      await ofReader.watch(node, "read");
    } else await ofNewcomer.watch(watchNode({ configFile, isOnlyReader: true }), "served");
    note("alone");
  }
  cluster.listen(() => undefined);
  enter("mixed");
  await reading;
  const alone = figuresOf(sums.get("alone"));
  const beside = (other: Phase) => {
    const figures = figuresOf(sums.get(other));
    return { ...figures, ratio: figures.medianMs / alone.medianMs };
  };
  return {
    alone,
    made: { ...beside("made"), snapshots },
    followed: beside("followed"),
    read: { ...beside("read"), ...ofReader.figures() },
    served: { ...beside("served"), ...ofNewcomer.figures() },
  };
}

/** `ownCores` is the CPU use of the syncing nodes themselves. */
function createLoads(cluster: LoadedCluster, note: (phase: "read" | "served" | "mixed") => void) {
  const sum = { mb: 0, ms: 0, processorMs: 0 };
  return {
    async watch(node: WatchedNode, phase: "read" | "served"): Promise<void> {
      const began = await node.next("loading");
      note(phase);
      const ended = await node.next("loaded");
      note("mixed");
      await node.stop();
      sum.mb += stateMBOf(cluster.serverConfigFile);
      sum.ms += ended.ms - began.ms;
      sum.processorMs += ended.processorMs - began.processorMs;
    },
    figures: () => ({ loadedMBPerSecond: (1_000 * sum.mb) / sum.ms, ownCores: sum.processorMs / sum.ms }),
  };
}

function added(left: readonly number[], right: readonly number[], factor: number): readonly number[] {
  return left.map((count, bucket) => count + factor * (right[bucket] ?? 0));
}

/** `cores` is the CPU use of all validators together. */
function figuresOf({ ms, processorMs, counts }: Sums = { ms: 0, processorMs: 0, counts: [] }) {
  return {
    seconds: ms / 1_000,
    transactions: counts.reduce((sum, count) => sum + count, 0),
    medianMs: medianMs(counts),
    cores: processorMs / ms,
  };
}
