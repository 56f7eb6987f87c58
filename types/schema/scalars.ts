/** Schemas of single JSON values. They have a text form, but no binary one; fields.ts adds that. */

import { toHex, tryFromHex } from "../bytes.ts";
import { parseHash } from "../ids.ts";
import { createScalar, type Scalar } from "./schema.ts";

/** The default bound of messages, names and addresses. */
const STRING_CHARACTERS_MAX = 2_048;
const AMOUNT_LIMIT = 2n ** 128n;

export const boolean: Scalar<boolean> = createScalar({
  jsonSchema: { type: "boolean" },
  expected: "true or false",
  isValid: (value) => typeof value === "boolean",
  fromText: (text) => (text === "true" || text === "false" ? text === "true" : undefined),
});

/** A safe integer from `minimum` to `maximum`. T may be a branded number. */
export function integer<T extends number = number>(minimum = 0, maximum: number = Number.MAX_SAFE_INTEGER): Scalar<T> {
  return createScalar({
    jsonSchema: { type: "integer", minimum, maximum },
    expected: `a whole number from ${minimum} to ${maximum}`,
    isValid: (value) => Number.isSafeInteger(value) && (value as number) >= minimum && (value as number) <= maximum,
    fromText: (text) => (/^(0|-?[1-9]\d{0,15})$/.test(text) ? Number(text) : undefined),
  });
}

/** Any finite number, for measurements. */
export const number: Scalar<number> = createScalar({
  jsonSchema: { type: "number" },
  expected: "a number",
  isValid: Number.isFinite,
  fromText: (text) => (text.trim() === "" ? undefined : Number(text)),
});

function decimal(isSigned: boolean): Scalar<bigint> {
  const pattern = new RegExp(`^(0|${isSigned ? "-?" : ""}[1-9][0-9]{0,38})$`);
  const below = isSigned ? -AMOUNT_LIMIT : -1n;
  return createScalar<bigint>({
    jsonSchema: { type: "string", pattern: pattern.source },
    expected: `a whole number ${isSigned ? "above -2^128" : "from 0"} and below 2^128 (a bigint; in JSON a decimal string)`,
    isValid: (value) => typeof value === "bigint" && value > below && value < AMOUNT_LIMIT,
    fromText: (text) => (pattern.test(text) ? BigInt(text) : undefined),
    toText: String,
  });
}

export const amount: Scalar<bigint> = decimal(false);
export const signedAmount: Scalar<bigint> = decimal(true);

/** 32 bytes as lower-case hex. T may be a branded string. */
export function id<T extends string = string>(): Scalar<T> {
  return createScalar({
    jsonSchema: { type: "string", pattern: "^[0-9a-f]{64}$" },
    expected: "64 lower-case hex digits",
    isValid: (value) => typeof value === "string" && parseHash(value) !== undefined,
  });
}

/** At most `bytesMax` bytes, written as lower-case hex. */
export function hex(bytesMax: number): Scalar<Uint8Array> {
  return createScalar<Uint8Array>({
    jsonSchema: { type: "string", pattern: "^([0-9a-f]{2})*$", maxLength: 2 * bytesMax },
    expected: `at most ${bytesMax} bytes (a Uint8Array; in JSON lower-case hex)`,
    isValid: (value) => value instanceof Uint8Array && value.length <= bytesMax,
    fromText: (text) => (text.length <= 2 * bytesMax ? tryFromHex(text) : undefined),
    toText: toHex,
  });
}

export const string: Scalar<string> = createScalar({
  jsonSchema: { type: "string" },
  expected: `text of at most ${STRING_CHARACTERS_MAX} characters`,
  isValid: (value) => typeof value === "string" && value.length <= STRING_CHARACTERS_MAX,
});

/** Text that matches `pattern`, which is anchored at both ends and bounds the length. */
export function matching(pattern: RegExp): Scalar<string> {
  return createScalar({
    jsonSchema: { type: "string", pattern: pattern.source },
    expected: `text that matches ${pattern.source}`,
    isValid: (value) => typeof value === "string" && pattern.test(value),
  });
}

/** One of the given values. */
export function literal<const T extends string | number | boolean>(...values: readonly T[]): Scalar<T> {
  return createScalar({
    jsonSchema: { type: typeof values[0], ...(values.length === 1 ? { const: values[0] } : { enum: values }) },
    expected: values.map((value) => JSON.stringify(value)).join(" or "),
    isValid: (value) => values.includes(value as T),
    fromText: (text) => values.find((value) => String(value) === text),
  });
}
