/** Parses hand-written amounts exactly, or rejects them. The error shows the digits that were probably meant, since a genesis with one
 *  zero too many cannot be changed later. */

import * as z from "zod";

const DIGITS = /^(0|[1-9][0-9]*)$/;
const DECIMAL = /^([0-9]+)(?:\.([0-9]+))?(?:[eE]\+?([0-9]{1,3}))?$/;
/** Matches underscores, spaces and apostrophes between digits. A comma or a point may group digits or begin a fraction, so neither is
 *  removed. */
const GROUPING = /(?<=[0-9])[_\s'\u2019](?=[0-9])/g;

/** The whole number that `text` writes in any decimal notation: "1000000", "1_000_000", "1e6", "1.5e6". Undefined for everything else. */
export function wholeNumberOf(text: string): bigint | undefined {
  const [, whole, fraction = "", exponent = "0"] = DECIMAL.exec(text.trim().replace(GROUPING, "")) ?? [];
  if (whole === undefined) return undefined;
  const zeros = Number(exponent) - fraction.length;
  const digits = whole + fraction;
  if (zeros >= 0) return BigInt(digits + "0".repeat(zeros));
  return /^0*$/.test(digits.slice(zeros)) ? BigInt(digits.slice(0, zeros)) : undefined;
}

/** An amount below 2^`bits`: digits in quotes, or a whole number without. */
export const amountBelow = (bits: number) =>
  z
    .custom<string | number | bigint>((value) => amountOf(value, bits) !== undefined, { error: ({ input }) => mistakeOf(input, bits) })
    .meta({ type: ["string", "integer"], pattern: DIGITS.source, description: `below 2^${bits}, in the smallest unit` })
    .transform((value) => amountOf(value, bits) ?? 0n);

function amountOf(value: unknown, bits: number): bigint | undefined {
  const isWritten = typeof value === "bigint" || Number.isSafeInteger(value) || (typeof value === "string" && DIGITS.test(value));
  const amount = isWritten ? BigInt(value as string | number | bigint) : undefined;
  return amount !== undefined && amount >= 0n && amount < 1n << BigInt(bits) ? amount : undefined;
}

function mistakeOf(value: unknown, bits: number): string {
  const rule = `must be a decimal string below 2^${bits}, in the smallest unit, such as "1000000"`;
  const isWritten = typeof value === "number" || (typeof value === "string" && !DIGITS.test(value));
  const meant = isWritten ? amountOf(wholeNumberOf(String(value)), bits) : undefined;
  return meant === undefined ? rule : `${rule}; write "${meant}" for ${JSON.stringify(value)}`;
}
