/** A measured run with several clusters: an ordinary run for each, which end together. TN33 Its summary is that of cluster 0, with the
 *  verdict of all and each cluster's own summary under `clusters`. */

import { describeVerdict } from "../../chaos/verdict/describe.ts";
import { mergeChecks, verdictOf } from "../../chaos/verdict/verdict.ts";
import { EXIT_CODES } from "../../command/failure.ts";
import type { Output } from "../../command/output.ts";
import type { RunContext } from "../run/parts.ts";
import { headlineOf, type Summary } from "../run/summary.ts";
import { type Run, startRun } from "../run.ts";
import { clusterFolderOf, prepareClustersDirectory } from "./directory.ts";
import { createClusterGroups } from "./group.ts";
import { labelled, splitOutput } from "./output.ts";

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
    const headline = headlineOf(summary);
    output.say([headline === "OK" ? `OK: ${summaries.length} clusters` : headline, ...describeVerdict(summary.verdict)].join("\n"));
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

/** The gravest first. Any other exit code comes after these. */
const GRAVITY: readonly number[] = [EXIT_CODES.safety, EXIT_CODES.crash, EXIT_CODES.liveness, EXIT_CODES.environment, EXIT_CODES.usage];

export function combinedSummaryOf(clusters: readonly Summary[]): Summary & { readonly clusters: readonly Summary[] } {
  const first = clusters[0] as Summary;
  const [gravest] = GRAVITY.flatMap((code) => clusters.filter((each) => each.exitCode === code));
  const { ok, exitCode, failure } = gravest ?? clusters.find((each) => !each.ok) ?? first;
  const verdict = verdictOf({
    checks: mergeChecks(
      clusters.flatMap((each, cluster) =>
        each.verdict.checks.map((check) => (check.outcome === "held" ? check : { ...check, detail: labelled(cluster, check.detail) })),
      ),
    ),
    faults: clusters.flatMap((each, cluster) =>
      each.verdict.faults.map((effects) => ({ ...effects, fault: labelled(cluster, effects.fault) })),
    ),
  });
  const roots = clusters.map((each) => each.stateRootsEqual);
  const stateRootsEqual = !roots.includes(false) && (roots.includes(null) ? null : true);
  const conflicts = clusters.reduce((sum, each) => sum + each.conflicts, 0);
  return { ...first, ok, exitCode, verdict, failure, stateRootsEqual, conflicts, clusters };
}
