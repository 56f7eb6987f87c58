/** The kinds of values in a venue file. VF1: each is read from the text that was written, so quotes change nothing, and YAML never
 *  takes NO for false or 0.10 for a float. `meta` describes the same value to editors, whose YAML has numbers and booleans. */

import * as z from "zod";
import { DURATION_PATTERN, formatDuration, parseDuration } from "../../command/duration.ts";
import { FEED_SYMBOL_RULE, isFeedSymbol } from "../../types/assets/feed_symbols.ts";
import { isSymbol, SYMBOL_RULE } from "../../types/assets/symbols.ts";
import {
  formatPercent,
  formatUnits,
  InputError,
  parseDecimal,
  parsePercent,
  parseSteps,
  stepOfDecimals,
  trimZeros,
} from "../../types/assets/units.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { meantHint } from "../../types/near.ts";
import type { NamedAsset } from "../types/markets/listing.ts";

/** A decimal, with the symbol of its asset if one was written. */
export interface Amount {
  readonly decimal: string;
  readonly symbol: string | undefined;
}

export interface KeyRule {
  readonly expected: string;
  readonly isValid: (key: string) => boolean;
}

const SHOWN_LENGTH_MAX = 40;
const NUMERIC = { type: ["number", "string"] };

/** One value that is no list and has no keys. `read` returns undefined, or throws InputError, for a text that it does not take. */
export function scalar<T>(expected: string, forEditors: Readonly<Record<string, unknown>>, read: (text: string) => T | undefined) {
  return z
    .unknown()
    .transform((given, context): T => {
      let message = `must be ${expected}`;
      try {
        // A default may be a number or a boolean, as editors show it.
        const value = typeof given === "object" || given === undefined ? undefined : read(String(given).trim());
        if (value !== undefined) return value;
        if (typeof given === "string") message += `, not ${JSON.stringify(given.slice(0, SHOWN_LENGTH_MAX))}`;
      } catch (error) {
        if (!(error instanceof InputError)) throw error;
        message = error.message;
      }
      context.addIssue({ code: "custom", message: message + exponentHintOf(given) });
      return z.NEVER;
    })
    .meta({ title: expected, ...forEditors });
}

/** For a number such as 1e7: the same one as it may be written. */
function exponentHintOf(given: unknown): string {
  const [, whole, fraction = "", exponent] =
    (typeof given === "string" && /^(\d{1,20})(?:\.(\d{1,20}))?e([+-]?\d{1,2})\b/i.exec(given)) || [];
  if (whole === undefined) return "";
  const shift = Number(exponent) - fraction.length;
  const plain = trimZeros(formatUnits(BigInt(whole + fraction) * 10n ** BigInt(Math.max(0, shift)), Math.max(0, -shift)));
  return `; write the number as ${plain.replace(/^\d+/, (digits) => digits.replace(/\B(?=(\d{3})+$)/g, "_"))}`;
}

export const text = scalar("a text", { type: ["string", "number", "boolean"] }, (given) => given);

/** Without the underscores of 1_000_000, and without zeros that change nothing. */
function decimalOf(given: string): string {
  const plain = given.replace(/(?<=\d)_(?=\d{3})/g, "");
  parseDecimal(plain, "the value");
  return trimZeros(`0${plain}`).replace(/^0+(?=\d)/, "");
}

export const decimal = scalar("a decimal such as 0.01", NUMERIC, decimalOf);

export const whole = (min: number, max: number) =>
  scalar(`a whole number from ${min} to ${max}`, { ...NUMERIC, minimum: min, maximum: max }, (given) => {
    const value = /^\d+(_\d{3})*$/.test(given) ? Number(given.replaceAll("_", "")) : Number.NaN;
    return value >= min && value <= max ? value : undefined;
  });

/** In millionths. The sign % is required, so that 0.05 is not taken for 5 %. */
export function percent(minPpm: number, maxPpm: number) {
  const [min, max] = [minPpm, maxPpm].map(formatPercent);
  return scalar(`a percentage from ${min} to ${max}`, { type: "string", pattern: "^-?[0-9.]+\\s?%$" }, (given) => {
    const [, sign, size] = /^(-?)([\d.]+\s?%)$/.exec(given) ?? [];
    if (size === undefined) return undefined;
    const magnitude = /^100(\.0*)?\s?%$/.test(size) ? 1_000_000 : parsePercent(size, "the percentage");
    const ppm = sign === "" ? magnitude : 0 - magnitude;
    return ppm >= minPpm && ppm <= maxPpm ? ppm : undefined;
  });
}

/** A count of `unit`. Only 0 may be written without a unit of its own. */
export function duration(unit: "ms" | "s", min: number, max: number) {
  const unitMs = unit === "s" ? 1_000 : 1;
  const [least, most] = [min, max].map((count) => (count === 0 ? "0" : formatDuration(count * unitMs)));
  const title = `a duration from ${least} to ${most}`;
  const expected = `${title} in whole ${unit === "s" ? "seconds" : "milliseconds"}, with a unit as in 90s, 15m, 48h or 7d`;
  return scalar(expected, { title, type: ["string", "integer"], pattern: `^${DURATION_PATTERN}$`, maximum: 0 }, (given) => {
    const count = /^0$|[a-z]$/.test(given) ? parseDuration(given, unit) / unitMs : Number.NaN;
    return Number.isInteger(count) && count >= min && count <= max ? count : undefined;
  });
}

