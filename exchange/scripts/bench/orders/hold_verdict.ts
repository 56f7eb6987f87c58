/** CL34: the figures and checks of a held rate. It starts no process. */

import { medianOf } from "../../../../scripts/bench/harness.ts";
import { type Figure, figure } from "../../../../scripts/bench/report.ts";
import type { LoadResult } from "./load.ts";

export interface Sample {
  /** When it was taken, from 0 at the start of the run to 1 at its end. */
  readonly part: number;
  readonly clientBytes: number;
  /** Undefined for a validator that did not answer. */
  readonly nodes: readonly ({ readonly lag: number; readonly memoryBytes: number } | undefined)[];
}

export interface Fills {
  /** The sum of the fills that a key was told of, and what its holdings say. */
  lots: number;
  tradedLots: number;
  /** Fills that did not come after the one before. */
  repeated: number;
}

export interface HoldReport {
  readonly figures: readonly Figure[];
  /** The figures that missed their bound. */
  readonly failure: string | undefined;
}

const GROWTH_MB_MAX = 32;
const LAG_MAX = 128;
const RATE_PART_MIN = 0.95;

export function evaluateHold(run: {
  readonly perSecond: number;
  readonly load: LoadResult;
  readonly samples: readonly Sample[];
  readonly fills: readonly Fills[];
}): HoldReport {
  const { perSecond, load, samples, fills } = run;
  type Read = (sample: Sample) => number | undefined;
  // The restart comes after a quarter, so both spans see a validator that has warmed up again.
  const medianIn = (from: number, to: number, read: Read): number =>
    medianOf(samples.flatMap((each) => (each.part >= from && each.part < to ? (read(each) ?? []) : [])));
  const growthOf = (read: Read): number => (medianIn(0.8, 1, read) - medianIn(0.5, 0.7, read)) / 1e6;
  const worstNode = (of: (node: number) => number): number => Math.max(...(samples[0]?.nodes ?? [undefined]).map((_, node) => of(node)));
  const bounded: readonly (readonly [name: string, value: number, unit: string, max: number])[] = [
    ["rate below the offered one", 100 * Math.max(0, 1 - load.perSecond / perSecond), "%", Math.round(100 * (1 - RATE_PART_MIN))],
    ["orders that failed", load.failed, "orders", 0],
    ["growth of a validator's memory", worstNode((node) => growthOf(({ nodes }) => nodes[node]?.memoryBytes)), "MB", GROWTH_MB_MAX],
    ["growth of the client's memory", growthOf(({ clientBytes }) => clientBytes), "MB", GROWTH_MB_MAX],
    ["lag of the indexes at the end", worstNode((node) => medianIn(0.8, 1, ({ nodes }) => nodes[node]?.lag)), "heights", LAG_MAX],
    ["fills repeated or out of order", fills.reduce((sum, { repeated }) => sum + repeated, 0), "fills", 0],
    ["keys whose fills differ from their holdings", fills.filter(({ lots, tradedLots }) => lots !== tradedLots).length, "keys", 0],
  ];
  // A figure without samples is NaN, and fails.
  const missed = bounded.filter(([, value, , max]) => !(value <= max)).map(([name]) => name);
  if (fills.every(({ tradedLots }) => tradedLots === 0)) missed.push("nothing was traded");
  if (load.firstFailure !== undefined) missed.push(`the first failure was ${load.firstFailure}`);
  return {
    figures: [
      figure("orders", load.perSecond, "/s"),
      figure("median", load.medianMs, "ms"),
      figure("p99", load.p99Ms, "ms"),
      ...bounded.map(([name, value, unit, max]) => figure(name, value, unit, `≤ ${max}`)),
    ],
    failure: missed.length === 0 ? undefined : missed.join("; "),
  };
}
