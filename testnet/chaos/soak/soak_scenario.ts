/** Builds a soak run as one scenario, which repeats the faults of the given scenarios in order or draws faults from a seed. Like any
 *  scenario it runs on both drivers and can be repeated. */

import { scenario } from "../../../simulator/scenario/build.ts";
import type { Fault, Scenario } from "../../../simulator/scenario/manifest.ts";
import { createStream } from "../../../simulator/trace/streams.ts";
import { type Episode, sampleEpisode } from "./episodes.ts";

export interface SoakOptions {
  readonly lastsMs: number;
  readonly seed: number;
  /** The cluster size for a run with drawn faults. */
  readonly validators: number;
  /** All must be for the same cluster. With none, faults are drawn. */
  readonly scenarios: readonly Scenario[];
}

/** The pause before the first fault and between two scenarios. */
const QUIET_MS = 5_000;
const SETTLE_MS_MAX = 60_000;

export function soakScenario({ lastsMs, seed, validators, scenarios }: SoakOptions): Scenario {
  const [first] = scenarios;
  const plain = scenario("soak", {
    validators,
    seed,
    protocol: { deltaMsMin: 100, deltaMsMax: 2_000 },
    workload: { perSecond: 20, mix: { transfer: 1 } },
  }).build();
  const stream = createStream(seed, "soak");
  const cycle = scenarios.map(episodeOf);
  const faults: Fault[] = [];
  let atMs = QUIET_MS;
  for (let nth = 0; atMs < lastsMs; nth++) {
    const episode = cycle[nth % Math.max(1, cycle.length)] ?? sampleEpisode(stream, validators);
    // The last episode must end within the run.
    if (atMs + episode.lastsMs > lastsMs) break;
    faults.push(...episode.faults.map((fault) => shifted(fault, atMs)));
    atMs += episode.lastsMs;
  }
  // A soak has one cluster, and so no baseline to compare its speed with.
  const { expectSpeed: _, ...base } = first ?? plain;
  const phases = { ...base.phases, faultsMs: lastsMs, settleMsMax: Math.max(SETTLE_MS_MAX, base.phases.settleMsMax) };
  return { ...base, name: `soak, seed ${seed}`, seed, faults, phases };
}

/** Why these scenarios cannot share one cluster, or undefined if they can. */
export function clusterMismatch(scenarios: readonly Scenario[]): string | undefined {
  const clusterOf = ({ weights, topology, application, byzantine, workload, protocol, members, finality }: Scenario): string =>
    JSON.stringify([weights, topology, application, byzantine, workload, members, finality, { ...protocol, deltaMsMin: 0, deltaMsMax: 0 }]);
  const [first] = scenarios;
  const other = scenarios.find((each) => first !== undefined && clusterOf(each) !== clusterOf(first));
  if (first === undefined || other === undefined) return undefined;
  return `${first.name} and ${other.name} need different clusters: a soak keeps one, so validators, topology, workload, finality, members and Byzantine validators must be the same`;
}

/** A scenario's faults, each with its own end, since no heal follows. A validator that would start late is killed instead. */
function episodeOf({ faults, phases }: Scenario): Episode {
  const ending = faults.map((fault): Fault => {
    const { when, action } = fault;
    const startMs = when.on === "time" ? when.atMs : 0;
    const forMs = fault.forMs ?? (action.type === "upgrade" ? undefined : phases.faultsMs - startMs);
    const late = action.type === "lateStart" ? ({ type: "crash", validator: action.validator, unsynced: "kept" } as const) : action;
    return { when, action: late, ...(forMs === undefined ? {} : { forMs }) };
  });
  return { faults: ending, lastsMs: phases.faultsMs + QUIET_MS };
}

const shifted = (fault: Fault, byMs: number): Fault =>
  fault.when.on === "time" ? { ...fault, when: { on: "time", atMs: fault.when.atMs + byMs } } : fault;
