/** VD3 Each operation of an application, and each other kind that was sent, succeeds at least once. Otherwise the run says nothing about
 *  its handler. DM12 Each `sometimes` of an application is reached. DM6 Each of its queries answers. DM14 Its migration meets rows. All
 *  follow from a tally alone, which may be the sum of many runs. */

import type { LoadedChoice } from "../modules/choice.ts";
import type { ModuleOptions } from "../modules/choice_options.ts";
import { MIGRATION, QUERY, SEARCH, SOMETIMES, type TallySummary } from "../modules/tally.ts";
import { type Check, checkOf } from "./verdict.ts";

/** The result of an operation whose handler threw. */
const THREW = "handlerFailed";
const BLOCK_HOOK = /^(.+)\.(?:begin|end)Block$/;

const HOW_TO_REACH = "Write a workload that gets there, or extend yours: export const chaos = defineChaos(application, { workload })";
const HOW_TO_ANSWER = "Each call ran out of work, so let it do less";

type Tallied = Pick<TallySummary, "results"> & Partial<TallySummary>;
type Row = readonly [name: string, counts: TallySummary["results"][string]];

export type ApplicationChoice = Partial<Pick<LoadedChoice, "chosen">> & Pick<ModuleOptions, "applicationFile">;

/** The name of the module of `--application`, which is chosen last. */
export const applicationsOf = ({ applicationFile, chosen = [] }: ApplicationChoice): readonly string[] =>
  applicationFile === undefined ? [] : chosen.slice(-1);

/** Empty if it does not apply. `required` names the modules of which each operation must succeed in the cluster or the search, and one in
 *  the cluster, or the run is inconclusive. `applications` names those whose block hooks must not fail. */
export function checkOperations(tally: Tallied, required: readonly string[], applications = required): readonly Check[] {
  return [
    ...checkSuccesses(tally, required, applications),
    ...checkReached(rowsWith(SOMETIMES, tally), { name: "sometimes", unit: "named states" }, (names) => {
      return `no block reached ${names}. ${HOW_TO_REACH}`;
    }),
    ...checkReached(rowsWith(QUERY, tally), { name: "queries", unit: "queries" }, (names) => `${names} never answered. ${HOW_TO_ANSWER}`),
    ...checkReached(rowsWith(MIGRATION, tally), { name: "migration", unit: "migrations and migrated tables" }, (names) => {
      return `${names} had no rows when the migration ran. ${HOW_TO_REACH}`;
    }),
  ];
}

/** For drawn seeds, whose load may be too small for any operation: the search stands in for their clusters. */
export function checkOperationsOfSeeds(tally: Tallied, applications: readonly string[]): readonly Check[] {
  const results = { ...tally.results };
  for (const [name, counts] of rowsWith(SEARCH, tally)) results[name] = { ...counts, ...results[name] };
  return checkOperations({ ...tally, results }, applications);
}

const rowsWith = (prefix: string, { results }: Tallied): readonly Row[] =>
  Object.entries(results).flatMap(([name, counts]) => (name.startsWith(prefix) ? [[name.slice(prefix.length), counts] as const] : []));

const namesOf = (rows: readonly Row[]): string => rows.map(([name]) => name).join(", ");

const isCounted = ([, counts]: Row): boolean => Object.keys(counts).length > 0;

function checkReached(rows: readonly Row[], own: Pick<Check, "name" | "unit">, describe: (names: string) => string): readonly Check[] {
  const missed = rows.filter((row) => !isCounted(row));
  const incomplete = missed.length === 0 ? undefined : describe(namesOf(missed));
  return rows.length === 0 ? [] : [checkOf({ ...own, count: rows.length - missed.length, incomplete, isRequired: true })];
}

function checkSuccesses(tally: Tallied, required: readonly string[], applications: readonly string[]): readonly Check[] {
  const results = { ...failedHooksOf(tally, applications), ...tally.results };
  const rows = Object.entries(results).filter(([name]) => !name.startsWith("("));
  const sent = rows.filter(isCounted);
  const isOf = (module: string, [name]: Row): boolean => name.startsWith(`${module}.`);
  const isRequired = (row: Row): boolean => required.some((module) => isOf(module, row));
  const missingIn = (some: readonly Row[]): string =>
    required.filter((module) => rows.some((row) => isOf(module, row)) && !some.some((row) => isOf(module, row))).join(", ");
  const own = { name: "operationsSucceed", count: sent.length, unit: "kinds of operations" };
  const idle = missingIn(sent);
  if (idle !== "") return [checkOf({ ...own, incomplete: `no operation of ${idle} ran`, isRequired: true })];
  if (sent.length === 0) return [];
  const unproven = rows.filter((row) => row[1].ok === undefined && (isCounted(row) || isRequired(row)));
  const throwing = unproven.filter(([, counts]) => counts[THREW] !== undefined);
  const detail = `${namesOf(throwing)} threw${throwing.some(([name]) => BLOCK_HOOK.test(name)) ? "" : " and never succeeded"}`;
  if (throwing.length > 0) return [checkOf({ ...own, violation: { kind: "liveness", detail } })];
  const failed = unproven.filter(([name]) => results[`${SEARCH}${name}`]?.ok === undefined);
  const refused = missingIn(sent.filter(([, counts]) => counts.ok !== undefined));
  if (refused !== "" && !failed.some(isRequired))
    return [checkOf({ ...own, incomplete: `no operation of ${refused} succeeded in the cluster. ${HOW_TO_REACH}`, isRequired: true })];
  const incomplete = failed.length === 0 ? undefined : `${namesOf(failed)} never succeeded${adviceFor(failed.filter(isRequired), tally)}`;
  return [checkOf({ ...own, incomplete, isRequired: failed.some(isRequired) })];
}

function adviceFor(failed: readonly Row[], { results }: Tallied): string {
  const operations = failed.filter(([name]) => !BLOCK_HOOK.test(name));
  if (operations.length === 0) return "";
  const costly = operations.filter(([name, counts]) => (counts.workExceeded ?? results[`${SEARCH}${name}`]?.workExceeded) !== undefined);
  return costly.length === 0 ? `. ${HOW_TO_REACH}` : `. Declare more gas for ${namesOf(costly)}, which ran out of work`;
}

/** A hook has no receipt, so a real ledger shows only its failures. They count as in the kernel's model. */
function failedHooksOf({ thrown = [] }: Partial<TallySummary>, modules: readonly string[]): TallySummary["results"] {
  const results: Record<string, Readonly<Record<string, number>>> = {};
  for (const { handler, count, abortedWith } of thrown) {
    if (!modules.includes(BLOCK_HOOK.exec(handler)?.[1] ?? "")) continue;
    results[handler] = { ...results[handler], [abortedWith ?? THREW]: count };
  }
  return results;
}
