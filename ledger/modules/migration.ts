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
    if (fate === "migrated" && !(name in next.tables))
      return `replaces.${name}: this version has no such table; write "rewritten" if activate moves the rows into others`;
    return fate !== "discarded" && !hasActivate ? `replaces.${name}: is "${fate}", so add an activate that copies previous.${name}` : [];
  });
}

/** Runs `activate`, unless the plan repeats the active version. Throws a TypeError if it has left a row unread that is not
 *  discarded, as after a forgotten cursor, or has left a migrated table with fewer rows than it had. */
export function migrateAll(
  { api: { version, replaces = {} }, tables }: { readonly api: ModuleApi; readonly tables: Readonly<Record<string, TableReader>> },
  migration: Migration,
  activate: (migration: Migration) => void,
): void {
  if (migration.fromVersion === version) return;
  const counted = Object.values(migration.fromApi?.tables ?? {}).flatMap((api) =>
    (replaces[api.name] ?? "discarded") !== "discarded"
      ? [[api.name, countingReads(migration.previous[api.name] as TableReader, api)] as const]
      : [],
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
    const kept = tables[name]?.count ?? 0;
    if (replaces[name] === "migrated" && kept < reader.count)
      throw new TypeError(`activate has kept ${kept} of the ${reader.count} rows of ${name}; declare it "rewritten" if rows are to go`);
  }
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
