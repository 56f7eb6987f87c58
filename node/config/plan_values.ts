/** UP13: the values of a plan's parameters as people write them. Each schema gives the value that the module's declaration takes. */

import * as z from "zod";
import { parseDuration } from "../../command/duration.ts";
import { InputError, parseDecimal, parsePercent, parseUnits } from "../../types/assets/units.ts";
import type { ModuleApi, Values } from "../../types/modules/declaration.ts";
import { findNamed, type PlanNames } from "./plan_names.ts";

/** What a module adds to the readable forms that follow from the names and types of its parameters. */
export interface PlanForm<V = Values> {
  /** UP17: for a template that names no version, if that of release 0.4.0 would not work. */
  readonly templateVersion?: number;
  /** UP17: for parameters that a template or the draft that activates the module leaves out, unless the revision has earlier defaults. */
  readonly newDefaults?: Readonly<Record<string, unknown>>;
  readonly fields?: Readonly<Record<string, ReadableField>>;
  /** For parameters without a readable form that a draft leaves to the operators. */
  readonly examples?: Readonly<Record<string, unknown>>;
  /** Throws InputError for values with which the module starts on no chain. */
  check?(values: V, names: PlanNames): void;
  /** The names for later modules of the same plan. */
  extendNames?(values: V, names: PlanNames): PlanNames;
  /** What founding a chain from a template warns of. `given` is the JSON of the parameters, and `modules` are those of the chain. */
  warningOf?(given: Readonly<Record<string, unknown>>, modules: readonly string[]): string | undefined;
  /** What a draft tells the operators who activate the module. */
  readonly note?: string;
}

export interface ReadableField {
  /** A second key for the parameter, which takes only the readable form. */
  readonly alias?: string | undefined;
  readonly example: unknown;
  /** Whether a value is in the readable form. Others are read as the declaration says. */
  readonly isReadable: (json: unknown) => boolean;
  readonly schemaOf: (context: ReadingContext) => z.ZodType;
}

export interface ReadingContext {
  readonly names: PlanNames;
  /** The modules that a plan can name. */
  readonly apis: readonly ModuleApi[];
}

/** Reports an InputError of `convert` as a mistake of this value. */
export function converted<S extends z.ZodType, T>(schema: S, convert: (value: z.output<S>) => T) {
  return schema.transform((value, context) => {
    try {
      return convert(value);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      context.addIssue({ code: "custom", message: error.message });
      return z.NEVER;
    }
  });
}

const textOr = (error: string) => z.union([z.string(), z.number()], { error });
const isNumber = (value: string | number): boolean => /^\d{1,10}$/.test(`${value}`.trim());

const wholeError = "must be a whole number from 0 to 4294967295";
export const whole = z.int({ error: wholeError }).min(0, { error: wholeError }).max(0xffff_ffff, { error: wholeError });

/** In either case, with or without 0x. */
export const account = z
  .string({ error: "must be an account: 64 hex digits" })
  .trim()
  .regex(/^(0x)?[0-9a-f]{64}$/i, { error: "must be an account: 64 hex digits" })
  .transform((text) => text.slice(-64).toLowerCase());

/** As text with a digit before the point. */
export const decimal = converted(textOr('must be a decimal such as "0.01"'), (value) => {
  parseDecimal(value, "it");
  return `${value}`.trim().replace(/^\./, "0.").replace(/\.$/, "");
});

/** In millionths. */
export const percent = converted(z.string({ error: 'must be a percentage such as "0.5%"' }), (text) => parsePercent(text, "it"));

/** In whole multiples of `unitMs`. */
export function duration(unitMs: 1 | 1_000) {
  const error = 'must be a duration with its unit, such as "90s", "15m", "48h" or "7d"';
  return converted(z.union([z.string(), z.literal(0)], { error }), (given) => {
    const text = `${given}`.trim();
    const ms = text === "0" || /[a-z]$/.test(text) ? parseDuration(text, "s") : Number.NaN;
    if (!(ms >= 0)) throw new InputError(error);
    if (!Number.isInteger(ms / unitMs)) throw new InputError(`must be a whole number of ${unitMs === 1 ? "milliseconds" : "seconds"}`);
    return ms / unitMs;
  });
}

export const assetNumber = ({ assets }: PlanNames) =>
  converted(textOr('must be a symbol such as "USD", or the number of an asset'), (value) =>
    isNumber(value) ? Number(value) : findNamed(assets, `${value}`, "asset").asset,
  );

export const marketNumber = ({ markets }: PlanNames) =>
  converted(textOr('must be a symbol such as "ETH/USD", or the number of a market'), (value) =>
    isNumber(value) ? Number(value) : findNamed(markets, `${value}`, "market").market,
  );

export const feedNumber = ({ feeds = [] }: PlanNames) =>
  converted(textOr('must be a symbol such as "ETH/USD", or the number of a feed'), (value) =>
    isNumber(value) ? Number(value) : findNamed(feeds, `${value}`, "feed").feed,
  );

