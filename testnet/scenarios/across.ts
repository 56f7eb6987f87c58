/** TN37 A scenario with several clusters runs each as a scenario of its own. They share one clock (CF3), and a module runs the clients
 *  that see more than one of them. */

import type { Violation } from "../../chaos/checks/checker.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import type { Check } from "../../chaos/verdict/verdict.ts";
import { messageOf } from "../../command/failure.ts";
import type { Output } from "../../command/output.ts";
import type { RuntimeChoice } from "../../command/runtimes.ts";
import type { ClusterGroup } from "../clusters/group.ts";
import { isLateRead, moduleCheckOf } from "../modules/checks.ts";
import type { NetworkFiles } from "../network/network_files.ts";
import { createScenarioClock, type ScenarioClock } from "./scenario_clock.ts";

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

export interface AcrossResult {
  readonly findings: readonly AcrossFinding[];
  readonly checks: readonly Check[];
}

export interface AcrossClients {
  /** Called when the clock starts. Resolves once the faults are over and the clients have their results, or after `phases.settleMsMax`.
   *  It leaves nothing running, also if it rejects. */
  run(clock: ScenarioClock): Promise<AcrossResult>;
}

export interface Across {
  readonly clock: ScenarioClock;
  /** Starts the clients. It resolves in every cluster at once, so none ends while they still read it. Cluster 0 gets their results. */
  run(): Promise<readonly AcrossResult[]>;
}

/** Resolves when all clusters are ready. The clock starts in the next turn of the event loop. */
export async function prepareAcross(
  { group, modules }: { readonly group: ClusterGroup; readonly modules: readonly AcrossHooks[] },
  { cluster, ...context }: Omit<AcrossContext, "clusters"> & { readonly cluster: ChaosCluster; readonly healNow: AbortSignal | undefined },
): Promise<Across> {
  const clusters = await group.gather("clusters", cluster);
  const isFirst = group.index === 0;
  const prepared = await Promise.all(modules.map((module) => (isFirst ? module.prepareChaos?.({ ...context, clusters }) : undefined)));
  const [clock] = (await group.gather("clock", isFirst ? createScenarioClock(context) : undefined)) as readonly [ScenarioClock];
  return {
    clock,
    async run() {
      const own = Promise.all(prepared.flatMap((clients) => clients?.run(clock) ?? []));
      await Promise.all(await group.gather("results", own));
      return own;
    },
  };
}

/** CF19: clients that could not read a chain have shown nothing. If that chain stands still, its own checks say so. */
export function resultOfFailure(error: unknown): AcrossResult {
  const detail = messageOf(error);
  if (!isLateRead(error)) return { findings: [{ invariant: "noCrash", kind: "crash", validators: [], detail }], checks: [] };
  return { findings: [], checks: [moduleCheckOf({ name: "workload", count: 0, unit: "reports" }, { unread: detail })] };
}
