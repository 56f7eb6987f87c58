/** Compares what a release offered with what is offered now. Everything may grow; nothing may go or change. */

import { readRecord } from "./archive.ts";

/** Names under headings: the flags of each command, the members of each type. */
export type Listing = Readonly<Record<string, readonly string[]>>;

/** Reads a file of this folder that has a line `heading: name name …` for each heading. */
export function readListing(name: string): Listing {
  const lines = readRecord(name)
    .toString()
    .matchAll(/^(.+?):(?: (.*))?$/gm);
  return Object.fromEntries([...lines].map(([, heading, names]) => [heading, names?.split(" ") ?? []]));
}

/** The headings and names of `recorded` that `present` lacks. */
export function missingNames(recorded: Listing, present: Listing): string[] {
  return Object.entries(recorded).flatMap(([heading, names]) => {
    const found = present[heading];
    return found === undefined ? [heading] : names.filter((name) => !found.includes(name)).map((name) => `${heading}: ${name}`);
  });
}

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> => typeof value === "object" && value !== null;

/** Where the JSON value `present` differs from `recorded`. Objects may have more fields; lists keep their length and order.
 *  `{ "$any": "string" }` stands for any value of that type. A module may have more queries, and a query more fields in its output,
 *  since both go by name. */
export function differences(recorded: unknown, present: unknown, path: string): string[] {
  if (isObject(recorded) && recorded.$any === typeof present) return [];
  if (!isObject(recorded) || !isObject(present) || Array.isArray(recorded) !== Array.isArray(present))
    return recorded === present ? [] : [`${path}: was ${JSON.stringify(recorded)}, is ${JSON.stringify(present)}`];
  if (Array.isArray(recorded) && Array.isArray(present) && /\.declaration\.queries(\.\w+\.output)?$/.test(path)) {
    const namesakeOf = ({ name }): unknown => present.find((each) => each.name === name);
    return recorded.flatMap((each) => differences(each, namesakeOf(each), `${path}.${each.name}`));
  }
  if (Array.isArray(recorded) && recorded.length !== present.length)
    return [`${path}: had ${recorded.length} items, has ${present.length}`];
  return Object.entries(recorded).flatMap(([key, value]) => differences(value, present[key], `${path}.${key}`));
}
