/** What one builder costs a cluster, on one warm chain: while it builds, while it only follows the chain, and after it has gone. Following
 *  shows what its process takes of shared cores, and building against following shows what the protocol costs. Processor time says the
 *  same where cores are not shared. */

import { setTimeout } from "node:timers/promises";
import { builderRegister, builderUnbond } from "../../client/operations.ts";
import { OWN_RUNTIME } from "../../command/runtimes.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { sendAsBuilder, startBuilders } from "../../testnet/builders/builders.ts";
import { createTransferSource, type TransactionSource } from "../../testnet/load/transactions.ts";
import { createRpcClient } from "../../testnet/monitor/rpc_client.ts";
import { prepareDirectory } from "../../testnet/network/directory.ts";
import { type Cluster, createCluster } from "../../testnet/processes/cluster.ts";
import { ProcessEnded } from "../../testnet/processes/processes.ts";
import { assert } from "../../types/assert.ts";
import { type ClosedLoop, startClosedLoop } from "./closed_loop.ts";
import type { ClusterBench } from "./cluster.ts";
import { medianOf, untilInterrupted } from "./harness.ts";
import { type Figure, figure, quotient } from "./report.ts";
import { readThreadTimes } from "./thread_times.ts";
import { rateOf, type WarmUpPlan, warmUpBy } from "./warm_ups.ts";

export const ONE_BUILDER_BENCH: ClusterBench = {
  name: "one-builder",
  about: "rate, median and processor time with one builder, with one that only follows the chain, and without",
  run: (seconds, say, warmUps) => untilInterrupted((signal) => withBench(signal, (bench) => measure(bench, { seconds, say, warmUps }))),
};

const VALIDATORS = 4;
const SENDERS = 512;
const ROUNDS = 3;
/** The closed loop keeps about a thousand transfers open. */
const FULL = { clients: 8, count: 32, intervalMs: 0 };
const PACED_PER_SECOND = 50;
const PACED = { clients: 8, count: 1, intervalMs: (1_000 * 8 * VALIDATORS) / PACED_PER_SECOND };
const LEAD_IN_MS = 700;
/** Each load of each round takes this share of `--seconds`. */
const WINDOW_SHARE = 0.1;

interface Bench {
  readonly cluster: Cluster;
  readonly source: TransactionSource;
  readonly pids: Readonly<Record<"validators" | "builders", readonly number[]>>;
  readonly signal: AbortSignal;
  readonly heights: { final: number };
  setBuilding(isBuilding: boolean): Promise<void>;
}

interface Sample {
  readonly rate: number;
  readonly medianMs: number;
  /** For a transfer at the full rate: all validators together, and the builder. */
  readonly validatorsUs: number;
  readonly builderUs: number;
}

async function measure(
  bench: Bench,
  { seconds, say, warmUps }: { readonly seconds: number; readonly say: (line: string) => void; readonly warmUps: WarmUpPlan },
): Promise<Figure[]> {
  const samples = { building: [] as Sample[], following: [] as Sample[], without: [] as Sample[] };
  async function take(state: keyof typeof samples): Promise<void> {
    const windowMs = 1_000 * seconds * WINDOW_SHARE;
    const sample = { ...(await runLoad(bench, FULL, windowMs)), medianMs: (await runLoad(bench, PACED, windowMs)).medianMs };
    say(`  ${state}: ${Math.round(sample.rate)} a second, median ${Math.round(sample.medianMs)} ms`);
    samples[state].push(sample);
  }
  const warming = startLoad(bench, FULL);
  await warmUpBy(warmUps, rateOf(warming));
  await warming.stop();
  for (let round = 0; round < ROUNDS; round++) {
    if (round > 0) await bench.setBuilding(true);
    await take("building");
    await bench.setBuilding(false);
    await take("following");
  }
  await bench.cluster.killBuilders();
  for (let round = 0; round < ROUNDS; round++) await take("without");
  const of = (state: keyof typeof samples, key: keyof Sample): number => medianOf(samples[state].map((sample) => sample[key]));
  const ratio = (key: keyof Sample, state: keyof typeof samples) => quotient(of("building", key), of(state, key));
  return [
    ...(["without", "following", "building"] as const).flatMap((state) => [
      figure(`transfers, ${state}`, of(state, "rate"), "tx/s"),
      figure(`median at ${PACED_PER_SECOND}/s, ${state}`, of(state, "medianMs"), "ms"),
      figure(`validators' processor time for a transfer, ${state}`, of(state, "validatorsUs"), "µs"),
      ...(state === "without" ? [] : [figure(`builder's processor time for a transfer, ${state}`, of(state, "builderUs"), "µs")]),
    ]),
    figure("rate, building over without", ratio("rate", "without"), "×", "≥ 0.8"),
    figure("median, building over without", ratio("medianMs", "without"), "×", "≤ 1.4"),
    figure("rate, building over following", ratio("rate", "following"), "×"),
    figure("median, building over following", ratio("medianMs", "following"), "×"),
    figure("validators' processor time, building over without", ratio("validatorsUs", "without"), "×"),
  ];
}

