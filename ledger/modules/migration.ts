/** UP18: checks that an application's `replaces` is true, in its declaration and when `activate` runs. */

import type { ModuleApi } from "../../types/modules/declaration.ts";
import { type Replacement, replacedTablesOf } from "../../types/modules/replacement.ts";
import { meantHint } from "../../types/near.ts";
import type { TableReader } from "./context.ts";
import type { Migration } from "./interface.ts";

/** A name that is left over from an earlier version is a mistake too, since it would allow a later loss unnoticed. */
export function findReplacesMistakes(
  { previous, next }: Partial<Replacement> & Pick<Replacement, "next">,
  { hasActivate }: { readonly hasActivate: boolean },
): string[] {
  const replaced = previous === undefined ? [] : replacedTablesOf({ previous, next }).map(({ name }) => name);
  return Object.entries(next.replaces ?? {}).flatMap(([name, fate]) => {
    if (!replaced.includes(name))
      return `replaces.${name}: is no table of previous that this version changes or lacks${meantHint(name, replaced) || "; remove it"}`;
    return fate === "migrated" && !hasActivate ? `replaces.${name}: is "migrated", so add an activate that copies previous.${name}` : [];
  });
}

/** Runs `activate`. Throws a TypeError if it has read fewer rows of a migrated table than that has, as after a forgotten cursor. */
export function migrateAll({ replaces = {} }: ModuleApi, migration: Migration, activate: (migration: Migration) => void): void {
  const counted = Object.entries(migration.previous).flatMap(([name, table]) =>
    replaces[name] === "migrated" && table !== undefined ? [[name, countingReads(table)] as const] : [],
  );
  activate({
    ...migration,
    previous: { ...migration.previous, ...Object.fromEntries(counted.map(([name, { reader }]) => [name, reader])) },
  });
  for (const [name, { reader, rowsRead }] of counted) {
    if (rowsRead() < reader.count)
      throw new TypeError(
        `activate has read ${rowsRead()} of the ${reader.count} rows of previous.${name}, and the others would be deleted`,
      );
  }
}

function countingReads(table: TableReader): { readonly reader: TableReader; readonly rowsRead: () => number } {
  let rows = 0;
  function counted<T>(result: T, rowsOf: (result: T) => number): T {
    rows += rowsOf(result);
    return result;
  }
  const reader: TableReader = {
    count: table.count,
    get: (key) => counted(table.get(key), (value) => Number(value !== undefined)),
    has: (key) => counted(table.has(key), Number),
    list: (request) => counted(table.list(request), ({ entries }) => entries.length),
  };
  return { reader, rowsRead: () => rows };
}
