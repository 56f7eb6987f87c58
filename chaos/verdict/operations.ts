/** VD3 Each kind of operation that was sent succeeds at least once. Otherwise the run says nothing about its handler. */

import type { LoadedChoice } from "../modules/choice.ts";
import type { ModuleOptions } from "../modules/choice_options.ts";
import type { TallySummary } from "../modules/tally.ts";
import { type Check, checkOf } from "./verdict.ts";

/** The result of an operation whose handler threw. */
const THREW = "handlerFailed";
const BLOCK_HOOK = /^(.+)\.(?:begin|end)Block$/;

export type ApplicationChoice = Partial<Pick<LoadedChoice, "chosen">> & Pick<ModuleOptions, "applicationFile">;

/** The name of the module of `--application`, which is chosen last. */
export const applicationsOf = ({ applicationFile, chosen = [] }: ApplicationChoice): readonly string[] =>
  applicationFile === undefined ? [] : chosen.slice(-1);

/** Empty if it does not apply. `required` names the modules whose operations must run and succeed, or the run is inconclusive.
 *  `applications` names those whose block hooks must not fail. */
export function checkOperations(
  tally: Pick<TallySummary, "results"> & Partial<TallySummary>,
  required: readonly string[],
  applications = required,
): readonly Check[] {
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
      incomplete: failed.length === 0 ? undefined : `${namesOf(failed)} never succeeded`,
      isRequired: failed.some(([name]) => required.some((module) => isOf(module)(name))),
    }),
  ];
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
