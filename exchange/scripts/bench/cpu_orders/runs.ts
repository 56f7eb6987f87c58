/** The runs at the best rate and at light load. Processor times are the mean over the validators. */

import { THREAD_NAMES } from "../../../../node/threads/count.ts";
import { medianOf } from "../../../../scripts/bench/harness.ts";
import { readThreadTimes } from "../../../../scripts/bench/thread_times.ts";
import type { Cluster, ClusterPlan, Validator } from "./cluster.ts";
import { accountOf, LOADS, VALIDATORS } from "./loads.ts";
import { machineMs, PROBE } from "./probe.ts";
import { startTraders } from "./traders.ts";

export interface RunPlan extends ClusterPlan {
  /** Of the warm-up, and again of the measured window. */
  readonly orders: number;
  /** Of each phase at light load. */
  readonly seconds: number;
  /** The beginning of the paths of validator 0's profiles. */
  readonly profile: string | undefined;
}

export interface RunResult {
  /** By their names for people. The first is the one that the run is for. */
  readonly figures: Readonly<Record<string, number>>;
  readonly remark?: string;
  /** Why the figures do not count. */
  readonly failure?: string | undefined;
}

const OWN_THREADS: readonly string[] = ["main", ...THREAD_NAMES];
const LAG_HEIGHTS_MAX = 8;
const FAILED_SHARE_MAX = 0.1;
const HEALTH_MS = 1_000;
const LONE_REST_MS = 150;

export async function runAtBestRate(cluster: Cluster, plan: RunPlan): Promise<RunResult> {
  const { links, window } = LOADS[plan.chain.load];
  // Some links get ahead of others.
  const traders = await startTraders(cluster, plan.chain, 3 * plan.orders + 4 * links * window.server);
  const { tally } = traders;
  const sample = () => ({ ...tally, count: tally.latenciesMs.length, atMs: machineMs(), us: threadTimes(cluster) });
  traders.setWindow(window[plan.shape]);
  await traders.execute(plan.orders);
  cluster.validators[0].control({ profile: plan.profile });
  const healths: Health[] = [];
  const timer = setInterval(() => void healthOf(cluster.validators[0]).then((health) => healths.push(health), cluster.fail), HEALTH_MS);
  const from = sample();
  await traders.execute(plan.orders).finally(() => clearInterval(timer));
  const to = sample();
  const last = await Promise.all(cluster.validators.map(healthOf));
  traders.setWindow(0);
  await endProfile(cluster, plan);
  const count = to.count - from.count;
  const us = costsBetween({ from: from.us, to: to.us, divisor: count });
  const notes = cluster.validators.flatMap((each) => each.notes()).filter(({ atMs }) => atMs > from.atMs && atMs <= to.atMs);
  const checked = sumOf(notes.map((note) => (note.type === "checked" ? note.count : 0)));
  const failedShare = (to.failed - from.failed) / count;
  const figures = {
    "busiest thread but verifiers, µs": Math.max(...OWN_THREADS.map((name) => us.get(name) ?? 0)),
    "all threads, µs": sumOf(us.values()),
    ...Object.fromEntries([...us].map(([name, value]) => [`${name}, µs`, value])),
    "orders a second": (1_000 * count) / (to.atMs - from.atMs),
    "orders a block": count / (to.height - from.height),
    "memory, MB": sumOf(last.map(({ memoryBytes }) => memoryBytes)) / VALIDATORS / 1e6,
    "signatures outside verifiers, %": (100 * checked) / VALIDATORS / count,
    "greatest index lag, heights": Math.max(...[...healths, ...last].map(({ indexLag }) => indexLag)),
    "failed, %": 100 * failedShare,
    "sent again, %": (100 * (to.retried - from.retried)) / count,
  };
  const remark = `errors and refusals: ${JSON.stringify(tally.reasons)}`;
  return { figures, remark, failure: findRunFailure({ healths: last, failedShare, hasHistoryThread: us.has("history") }) };
}

