/** Reads a part of a declared value. A client asks only for the fields that it uses, so it also reads the responses of older nodes, which
 *  lack others. */

import { createSchema, type Schema, type Selection } from "./schema.ts";

type Item<T> = T extends readonly (infer Each)[] ? Each : T;
type KeysOf<T> = T extends object ? keyof T & string : never;
type At<T, Key> = T extends object ? (Key extends keyof T ? T[Key] : never) : never;

/** Names of fields of T, or of the items of T. `{ name: [...] }` selects within a field. */
type Names<T, Each = Item<T>> = readonly (
  | KeysOf<Each>
  | `${KeysOf<Each>}?`
  | { readonly [Key in KeysOf<Each> as Key | `${Key}?`]?: Names<At<Each, Key>> }
)[];

/** Each selected name with the selection within it. */
type Entries<Entry> = Entry extends string ? [Entry, undefined] : { [Name in keyof Entry]: [Name, Entry[Name]] }[keyof Entry];
type KeyOf<Name> = Name extends `${infer Key}?` ? Key : Name;

export type Selected<T, N> = N extends readonly (infer Entry)[]
  ? T extends readonly (infer Each)[]
    ? readonly Selected<Each, N>[]
    : T extends object
      ? {
          readonly [E in Entries<Entry> as KeyOf<E[0]> & keyof T]: E[0] extends `${string}?`
            ? Selected<NonNullable<At<T, KeyOf<E[0]>>>, E[1]> | undefined
            : Selected<At<T, E[0]>, E[1]>;
        }
      : T
  : T;

/** A schema that reads only the named fields. A name that ends in "?" is tolerant: if that field is missing, null or invalid, it reads as
 *  undefined. Lists, unions and nullable values pass the selection on to their objects.
 *
 *  `select(account, ["asset", "executedHeight?", { "record?": ["available"] }])` */
export function select<T, const N extends Names<T>>(schema: Schema<T>, names: N): Schema<Selected<T, N>> {
  const selection = compile(names);
  return createSchema(schema.jsonSchema, (json) => schema.match(json, selection), schema.write) as Schema<Selected<T, N>>;
}

function compile(names: readonly unknown[]): Selection {
  const entries = names.flatMap((entry) => Object.entries(typeof entry === "string" ? { [entry]: undefined } : (entry as object)));
  return entries.map(([name, inner]) => ({ key: name.replace(/\?$/, ""), isTolerant: name.endsWith("?"), inner: inner && compile(inner) }));
}
