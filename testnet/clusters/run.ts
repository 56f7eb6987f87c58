/** A measured run with several clusters: an ordinary run for each, which end together. TN33 Its summary is that of cluster 0, with the
 *  verdict of all and each cluster's own summary under `clusters`. */

import { EXIT_CODES } from "../../node/command/failure.ts";
import type { Output } from "../../node/command/output.ts";
import { type Run, type RunContext, startRun } from "../run.ts";
import type { Summary } from "../summary.ts";
import { clusterFolderOf, prepareClustersDirectory } from "./directory.ts";
import { createClusterGroups } from "./group.ts";
import { splitOutput } from "./output.ts";

/** Throws CommandFailure if the directory cannot be used. */
export function startClustersRun(context: RunContext): Run {
  const { options, output } = context;
  const directory = prepareClustersDirectory(options.dataDirectory);
  const groups = createClusterGroups(options.clusters);
  const summaries: Summary[] = [];
  const runs = splitOutput(output, groups.length).map((own, cluster) => {
    const event: Output["event"] = (reported) => {
      if (reported.type === "summary") summaries[cluster] = reported as unknown as Summary;
      else own.event(reported);
    };
    const dataDirectory = clusterFolderOf(directory.path, cluster);
    return startRun({ ...context, options: { ...options, dataDirectory }, output: { ...own, event }, group: groups[cluster] });
  });

  async function finish(): Promise<number> {
    await Promise.all(runs.map(({ finished }) => finished));
    directory.remove();
    const summary = combinedSummaryOf(summaries);
    output.say(summary.ok ? `OK: ${summaries.length} clusters` : `FAILED (exit code ${summary.exitCode}): ${summary.failure?.message}`);
    output.event({ ...summary });
    return summary.exitCode;
  }

  return {
    finished: finish(),
    abandon() {
      for (const run of runs) run.abandon();
      directory.remove();
    },
  };
}

/** A disagreement outweighs any other failure. */
export function combinedSummaryOf(clusters: readonly Summary[]): Summary & { readonly clusters: readonly Summary[] } {
  const first = clusters[0] as Summary;
  const { ok, exitCode, failure } =
    clusters.find((each) => each.exitCode === EXIT_CODES.safety) ?? clusters.find((each) => !each.ok) ?? first;
  const stateRootsEqual = clusters.every((each) => each.stateRootsEqual);
  const conflicts = clusters.reduce((sum, each) => sum + each.conflicts, 0);
  return { ...first, ok, exitCode, failure, stateRootsEqual, conflicts, clusters };
}
