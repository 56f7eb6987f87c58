/** Benchmarks of processor time by thread, for a transaction and for a view, under the closed loop (SP16). SP17 The warm-up is left out,
 *  transactions are signed before the clock runs, and the window begins and ends when a block becomes final. */

import { randomBytes } from "node:crypto";
import process from "node:process";
import { setImmediate } from "node:timers/promises";
import { chainIdOf } from "../../crypto/hashes.ts";
import { createSealedSource, loadGeneratorSealer } from "../../testnet/load/sealed_source.ts";
import { createPayloadSource, createTransferSource, type TransactionSource } from "../../testnet/load/transactions.ts";
import { createRpcClient } from "../../testnet/monitor/rpc_client.ts";
import { type BlockSummary, fetchBlocks } from "../../testnet/monitor/rpc_shapes.ts";
import type { WarmUp } from "../../testnet/monitor/warm_up.ts";
import type { SignaturesChoice } from "../../testnet/options/signatures_option.ts";
import { assert } from "../../types/assert.ts";
import { Height } from "../../types/ids.ts";
import { SEALED_EXPIRY_HEIGHTS_MAX } from "../../types/limits.ts";
import { type ClosedLoop, type FinalBlock, startClosedLoop } from "./closed_loop.ts";
import { type MeasuredCluster, type MeasuredClusterPlan, withMeasuredCluster } from "./measured_cluster.ts";
import { createPackedLoad, type PackedLoad } from "./packed_load.ts";
import { type MeasuredWindow, processorFiguresOf } from "./processor_figures.ts";
import type { Figure } from "./report.ts";
import { readThreadTimes, type ThreadUsage, usageBetween } from "./thread_times.ts";
import { rateOf, readViews, type WarmUpPlan, warmUpBy } from "./warm_ups.ts";

export interface ProcessorPlan extends SignaturesChoice {
  readonly name: string;
  readonly about: string;
  readonly kind: "payloads" | "transfers" | "sealed";
  /** Payloads go through `createRawLog`, and each counts as a transaction. */
  readonly isPacked?: boolean;
  readonly operations: number;
  /** Open requests in the whole cluster, rounded up to the same number for each validator. */
  readonly requests: number;
  /** A request has as many transactions as fit, and at least one. */
  readonly requestBytes: number;
  /** Requests a second; without it, as many as become final. */
  readonly rate?: number;
}

export interface ProcessorRun extends Pick<MeasuredClusterPlan, "validators" | "down" | "finality" | "receipts" | "hasSigners"> {
  /** A fixed time instead of the rule is for a comparison with a commit that runs this function itself. */
  readonly warmUpMs?: number;
  readonly warmUps?: WarmUpPlan;
  readonly measuredMs: number;
}

const KIB = 1_024;
const PAYLOAD_BYTES = 512;
const TRANSFERS = { kind: "transfers", operations: 1, requests: 32, requestBytes: 32 * KIB } as const;

export const VIEWS_PLAN: ProcessorPlan = {
  name: "cpu-views",
  about: "20 transfers per second",
  ...TRANSFERS,
  requests: 16,
  requestBytes: 1,
  rate: 20,
};

export const PAYLOADS_PLAN: ProcessorPlan = {
  name: "cpu-payloads",
  about: "payloads of 512 bytes",
  kind: "payloads",
  operations: 1,
  requests: 64,
  requestBytes: 124 * KIB,
};

export const PACKS_PLAN: ProcessorPlan = {
  ...PAYLOADS_PLAN,
  name: "cpu-packs",
  about: "payloads of 512 bytes, packed and proven by append()",
  isPacked: true,
  requests: 128,
  // As many payloads as fill one pack.
  requestBytes: 253 * PAYLOAD_BYTES,
};

export const PROCESSOR_PLANS: readonly ProcessorPlan[] = [
  PAYLOADS_PLAN,
  PACKS_PLAN,
  { name: "cpu-transfers", about: "signed transfers", ...TRANSFERS },
  { name: "cpu-shared", about: "signed transfers with shared signature checks", ...TRANSFERS, signatures: "shared" },
  { name: "cpu-operations", about: "transactions of 64 transfers", ...TRANSFERS, operations: 64, requestBytes: 124 * KIB },
  { name: "cpu-sealed", about: "sealed transfers", kind: "sealed", operations: 1, requests: 24, requestBytes: 12 * KIB },
  VIEWS_PLAN,
];

