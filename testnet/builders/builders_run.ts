/** The builders' part of a run: starts them, sends them bundles, counts their bids, and kills them half-way if asked. It loads
 *  `builders.ts` only if the run has builders. */

import type { Output } from "../../command/output.ts";
import type { Monitor } from "../monitor/monitor.ts";
import type { RpcClient } from "../monitor/rpc_client.ts";
import type { NetworkFiles } from "../network/network_files.ts";
import { accountRangesOf } from "../network/parameters.ts";
import type { TestnetOptions } from "../options/options.ts";
import type { Cluster } from "../processes/cluster.ts";
import type { BuildersResult } from "../run/summary.ts";
import type { BundleWorkload } from "./builders.ts";
import type { BuiltCounts } from "./built_counter.ts";

/** Each half of a `--kill-builders` run needs this many blocks, and may take a bounded time longer to get them. */
const HALF_BLOCKS_MIN = 10;
const PROLONGED_MS_MAX = 20_000;
const LOOK_MS = 100;

export interface BuildersContext {
  readonly options: TestnetOptions;
  readonly output: Output;
  readonly nowMs: () => number;
  readonly pause: (ms: number) => Promise<void>;
  readonly client: RpcClient;
  readonly cluster: Cluster;
  readonly monitor: Monitor;
}

export interface BuildersRun extends Omit<BuildersResult, "bundles"> {
  readonly traffic: BundleWorkload;
  /** BF5: prints how the builders' files have failed. */
  sayFailures(): void;
}

/** Starts and registers the builders, then gives them private bundles beside the public load. */
export async function beginBuilders(context: BuildersContext, files: NetworkFiles): Promise<BuildersRun> {
  const { options, output, monitor } = context;
  const { createBundleWorkload, startBuilders } = await import("./builders.ts");
  const shared = { ...context, files, finalHeight: () => monitor.agreement.height };
  output.say("starting and registering the builders");
  const { builders, registrations } = await startBuilders(shared);
  for (const { builder, rpc } of builders) output.say(`  builder ${builder}: ${rpc}/v1/builder`);
  const { from, count } = accountRangesOf(options, files.accounts.length).bundles;
  const accounts = files.accounts.slice(from, from + count);
  const traffic = createBundleWorkload(shared, { perSecond: options.bundles, accounts });
  traffic.start();
  const { sayBuilderFailures } = await import("./builder_failures.ts");
  return { traffic, sayFailures: () => sayBuilderFailures(files, output.say), bids: 0, registrations, killedAt: undefined };
}

/** Adds the builders' bid count to the run. If no builder is up, the run is returned unchanged. */
export async function withBids(context: Pick<BuildersContext, "cluster" | "client">, run: BuildersRun): Promise<BuildersRun> {
  if (context.cluster.builders().length === 0) return run;
  const { countBids } = await import("./builders.ts");
  return { ...run, bids: await countBids(context) };
}

/** Runs half of the time with builders and half without. Under load, a half with too few blocks is extended. */
export async function killBuildersHalfway(
  context: BuildersContext,
  run: BuildersRun,
  { durationMs, onKilled }: { readonly durationMs: number; readonly onKilled: (run: BuildersRun, count: number) => void },
): Promise<void> {
  const { options, cluster, monitor, output, pause } = context;
  await pause(durationMs / 2);
  const hasBuilt = (counts: BuiltCounts): boolean =>
    builtBy(counts) >= HALF_BLOCKS_MIN && (options.bundles === 0 || counts.bundleTransactions > 0);
  if (!options.noBids) await prolong(context, hasBuilt);
  const counted = await withBids(context, run);
  const count = cluster.builders().length;
  await cluster.killBuilders();
  await monitor.takeBlocks();
  const { height, lostViews, bySelf } = monitor.built;
  const built = builtBy(monitor.built);
  onKilled({ ...counted, killedAt: { height, lostViews, built, blocks: built + bySelf } }, count);
  output.say(`killed all builders at height ${height}`);
  output.event({ type: "buildersKilled", height });
  await pause(durationMs / 2);
  await prolong(context, (counts) => counts.height >= height + HALF_BLOCKS_MIN);
}

async function prolong({ options, monitor, nowMs, pause }: BuildersContext, isEnough: (counts: BuiltCounts) => boolean): Promise<void> {
  const untilMs = nowMs() + PROLONGED_MS_MAX;
  while (options.load > 0 && !isEnough(monitor.built) && nowMs() < untilMs) {
    await pause(LOOK_MS);
    await monitor.takeBlocks();
  }
}

const builtBy = ({ byBuilder }: BuiltCounts): number => [...byBuilder.values()].reduce((total, count) => total + count, 0);