const feedError = 'must be the symbol of a feed, such as "ETH/USD"';
export const feedSymbol = z
  .string({ error: feedError })
  .trim()
  .toUpperCase()
  .regex(/^[A-Z0-9]{1,12}\/[A-Z0-9]{1,12}$/, { error: feedError });

/** A parameter that the declaration has as text, written as a list of objects. */
export function listField<T>(form: {
  readonly example: readonly object[];
  readonly itemOf: (names: PlanNames) => z.ZodType<T>;
  readonly format: (items: readonly T[]) => string;
}): ReadableField {
  const error = `must be a list such as ${JSON.stringify(form.example)}`;
  return {
    example: form.example,
    isReadable: (json) => typeof json !== "string",
    schemaOf: ({ names }) => z.array(form.itemOf(names), { error }).transform((items) => form.format(items)),
  };
}

/** A parameter that the declaration has as ids in a row, written as a list or with commas. */
export function accountsField({ example, max }: { readonly example: readonly string[]; readonly max: number }): ReadableField {
  const error = `must be a list of at most ${max} accounts`;
  const list = z.array(account, { error }).max(max, { error });
  const split = (json: unknown): unknown => (typeof json === "string" ? json.trim().split(/[\s,]+/) : json);
  return {
    example,
    isReadable: (json) => typeof json !== "string" || /[\s,]/.test(json),
    schemaOf: () => z.preprocess(split, list).transform((ids) => ids.join("")),
  };
}

/** An amount of the fee asset, such as "1.5 USD". `jsonOf` gives its smallest units as the declaration has them. */
export function feeAmountField(jsonOf: (units: bigint) => string | number): ReadableField {
  const AMOUNT = /^\s*([\d.,]+)\s+(\S+)\s*$/;
  return {
    example: "1 USD",
    isReadable: (json) => typeof json === "string" && AMOUNT.test(json) && /[A-Za-z]/.test(json),
    schemaOf: ({ names }) =>
      converted(z.string(), (text) => {
        const [, digits = "", symbol = ""] = AMOUNT.exec(text) ?? [];
        const { asset, decimals } = findNamed(names.assets, symbol, "asset");
        if (names.feeAsset === undefined || decimals === undefined)
          throw new InputError(`the fee asset or the decimals of ${symbol} are not known; write smallest units, or pass --node`);
        if (asset !== names.feeAsset) throw new InputError(`must be an amount of the fee asset, and that is not ${symbol}`);
        return jsonOf(parseUnits(digits, decimals));
      }),
  };
}

/** For a parameter of up to 64 bits. */
export const smallFeeAmount: ReadableField = { ...feeAmountField(Number), example: "0.0001 USD" };

const UNIT_IN_NAME = /(Ms|Seconds|Ppm|Percent)(?=[A-Z]|$)/;
const wholePercent = converted(z.string({ error: 'must be a percentage such as "5%"' }), (text) => {
  const [, digits] = /^\s*(\d{1,3})\s*%\s*$/.exec(text) ?? [];
  if (digits === undefined) throw new InputError('must be a whole percentage such as "5%"');
  return Number(digits);
});
const UNITS: Readonly<Record<string, { readonly example: string; readonly schema: z.ZodType }>> = {
  Ms: { example: "1h", schema: duration(1) },
  Seconds: { example: "1h", schema: duration(1_000) },
  Ppm: { example: "0.05%", schema: percent },
  Percent: { example: "5%", schema: wholePercent },
};

/** A number whose name has a unit: `delayMs` takes "48h", also under the key `delay`. Undefined for another name. */
export function unitField(name: string): ReadableField | undefined {
  const unit = UNITS[UNIT_IN_NAME.exec(name)?.[0] ?? ""];
  if (unit === undefined) return undefined;
  const isReadable = (json: unknown): boolean => typeof json === "string" && !/^\d+$/.test(json);
  return { alias: name.replace(UNIT_IN_NAME, ""), example: unit.example, isReadable, schemaOf: () => unit.schema };
}

/** The readable form of each parameter that has one, by the parameter's name. */
export function readableFieldsOf(api: ModuleApi, form: PlanForm | undefined): ReadonlyMap<string, ReadableField> {
  const { fields } = api.parameters;
  const derived = Object.entries(fields).flatMap(([name, { kind }]): [string, ReadableField][] => {
    if (kind.type === "u128") return [[name, feeAmountField(String)]];
    if (kind.type === "account") return [[name, { example: "ACCOUNT", isReadable: () => true, schemaOf: () => account }]];
    const field = /^u\d+$/.test(kind.type) ? unitField(name) : undefined;
    return field === undefined ? [] : [[name, Object.hasOwn(fields, field.alias ?? "") ? { ...field, alias: undefined } : field]];
  });
  return new Map([...derived, ...Object.entries(form?.fields ?? {})]);
}

/** For `check`. Throws InputError. */
export function requireRange(
  value: number,
  { name, min, max }: { readonly name: string; readonly min: number; readonly max: number },
): void {
  if (value < min || value > max) throw new InputError(`${name} must be from ${min} to ${max}, and is ${value}`);
}
