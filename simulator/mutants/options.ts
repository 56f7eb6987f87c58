/** The command line of the mutation run. Every usage error says what is allowed. */

import { CommandFailure } from "../../command/failure.ts";
import { helpOf, integerOf, readOptions } from "../../command/options.ts";
import type { Mutant } from "./mutant.ts";

export interface MutantOptions {
  readonly mutants: readonly Mutant[];
  readonly seconds: number;
  readonly jobs: number;
  readonly json: boolean;
}

export type ParsedMutantOptions =
  { readonly type: "help" } | { readonly type: "list" } | { readonly type: "run"; readonly options: MutantOptions };

const SECONDS_DEFAULT = 120;
const SECONDS_MAX = 86_400;
/** Without a limit, the dozens of bugs of one slow test would fill a slice, which would take three times as long as the mean. */
const GROUP_BUGS_MAX = 6;
const JOBS_MAX = 64;

const optionsOf = (count: number) =>
  ({
    only: { type: "string", multiple: true, value: "NAME", about: `this bug only; may be given several times (all ${count})` },
    quick: { type: "boolean", about: "only the bugs that name a scenario or a test, which is tried first" },
    slice: { type: "string", value: "K/N", about: "the Kth of N equal parts of the chosen bugs" },
    seconds: { type: "string", value: "S", about: `of processor time for each bug, 1 to ${SECONDS_MAX} (${SECONDS_DEFAULT})` },
    jobs: { type: "string", value: "N", about: `bugs at a time, 1 to ${JOBS_MAX} (1)` },
    list: { type: "boolean", about: "what is planted, with rule, file and sentence" },
    json: { type: "boolean", about: "one JSON line per bug on stdout, the summary last; text for people on stderr" },
    help: { type: "boolean", short: "h", about: "this text" },
  }) as const;

export const mutantsUsage = (all: readonly Mutant[]): string =>
  helpOf(optionsOf(all.length), {
    usage: "npm run mutants -- [options]        (with Deno: deno task mutants [options])",
    about:
      "Plants one bug after the other into the consensus, the replica, the ledger and the pool as they are loaded, and runs the simulator until an invariant is violated: first the scenario corpus, then seeds 1, 2, 3 … A bug that survives is a hole in checkers, workload or faults. The same case must pass without the bug; if it does not, it proves nothing and the search goes on.",
    examples: ["npm run mutants -- --list", "npm run mutants -- --only fee-returned-to-payer", "npm run mutants -- --quick --slice 2/8"],
    notes:
      "Exit codes: 0 all were found, 1 usage, 2 environment (a bug does not fit the sources, or a process cannot run), 129 one survived.",
  });

/** Throws CommandFailure "usage". */
export function parseMutantOptions(args: readonly string[], all: readonly Mutant[]): ParsedMutantOptions {
  const values = readOptions(args, optionsOf(all.length), { hasVerdict: true });
  if (values.help === true) return { type: "help" };
  const mutants = values.only === undefined ? all : values.only.map((name) => mutantOf(name, all));
  const isQuick = values.quick === true;
  const hasOwnCase = ({ scenario, test }: Mutant): boolean => (scenario ?? test) !== undefined;
  const without = isQuick && values.only !== undefined ? mutants.find((mutant) => !hasOwnCase(mutant)) : undefined;
  if (without !== undefined) throw new CommandFailure("usage", `${without.name} names no scenario or test; run it without --quick`);
  const chosen = all.filter((mutant) => mutants.includes(mutant) && (!isQuick || hasOwnCase(mutant)));
  const options = {
    mutants: values.slice === undefined ? chosen : sliceOf(chosen, values.slice),
    seconds: integerOf(values.seconds, { name: "--seconds", min: 1, max: SECONDS_MAX, fallback: SECONDS_DEFAULT }),
    jobs: integerOf(values.jobs, { name: "--jobs", min: 1, max: JOBS_MAX, fallback: 1 }),
    json: values.json === true,
  };
  return values.list === true ? { type: "list" } : { type: "run", options };
}

/** Bugs that name the same test or scenario share its control run, so they stay together, in groups of at most `GROUP_BUGS_MAX`. Neighbours
 *  in the table cost about the same, so the groups are interleaved. */
function sliceOf(mutants: readonly Mutant[], text: string): readonly Mutant[] {
  const [, nth = 0, count = 0] = (/^(\d+)\/(\d+)$/.exec(text) ?? []).map(Number);
  if (nth < 1 || nth > count || count > mutants.length)
    throw new CommandFailure("usage", `--slice takes K/N with 1 <= K <= N <= ${mutants.length}, such as 2/8, not ${JSON.stringify(text)}`);
  const byControl = Map.groupBy(mutants, ({ test, scenario, name }) => test ?? scenario ?? name);
  const groups = [...byControl.values()].flatMap((bugs) => [...Map.groupBy(bugs, (_, at) => Math.floor(at / GROUP_BUGS_MAX)).values()]);
  const interleaved = [...Map.groupBy(groups, (_, index) => index % count).values()].flat(2);
  return interleaved.filter((_, index) => Math.floor((index * count) / interleaved.length) === nth - 1);
}

function mutantOf(name: string, all: readonly Mutant[]): Mutant {
  const mutant = all.find((each) => each.name === name);
  if (mutant !== undefined) return mutant;
  const near = all.filter((each) => each.name.includes(name) || each.rule === name).map((each) => each.name);
  const advice = near.length === 0 ? "--list shows all" : `near it: ${near.join(", ")}`;
  throw new CommandFailure("usage", `--only ${JSON.stringify(name)} names no planted bug; ${advice}`);
}
