/** Durations as users write them in flags, scenarios and faults: `150ms`, `2s`, `1.5m`, `1m30s`. */

import { CommandFailure } from "./failure.ts";

const UNITS_MS = { ms: 1, s: 1_000, m: 60_000, min: 60_000, h: 3_600_000, d: 86_400_000 } as const;
export type DurationUnit = keyof typeof UNITS_MS;

const NUMBER = String.raw`(?:\d{1,15}(?:\.\d{1,9})?|\.\d{1,9})`;
const UNIT = "ms|s|min|m|h|d";
const PARTS = new RegExp(`(${NUMBER}) ?(${UNIT})?`, "g");

/** The source of a regular expression for one duration without a sign. */
export const DURATION_PATTERN = `(?:${NUMBER}|(?:${NUMBER} ?(?:${UNIT}) ?){1,5})`;
const DURATION = new RegExp(`^[+-]?${DURATION_PATTERN}$`);

/** Returns milliseconds, or NaN if the text is not a duration. A plain number has the unit `plainUnit`. */
export function parseDuration(text: string, plainUnit: DurationUnit): number {
  if (!DURATION.test(text)) return Number.NaN;
  let ms = 0;
  for (const [, number, unit = plainUnit] of text.matchAll(PARTS)) ms += Number(number) * UNITS_MS[unit as DurationUnit];
  // In floating point, 1.1 * 1000 is slightly more than 1100.
  return Number(ms.toPrecision(15)) * (text.startsWith("-") && ms > 0 ? -1 : 1);
}

/** Uses the largest unit that gives a whole number, or seconds with up to three decimals. `parseDuration` reads the result. */
export function formatDuration(ms: number): string {
  const unit = (["d", "h", "m"] as const).find((each) => ms !== 0 && ms % UNITS_MS[each] === 0);
  if (unit !== undefined) return `${ms / UNITS_MS[unit]}${unit}`;
  return Math.abs(ms) >= UNITS_MS.s && Number.isInteger(ms) ? `${ms / UNITS_MS.s}s` : `${ms}ms`;
}

export interface DurationFlag {
  readonly name: string;
  readonly plainUnit: "s" | "m";
  readonly minMs: number;
  readonly maxMs: number;
}

/** Reads the value of a flag as whole milliseconds. Throws CommandFailure "usage". */
export function durationOf(text: string, { name, plainUnit, minMs, maxMs }: DurationFlag): number {
  const ms = parseDuration(text, plainUnit);
  if (ms >= minMs && ms <= maxMs) return Math.round(ms);
  const range = `from ${formatDuration(minMs)} to ${formatDuration(maxMs)}`;
  const plain = `a plain number is ${plainUnit === "s" ? "seconds" : "minutes"}`;
  throw new CommandFailure("usage", `${name} must be a duration ${range}, such as 90s or 5m (${plain}), not ${JSON.stringify(text)}`);
}
