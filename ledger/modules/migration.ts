/** UP18: checks that an application's `replaces` is true, in its declaration and when `activate` runs. */

import { toHex } from "../../types/bytes.ts";
import type { ModuleApi, TableApi, Values } from "../../types/modules/declaration.ts";
import { encodedKeyOf } from "../../types/modules/key_prefix.ts";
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

/** Runs `activate`, unless the plan repeats the active version. Throws a TypeError if it has left a row of a migrated table
 *  unread, as after a forgotten cursor, or has added fewer rows to `tables` than the migrated ones had. */
export function migrateAll(
  { api: { version, replaces = {} }, tables }: { readonly api: ModuleApi; readonly tables: Readonly<Record<string, TableReader>> },
  migration: Migration,
  activate: (migration: Migration) => void,
): void {
  if (migration.fromVersion === version) return;
  const counted = Object.values(migration.fromApi?.tables ?? {}).flatMap((api) =>
    replaces[api.name] === "migrated" ? [[api.name, countingReads(migration.previous[api.name] as TableReader, api)] as const] : [],
  );
  const before = Object.values(tables).map((table) => ({ table, count: table.count }));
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
  const had = counted.reduce((sum, [, { reader }]) => sum + reader.count, 0);
  const added = before.reduce((sum, { table, count }) => sum + Math.max(0, table.count - count), 0);
  if (added < had)
    throw new TypeError(
      `activate has added ${added} rows for the ${had} of the migrated tables; declare a table "discarded" if some of its rows are to go`,
    );
}

/** Counts distinct keys by their bytes, since an object with further fields is a key too. */
function countingReads(table: TableReader, api: TableApi): { readonly reader: TableReader; readonly rowsRead: () => number } {
  const keys = new Set<string>();
  const note = (key: Values): unknown => keys.add(toHex(encodedKeyOf(api, key)));
  const reader: TableReader = {
    count: table.count,
    get(key) {
      const value = table.get(key);
      if (value !== undefined) note(key);
      return value;
    },
    has(key) {
      const isPresent = table.has(key);
      if (isPresent) note(key);
      return isPresent;
    },
    list(request) {
      const page = table.list(request);
      for (const { key } of page.entries) note(key);
      return page;
    },
  };
  return { reader, rowsRead: () => keys.size };
}
