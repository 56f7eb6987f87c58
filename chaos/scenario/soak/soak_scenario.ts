/** Builds a soak run as one scenario, which repeats the faults of the given scenarios in order or draws faults from a seed. Like any
 *  scenario it runs on both drivers and can be repeated.
 *  CF7 Each key of a given scenario is used, or `findSoakMistakes` refuses it. */

import { assert } from "../../../types/assert.ts";
import { endsByItself } from "../../faults/traits.ts";
import { createStream } from "../../trace/streams.ts";
import { scenario } from "../build.ts";
import { clustersOf, mapClusters } from "../clusters.ts";
import type { Fault, Phases, Scenario } from "../manifest.ts";
import { repeatsOf } from "../unfold.ts";
import { sampleEpisode } from "./episodes.ts";

export interface SoakOptions {
  readonly lastsMs: number;
  readonly seed: number;
  /** The cluster size for a run with drawn faults. */
  readonly validators: number;
  /** `findSoakMistakes` must accept them. With none, faults are drawn. */
  readonly scenarios: readonly Scenario[];
}

export interface Round {
  readonly scenario: Scenario;
  readonly atMs: number;
}

/** The pause before the first drawn fault and between two scenarios. */
export const QUIET_MS = 5_000;
const SETTLE_MS_MAX = 60_000;

export function soakScenario(options: SoakOptions): Scenario {
  const { lastsMs, seed, scenarios } = options;
  const [first] = scenarios;
  const base = first === undefined ? drawnScenario(options) : repeatedScenario(first, options);
  const largest = (key: keyof Phases): number => Math.max(...[base, ...scenarios].map(({ phases }) => phases[key]));
  const phases: Phases = {
    faultsMs: lastsMs,
    coreHeights: largest("coreHeights"),
    viewsMax: largest("viewsMax"),
    settleMsMax: Math.max(SETTLE_MS_MAX, largest("settleMsMax")),
  };
  return { ...base, name: `soak, seed ${seed}`, seed, phases };
}

/** The scenarios in turn, as many as end within the run. The first begins at 0, so that its faults keep their distance to what happens
 *  only once, such as a burst or a change of members. */
export function roundsOf({ scenarios, lastsMs }: Pick<SoakOptions, "scenarios" | "lastsMs">): readonly Round[] {
  const rounds: Round[] = [];
  for (let atMs = 0; ;) {
    const next = scenarios[rounds.length % scenarios.length];
    if (next === undefined || atMs + next.phases.faultsMs > lastsMs) return rounds;
    rounds.push({ scenario: next, atMs });
    atMs += next.phases.faultsMs + QUIET_MS;
  }
}

function drawnScenario({ lastsMs, seed, validators }: SoakOptions): Scenario {
  const plain = scenario("soak", {
    validators,
    seed,
    protocol: { deltaMsMin: 100, deltaMsMax: 2_000 },
    workload: { perSecond: 20, mix: { transfer: 1 } },
  }).build();
  const stream = createStream(seed, "soak");
  const faults: Fault[] = [];
  for (let atMs = QUIET_MS; ;) {
    const episode = sampleEpisode(stream, validators);
    // The last episode must end within the run.
    if (atMs + episode.lastsMs > lastsMs) return { ...plain, faults };
    faults.push(...episode.faults.map((fault): Fault => ({ ...shifted(fault, atMs), isOptional: true })));
    atMs += episode.lastsMs;
  }
}

function repeatedScenario(first: Scenario, options: SoakOptions): Scenario {
  const rounds = roundsOf(options);
  return mapClusters(first, (plan, cluster) => {
    const ownOf = (each: Scenario): Scenario => clustersOf(each)[cluster] as Scenario;
    const longest = (key: "deltaMsMin" | "deltaMsMax"): number => Math.max(...options.scenarios.map((each) => ownOf(each).protocol[key]));
    return {
      ...plan,
      protocol: { ...plan.protocol, deltaMsMin: longest("deltaMsMin"), deltaMsMax: longest("deltaMsMax") },
      faults: rounds.flatMap((round) => endingFaultsOf(ownOf(round.scenario)).map((fault) => shifted(fault, round.atMs))),
    };
  });
}

/** A scenario's faults, each with its own end, since no heal follows. A validator that would start late is killed instead. */
function endingFaultsOf({ faults, phases }: Scenario): readonly Fault[] {
  return faults
    .flatMap((fault) => repeatsOf(fault, phases.faultsMs))
    .map((fault): Fault => {
      const { action, forMs } = fault;
      if (forMs === undefined && endsByItself(action)) return fault;
      const late = action.type === "lateStart" ? ({ type: "crash", validator: action.validator, unsynced: "kept" } as const) : action;
      return { ...fault, action: late, forMs: Math.min(forMs ?? phases.faultsMs, phases.faultsMs - startMsOf(fault)) };
    });
}

function startMsOf({ when }: Fault): number {
  assert(when.on === "time", "a soak has no triggers");
  return when.atMs;
}

const shifted = (fault: Fault, byMs: number): Fault => ({ ...fault, when: { on: "time", atMs: startMsOf(fault) + byMs } });
