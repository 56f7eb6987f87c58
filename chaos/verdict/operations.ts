/** VD3 Each kind of operation that was sent succeeds at least once. Otherwise the run says nothing about its handler. DM12 Each
 *  `sometimes` of an application is reached. Both follow from a tally alone, which may be the sum of many runs. */

import type { LoadedChoice } from "../modules/choice.ts";
import type { ModuleOptions } from "../modules/choice_options.ts";
import { SEARCH, SOMETIMES, type TallySummary } from "../modules/tally.ts";
import { type Check, checkOf } from "./verdict.ts";

/** The result of an operation whose handler threw. */
const THREW = "handlerFailed";
const BLOCK_HOOK = /^(.+)\.(?:begin|end)Block$/;

const HOW_TO_REACH = "Write a workload that gets there, or extend yours: export const chaos = defineChaos(application, { workload })";

type Tallied = Pick<TallySummary, "results"> & Partial<TallySummary>;

export type ApplicationChoice = Partial<Pick<LoadedChoice, "chosen">> & Pick<ModuleOptions, "applicationFile">;

/** The name of the module of `--application`, which is chosen last. */
export const applicationsOf = ({ applicationFile, chosen = [] }: ApplicationChoice): readonly string[] =>
  applicationFile === undefined ? [] : chosen.slice(-1);

/** Empty if it does not apply. `required` names the modules whose operations must run and succeed, or the run is inconclusive.
 *  `applications` names those whose block hooks must not fail. */
export function checkOperations(tally: Tallied, required: readonly string[], applications = required): readonly Check[] {
  return [...checkSuccesses(tally, required, applications), ...checkSometimes(tally)];
}

/** For drawn seeds, where the search counts too: their clusters are too short for an operation that needs an hour to pass. */
export function checkOperationsOfSeeds(tally: Tallied, applications: readonly string[]): readonly Check[] {
  const results = { ...tally.results };
  for (const [name, counts] of rowsWith(SEARCH, tally)) results[name] = { ...counts, ...results[name] };
  // An operation that no seed has sent has not succeeded either.
  for (const [name, counts] of Object.entries(results))
    if (applications.some((module) => name.startsWith(`${module}.`))) results[name] = { unsent: 0, ...counts };
  return checkOperations({ ...tally, results }, applications);
}

const rowsWith = (prefix: string, { results }: Tallied) =>
  Object.entries(results).flatMap(([name, counts]) => (name.startsWith(prefix) ? [[name.slice(prefix.length), counts] as const] : []));

function checkSometimes(tally: Tallied): readonly Check[] {
  const rows = rowsWith(SOMETIMES, tally);
  const missed = rows.filter(([, counts]) => Object.keys(counts).length === 0).map(([name]) => name);
  const incomplete = missed.length === 0 ? undefined : `no block reached ${missed.join(", ")}. ${HOW_TO_REACH}`;
  const count = rows.length - missed.length;
  return rows.length === 0 ? [] : [checkOf({ name: "sometimes", count, unit: "named states", incomplete, isRequired: true })];
}

function checkSuccesses(tally: Tallied, required: readonly string[], applications: readonly string[]): readonly Check[] {
  const results = { ...failedHooksOf(tally, applications), ...tally.results };
  const sent = Object.entries(results).filter(([name, counts]) => !name.startsWith("(") && Object.keys(counts).length > 0);
  const isOf = (module: string) => (name: string) => name.startsWith(`${module}.`);
  const idle = required.filter((module) => Object.keys(results).some(isOf(module)) && !sent.some(([name]) => isOf(module)(name)));
  const own = { name: "operationsSucceed", count: sent.length, unit: "kinds of operations" };
  if (idle.length > 0) return [checkOf({ ...own, incomplete: `no operation of ${idle.join(", ")} ran`, isRequired: true })];
  if (sent.length === 0) return [];
  const failed = sent.filter(([, counts]) => counts.ok === undefined);
  const throwing = failed.filter(([, counts]) => counts[THREW] !== undefined);
  const namesOf = (kinds: typeof sent): string => kinds.map(([name]) => name).join(", ");
  const ofRequired = failed.filter(([name]) => required.some((module) => isOf(module)(name)));
  const advice = ofRequired.some(([name]) => !BLOCK_HOOK.test(name)) ? `. ${adviceFor(ofRequired, tally)}` : "";
  return [
    checkOf({
      ...own,
      violation:
        throwing.length === 0
          ? undefined
          : {
              kind: "liveness",
              detail: `${namesOf(throwing)} threw${throwing.some(([name]) => BLOCK_HOOK.test(name)) ? "" : " and never succeeded"}`,
            },
      incomplete: failed.length === 0 ? undefined : `${namesOf(failed)} never succeeded${advice}`,
      isRequired: ofRequired.length > 0,
    }),
  ];
}

function adviceFor(failed: readonly (readonly [string, unknown])[], { results }: Tallied): string {
  const isSearched = failed.every(([name]) => results[`${SEARCH}${name}`]?.ok !== undefined);
  return isSearched ? `The search got there, so the run may be too short. ${HOW_TO_REACH}` : HOW_TO_REACH;
}

/** A hook has no receipt, so a real ledger shows only its failures. They count as in the kernel's model. */
function failedHooksOf({ thrown = [] }: Partial<TallySummary>, modules: readonly string[]): TallySummary["results"] {
  const results: Record<string, Readonly<Record<string, number>>> = {};
  for (const { handler, count, stack } of thrown) {
    if (!modules.includes(BLOCK_HOOK.exec(handler)?.[1] ?? "")) continue;
    const result = /was aborted with (\w+)/.exec(stack)?.[1] ?? THREW;
    results[handler] = { ...results[handler], [result]: count };
  }
  return results;
}
