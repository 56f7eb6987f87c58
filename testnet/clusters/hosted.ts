/** Hosts all clusters of a testnet that stays up. TN34 Each has its own address and control socket; they start and end together. */

import { claimCluster } from "../control/directories.ts";
import { type HostedTestnet, type HostOptions, hostTestnet, type StartedTestnet } from "../control/hosted_testnet.ts";
import type { HostPlan } from "../control/up_options.ts";
import { createClusterGroups } from "./group.ts";
import { labelled } from "./output.ts";

export interface HostedClusters {
  readonly clusters: readonly [HostedTestnet, ...HostedTestnet[]];
  /** By cluster. Throws CommandFailure, after which the caller calls `end`. */
  start(): Promise<readonly [StartedTestnet, ...StartedTestnet[]]>;
  end(): Promise<void>;
}

/** The directory of cluster 0 must have been claimed. If this throws, nothing of the testnet is left (TN25). */
export async function hostClusters(plan: HostPlan, options: HostOptions): Promise<HostedClusters> {
  const hosted: HostedTestnet[] = [];

  /** Cluster 0 ends last, since its directory holds the name and its socket answers `down`. Traffic between clusters ends before any. */
  async function end(): Promise<void> {
    for (const { testnet } of hosted.length > 1 ? hosted : []) await testnet.stopModules();
    await Promise.all(hosted.slice(1).map((cluster) => cluster.end()));
    await hosted[0]?.end();
  }

  try {
    for (const [index, group] of createClusterGroups(plan.clusters).entries()) {
      if (index > 0) await claimCluster(plan.name, index);
      const port = plan.port === undefined || plan.port === 0 ? plan.port : plan.port + index;
      const onProgress = (text: string): void => options.onProgress(group === undefined ? text : labelled(index, text));
      hosted.push(await hostTestnet({ ...plan, port }, { ...options, onProgress, group }));
    }
  } catch (error) {
    await end();
    throw error;
  }
  return {
    clusters: hosted as [HostedTestnet],
    start: () => Promise.all(hosted.map((cluster) => cluster.start())) as Promise<[StartedTestnet]>,
    end,
  };
}
