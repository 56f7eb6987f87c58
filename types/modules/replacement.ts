/** UP18: what the next version of a module must say about the version that it replaces. It compares declarations, and reads no state. */

import type { ModuleApi, TableApi } from "./declaration.ts";

export interface Replacement {
  readonly previous: ModuleApi;
  readonly next: ModuleApi;
}

/** Clients and stored receipts know the entries of these sections by their positions. */
const NUMBERED_SECTIONS = ["operations", "events", "errors"] as const;

/** UP6: whether an upgrade keeps the rows of one table for the other. */
export const isSameTable = (left: TableApi, right: TableApi): boolean => shapeOf(left) === shapeOf(right);

/** The tables of `previous` that `next` changes or lacks. The upgrade deletes their rows. */
export function replacedTablesOf({ previous, next }: Replacement): readonly TableApi[] {
  return Object.values(previous.tables).filter((table) => !Object.values(next.tables).some((each) => isSameTable(each, table)));
}

/** Why `next` may not replace `previous`, in one line that says what to change. Undefined if it may. */
export function findReplacementError(replacement: Replacement): string | undefined {
  const { previous, next } = replacement;
  const unnamed = replacedTablesOf(replacement).filter(({ name }) => next.replaces?.[name] === undefined);
  const mistakes = [
    ...unnamed.map(
      ({ name }) =>
        `it ${name in next.tables ? "changes" : "lacks"} the table ${name}, whose rows would be deleted: ` +
        `copy them in activate and declare replaces: { ${name}: "migrated" }, or declare replaces: { ${name}: "discarded" }`,
    ),
    ...NUMBERED_SECTIONS.flatMap((section) => {
      const names = Object.keys(next[section]);
      const moved = Object.keys(previous[section]).find((name, position) => names[position] !== name);
      if (moved === undefined) return [];
      const change = names.includes(moved) ? "moves" : "lacks";
      return `it ${change} ${section}.${moved}, whose position is its number: keep the earlier ${section} in their order, and add new ones at the end`;
    }),
  ];
  return mistakes.length === 0 ? undefined : `${next.name} cannot go to version ${next.version}, since ${mistakes.join("; and ")}`;
}

function shapeOf({ name, key, value, depth, ordered }: TableApi): string {
  const kindsOf = ({ fields }: typeof key): unknown => Object.entries(fields).map(([field, { kind }]) => [field, kind]);
  return JSON.stringify([name, kindsOf(key), kindsOf(value), depth, ordered]);
}
