/** Draws the faults of a soak run from a seed, as a series of episodes. Each has one kind of trouble and time to recover from it. No
 *  fault here keeps a validator from recovering by itself. */

import { isInstant } from "../../faults/traits.ts";
import type { Stream } from "../../trace/streams.ts";
import type { Fault, FaultAction } from "../manifest.ts";

export interface Episode {
  /** Their times count from the episode's beginning. */
  readonly faults: readonly Fault[];
  /** The time until the next episode may begin. */
  readonly lastsMs: number;
}

/** The durations of a fault and of the pause after it. A killed validator needs seconds to serve again. */
const FAULT_MS: readonly [number, number] = [2_000, 8_000];
const QUIET_MS: readonly [number, number] = [5_000, 8_000];

type Sampler = (stream: Stream, count: number) => readonly FaultAction[];

const allOf = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index);
const othersOf = (validator: number, count: number): readonly number[] => allOf(count).filter((other) => other !== validator);
const crash = (validator: number): FaultAction => ({ type: "crash", validator, unsynced: "kept" });
const trouble = { kinds: [], loss: 0, duplicate: 0, reorder: 0, reorderMs: 0, extraDelayMs: [0, 0] } as const;

const IDEAS: readonly Sampler[] = [
  // A partition, usually without a quorum on either side.
  (stream, count) => {
    const order = stream.shuffled(allOf(count));
    const cut = stream.between(1, count - 1);
    return [{ type: "partition", groups: [order.slice(0, cut), order.slice(cut)] }];
  },
  // One validator cannot send, or cannot receive.
  (stream, count) => {
    const one = stream.below(count);
    const sides = [[one], othersOf(one, count)] as const;
    const [from, to] = stream.chance(0.5) ? sides : [sides[1], sides[0]];
    return [{ type: stream.chance(0.5) ? "cut" : "stall", from, to }];
  },
  // A bad network for all.
  (stream, count) => {
    const all = { from: allOf(count), to: allOf(count) };
    return [{ type: "link", ...all, ...trouble, loss: 0.05, duplicate: 0.05, reorder: 0.1, reorderMs: stream.between(50, 300) }];
  },
  (stream, count) => {
    const one = stream.below(count);
    return [{ type: "link", from: [one], to: othersOf(one, count), ...trouble, extraDelayMs: [100, stream.between(200, 800)] }];
  },
  // Connections that are reset, left half-open or frozen.
  (stream, count) => {
    const one = stream.below(count);
    return [{ type: stream.pick(["reset", "halfOpen", "freeze"] as const), from: [one], to: othersOf(one, count) }];
  },
  (stream, count) => [crash(stream.below(count))],
  (stream, count) => [{ type: "pause", validator: stream.below(count) }],
  (stream, count) => [{ type: "upgrade", validator: stream.below(count) }],
  // Too many validators fail at once, up to all of them.
  (stream, count) => stream.shuffled(allOf(count)).slice(0, stream.between(2, count)).map(crash),
];

/** For two validators or more. */
export function sampleEpisode(stream: Stream, count: number): Episode {
  const actions = stream.pick(IDEAS)(stream, count);
  const forMs = stream.between(...FAULT_MS);
  const faults = actions.map((action): Fault => {
    return { when: { on: "time", atMs: 0 }, action, ...(isInstant(action) ? {} : { forMs }) };
  });
  return { faults, lastsMs: forMs + stream.between(...QUIET_MS) };
}