/** The loop runs this long before the window begins. */
const LEAD_IN_MS = 2_000;
/** Keeps each sender far within its nonce window. */
const SENDERS = 512;
/** A warm cluster is faster than during its warm-up, so this many times as much is signed ahead. */
const AHEAD_FACTOR = 2;
/** What is signed ahead has to fit into memory, and sealed transactions expire. */
const AHEAD_BYTES_MAX = 512 * KIB * KIB;
const AHEAD_MS_MAX = 40_000;
const BLOCKS_DEADLINE_MS = 10_000;

export function measureProcessorTime(plan: ProcessorPlan, run: ProcessorRun): Promise<Figure[]> {
  const application = plan.kind === "payloads" ? "null" : "ledger";
  const { signatures } = plan;
  const { validators, down, finality, receipts, hasSigners } = run;
  const chain = { validators, down, finality, receipts, hasSigners, application, signatures, accounts: SENDERS } as const;
  return withMeasuredCluster(chain, async (cluster) => {
    const load = await createProcessorLoad(plan, cluster);
    await (run.warmUps === undefined ? load.runFor(run.warmUpMs ?? 0) : load.warmUp(run.warmUps));
    return processorFiguresOf(await load.measure(run.measuredMs));
  });
}

/** The closed loop of a plan. It runs only during a call, so the cluster is idle between two. */
export async function createProcessorLoad(plan: ProcessorPlan, cluster: MeasuredCluster) {
  const { validators, signal } = cluster;
  const lanes = validators.length;
  let latest: ClosedLoop | undefined;
  let heightBefore = 0;
  let batchesPerMs = 0;
  const finalHeight = (): number => Math.max(heightBefore, latest?.height ?? 0);
  const stock = createStock(await sourceOf(plan, cluster, finalHeight), { lanes, requestBytes: plan.requestBytes });
  const batch = { payloadBytes: PAYLOAD_BYTES, count: plan.requestBytes / PAYLOAD_BYTES };
  const packed = plan.isPacked === true ? createPackedLoad(cluster, batch) : undefined;
  const clients = Math.ceil(plan.requests / lanes);
  const intervalMs = plan.rate === undefined ? 0 : (1_000 * clients * lanes) / plan.rate;
  const isSigned = plan.kind !== "payloads";
  const isPaced = plan.rate !== undefined;

  function start(): ClosedLoop {
    heightBefore = finalHeight();
    latest = startClosedLoop({ targets: validators, clients, intervalMs, batch: stock.take, send: packed?.send, signal });
    return latest;
  }

  async function runWhile<Result>(wait: (loop: ClosedLoop) => Promise<Result>): Promise<Result> {
    const startMs = performance.now();
    const loop = start();
    const result = await wait(loop);
    await loop.stop();
    batchesPerMs = loop.latenciesMs.length / (performance.now() - startMs);
    return result;
  }

  const viewsOf = ({ pause }: ClosedLoop) => ({ pause, read: () => readViews(validators.map(({ rpc }) => rpc)) });
  return {
    runFor: (ms: number): Promise<void> => runWhile((loop) => loop.pause(ms)),
    warmUp: (warmUps: WarmUpPlan): Promise<WarmUp> => runWhile((loop) => warmUpBy(warmUps, isPaced ? viewsOf(loop) : rateOf(loop))),
    async measure(ms: number): Promise<MeasuredWindow> {
      if (isSigned) await stock.fill(AHEAD_FACTOR * batchesPerMs * Math.min(LEAD_IN_MS + ms, AHEAD_MS_MAX), signal);
      const loop = start();
      await loop.pause(LEAD_IN_MS);
      return { ...(await measureWindow(cluster, { loop, signed: () => (isSigned ? stock.madeOnDemand : 0), ms, packed })), isPaced };
    },
  };
}