/** SP20: work that is left undone makes an order look cheap. */
export function findRunFailure(end: { healths: readonly Health[]; failedShare: number; hasHistoryThread: boolean }): string | undefined {
  const heights = end.healths.map(({ executedHeight }) => executedHeight);
  if (Math.max(...heights) - Math.min(...heights) > LAG_HEIGHTS_MAX)
    return `a validator fell behind: the heights are ${heights.join(", ")}`;
  const lag = Math.max(...end.healths.map(({ indexLag }) => indexLag));
  if (end.hasHistoryThread && lag > LAG_HEIGHTS_MAX) return `an index ended ${lag} heights behind`;
  return end.failedShare > FAILED_SHARE_MAX ? `${Math.round(100 * end.failedShare)} % of the orders failed` : undefined;
}

export async function runAtLightLoad(cluster: Cluster, plan: RunPlan): Promise<RunResult> {
  const { seconds } = plan;
  const traders = await startTraders(cluster, plan.chain, 1_000 * seconds);
  const { latenciesMs } = traders.tally;

  async function medianAt(perSecond: number): Promise<number> {
    const first = latenciesMs.length;
    await traders.offer({ perSecond, seconds });
    return medianOf(latenciesMs.slice(first));
  }

  await traders.offer({ perSecond: 200, seconds: 2 * seconds });
  const medians = { "median at 200 a second, ms": await medianAt(200), "median at 20 a second, ms": await medianAt(20) };
  cluster.validators[0].control({ profile: plan.profile });
  await cluster.pause(2 * PROBE.everyMs);
  const first = latenciesMs.length;
  const from = threadTimes(cluster);
  for (const endMs = performance.now() + 1_000 * seconds; performance.now() < endMs; await cluster.pause(LONE_REST_MS))
    await traders.sendOne();
  const ms = costsBetween({ from, to: threadTimes(cluster), divisor: 1_000 * (latenciesMs.length - first) });
  await endProfile(cluster, plan);
  const figures = {
    ...medians,
    "lone order: median, ms": medianOf(latenciesMs.slice(first)),
    "lone order: all threads, ms": sumOf(ms.values()),
    ...Object.fromEntries([...ms].map(([name, value]) => [`lone order: ${name}, ms`, value])),
  };
  return { figures, failure: traders.tally.failed > 0 ? `${traders.tally.failed} orders failed` : undefined };
}

async function endProfile(cluster: Cluster, { profile }: RunPlan): Promise<void> {
  if (profile === undefined) return;
  cluster.validators[0].control({ profile: undefined });
  await cluster.pause(25 * PROBE.everyMs);
}

interface Health {
  readonly executedHeight: number;
  readonly memoryBytes: number;
  readonly indexLag: number;
}

async function healthOf(validator: Validator): Promise<Health> {
  const { executedHeight, memoryBytes } = await validator.get<Health>("/v1/status");
  const asked = ["fills", "history", "orders"].map((list) =>
    validator.get<{ toHeight: number }>(`/v1/accounts/${accountOf(0)}/${list}?count=1`),
  );
  const lists = await Promise.all(asked);
  return { executedHeight, memoryBytes, indexLag: Math.max(0, ...lists.map(({ toHeight }) => executedHeight - toHeight)) };
}

type Times = ReadonlyMap<string, number>;

/** Microseconds by the name of the thread. */
function threadTimes({ validators }: Cluster): Times {
  const times = new Map<string, number>();
  for (const { pid } of validators) {
    const threads = readThreadTimes(pid);
    if (threads === undefined) throw new Error("this system has no /proc/PID/task/*/schedstat");
    for (const { kind, name, us } of threads.values()) {
      const worker = OWN_THREADS.includes(name) ? name : /libuv/.test(name) ? "files" : "verifiers";
      const key = kind === "workers" ? worker : kind;
      times.set(key, (times.get(key) ?? 0) + us / validators.length);
    }
  }
  return times;
}

const costsBetween = ({ from, to, divisor }: { from: Times; to: Times; divisor: number }): Times =>
  new Map([...to].map(([name, us]) => [name, (us - (from.get(name) ?? 0)) / divisor]));

const sumOf = (values: Iterable<number>): number => [...values].reduce((sum, value) => sum + value, 0);
