/** UP18, UP19 in `sealstone upgrade`: refuses a version that loses rows or numbers unnamed, and lists the rows that a plan deletes. */

import { createRouteCaller } from "../client/route_caller.ts";
import { usageFailure } from "../command/failure.ts";
import { printable } from "../command/sdk/client.ts";
import { answered, baseUrlOf, type NodeChoice } from "../command/sdk/node_option.ts";
import type { DefinedApplication } from "../ledger/modules/application.ts";
import { findKnown, withAllVersions } from "../ledger/upgrades/known_modules.ts";
import type { ModuleApi, TableFate } from "../types/modules/declaration.ts";
import {
  droppedVersionText,
  findReplacementError,
  followedVersionOf,
  type Replacement,
  replacedTablesOf,
} from "../types/modules/replacement.ts";
import { revision } from "../types/modules/revision.ts";
import type { PlannedModule } from "../types/modules/upgrade_plan.ts";
import { changesOf, REVISIONS } from "../types/revisions.ts";
import { type ModulesResponse, tableRoutesOf } from "../types/rpc/module_routes.ts";

type Known = readonly { readonly api: ModuleApi; readonly isApplication?: boolean; readonly application?: unknown }[];
type Listed = Pick<ModulesResponse, "modules" | "lastPlan">;
/** Of a plan file, or of a signed plan. */
type Entry = { readonly name: string; readonly version: number } | PlannedModule;

export interface ReplacedTable {
  readonly module: string;
  readonly table: string;
  /** "mayBeDiscarded": a SQL table that the version names in `discards` (QL10). */
  readonly fate: TableFate | "mayBeDiscarded";
  /** Null: it is a SQL table, or the node runs release 0.7.0. The node does not count their rows. */
  readonly rows: number | null;
  /** Those of the first rows, as JSON. */
  readonly keys: readonly unknown[];
}

const KEYS_SHOWN = 10;
const LIST_DEADLINE_MS = 30_000;

/** A chain before revision 5 would apply such a plan, so no option overrides this. `list` is undefined without a node.
 *  Throws CommandFailure "usage". */
export function requireSafeReplacements(entries: readonly Entry[], known: Known, list: Listed | undefined): void {
  const errors = [
    ...entries.flatMap((entry) => (list && isOfApplication(entry, known) && findRepeatError(entry, list)) || []),
    ...replacementsOf(entries, known).flatMap((replacement) => findReplacementError(replacement) ?? []),
    ...replacementsOf(entries, known).flatMap(({ next }) => findScriptError(next, known, list) ?? []),
    ...(list === undefined ? [] : findUncheckedMigrations(entries, known, list)),
  ];
  if (errors.length > 0) throw usageFailure(errors.join("\n"));
}

/** QL13. A plan that names the active version runs no script. */
function findScriptError(next: ModuleApi, known: Known, list: Listed | undefined): string | undefined {
  const steps = handlersOf(next, known).schemaSteps ?? [];
  const own = steps.at(-1);
  if (own?.version !== next.version || list?.modules.some(({ id, version }) => id === next.id && version === next.version)) return;
  const error = own.database.rehearse(steps.slice(0, -1).map(({ database }) => database));
  const unless = list === undefined ? ". If the chain runs this version already, leave the file as it is, and pass --node" : "";
  return error && `the script of version ${next.version} of ${next.name}: ${printable(error)}${unless}`;
}

const handlersOf = (next: ModuleApi, known: Known): Partial<DefinedApplication["handlers"]> =>
  (known.find(({ api }) => api === next)?.application as DefinedApplication | undefined)?.handlers ?? {};

/** Only the ledger can see that `activate` has lost rows. */
function findUncheckedMigrations(entries: readonly Entry[], known: Known, { modules }: Listed): readonly string[] {
  const revisions = [...modules, ...entries].filter((each) => ("id" in each ? each.id === revision.id : each.name === revision.name));
  if (revisions.some(({ version }) => REVISIONS.includes(version) && changesOf(version).namedReplacements)) return [];
  const applications = entries.filter((entry) => isOfApplication(entry, known));
  return replacementsOf(applications, known)
    .filter(({ next }) => Object.values(next.replaces ?? {}).some((fate) => fate !== "discarded"))
    .map(
      ({ next }) =>
        `the chain's revision would not notice if the migration of ${next.name} lost rows; ` +
        "raise it first, by `sealstone upgrade plan --latest revision`",
    );
}

/** Without `--application`, an unknown module without parameters is taken for one. */
function isOfApplication(entry: Entry, known: Known): boolean {
  if (!("id" in entry)) return known.some(({ api, isApplication }) => api.name === entry.name && isApplication === true);
  const module = findKnown(known, entry);
  return module === undefined ? entry.parameters.length === 0 : module.isApplication === true;
}

/** A version of an application gets one plan, whether that is applied or dropped. */
function findRepeatError(entry: Entry, { modules, lastPlan }: Listed): string | undefined {
  const { version } = entry;
  const isSame = (each: { readonly id: number; readonly name: string | null; readonly version: number }): boolean =>
    each.version === version && ("id" in entry ? each.id === entry.id : each.name === entry.name);
  const active = modules.find(isSame);
  // MK91: such a plan sets the parameters.
  if (active !== undefined && Object.keys(Object(active.parameters)).length > 0) return undefined;
  if (active !== undefined)
    return `the chain runs version ${version} of ${active.name} already; a plan needs the file of the next version, with --application`;
  const dropped = lastPlan?.isApplied === false ? lastPlan.modules.find(isSame) : undefined;
  return dropped && droppedVersionText({ name: printable(dropped.name ?? `module ${dropped.id}`), version });
}

/** The tables of the running chain that these versions replace. Throws CommandFailure, also as `requireSafeReplacements` does. */
export async function fetchReplacedTables(
  entries: readonly Entry[],
  { list, modules }: { readonly list: Listed; readonly modules: Known },
  choice: NodeChoice,
): Promise<readonly ReplacedTable[]> {
  requireSafeReplacements(entries, modules, list);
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
    for (const table of discardsOf(next, modules))
      replaced.push({ module: next.name, table, fate: "mayBeDiscarded", rows: null, keys: [] });
  }
  return replaced;
}

/** A version that repeats the script of the one before runs none, so only its `activate` could delete. */
function discardsOf(next: ModuleApi, known: Known): readonly string[] {
  const { activate, schemaSteps, database } = handlersOf(next, known);
  const canDelete = activate !== undefined || schemaSteps?.at(-1)?.version === next.version;
  return canDelete ? (database?.discards ?? []) : [];
}

/** Undefined if the plan keeps every table. */
export function replacedTablesText(replaced: readonly ReplacedTable[]): string | undefined {
  const lines = replaced.flatMap(({ module, table, fate, rows, keys }) => {
    if (fate === "mayBeDiscarded")
      return printable(`${module}.${table} is a SQL table that the new version names in discards. The plan may DELETE all of its rows.`);
    const count = rows === null ? "an unknown number of rows" : rows === 1 ? "1 row" : `${rows} rows`;
    if (fate === "migrated") return `${module}.${table} has ${count}, which the new version migrates.`;
    if (fate === "rewritten") return `${module}.${table} has ${count}, which the new version rewrites. It may DELETE some.`;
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
    const next = versions.find(({ version }) => version === entry.version);
    const previous = next && versions.find(({ version }) => version === followedVersionOf(next));
    return previous === undefined || next === undefined ? [] : { previous, next };
  });
}