/** Batches by lane, made ahead or else on demand. Each lane's batches leave in the order of their nonces. */
export function createStock(source: TransactionSource, { lanes, requestBytes }: { readonly lanes: number; readonly requestBytes: number }) {
  const count = Math.max(1, Math.floor(requestBytes / source.transactionBytes));
  const ready = Array.from({ length: lanes }, (): Uint8Array[] => []);
  const stock = {
    madeOnDemand: 0,
    take(lane: number, spare: Uint8Array | undefined): Uint8Array {
      const bytes = ready[lane]?.shift();
      if (bytes !== undefined) return bytes;
      stock.madeOnDemand++;
      return source.batch(lane, count, spare);
    },
    async fill(wanted: number, signal: AbortSignal): Promise<void> {
      const batches = Math.min(wanted, AHEAD_BYTES_MAX / (count * source.transactionBytes));
      for (let made = 0; made < batches; made++) {
        ready[made % lanes]?.push(source.batch(made % lanes, count));
        await setImmediate();
        signal.throwIfAborted();
      }
    },
  };
  return stock;
}

async function sourceOf(plan: ProcessorPlan, cluster: MeasuredCluster, finalHeight: () => number): Promise<TransactionSource> {
  if (plan.kind === "payloads") return createPayloadSource({ runSeed: new Uint8Array(randomBytes(16)), payloadBytes: PAYLOAD_BYTES });
  const { genesis, accounts } = cluster.files;
  const shared = { chainId: chainIdOf(genesis), lanes: cluster.validators.length, operationsPerTransaction: plan.operations };
  if (plan.kind === "transfers") return createTransferSource({ ...shared, accounts });
  assert(cluster.sealingKey !== undefined, "a ledger chain has a sealing key");
  return createSealedSource({
    ...shared,
    parameters: genesis.parameters,
    key: cluster.sealingKey,
    suite: await loadGeneratorSealer(),
    senders: accounts,
    aheadMax: 0,
    // The margin is for a validator that is some blocks behind.
    expiryHeight: () => Height.of(finalHeight() + SEALED_EXPIRY_HEIGHTS_MAX - 64),
    nowMs: () => performance.now(),
  });
}

async function measureWindow(
  { validators }: MeasuredCluster,
  {
    loop,
    signed,
    ms,
    packed,
  }: { readonly loop: ClosedLoop; readonly signed: () => number; readonly ms: number; readonly packed: PackedLoad | undefined },
): Promise<Omit<MeasuredWindow, "isPaced">> {
  const sample = async () => ({
    block: await loop.nextBlock(),
    atMs: performance.now(),
    threads: [process.pid, ...validators.map(({ pid }) => pid)].map((pid) => readThreadTimes(pid)),
    collections: validators.reduce((sum, { collections }) => sum + (collections() ?? Number.NaN), 0),
    batches: loop.latenciesMs.length,
    retried: loop.retried,
    signed: signed(),
  });
  const first = await sample();
  await loop.pause(ms);
  const last = await sample();
  await loop.stop();
  const [before, ...blocks] = await blocksBetween(first.block.height, last.block);
  const usages = last.threads.map((to, index) => {
    const from = first.threads[index];
    return from === undefined || to === undefined ? undefined : usageBetween({ from, to });
  });
  const [generator, ...ofValidators] = usages.every((usage): usage is ThreadUsage => usage !== undefined) ? usages : [];
  const collections = last.collections - first.collections;
  return {
    ms: last.atMs - first.atMs,
    transactions: blocks.reduce((sum, block) => sum + (packed?.countAt(block.height) ?? block.transactionCount + block.sealedCount), 0),
    views: (blocks.at(-1)?.view ?? 0) - (before?.view ?? 0),
    latenciesMs: loop.latenciesMs.slice(first.batches, last.batches),
    retried: last.retried - first.retried,
    signedLate: last.signed - first.signed,
    collections: Number.isNaN(collections) ? undefined : collections,
    validatorCount: validators.length,
    threads: generator === undefined ? undefined : { generator, validators: ofValidators },
  };
}

/** Both ends are included. */
async function blocksBetween(from: number, { height, rpc }: FinalBlock): Promise<readonly BlockSummary[]> {
  const client = createRpcClient();
  const blocks: BlockSummary[] = [];
  try {
    while (from + blocks.length <= height) {
      const page = await fetchBlocks(client, rpc, from + blocks.length, BLOCKS_DEADLINE_MS);
      if (page.length === 0) throw new Error(`${rpc} does not list its final block ${from + blocks.length}`);
      blocks.push(...page);
    }
    return blocks.slice(0, height - from + 1);
  } finally {
    client.close();
  }
}
