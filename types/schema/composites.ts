/** Schemas that are made of other schemas. They exist in JSON only. */

import { createSchema, type Infer, Mismatch, type Scalar, type Schema, type Selection } from "./schema.ts";

export type Shape = Readonly<Record<string, Schema<unknown>>>;

type OptionalKeys<S extends Shape> = { [K in keyof S]: S[K] extends { readonly isOptional: true } ? K : never }[keyof S];
type Flat<T> = { [K in keyof T]: T[K] };

/** The object that a shape describes. */
export type InferShape<S extends Shape> = Flat<
  { readonly [K in Exclude<keyof S, OptionalKeys<S>>]: Infer<S[K]> } & { readonly [K in OptionalKeys<S>]?: Infer<S[K]> }
>;

export interface ObjectSchema<S extends Shape> extends Schema<InferShape<S>> {
  readonly shape: S;
}

export interface Optional<S> extends Schema<Infer<S> | undefined> {
  readonly isOptional: true;
  readonly inner: S;
}

const NO_OBJECT = new Mismatch("an object");

const isObject = (json: unknown): json is Readonly<Record<string, unknown>> =>
  typeof json === "object" && json !== null && !Array.isArray(json);

/** Reading ignores unknown fields. Writing leaves them out, and keeps the order that the others have in the value. */
export function object<S extends Shape>(shape: S): ObjectSchema<S> {
  const entries = Object.entries(shape);
  const schemas = new Map(entries);
  const properties = Object.fromEntries(entries.map(([key, schema]) => [key, schema.jsonSchema]));
  const required = entries.filter(([, schema]) => !("isOptional" in schema)).map(([key]) => key);
  const match = (json: unknown, selection?: Selection): unknown => {
    if (!isObject(json)) return NO_OBJECT;
    if (selection !== undefined) return matchSelected(schemas, json, selection);
    const result: Record<string, unknown> = {};
    for (const [key, schema] of entries) {
      const value = schema.match(Object.hasOwn(json, key) ? json[key] : undefined);
      if (value instanceof Mismatch) return value.under(key);
      if (value !== undefined) result[key] = value;
    }
    return result;
  };
  const write = (value: unknown): unknown => {
    const json: Record<string, unknown> = {};
    for (const key in value as object) {
      const written = schemas.get(key)?.write((value as Record<string, unknown>)[key]);
      if (written !== undefined) json[key] = written;
    }
    return json;
  };
  return { ...createSchema({ type: "object", properties, required }, match, write), shape } as ObjectSchema<S>;
}

function matchSelected(schemas: ReadonlyMap<string, Schema<unknown>>, json: Readonly<Record<string, unknown>>, selection: Selection) {
  const result: Record<string, unknown> = {};
  for (const { key, isTolerant, inner } of selection) {
    // A selection over a union also names the fields of its other members.
    if (!schemas.has(key)) continue;
    const value = schemas.get(key)?.match(Object.hasOwn(json, key) ? json[key] : undefined, inner);
    if (value instanceof Mismatch && !isTolerant) return value.under(key);
    result[key] = isTolerant && (value === null || value instanceof Mismatch) ? undefined : value;
  }
  return result;
}

/** At most `countMax` items. One item that does not match fails the whole list. */
export function list<T>(item: Schema<T>, countMax: number): Schema<readonly T[]> {
  const mismatch = new Mismatch(`a list of at most ${countMax} items`);
  const match = (json: unknown, selection?: Selection): readonly T[] | Mismatch => {
    if (!Array.isArray(json) || json.length > countMax) return mismatch;
    const items: T[] = [];
    for (const each of json) {
      const value = item.match(each, selection);
      if (value instanceof Mismatch) return value.under(items.length);
      items.push(value);
    }
    return items;
  };
  return createSchema({ type: "array", items: item.jsonSchema, maxItems: countMax }, match, (items) =>
    items.map((each) => item.write(each)),
  );
}

/** An object with at most `countMax` keys of any name. */
export function record<T>(item: Schema<T>, countMax: number): Schema<Readonly<Record<string, T>>> {
  const mismatch = new Mismatch(`an object of at most ${countMax} fields`);
  const match = (json: unknown): Readonly<Record<string, T>> | Mismatch => {
    if (!isObject(json) || Object.keys(json).length > countMax) return mismatch;
    const entries: [string, T][] = [];
    for (const [key, each] of Object.entries(json)) {
      const value = item.match(each);
      if (value instanceof Mismatch) return value.under(key);
      entries.push([key, value]);
    }
    return Object.fromEntries(entries);
  };
  return createSchema({ type: "object", additionalProperties: item.jsonSchema }, match, (value) =>
    Object.fromEntries(Object.entries(value).map(([key, each]) => [key, item.write(each)])),
  );
}

/** A field of an object that may be missing. */
export function optional<S extends Schema<unknown>>(inner: S): Optional<S> {
  const match = (json: unknown, selection?: Selection): unknown => (json === undefined ? undefined : inner.match(json, selection));
  const schema = createSchema(inner.jsonSchema, match, (value) => (value === undefined ? undefined : inner.write(value)));
  return { ...schema, isOptional: true, inner } as Optional<S>;
}

export function nullable<T>(inner: Schema<T>): Schema<T | null> {
  const { description, ...jsonSchema } = inner.jsonSchema;
  return createSchema<T | null>(
    { anyOf: [jsonSchema, { type: "null" }], ...(description === undefined ? {} : { description }) },
    (json, selection) => (json === null ? null : inner.match(json, selection)),
    (value) => (value === null ? null : inner.write(value)),
  );
}

/** One of several objects, told apart by the literal field `tag` that each of them has. */
export function union<Tag extends string, const M extends readonly (Schema<unknown> & { readonly shape: Record<Tag, Schema<unknown>> })[]>(
  tag: Tag,
  ...members: M
): Schema<Infer<M[number]>> {
  const memberOf = (value: Readonly<Record<string, unknown>>) => members.find(({ shape }) => shape[tag].read(value[tag]) !== undefined);
  const tags = members.map(({ shape }) => (shape[tag].match(undefined) as Mismatch).expected);
  const mismatch = new Mismatch(tags.join(" or "), [tag]);
  return createSchema<unknown>(
    { anyOf: members.map(({ jsonSchema }) => jsonSchema) },
    (json, selection) => (isObject(json) ? (memberOf(json)?.match(json, selection) ?? mismatch) : NO_OBJECT),
    (value) => memberOf(value as Record<string, unknown>)?.write(value),
  ) as Schema<Infer<M[number]>>;
}

/** A value of `scalar`, or else one of `other`. */
export function either<A, B>(scalar: Scalar<A>, other: Schema<B>): Schema<A | B> {
  return createSchema<A | B>(
    { anyOf: [scalar.jsonSchema, other.jsonSchema] },
    (json) => scalar.read(json) ?? other.match(json),
    (value) => (scalar.check(value) === undefined ? scalar.write(value as A) : other.write(value as B)),
  );
}

/** Any JSON value, passed on as it is. Only the size of the whole document bounds it. */
export const json: Schema<unknown> = createSchema({}, (value) => (value === undefined ? new Mismatch("a value") : value));
