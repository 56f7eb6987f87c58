/** SC16, SC17 Turns faults with roles and repeats into plain ones, for the simulator and for real processes alike. The scenario's seed
 *  decides `random` and `minority` before the run. Only `leader` is left until the fault begins. */

import { assert } from "../../types/assert.ts";
import { createStream } from "../trace/streams.ts";
import { faultEntriesOf } from "./entries.ts";
import type { Fault, Scenario } from "./manifest.ts";
import { aimFault, candidatesOf, namesRole } from "./targets.ts";

export interface Unfolded {
  /** What a driver runs. No fault repeats, and only those that name the leader still have `targets`. Each given fault keeps its index,
   *  and further occurrences follow. */
  readonly scenario: Scenario;
  /** For each of its faults, the index of the given fault that it comes from. */
  readonly origins: readonly number[];
  /** The fault of this index as it begins, with indices only. `leader` matters only if it has `targets`. */
  aim(index: number, leader: number): Fault;
}

interface Occurrence {
  readonly fault: Fault;
  readonly origin: number;
  /** Names the random stream. Both directions of a fault share it. */
  readonly draw: string;
}

/** Takes one cluster, as `clustersOf` gives it. */
export function unfoldFaults(given: Scenario): Unfolded {
  const entries = faultEntriesOf(given.faults);
  const orderOf = (draw: string): readonly number[] => createStream(given.seed, `targets/${draw}`).shuffled(candidatesOf(given));
  const byOrigin = given.faults.map((written, origin) =>
    repeatsOf(written, given.phases.faultsMs).flatMap((fault, nth): readonly Occurrence[] => {
      const draw = `${entries[origin]}/${nth}`;
      const isDrawn = fault.targets !== undefined && !namesRole(fault, "leader");
      const faults = isDrawn ? aimFault(fault, given, { leader: 0, order: orderOf(draw) }) : [fault];
      return faults.map((each) => ({ fault: each, origin, draw }));
    }),
  );
  assert(
    byOrigin.every(({ length }) => length > 0),
    "each fault has a target and a time",
  );
  const occurrences = [...byOrigin.flatMap((each) => each.slice(0, 1)), ...byOrigin.flatMap((each) => each.slice(1))];
  const leaders = new Map<string, number>();
  return {
    scenario: given.faults.some(isFolded) ? { ...given, faults: occurrences.map(({ fault }) => fault) } : given,
    origins: occurrences.map(({ origin }) => origin),
    aim(index, leader) {
      const { fault, draw } = occurrences[index] as Occurrence;
      if (fault.targets === undefined) return fault;
      // The second direction of a fault begins a moment after the first, and must not follow a change of leader.
      if (!leaders.has(draw)) leaders.set(draw, leader);
      return aimFault(fault, given, { leader: leaders.get(draw) as number, order: orderOf(draw) })[0] as Fault;
    },
  };
}

/** How often the fault begins. */
export function occurrencesOf({ when, repeat }: Fault, faultsMs: number): number {
  if (repeat === undefined || when.on !== "time") return 1;
  return repeat.times ?? Math.max(1, Math.ceil((faultsMs - when.atMs) / repeat.everyMs));
}

const isFolded = ({ targets, repeat }: Fault): boolean => targets !== undefined || repeat !== undefined;

/** One fault for each time that it begins. */
export function repeatsOf(given: Fault, faultsMs: number): readonly Fault[] {
  const { repeat, ...fault } = given;
  const { when } = fault;
  if (repeat === undefined || when.on !== "time") return [fault];
  return Array.from({ length: occurrencesOf(given, faultsMs) }, (_, nth) => ({
    ...fault,
    when: { on: "time", atMs: when.atMs + nth * repeat.everyMs },
  }));
}
