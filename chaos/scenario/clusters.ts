/** SC9 Several clusters in one scenario. The top level describes cluster 0 and `clusters` the others. A driver runs each as a scenario of
 *  its own, and only the bridge's clients see more than one. */

import { defaultPhases } from "./defaults.ts";
import type { ClusterPlan, Scenario } from "./manifest.ts";
import type { Mistake } from "./mistake.ts";

export const CLUSTERS_MAX = 4;

/** An odd constant, so that a sweep over consecutive seeds does not give cluster 1 the seed that cluster 0 has in the next run. */
const SEED_STEP = 0x9e3779b1;

/** Each cluster as a scenario without `clusters`, from cluster 0 on. They share the phases and the `bridge`, and each has its own seed. */
export function clustersOf({ clusters = [], ...first }: Scenario): readonly Scenario[] {
  const { version, name, seed, phases, ties, bridge } = first;
  const others = clusters.map((plan, at): Scenario => {
    const cluster = at + 1;
    const viewsMax = Math.max(phases.viewsMax, defaultPhases(plan.weights.length).viewsMax);
    const own = { cluster, seed: (seed + cluster * SEED_STEP) % 2 ** 32, phases: { ...phases, viewsMax } };
    return { ...plan, ...own, version, name, ties, ...(bridge && { bridge }) };
  });
  return [first, ...others];
}

/** The scenario with each cluster's own fields changed. */
export function mapClusters(scenario: Scenario, change: (plan: ClusterPlan, cluster: number) => ClusterPlan): Scenario {
  const { version, name, seed, phases, ties, clusters, bridge, ...first } = scenario;
  const others = clusters && { clusters: clusters.map((plan, at) => change(plan, at + 1)) };
  return { version, name, seed, ...change(first, 0), phases, ties, ...others, ...(bridge && { bridge }) };
}

/** The mistakes that involve more than one cluster. */
export function clusterMistakes(scenario: Scenario): readonly Mistake[] {
  const { clusters, bridge, phases } = scenario;
  const all = clustersOf(scenario);
  const mistakes: Mistake[] = [];
  const pathIn = (cluster: number, key: string): string => (cluster === 0 ? key : `clusters[${cluster - 1}].${key}`);
  for (const [cluster, { expect }] of all.entries()) {
    if (clusters === undefined || expect !== "break") continue;
    mistakes.push({ path: pathIn(cluster, "expect"), message: "break goes without clusters; bridge.forkAt lets a cluster fork" });
  }
  if (bridge === undefined) return mistakes;
  if (clusters === undefined) return [{ path: "bridge", message: 'connects clusters 0 and 1: needs a second one in "clusters"' }];
  for (const [cluster, { modules, markets }] of all.slice(0, 2).entries()) {
    const choices = [...(modules?.genesis ?? []), ...(modules?.upgrades.flatMap((step) => step.modules) ?? [])];
    const needed = cluster === 1 && bridge.mix.pledge > 0 ? ["venue", "bridges", "oracles", "margin", "lending"] : ["venue", "bridges"];
    if (markets === undefined) mistakes.push({ path: pathIn(cluster, "markets"), message: "the bridge needs them: give { perSecond: 0 }" });
    for (const name of needed.filter((each) => !choices.some((choice) => choice.name === each)))
      mistakes.push({ path: pathIn(cluster, "modules"), message: `the bridge needs the module ${name}, in genesis or in an upgrade` });
  }
  if (bridge.perSecond > 0 && Object.values(bridge.mix).every((share) => share === 0))
    mistakes.push({ path: "bridge.mix", message: "must give at least one kind a share above 0, or set perSecond to 0" });
  if (!bridge.relayers.some(({ strategy }) => strategy === "honest"))
    mistakes.push({ path: "bridge.relayers", message: "must have an honest one, or no packet gets its result" });
  const times = [
    ["bridge.forkAt", bridge.forkAtMs] as const,
    ...bridge.relayers.map(({ down }, at) => [`bridge.relayers[${at}].down.at`, down?.atMs] as const),
  ];
  for (const [path] of times.filter(([, atMs]) => atMs !== undefined && atMs >= phases.faultsMs))
    mistakes.push({ path, message: `must lie within the fault phase: below ${phases.faultsMs}` });
  return mistakes;
}
