/** UP18 in `sealstone upgrade`: refuses a version that loses rows or numbers unnamed, and lists the rows that a plan deletes. */

import { createRouteCaller } from "../client/route_caller.ts";
import { withAllVersions } from "../ledger/upgrades/known_modules.ts";
import { printable } from "../node/cli/client.ts";
import { answered, baseUrlOf, type NodeChoice } from "../node/cli/node_option.ts";
import { usageFailure } from "../node/command/failure.ts";
import type { ModuleApi, TableFate } from "../types/modules/declaration.ts";
import { findReplacementError, type Replacement, replacedTablesOf } from "../types/modules/replacement.ts";
import { type ModulesResponse, tableRoutesOf } from "../types/rpc/module_routes.ts";

type Known = readonly { readonly api: ModuleApi }[];
/** Of a plan file, or of a signed plan. */
type Entry = { readonly version: number } & ({ readonly name: string } | { readonly id: number });

export interface ReplacedTable {
  readonly module: string;
  readonly table: string;
  readonly fate: TableFate;
  /** Null: the node runs an earlier release, which does not count them. */
  readonly rows: number | null;
  /** Those of the first rows, as JSON. */
  readonly keys: readonly unknown[];
}

const KEYS_SHOWN = 10;
const LIST_DEADLINE_MS = 30_000;

/** A chain before revision 5 would apply such a plan, so no option overrides this. Throws CommandFailure "usage". */
export function requireSafeReplacements(entries: readonly Entry[], known: Known): void {
  const errors = replacementsOf(entries, known).flatMap((replacement) => findReplacementError(replacement) ?? []);
  if (errors.length > 0) throw usageFailure(errors.join("\n"));
}

/** The tables of the running chain that these versions replace. Throws CommandFailure, also as `requireSafeReplacements` does. */
export async function fetchReplacedTables(
  entries: readonly Entry[],
  { list, modules }: { readonly list: Pick<ModulesResponse, "modules">; readonly modules: Known },
  choice: NodeChoice,
): Promise<readonly ReplacedTable[]> {
  requireSafeReplacements(entries, modules);
  const replaced: ReplacedTable[] = [];
  for (const { previous, next } of replacementsOf(entries, modules)) {
    if (!list.modules.some(({ id, version }) => id === previous.id && version === previous.version)) continue;
    for (const table of replacedTablesOf({ previous, next })) {
      const call = createRouteCaller({ baseUrl: baseUrlOf(choice.node), deadlineMs: LIST_DEADLINE_MS });
      const page = answered(await call(tableRoutesOf(previous, table).list, { count: KEYS_SHOWN }), choice);
      const keys = page.entries.map(({ key }) => table.key.schema.write(key));
      replaced.push({
        module: next.name,
        table: table.name,
        fate: next.replaces?.[table.name] as TableFate,
        rows: page.rows ?? null,
        keys,
      });
    }
  }
  return replaced;
}

/** Undefined if the plan keeps every table. */
export function replacedTablesText(replaced: readonly ReplacedTable[]): string | undefined {
  const lines = replaced.flatMap(({ module, table, fate, rows, keys }) => {
    const count = rows === null ? "an unknown number of rows" : rows === 1 ? "1 row" : `${rows} rows`;
    if (fate === "migrated") return `${module}.${table} has ${count}, which the new version migrates.`;
    const more = rows !== null && rows > keys.length ? [`  and ${rows - keys.length} more`] : [];
    return [
      `${module}.${table} has ${count}, which the plan DELETES.`,
      ...keys.map((key) => printable(`  ${JSON.stringify(key)}`)),
      ...more,
    ];
  });
  return lines.length === 0 ? undefined : lines.join("\n");
}

function replacementsOf(entries: readonly Entry[], known: Known): readonly Replacement[] {
  const apis = withAllVersions(known).map(({ api }) => api);
  return entries.flatMap((entry) => {
    const versions = apis.filter(({ id, name }) => ("id" in entry ? id === entry.id : name === entry.name));
    const [previous, next] = [entry.version - 1, entry.version].map((version) => versions.find((api) => api.version === version));
    return previous === undefined || next === undefined ? [] : { previous, next };
  });
}
