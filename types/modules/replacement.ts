/** UP18: what the next version of a module must say about the version that it replaces. It compares declarations, and reads no state. */

import { isTrailing } from "../schema/fields.ts";
import type { Layout, ModuleApi, TableApi } from "./declaration.ts";

export interface Replacement {
  readonly previous: ModuleApi;
  readonly next: ModuleApi;
}

/** Clients and stored receipts know the entries of these sections by their positions. */
const NUMBERED_SECTIONS = ["operations", "events", "errors"] as const;

/** UP19: the version that must be active for this one to replace it. */
export const followedVersionOf = ({ version, follows }: ModuleApi): number => follows ?? version - 1;

/** UP19: the declaration that replaces this version, among those of one module in ascending order. */
export const successorOf = (active: number, versions: readonly ModuleApi[]): ModuleApi | undefined =>
  versions.findLast((api) => followedVersionOf(api) === active);

/** UP19: why a version of an application gets no second plan. */
export const droppedVersionText = ({ name, version }: Pick<ModuleApi, "name" | "version">): string =>
  `the chain has dropped version ${version} of ${name}, and nodes need its file unchanged to replay that block: ` +
  `put the correction into version ${version + 1}, which names that file's application as dropped`;

/** UP6: whether an upgrade keeps the rows of one table for the other. */
export const isSameTable = (left: TableApi, right: TableApi): boolean => shapeOf(left) === shapeOf(right);

/** The tables of `previous` that `next` changes or lacks. The upgrade deletes their rows. */
export function replacedTablesOf({ previous, next }: Replacement): readonly TableApi[] {
  return Object.values(previous.tables).filter((table) => !Object.values(next.tables).some((each) => isSameTable(each, table)));
}

/** Why `next` may not replace `previous`, in one line that says what to change. Undefined if it may. */
export function findReplacementError(replacement: Replacement): string | undefined {
  const { previous, next } = replacement;
  if (previous.version !== next.version && previous.version !== followedVersionOf(next))
    return `${next.name} cannot go from version ${previous.version} to version ${next.version}, which does not name it as previous`;
  const unnamed = replacedTablesOf(replacement).filter(({ name }) => next.replaces?.[name] === undefined);
  const mistakes = [
    ...unnamed.map(
      ({ name }) =>
        `it ${name in next.tables ? "changes" : "lacks"} the table ${name}, whose rows would be deleted: ` +
        `copy them in activate and declare replaces: { ${name}: "${name in next.tables ? "migrated" : "rewritten"}" }, ` +
        `or declare replaces: { ${name}: "discarded" }`,
    ),
    ...NUMBERED_SECTIONS.flatMap((section) => {
      const names = Object.keys(next[section]);
      const moved = Object.keys(previous[section]).find((name, position) => names[position] !== name);
      if (moved === undefined) return [];
      const change = names.includes(moved) ? "moves" : "lacks";
      return `it ${change} ${section}.${moved}, whose position is its number: keep the earlier ${section} in their order, and add new ones at the end`;
    }),
    ...(["operations", "events"] as const).flatMap((section) =>
      Object.values(previous[section])
        .filter((layout) => !keepsFields(layout, next[section][layout.name] ?? layout))
        .map(
          ({ name }) =>
            `it changes the fields of ${section}.${name}, by which earlier bytes are read: keep them, and add the new form at the end of ${section}`,
        ),
    ),
  ];
  return mistakes.length === 0 ? undefined : `${next.name} cannot go to version ${next.version}, since ${mistakes.join("; and ")}`;
}

/** Trailing bytes have no padding, so their limit may grow. */
function keepsFields(earlier: Layout, later: Layout): boolean {
  const formOf = ({ fields }: Layout): string =>
    JSON.stringify(
      Object.entries(fields).map(([name, { kind, bytes }]) =>
        isTrailing({ kind }) && "bytesMax" in kind ? [name, bytes - kind.bytesMax] : [name, kind],
      ),
    );
  return formOf(earlier) === formOf(later) && later.bytes >= earlier.bytes;
}

function shapeOf({ name, key, value, depth, ordered }: TableApi): string {
  const kindsOf = ({ fields }: typeof key): unknown => Object.entries(fields).map(([field, { kind }]) => [field, kind]);
  return JSON.stringify([name, kindsOf(key), kindsOf(value), depth, ordered]);
}
