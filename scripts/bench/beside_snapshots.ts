/** Median finality of four validators while they write snapshots, while they serve one, and while they do neither (E28, E29). The three come in turns, so
 *  that a slow minute of the machine meets all of them. Finality is what the validators time themselves, from a transaction's arrival to its CC. */

import { setTimeout as sleep } from "node:timers/promises";
import { createRpc } from "../../client/index.ts";
import type { ChainId } from "../../types/ids.ts";
import { type ChainSize, endOf, transactionAt, transactionCountAt } from "./long_chain.ts";
import { medianMs } from "./rpc_bench.ts";
import { type NodeEvent, watchNode } from "./watched_node.ts";

export interface LoadedCluster {
  readonly urls: readonly string[];
  /** Of a full node with an empty store. */
  newConfigFile(): Promise<string>;
  /** Of what a newcomer has loaded there. */
  stateMBOf(configFile: string): number;
  /** Hears what the validators tell from now on. */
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

export async function statusOf(url: string): Promise<Status> {
  return (await (await fetch(`${url}/v1/status`, { signal: AbortSignal.timeout(DEADLINE_MS) })).json()) as Status;
}

/** To one validator after the other, without waiting for answers. Returns how many were accepted a second. */
export async function sendTransfers(urls: readonly string[], size: ChainSize, signal: AbortSignal): Promise<number> {
  const rpcs = urls.map((baseUrl) => createRpc({ baseUrl, deadlineMs: DEADLINE_MS }));
  const [first, startMs] = [transactionCountAt(size, endOf(size)), performance.now()];
  const answers: Promise<number>[] = [];
  let status = await statusOf(urls[0] ?? "");
  for (let sent = 0; !signal.aborted; await sleep(TICK_MS)) {
    if (answers.length % 200 === 0) status = await statusOf(urls[0] ?? "");
    const length = Math.floor(((performance.now() - startMs) * TRANSFERS_PER_SECOND) / 1_000) - sent;
    const place = { chainId: status.chainId, height: status.executedHeight };
    const batch = Array.from({ length }, () => transactionAt(size, first + sent++, place));
    const answer = length === 0 ? undefined : rpcs[answers.length % rpcs.length]?.submitMany(batch);
    if (answer !== undefined)
      answers.push(answer.then((each) => (each.ok ? each.value.filter(({ type }) => type === "accepted").length : 0)));
  }
  const seconds = (performance.now() - startMs) / 1_000;
  return (await Promise.all(answers)).reduce((sum, count) => sum + count, 0) / seconds;
}

/** mixed: two things at once, or a newcomer's process begins or ends. It is not counted. */
type Phase = "alone" | "made" | "served" | "mixed";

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
  let reader: "alone" | "served" | "mixed" = "alone";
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
  const loaded = { mb: 0, ms: 0 };
  note();
  for (const endMs = performance.now() + seconds * 1_000; performance.now() < endMs; ) {
    await sleep(REST_MS);
    if (writing.size > 0) continue;
    note("mixed");
    const configFile = await cluster.newConfigFile();
    const node = watchNode({ configFile, isOnlyReader: true });
    const began = await node.next("loading");
    note("served");
    loaded.ms += (await node.next("loaded")).ms - began.ms;
    note("mixed");
    await node.stop();
    loaded.mb += cluster.stateMBOf(configFile);
    note("alone");
  }
  cluster.listen(() => undefined);
  enter("mixed");
  await reading;
  const [alone, made, served] = [figuresOf(sums.get("alone")), figuresOf(sums.get("made")), figuresOf(sums.get("served"))];
  return {
    alone,
    made: { ...made, snapshots, ratio: made.medianMs / alone.medianMs },
    served: { ...served, loadedMBPerSecond: (1_000 * loaded.mb) / loaded.ms, ratio: served.medianMs / alone.medianMs },
  };
}

function added(left: readonly number[], right: readonly number[], factor: number): readonly number[] {
  return left.map((count, bucket) => count + factor * (right[bucket] ?? 0));
}

/** `cores`: what the validators took together. */
function figuresOf({ ms, processorMs, counts }: Sums = { ms: 0, processorMs: 0, counts: [] }) {
  return {
    seconds: ms / 1_000,
    transactions: counts.reduce((sum, count) => sum + count, 0),
    medianMs: medianMs(counts),
    cores: processorMs / ms,
  };
}
