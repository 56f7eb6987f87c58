/** A long run as one scenario: the faults of given scenarios, one after the other and over again, or faults drawn from a seed. Like any other it
 *  can be run on both drivers, and again. */

import { scenario } from "../../../simulator/scenario/build.ts";
import type { Fault, Scenario } from "../../../simulator/scenario/manifest.ts";
import { createStream } from "../../../simulator/trace/streams.ts";
import { drawEpisode, type Episode } from "./episodes.ts";

export interface SoakOptions {
  readonly lastsMs: number;
  readonly seed: number;
  /** Of a run with drawn faults. */
  readonly validators: number;
  /** All for the same cluster; none: faults are drawn. */
  readonly scenarios: readonly Scenario[];
}

/** Before the first fault, and between two scenarios. */
const QUIET_MS = 5_000;
const SETTLE_MS_MAX = 60_000;

export function soakScenario({ lastsMs, seed, validators, scenarios }: SoakOptions): Scenario {
  const [first] = scenarios;
  const plain = scenario("soak", {
    ...{ validators, seed },
    protocol: { deltaMsMin: 100, deltaMsMax: 2_000 },
    workload: { perSecond: 20, mix: { transfer: 1 } },
  }).build();
  const stream = createStream(seed, "soak");
  const cycle = scenarios.map(episodeOf);
  const faults: Fault[] = [];
  let atMs = QUIET_MS;
  for (let nth = 0; atMs < lastsMs; nth++) {
    const episode = cycle[nth % Math.max(1, cycle.length)] ?? drawEpisode(stream, validators);
    // The last one has to be over in time.
    if (atMs + episode.lastsMs > lastsMs) break;
    faults.push(...episode.faults.map((fault) => shifted(fault, atMs)));
    atMs += episode.lastsMs;
  }
  const base = first ?? plain;
  const phases = { ...base.phases, faultsMs: lastsMs, settleMsMax: Math.max(SETTLE_MS_MAX, base.phases.settleMsMax) };
  return { ...base, name: `soak, seed ${seed}`, seed, faults, phases };
}

/** Why these scenarios cannot follow each other on one cluster; undefined: they can. */
export function clusterMismatch(scenarios: readonly Scenario[]): string | undefined {
  const clusterOf = ({ weights, topology, application, byzantine, workload, protocol, members }: Scenario): string =>
    JSON.stringify([weights, topology, application, byzantine, workload, members, { ...protocol, deltaMsMin: 0, deltaMsMax: 0 }]);
  const [first] = scenarios;
  const other = scenarios.find((each) => first !== undefined && clusterOf(each) !== clusterOf(first));
  if (first === undefined || other === undefined) return undefined;
  return `${first.name} and ${other.name} need different clusters: a soak keeps one, so validators, topology, workload, members and Byzantine validators must be the same`;
}

/** A scenario's faults, each with its end: there is no heal to end them. Who would start late is killed instead. */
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
