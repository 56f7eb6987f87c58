/** One run of the part `replicate`. It takes a `LoadPlan` as JSON, and prints a `LoadResult`. */

import process from "node:process";
import { DatabaseSync } from "node:sqlite";
import { setTimeout as wait } from "node:timers/promises";
import { createClient, namespace, replicate, testnetAccount } from "../../client/index.ts";
import { openMachine } from "../../examples/kv_store.ts";
import { type WarmUp, warmUp } from "../../testnet/monitor/warm_up.ts";
import { assert } from "../../types/assert.ts";

export interface LoadPlan {
  /** fill: writes 1 GB into the database directly. empty, full: the store under load. follower: the same load without `replicate`. */
  readonly mode: "fill" | "empty" | "full" | "follower";
  readonly url: string;
  readonly chainId: string;
  readonly file: string;
  readonly seconds: number;
  readonly warmUpMsMax: number;
}

export type LoadResult = Partial<
  Readonly<Record<"perSecond" | "medianMs" | "peakMb" | "aloneMs" | "barrierMs" | "replayPerSecond" | "framesReplayPerSecond", number>>
> & { readonly warmUp?: WarmUp };

const KEYS = 1_000_000;
const WRITES_IN_FLIGHT = 2_048;
/** The follower's writers send transactions of 16 bundles with 16 entries each, which is nearly all that fits. */
const PARTS = 16;

const plan = JSON.parse(process.argv[2] ?? "") as LoadPlan;
const name = plan.mode;
const client = createClient({ url: plan.url, chainId: plan.chainId, account: testnetAccount(1) }).use(namespace);

const nextWrite = (): string =>
  JSON.stringify({ key: `/${String(Math.floor(Math.random() * KEYS)).padStart(7, "0")}`, value: "v".repeat(71) });
const medianOf = (values: readonly number[]): number => values.toSorted((left, right) => left - right)[values.length >> 1] ?? Number.NaN;

async function msOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

/** Repeats `write`, which makes `size` writes, in closed loops. `count` includes the warm-up. */
async function load(size: number, write: () => Promise<unknown>): Promise<LoadResult & { readonly count: number }> {
  let fromMs = Number.POSITIVE_INFINITY;
  let untilMs = Number.POSITIVE_INFINITY;
  // One count for each ms, since a list of all times would show in the memory.
  const times = new Uint32Array(60_000);
  const counts = { all: 0, measured: 0, peakBytes: 0 };
  async function loop(): Promise<void> {
    while (performance.now() < untilMs) {
      const ms = Math.min(Math.round(await msOf(write)), times.length - 1);
      counts.all += size;
      if (performance.now() < fromMs || performance.now() > untilMs) continue;
      counts.measured += size;
      times[ms] = (times[ms] ?? 0) + size;
    }
  }
  async function sample(): Promise<void> {
    for (; performance.now() < untilMs; await wait(200)) counts.peakBytes = Math.max(counts.peakBytes, process.memoryUsage().rss);
  }
  async function warm(): Promise<WarmUp> {
    const nowMs = (): number => performance.now();
    const result = await warmUp({ read: () => ({ work: counts.all, time: nowMs() }), pause: wait }, { msMax: plan.warmUpMsMax, nowMs });
    fromMs = nowMs();
    untilMs = fromMs + 1_000 * plan.seconds;
    return result;
  }
  const [ended] = await Promise.all([warm(), sample(), ...Array.from({ length: WRITES_IN_FLIGHT / size }, loop)]);
  let medianMs = 0;
  for (let below = times[0] ?? 0; 2 * below < counts.measured; below += times[medianMs] ?? 0) medianMs++;
  return { warmUp: ended, count: counts.all, perSecond: counts.measured / plan.seconds, medianMs, peakMb: counts.peakBytes / 1e6 };
}

async function runStore(): Promise<LoadResult> {
  const writers = [client.account];
  const replica = replicate({ client, name, machine: openMachine(plan.file), writers, digests: { replicas: writers }, create: true });
  await replica.submit(nextWrite());
  const result = await load(1, () => replica.submit(nextWrite()));
  if (plan.mode === "full") return replica.stop().then(() => result);
  const alone: Record<"writes" | "barriers", number[]> = { writes: [], barriers: [] };
  for (let round = 0; round < 15; round++) {
    alone.writes.push(await msOf(() => replica.submit(nextWrite())));
    alone.barriers.push(await msOf(() => replica.barrier()));
  }
  await replica.stop();
  const replayMs = await msOf(async () => {
    const fresh = replicate({ client, name, machine: openMachine(`${plan.file}.new`), writers, deadlineMs: 300_000 });
    await fresh.barrier().finally(fresh.stop);
  });
  const framesMs = await msOf(countEntries);
  return {
    ...result,
    aloneMs: medianOf(alone.writes),
    barrierMs: medianOf(alone.barriers),
    replayPerSecond: (1_000 * result.count) / replayMs,
    framesReplayPerSecond: (1_000 * result.count) / framesMs,
  };
}

async function countEntries(): Promise<number> {
  let count = 0;
  for await (const { index } of client.namespace.follow(name, { isLive: false })) count = index + 1;
  return count;
}

/** A write counts when the follower has verified it. */
async function runFollower(): Promise<LoadResult> {
  await client.namespace.open({ name });
  const ending = new AbortController();
  const awaited = new Map<string, () => void>();
  const following = (async () => {
    for await (const { bundleHash } of client.namespace.follow(name, { signal: ending.signal })) awaited.get(bundleHash)?.();
  })();
  const result = await load(PARTS * PARTS, async () => {
    const bundles = Array.from({ length: PARTS }, () => Array.from({ length: PARTS }, () => ({ name, data: nextWrite() })));
    const last = client.namespace.bundleHash(bundles.at(-1) ?? []);
    const seen = new Promise<void>((resolve) => awaited.set(last, resolve));
    await client.send(bundles.map(client.namespace.operation), { prove: false });
    await seen;
    awaited.delete(last);
  });
  ending.abort();
  await following;
  const replayMs = await msOf(async () => assert((await countEntries()) === result.count, "the follower has every entry"));
  return { ...result, replayPerSecond: (1_000 * result.count) / replayMs };
}

function fill(): LoadResult {
  openMachine(plan.file).close();
  const db = new DatabaseSync(plan.file);
  db.exec(`PRAGMA journal_mode = OFF;
    WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i + 1 < ${KEYS})
    INSERT INTO kv SELECT printf('/%07d', i), '"' || hex(zeroblob(490)) || '"' FROM n`);
  db.close();
  return {};
}

const RUNS = { fill, follower: runFollower, empty: runStore, full: runStore };
process.stdout.write(`${JSON.stringify(await RUNS[plan.mode]())}\n`);
