/** Building blocks of the scenario schema. Every error message says what is allowed, so that no other document is needed. They are
 *  declarative, because json_schema.ts derives the schema for editors from them. */

import * as z from "zod";
import { VALIDATORS_MAX } from "../../types/limits.ts";
import { camelCase, spellingsOf, suggestionFor } from "./spelling.ts";

export const VALIDATOR_INDEX_MAX = VALIDATORS_MAX - 1;
export const REPEATS_MAX = 1_000;

export const integer = (min: number, max: number) => {
  const error = `must be a whole number from ${min} to ${max}`;
  return z.int({ error }).min(min, { error }).max(max, { error });
};

export const validatorIndex = integer(0, VALIDATOR_INDEX_MAX);

export const real = (min: number, max: number) => {
  const error = `must be a number from ${min} to ${max}`;
  return z.number({ error }).min(min, { error }).max(max, { error });
};

export const flag = z.boolean({ error: "must be true or false" });

/** SC15: the key `optional` of a fault, a Byzantine validator or a builder. */
export const optionalFlag = flag.optional().describe("The run is conclusive even if this has no effect. Default: false.");

/** Turns the key `optional` of a file into `isOptional` of the manifest. */
export const withIsOptional = <Read extends { readonly optional?: boolean | undefined }>({ optional, ...rest }: Read) => ({
  ...rest,
  ...(optional === true && { isOptional: true as const }),
});

/** Names may use any script, but no control characters, line separators or bidirectional marks. */
const UNPRINTABLE = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\u202A-\u202E\u2066-\u2069]/u;

/** Normalizes a name, so that composed and decomposed accents compare equal. */
export const text = (max: number) => {
  const error = `must be 1 to ${max} printable characters`;
  const isPrintable = (value: string): boolean => value !== "" && [...value].length <= max && !UNPRINTABLE.test(value);
  return z.string({ error }).normalize().refine(isPrintable, { error }).meta({ minLength: 1 });
};

/** One of these names in any spelling. The result is the name as it is listed. */
export const oneOf = <const Name extends string>(names: readonly Name[]) =>
  z
    .enum(names.flatMap(spellingsOf), { error: ({ input }) => unknownName(input, names) })
    .meta({ suggested: names })
    .transform((name) => camelCase(name) as Name);

function unknownName(typed: unknown, names: readonly string[]): string {
  const suggestion = suggestionFor(typed, names);
  return `${suggestion === "" ? "" : `unknown ${JSON.stringify(typed)}${suggestion}; `}must be one of ${names.join(", ")}`;
}

export const listOf = <Item extends z.ZodType>(
  item: Item,
  { what, min = 0, max }: { readonly what: string; readonly min?: number; readonly max: number },
) => {
  const error = `must be a list of ${min} to ${max} ${what}`;
  return z.array(item, { error }).min(min, { error }).max(max, { error });
};

/** A union that reports only the mistakes of the option that the user meant. No value may fit two options. */
export function either<const Options extends readonly [z.ZodType, ...z.ZodType[]]>(
  options: Options,
  meantBy: (value: unknown) => z.ZodType,
) {
  return z.preprocess((value, context) => {
    for (const { path, message } of meantBy(value).safeParse(value).error?.issues ?? []) {
      context.issues.push({ code: "custom", path, message, input: value });
    }
    return value;
  }, z.union(options));
}

/** A list, in which a single item may stand without brackets. */
export function oneOrMore<Item extends z.ZodType>(item: Item, limits: Parameters<typeof listOf>[1]) {
  const list = listOf(item, limits);
  const single = item.transform((value) => [value]);
  return either([single, list], (value) => (typeof value === "string" || typeof value === "number" ? single : list));
}

type Shape = Readonly<Record<string, z.ZodType>>;

/** An object that rejects unknown keys. Messages leave out the `unlisted` keys. */
export const strict = <Fields extends Shape>(shape: Fields, unlisted: readonly string[] = []) =>
  z.strictObject(shape, {
    error: (issue) => {
      const keys = Object.keys(shape).filter((key) => !unlisted.includes(key));
      if (issue.code !== "unrecognized_keys") return `must be an object with: ${keys.join(", ")}`;
      const unknown = issue.keys.map((key) => `${JSON.stringify(key)}${suggestionFor(key, keys)}`);
      return `unknown ${unknown.join(", ")}; allowed here: ${keys.join(", ")}`;
    },
  });

/** A strict object that also takes the former names of its keys, as `{ key: "formerKey" }`. The result has the present names. */
export function renamed<Fields extends Shape>(shape: Fields, formerly: Readonly<Partial<Record<keyof Fields, string>>>) {
  const pairs = Object.entries(shape).flatMap(([key, field]) => {
    const former = formerly[key];
    return former === undefined ? [] : [{ key, former, field }];
  });
  const loose: Record<string, z.ZodType> = { ...shape };
  for (const { key, former, field } of pairs) {
    // A default applies only if both names are absent.
    const bare = field instanceof z.ZodDefault ? (field.unwrap() as z.ZodType) : field;
    loose[key] = bare.optional();
    loose[former] = bare.optional().meta({ description: `The former name of "${key}".`, doNotSuggest: true });
  }
  // The JSON Schema form of what the transform below checks.
  const rules = pairs.map(({ key, former, field }) =>
    field.safeParse(undefined).success ? { not: { required: [key, former] } } : { oneOf: [{ required: [key] }, { required: [former] }] },
  );
  const unlisted = pairs.map(({ former }) => former);
  const object = strict(loose, unlisted).meta(rules.length === 0 ? {} : { allOf: rules });
  const withPresentNames = object.transform((given, context) => {
    const result = Object.fromEntries(Object.entries(given).filter(([key]) => !unlisted.includes(key)));
    for (const { key, former, field } of pairs) {
      const refuse = (message: string): number => context.issues.push({ code: "custom", path: [key], message, input: given });
      if (given[key] !== undefined && given[former] !== undefined) refuse(`give either "${key}" or "${former}", not both`);
      result[key] = given[key] ?? given[former];
      if (result[key] !== undefined) continue;
      const omitted = field.safeParse(undefined);
      result[key] = omitted.data;
      for (const { message } of omitted.error?.issues ?? []) refuse(message);
    }
    return result;
  });
  // The type of a shape that is built in a loop is lost.
  return withPresentNames as unknown as z.ZodPipe<z.ZodObject<Fields>, z.ZodTransform<z.output<z.ZodObject<Fields>>>>;
}

/** The name of one of the `variants`, in any spelling or by a former name. */
export const tag = <const Name extends string>(name: Name, formerNames: readonly string[] = []) =>
  z
    .enum([name, ...formerNames].flatMap(spellingsOf))
    .meta({ suggested: [name] })
    .transform(() => name);

type Variant = z.core.$ZodTypeDiscriminable;

/** One of several objects, told apart by the `tag` in `key`. */
export function variants<const Options extends readonly [Variant, ...Variant[]]>(key: string, options: Options) {
  const names = (): readonly string[] => options.map((option) => String([...(option._zod.propValues[key] ?? [])][0]));
  return z.discriminatedUnion(key, options, {
    error: (issue) =>
      issue.code === "invalid_union"
        ? unknownName((issue.input as Readonly<Record<string, unknown>>)[key], names())
        : `must be an object with "${key}": one of ${names().join(", ")}`,
  });
}