function startLoad({ cluster, source, signal }: Bench, { count, ...pace }: typeof FULL): ClosedLoop {
  return startClosedLoop({ ...pace, targets: cluster.serving(), signal, batch: (lane, spare) => source.batch(lane, count, spare) });
}

async function runLoad(bench: Bench, load: typeof FULL, ms: number): Promise<Sample> {
  const { pids, heights } = bench;
  const loop = startLoad(bench, load);
  const read = async () => {
    await loop.nextBlock();
    return { atMs: performance.now(), batches: loop.latenciesMs.length, validators: usOf(pids.validators), builder: usOf(pids.builders) };
  };
  await loop.pause(LEAD_IN_MS);
  const first = await read();
  await loop.pause(ms);
  const last = await read();
  await loop.stop();
  heights.final = loop.height;
  const transfers = load.count * (last.batches - first.batches);
  return {
    rate: (1_000 * transfers) / (last.atMs - first.atMs),
    medianMs: medianOf(loop.latenciesMs.slice(first.batches, last.batches)),
    validatorsUs: (last.validators - first.validators) / transfers,
    builderUs: (last.builder - first.builder) / transfers,
  };
}

/** NaN on a system that does not show these times. */
function usOf(pids: readonly number[]): number {
  return pids.flatMap((pid) => [...(readThreadTimes(pid)?.values() ?? [{ us: Number.NaN }])]).reduce((sum, { us }) => sum + us, 0);
}

async function withBench<Result>(interrupted: AbortSignal, work: (bench: Bench) => Promise<Result>): Promise<Result> {
  const crashed = new AbortController();
  const signal = AbortSignal.any([interrupted, crashed.signal]);
  const directory = prepareDirectory(undefined);
  const pids = { validators: [] as number[], builders: [] as number[] };
  const client = createRpcClient();
  const cluster = createCluster({
    directory,
    validators: VALIDATORS,
    builders: 1,
    takesBids: true,
    runtime: OWN_RUNTIME,
    application: "ledger",
    accounts: SENDERS,
    onReady: (name, _, pid) => void (pid !== undefined && pids["validator" in name ? "validators" : "builders"].push(pid)),
    onCrash: (exit) => crashed.abort(new ProcessEnded(exit)),
  });
  try {
    const files = await cluster.start();
    const [builder] = files.builders;
    assert(builder !== undefined, "the cluster has a builder");
    const heights = { final: 0 };
    const pause = (ms: number): Promise<void> => setTimeout(ms, undefined, { signal });
    const context = { files, cluster, client, finalHeight: () => heights.final, nowMs: () => performance.now(), pause };
    await startBuilders(context);
    let nonce = builder.firstNonce;
    const setBuilding = (isBuilding: boolean): Promise<void> => {
      const operation = isBuilding ? builderRegister({ feeRecipient: builder.account, bond: 1n }) : builderUnbond();
      return sendAsBuilder(context, { builder, nonce: ++nonce, operation });
    };
    const { genesis, accounts } = files;
    const source = createTransferSource({ chainId: chainIdOf(genesis), lanes: VALIDATORS, operationsPerTransaction: 1, accounts });
    return await work({ cluster, source, pids, signal, heights, setBuilding });
  } finally {
    client.close();
    await cluster.stop();
    directory.remove();
  }
}
