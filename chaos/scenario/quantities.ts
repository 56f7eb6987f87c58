/** Quantities in scenarios and faults. Each is a plain number in its base unit, or text with a unit: `2s`, `30%`, `100kB`. */

import * as z from "zod";
import { DURATION_PATTERN, formatDuration, parseDuration } from "../../command/duration.ts";
import { either } from "./fields.ts";

interface Quantity {
  readonly min: number;
  readonly max: number;
  readonly error: string;
  readonly text: z.ZodString;
  readonly parse: (text: string) => number;
  readonly isExact: (value: number) => boolean;
}

function quantity({ min, max, error, text, parse, isExact }: Quantity) {
  return z
    .union([z.number().meta({ minimum: min, maximum: max }), text], { error })
    .transform((value) => (typeof value === "number" ? value : parse(value)))
    .refine((value) => value >= min && value <= max && isExact(value), { error, abort: true });
}

/** Text that only the JSON Schema matches against the pattern. The reader parses it, and has one message for all mistakes. */
const textLike = (id: string, pattern: string) => z.string().meta({ id, pattern: `^${pattern}$` });

const DURATION = {
  text: textLike("duration", String.raw`\+?${DURATION_PATTERN}`),
  parse: (text: string) => parseDuration(text, "ms"),
};
const SIGNED_DURATION_TEXT = textLike("signedDuration", `[+-]?${DURATION_PATTERN}`);
const RANGE_TEXT = textLike("durationRange", String.raw`${DURATION_PATTERN}\.\.${DURATION_PATTERN}`);

const durationError = (min: number, max: number, step: string): string =>
  `must be a duration from ${formatDuration(min)} to ${formatDuration(max)} in whole ${step}, such as 150ms or 2s; a plain number is milliseconds`;

/** A duration in milliseconds. Simulated time counts whole microseconds. */
export const duration = (max: number) =>
  quantity({ ...DURATION, min: 0, max, error: durationError(0, max, "microseconds"), isExact: isWholeMicroseconds });

/** A duration in whole milliseconds. */
export const wholeDuration = (min: number, max: number) =>
  quantity({
    ...DURATION,
    text: min < 0 ? SIGNED_DURATION_TEXT : DURATION.text,
    min,
    max,
    error: durationError(min, max, "milliseconds"),
    isExact: Number.isInteger,
  });

/** `[least, most]`, `least..most`, or one duration for both. */
export function durationRange(max: number) {
  const error = `must be a duration up to ${formatDuration(max)}, or a range with the shorter one first, such as 100ms..300ms or [100, 300]`;
  const one = duration(max);
  const pair = z.tuple([one, one], { error }).refine(([least, most]) => least <= most, { error });
  const fixed = one.transform((ms): [number, number] => [ms, ms]);
  const spanned = RANGE_TEXT.transform((text, context) => {
    const parsed = pair.safeParse(text.split(".."));
    if (!parsed.success) context.issues.push({ code: "custom", message: error, input: text });
    return parsed.data ?? z.NEVER;
  });
  return either([fixed, spanned, pair], (value) => {
    if (typeof value === "string") return value.includes("..") ? spanned : fixed;
    return typeof value === "number" ? fixed : pair;
  });
}

const PERCENT = String.raw`(\d{1,3}(?:\.\d{1,6})?) ?%`;

export const probability = quantity({
  min: 0,
  max: 1,
  error: "must be a number from 0 to 1, or 0% to 100%",
  text: textLike("percentage", PERCENT),
  parse: (text) => Number(`${new RegExp(`^${PERCENT}$`).exec(text)?.[1]}e-2`),
  isExact: () => true,
});

const BYTES = String.raw`(\d{1,10}(?:\.\d{1,6})?) ?(B|kB|KB|MB)?(?:/s)?`;
const BYTE_EXPONENTS: Readonly<Record<string, number>> = { B: 0, kB: 3, KB: 3, MB: 6 };

export const bytesPerSecond = quantity({
  min: 1,
  max: 1_000_000_000,
  error: "must be a whole number from 1 to 1000000000, or 1B to 1000MB a second, such as 100kB",
  text: textLike("bytes", BYTES),
  parse(text) {
    const [, number, unit = "B"] = new RegExp(`^${BYTES}$`).exec(text) ?? [];
    return Number(`${number}e${BYTE_EXPONENTS[unit]}`);
  },
  isExact: Number.isInteger,
});

function isWholeMicroseconds(ms: number): boolean {
  const us = ms * 1_000;
  return Math.abs(us - Math.round(us)) < 1e-6 * Math.max(1, us);
}
