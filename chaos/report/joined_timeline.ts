/** The timelines of several clusters as one: their lanes stand one below the other, over the same time. */

import { clustersOf } from "../scenario/clusters.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEvent } from "../trace/events.ts";
import { buildTimeline, type Timeline, type TimelineLimits } from "./timeline.ts";
import { nameOf } from "./words.ts";

export interface Lane {
  readonly name: string;
  /** 0 for a builder. */
  readonly weight: number;
  readonly roles: string;
}

/** The validators and then the builders of each cluster. */
export function lanesOf(scenario: Scenario): readonly Lane[] {
  return clustersOf(scenario).flatMap((each, cluster) =>
    [...each.weights, ...(each.builders ?? []).map(() => 0)].map((weight, node) => ({
      name: scenario.clusters === undefined ? nameOf(node) : `C${cluster} ${nameOf(node)}`,
      weight,
      roles: rolesOf(each, node),
    })),
  );
}

function rolesOf({ byzantine, weights, builders = [] }: Scenario, validator: number): string {
  const builder = builders[validator - weights.length];
  if (builder !== undefined) return `builder, ${builder.strategy}`;
  return [...new Set(byzantine.filter((role) => role.validator === validator).map(({ strategy }) => strategy))].join(", ");
}

/** `facts`: by cluster. RP3: the clusters share the limits. */
export function buildJoinedTimeline(
  scenario: Scenario,
  events: readonly Iterable<TraceEvent>[],
  { violationUs, limits: whole }: { readonly violationUs: number | undefined; readonly limits: TimelineLimits },
): Timeline {
  const clusters = clustersOf(scenario);
  const limits = { ...whole };
  for (const key of Object.keys(limits) as (keyof TimelineLimits)[]) limits[key] = Math.ceil(limits[key] / clusters.length);
  const timelines = clusters.map((each, cluster) => buildTimeline(each, events[cluster] ?? [], { violationUs, limits }));
  return timelines.map((each, cluster) => (clusters.length === 1 ? each : labelled(each, `Cluster ${cluster}: `))).reduce(append);
}

const labelled = (timeline: Timeline, prefix: string): Timeline => ({
  ...timeline,
  faults: timeline.faults.map((band) => ({ ...band, text: prefix + band.text })),
  entries: timeline.entries.map((entry) => ({ ...entry, text: prefix + entry.text })),
  samplingNotes: timeline.samplingNotes.map((note) => prefix + note),
});

/** The phases are those of the upper timeline. */
function append(upper: Timeline, lower: Timeline): Timeline {
  const shift = upper.segments.length;
  const byTime = (left: { readonly atUs: number }, right: { readonly atUs: number }): number => left.atUs - right.atUs;
  const arrows = lower.arrows.map((arrow) => ({ ...arrow, from: arrow.from + shift, to: arrow.to + shift }));
  const entries = lower.entries.map((entry) => (entry.validator === undefined ? entry : { ...entry, validator: entry.validator + shift }));
  return {
    endUs: Math.max(upper.endUs, lower.endUs),
    facts: upper.facts + lower.facts,
    segments: [...upper.segments, ...lower.segments.map((lane) => lane.map((segment) => ({ ...segment, leader: segment.leader + shift })))],
    downTimes: [...upper.downTimes, ...lower.downTimes],
    totals: [...upper.totals, ...lower.totals],
    phases: upper.phases,
    faults: [...upper.faults, ...lower.faults.map((band) => ({ ...band, validators: band.validators.map((lane) => lane + shift) }))],
    arrows: [...upper.arrows, ...arrows].sort(byTime),
    entries: [...upper.entries, ...entries].sort(byTime),
    samplingNotes: [...upper.samplingNotes, ...lower.samplingNotes],
  };
}
