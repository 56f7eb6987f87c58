/** TN37 A scenario with several clusters runs each as a scenario of its own. Their clocks start together, and a module runs the clients
 *  that see more than one of them. */

import type { Output } from "../../node/command/output.ts";
import type { RuntimeChoice } from "../../node/command/runtimes.ts";
import type { Violation } from "../../simulator/checks/checker.ts";
import type { Scenario } from "../../simulator/scenario/manifest.ts";
import type { ClusterGroup } from "../clusters/group.ts";
import type { NetworkFiles } from "../network_files.ts";

export type AcrossFinding = Pick<Violation, "invariant" | "kind" | "validators" | "detail">;

export interface AcrossHooks {
  /** TN37: prepares the clients of a chaos scenario that span its clusters. Undefined if the scenario has none. */
  prepareChaos?(context: AcrossContext): Promise<AcrossClients | undefined>;
}

export interface ChaosCluster {
  /** As `clustersOf` gives it. */
  readonly scenario: Scenario;
  readonly testnet: { readonly files: NetworkFiles; readonly serving: readonly { readonly validator: number; readonly rpc: string }[] };
}

export interface AcrossContext {
  readonly clusters: readonly ChaosCluster[];
  readonly runtime: RuntimeChoice;
  readonly output: Output;
  /** Aborted when the run ends, with or without a verdict. */
  readonly signal: AbortSignal;
}

export interface AcrossClients {
  /** Called when the clock starts. Resolves with the violations once the faults are over and the clients have their results, or after
   *  `phases.settleMsMax`. It leaves nothing running, also if it rejects. */
  run(): Promise<readonly AcrossFinding[]>;
}

/** Resolves when all clusters are ready, with a function that starts the clients. Every cluster gets the same promise from it, so none
 *  ends while they still read it. Cluster 0 reports their violations. */
export async function prepareAcross(
  { group, modules }: { readonly group: ClusterGroup; readonly modules: readonly AcrossHooks[] },
  { cluster, ...context }: Omit<AcrossContext, "clusters"> & { readonly cluster: ChaosCluster },
): Promise<() => Promise<readonly AcrossFinding[]>> {
  const clusters = await group.gather("clusters", cluster);
  const isFirst = group.index === 0;
  const prepared = await Promise.all(modules.map((module) => (isFirst ? module.prepareChaos?.({ ...context, clusters }) : undefined)));
  await group.gather("prepared", undefined);
  return async () => {
    const own = Promise.all(prepared.map((clients) => clients?.run() ?? []));
    const [findings = []] = await Promise.all(await group.gather("findings", own));
    return isFirst ? findings.flat() : [];
  };
}
