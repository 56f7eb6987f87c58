/** Chooses the jobs that a command line asks for. */

import type { Runtime } from "../../command/runtimes.ts";
import type { Mutant } from "../../simulator/mutants/mutant.ts";
import type { Ranking } from "./affected.ts";
import { affectedMutantChecks } from "./affected_mutants.ts";
import type { Check, CheckGroup } from "./checks.ts";
import type { Durations } from "./durations.ts";
import { type Job, jobOfCheck, jobsOfFiles, type Task } from "./jobs.ts";
import type { Options, Part } from "./options.ts";
import { jobsOfShard } from "./shards.ts";
import { filesOf } from "./split.ts";

/** Everything that could run. */
export interface Catalogue {
  readonly checks: readonly Check[];
  readonly files: readonly string[];
  readonly runtimes: readonly Runtime[];
  readonly durations: Durations;
  readonly mutants: readonly Mutant[];
}

const CHECK_GROUPS: Readonly<Record<Part, readonly CheckGroup[]>> = {
  check: ["lint", "tidy", "types"],
  lint: ["lint"],
  tidy: ["tidy"],
  types: ["types"],
  simulate: ["simulate"],
  mutants: ["mutants"],
  node: [],
  deno: [],
};

/** Tasks named in `done` are left out. */
export function selectJobs(
  { checks, files, runtimes, durations }: Catalogue,
  {
    gate,
    only,
    filters,
    turn,
    shard,
    runtime: asked,
  }: Pick<Options, "gate" | "only" | "filters" | "turn"> & Partial<Pick<Options, "shard" | "runtime">>,
  done: ReadonlySet<string> = new Set(),
): Job[] {
  const isWhole = only.length === 0;
  const groups = only.flatMap((part) => CHECK_GROUPS[part]);
  // The planted bugs take two thirds as long as all long tests and pages together. So they rotate apart from those, one slice in each turn.
  const slices = checks.filter(({ group }) => group === "mutants");
  const ofTurn = turn === undefined ? undefined : slices[turn % slices.length];
  const chosenChecks = checks
    .filter((check) => gate !== "long" || !isWhole || !slices.includes(check) || check === ofTurn)
    .filter((check) => (isWhole && filters.length === 0) || groups.includes(check.group))
    .filter((check) => (gate === undefined || check.gate === gate) && !done.has(`check ${check.name}`));
  const matching = files.filter((file) => filters.length === 0 || filters.some((filter) => file.includes(filter)));
  const ofFiles = runtimes
    .filter(({ name }) => (isWhole || only.includes(name)) && (asked ?? name) === name)
    .flatMap((runtime) => {
      // With Deno alone, it takes the place of Node.
      const role = runtimes.length === 1 && isWhole ? "node" : runtime.name;
      const chosen = gate === undefined ? matching : filesOf(gate, role, matching, durations);
      const open = chosen.filter((file) => !done.has(`${runtime.name} ${file}`));
      return jobsOfFiles(runtime, open, durations);
    });
  const jobs = [...chosenChecks.map((check) => jobOfCheck(check, durations)), ...ofFiles];
  return shard === undefined ? jobs : jobsOfShard(jobs, shard, files, durations);
}

/** The files and rotating checks of the long gate that a change can affect, and the planted bugs. */
export function selectAffected(catalogue: Catalogue, options: Options, ranking: Ranking): Job[] {
  const unaffected = catalogue.files.filter((file) => !Number.isFinite(ranking([file])));
  const leftOut = new Set(catalogue.runtimes.flatMap(({ name }) => unaffected.map((file) => `${name} ${file}`)));
  const jobs = selectJobs(catalogue, options, leftOut).filter(
    ({ work, rotatesAs }) => work.type === "files" || Number.isFinite(ranking(rotatesAs)),
  );
  return [...jobs, ...selectAffectedMutants(catalogue, options, ranking)];
}

export function selectAffectedMutants({ mutants, durations }: Catalogue, { only, filters }: Options, ranking: Ranking): Job[] {
  const isAsked = only.includes("mutants") || (only.length === 0 && filters.length === 0);
  return isAsked ? affectedMutantChecks(mutants, ranking).map((check) => jobOfCheck(check, durations)) : [];
}

/** The tasks of `npm run test:all`. */
export function allTasksOf(catalogue: Catalogue): Task[] {
  return selectJobs(catalogue, { gate: undefined, only: [], filters: [], turn: undefined }).flatMap(({ tasks }) => tasks);
}

export const namesOf = (jobs: readonly Job[]): string[] => jobs.flatMap(({ tasks }) => tasks.map(({ name }) => name));

/** What a whole gate leaves to the next larger command. */
export function describeRest(catalogue: Catalogue, { gate, turn }: Options): string {
  const namesIn = (of: Options["gate"]): string[] => namesOf(selectJobs(catalogue, { gate: of, only: [], filters: [], turn }));
  const gated = new Set([...namesIn("quick"), ...namesIn("long")]);
  const rest = gate === "quick" ? namesIn("long") : namesIn(undefined).filter((name) => !gated.has(name));
  const count = (kind: string): number => rest.filter((name) => name.startsWith(`${kind} `)).length;
  const files = catalogue.runtimes.map(({ name }) => `${count(name)} of ${catalogue.files.length} test files on ${name}`);
  return `left out, for \`npm run test:${gate === "quick" ? "long" : "all"}\`: ${files.join(", ")}, and ${count("check")} checks and pages`;
}
