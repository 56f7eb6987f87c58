/** The command line of the gate. */

import { availableParallelism } from "node:os";
import { usageFailure } from "../../command/failure.ts";
import { choiceOf, helpOf, integerOf, readOptionsAndWords } from "../../command/options.ts";
import type { RuntimeName } from "../../command/runtimes.ts";
import type { Gate } from "./durations.ts";
import type { Shard } from "./shards.ts";

const PARTS = ["check", "lint", "tidy", "types", "simulate", "mutants", "node", "deno"] as const;
export type Part = (typeof PARTS)[number];
export const RUNTIMES = ["node", "deno"] as const;
const JOBS_MAX = 64;
const SHARDS_MAX = 64;
const BUDGET_SECONDS_MAX = 86_400;

const OPTIONS = {
  long: { type: "boolean", about: "the long gate: lint, types, the other tests, and the manual's pages" },
  budget: { type: "string", value: "SECONDS", about: "with --long: what every run must have, and of the rest what fits this time" },
  turn: { type: "string", value: "N", about: "with --budget: the turn of the rotation (the number of commits)" },
  changed: { type: "boolean", about: "the long tests, pages and planted bugs that the changes can affect" },
  since: { type: "string", value: "COMMIT", about: "with --changed: the changes that this commit lacks (origin/main, or main)" },
  list: { type: "boolean", about: "runs nothing: prints the tasks and their recorded seconds" },
  all: { type: "boolean", about: "everything on both runtimes; after an interruption, what has not passed yet" },
  shard: { type: "string", value: "I/N", about: "with --all: part I of N parts of equal duration, one for each machine" },
  only: { type: "string", multiple: true, value: "PART", about: `one part: ${PARTS.join(", ")}; may be repeated` },
  runtime: { type: "string", value: "NAME", about: "node or deno: test files run only there; the checks stay" },
  jobs: { type: "string", value: "N", about: "processes at a time (one for each core, and half as many more while cores are idle)" },
  results: { type: "string", value: "FILE", about: "writes the outcomes there, for .ci/run, which lists the skips and failures" },
  record: { type: "boolean", about: "runs nothing: merges the timings of earlier runs into scripts/gate/durations.tsv" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

export const USAGE = helpOf(OPTIONS, {
  usage: "npm test -- [options] [FILTER ...]        (with Deno: deno task test [options] [FILTER ...])",
  about:
    "Runs the quick gate: seeds, a real cluster, the core's short files on Node, and a few on Deno. A FILTER runs all test files whose path contains it, on both; --only runs all of one part.",
  examples: ["npm test -- consensus ledger", "npm test -- --only node client/rpc", "npm run test:long -- --budget 600"],
});

export interface Options {
  /** Undefined runs what `only` and `filters` select from everything. */
  readonly gate: Gate | undefined;
  readonly only: readonly Part[];
  readonly filters: readonly string[];
  /** Set if test files run on this runtime alone. */
  readonly runtime: RuntimeName | undefined;
  readonly workers: { readonly count: number; readonly spare: number };
  readonly budgetSeconds: number | undefined;
  readonly turn: number | undefined;
  /** Set if only what changes can affect is run. */
  readonly changed: { readonly since: string | undefined } | undefined;
  readonly shard: Shard | undefined;
  readonly resultsFile: string | undefined;
  readonly isListing: boolean;
  readonly keepsProgress: boolean;
  readonly isRecording: boolean;
}

/** Returns undefined for `--help`. */
export function readTestOptions(args: readonly string[]): Options | undefined {
  const { values, words } = readOptionsAndWords(args, OPTIONS, { hasVerdict: true });
  if (values.help === true) return undefined;
  const [isLong, isAll, isRecording] = [values.long === true, values.all === true, values.record === true];
  if (isLong && isAll) throw usageFailure("--all includes --long; give one of them");
  const isChanged = values.changed === true;
  if (isChanged && (isLong || isAll)) throw usageFailure("--changed chooses its own tasks; give it without --long and --all");
  if (values.since !== undefined && !isChanged) throw usageFailure("--since needs --changed");
  if (values.budget !== undefined && !isLong) throw usageFailure("--budget needs --long");
  if (values.turn !== undefined && values.budget === undefined) throw usageFailure("--turn needs --budget");
  if (isRecording && args.length > 1) throw usageFailure("--record takes nothing else; run the tests first");
  const only = (values.only ?? []).map((name) => choiceOf<Part>(name, { name: "--only", allowed: PARTS, fallback: "check" }));
  if (values.shard !== undefined && !isAll) throw usageFailure("--shard needs --all: npm run test:all -- --shard 1/4");
  if (values.shard !== undefined && only.length + words.length > 0)
    throw usageFailure("--shard splits a complete run; give it without --only and filters");
  if (values.results !== undefined && values.list === true) throw usageFailure("--list runs nothing, so it has no --results");
  const isQuick = !isAll && only.length === 0 && words.length === 0;
  const count = readJobCount(values.jobs);
  const optional = (name: "budget" | "turn", max: number): number | undefined =>
    values[name] === undefined ? undefined : integerOf(values[name], { name: `--${name}`, min: 0, max, fallback: 0 });
  return {
    gate: isLong || isChanged ? "long" : isQuick ? "quick" : undefined,
    only,
    filters: words,
    runtime:
      values.runtime === undefined
        ? undefined
        : choiceOf<RuntimeName>(values.runtime, { name: "--runtime", allowed: RUNTIMES, fallback: "node" }),
    workers: { count, spare: values.jobs === undefined ? Math.floor(count / 2) : 0 },
    budgetSeconds: optional("budget", BUDGET_SECONDS_MAX),
    turn: optional("turn", 2 ** 32),
    changed: isChanged ? { since: values.since } : undefined,
    shard: values.shard === undefined ? undefined : readShard(values.shard),
    resultsFile: values.results,
    isListing: values.list === true,
    keepsProgress: isAll,
    isRecording,
  };
}

export function readJobCount(text: string | undefined): number {
  return integerOf(text, { name: "--jobs", min: 1, max: JOBS_MAX, fallback: Math.min(availableParallelism(), JOBS_MAX) });
}

export function readShard(text: string): Shard {
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
  if (index >= 1 && index <= count && count <= SHARDS_MAX) return { index, count };
  throw usageFailure(`--shard must be I/N with 1 ≤ I ≤ N ≤ ${SHARDS_MAX}, such as 2/4, not ${JSON.stringify(text)}`);
}