export const flag = scalar("true or false", { type: ["boolean", "string"] }, (given) =>
  /^(true|yes|on)$/i.test(given) ? true : /^(false|no|off)$/i.test(given) ? false : undefined,
);

function amountOf(given: string): Amount | undefined {
  const [digits = "", symbol, ...more] = given.split(/\s+/);
  const isValid = more.length === 0 && (symbol === undefined || isSymbol(symbol.toUpperCase()));
  return isValid ? { decimal: decimalOf(digits), symbol: symbol?.toUpperCase() } : undefined;
}

/** For a key that implies the asset. A symbol may follow, and must then be that asset's. */
export const amount = scalar("an amount such as 12.5 or 12.5 USD", NUMERIC, amountOf);

/** Throws InputError if the amount names another asset. */
export function decimalIn({ decimal: digits, symbol: written }: Amount, asset: Pick<NamedAsset, "symbol">): string {
  if (written !== undefined && written !== asset.symbol) throw new InputError(`must be in ${asset.symbol}, not in ${written}`);
  return digits;
}

/** In smallest units, which must fit into so many bits. Throws InputError. */
export function unitsOf(given: Amount, asset: NamedAsset, bits: number): bigint {
  const what = `${asset.symbol} has ${asset.decimals} decimals, and`;
  const units = parseSteps(decimalIn(given, asset), stepOfDecimals(asset.decimals), what);
  const max = 2n ** BigInt(bits) - 1n;
  if (units > max) throw new InputError(`${what} so this must be at most ${formatUnits(max, asset.decimals)}, not ${given.decimal}`);
  return units;
}

export const money = scalar("a decimal and a symbol, such as 1000.5 USD", { type: "string", pattern: "^\\S+\\s+\\S+$" }, (given) => {
  // In brackets, 1,000 USD is the two items "1" and "000 USD".
  if (/^\d{1,3}$/.test(given))
    throw new InputError(`must be a decimal and a symbol, not "${given}"; a comma ends an item, so write 1_000.5 USD`);
  const { decimal: digits, symbol } = amountOf(given) ?? {};
  return digits === undefined || symbol === undefined ? undefined : { decimal: digits, symbol };
});

export const SYMBOL: KeyRule = { expected: SYMBOL_RULE, isValid: isSymbol };
export const PAIR: KeyRule = { expected: FEED_SYMBOL_RULE, isValid: isFeedSymbol };
/** It becomes the name of a file, on systems that ignore case too. */
export const NAME: KeyRule = {
  expected: "a name of up to 32 small letters, digits, - and _, which begins with a letter",
  isValid: (key) => /^[a-z][a-z\d_-]{0,31}$/.test(key),
};

const matching = ({ expected, isValid }: KeyRule, normalize: (given: string) => string) =>
  scalar(expected, { type: ["string", "number", "boolean"] }, (given) => (isValid(normalize(given)) ? normalize(given) : undefined));

export const symbol = matching(SYMBOL, (given) => given.toUpperCase()).meta({ title: "a symbol" });
export const pair = matching(PAIR, (given) => given.toUpperCase()).meta({ title: "a pair such as BTC/USD" });
export const accountName = matching(
  { ...NAME, expected: 'the name of an account; an existing account gets one under "accounts"' },
  String,
).meta({ title: "an account's name" });

export function list<Item extends z.ZodType>(item: Item, { min, max }: Readonly<Record<"min" | "max", number>>) {
  const error = `must be a list of ${min} to ${max} items, as in [a, b]`;
  return z.array(item, { error }).min(min, { error }).max(max, { error });
}

/** An object with these keys and no others. */
export function keys<Shape extends z.ZodRawShape>(shape: Shape) {
  const known = Object.keys(shape);
  const hintOf = (key: string): string => meantHint(key, known) || `; the keys here are ${known.join(", ")}`;
  const error = (issue: z.core.$ZodRawIssue): string =>
    issue.code === "unrecognized_keys" ? `unknown key${hintOf(issue.keys[0] ?? "")}` : `must have keys: ${known.join(", ")}`;
  return z.strictObject(shape, { error });
}

/** An object for which the value of one key may stand alone. A union would not say which key is wrong. */
export const orShort = <Schema extends z.ZodType>(schema: Schema, key: string) =>
  z.preprocess((given) => (isRecord(given) ? given : { [key]: given }), schema).meta({ orText: true });

/** An object whose keys the user chooses. It is read as a list, in the order of the file. */
export function named<Value extends z.ZodType>({ expected, isValid }: KeyRule, value: Value, max: number) {
  return z.record(z.string(), value, { error: `must have keys, each ${expected}` }).transform((given, context) => {
    const entries = Object.entries(given) as readonly (readonly [name: string, value: z.output<Value>])[];
    if (entries.length > max) context.addIssue({ code: "custom", message: `may have at most ${max} entries` });
    for (const [key] of entries) if (!isValid(key)) context.addIssue({ code: "custom", path: [key], message: `must be ${expected}` });
    return entries;
  });
}
