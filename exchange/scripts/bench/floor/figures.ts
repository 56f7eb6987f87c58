/** SP24: the figures of the benchmark `floor`. */

import { medianOf } from "../../../../scripts/bench/harness.ts";
import { type Figure, figure } from "../../../../scripts/bench/report.ts";
import type { StepResult } from "../orders/steps.ts";

export type Sample = Pick<StepResult, "viewMs" | "medianMs">;

export const FINALITIES = ["standard", "fast"] as const;

const FIELDS = [
  ["viewMs", "a view"],
  ["medianMs", "median"],
] as const;

/** `ours` follows FINALITIES. `floor` has one sample before, between and after those, and a ratio is to the mean of its two neighbours. */
export function floorFiguresOf({ floor, ours }: Readonly<Record<"floor" | "ours", readonly Sample[]>>): Figure[] {
  return FIELDS.flatMap(([field, name]) => {
    const read = (sample: Sample | undefined): number => sample?.[field] ?? Number.NaN;
    const known = (value: number): number | null => (Number.isFinite(value) ? value : null);
    const ratioAt = (at: number): number => (2 * read(ours[at])) / (read(floor[at]) + read(floor[at + 1]));
    return [
      figure(`${name}, floor`, known(medianOf(floor.map(read))), "ms"),
      ...FINALITIES.map((finality, at) => figure(`${name}, ${finality} finality`, known(read(ours[at])), "ms")),
      ...FINALITIES.map((finality, at) => figure(`${name}, ${finality} finality over floor`, known(ratioAt(at)), "×")),
    ];
  });
}
