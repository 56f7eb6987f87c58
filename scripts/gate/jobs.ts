/** A task is a check, or a test file on a runtime. A job is what one process runs: one task, or a batch of files. */

import { isOfExchange } from "../../command/mirror.ts";
import type { Runtime, RuntimeName } from "../../command/runtimes.ts";
import type { Check } from "./checks.ts";
import type { Durations } from "./durations.ts";
import { ALONE, BATCH_STARTS, hasPrefix, isLongFile, LONG_BATCHES, WITH_PEERS } from "./split.ts";

export interface Task {
  /** `node FILE`, `deno FILE` or `check NAME`. */
  readonly name: string;
  /** The recorded duration, or a guess. */
  readonly seconds: number;
}

export interface Job {
  readonly tasks: readonly Task[];
  readonly seconds: number;
  /** Whether it finds the optional peers and programs. */
  readonly hasPeers: boolean;
  /** The paths whose change makes it run early. Empty if a run with a budget must run it. */
  readonly rotatesAs: readonly string[];
  readonly work:
    | { readonly type: "check"; readonly check: Check }
    | { readonly type: "files"; readonly runtime: Runtime; readonly files: readonly string[] };
}

/** Guesses for tasks without a recorded duration. */
const UNKNOWN_SECONDS = { file: 5, check: 30 };
const DENO_TO_NODE = 1.4;
/** By prefix: the recorded seconds up to which a job is in every run. That covers what is cheap, most of what was promised to users, and
 *  all that safety rests on. No test of consensus or the engine starts a real cluster. */
const NEVER_ROTATED_SECONDS_MAX: Readonly<Record<string, number>> = {
  "": 4,
  "test/released/": 20,
  "exchange/test/released/": 20,
  "test/consensus/": Number.POSITIVE_INFINITY,
  "test/engine/": Number.POSITIVE_INFINITY,
  "exchange/test/integrations/orders/amendments.": Number.POSITIVE_INFINITY,
};

export function jobOfCheck(check: Check, durations: Durations): Job {
  const name = `check ${check.name}`;
  const seconds = durations.get(name)?.seconds ?? UNKNOWN_SECONDS.check;
  const rotatesAs = check.rotatesAs ?? [];
  return { tasks: [{ name, seconds }], seconds, hasPeers: check.hasPeers, rotatesAs, work: { type: "check", check } };
}

export function jobsOfFiles(runtime: Runtime, files: readonly string[], durations: Durations): Job[] {
  return groupsOfFiles(files, durations).map((group) => {
    const tasks = group.map((file) => taskOfFile(runtime.name, file, durations));
    const seconds = secondsOf(tasks);
    const isRequired = group.some(
      (file) => (runtime.name === "node" && !isLongFile(file, durations)) || seconds <= neverRotatedSecondsOf(file),
    );
    const hasPeers = group.some((file) => needsPeers(file, durations));
    return { tasks, seconds, hasPeers, rotatesAs: isRequired ? [] : group, work: { type: "files", runtime, files: group } };
  });
}

/** The files of each process. A batch has neighbours, which import much the same. A file that has peers or no recorded duration gets a
 *  process of its own. */
export function groupsOfFiles(files: readonly string[], durations: Durations): string[][] {
  const isAlone = (file: string): boolean => needsPeers(file, durations) || !durations.has(`node ${file}`) || hasPrefix(file, ALONE);
  const sharing = files.filter((file) => !isAlone(file));
  const batchOf = (file: string): string | undefined =>
    isLongFile(file, durations)
      ? `long ${LONG_BATCHES.find((prefix) => file.startsWith(prefix))}`
      : BATCH_STARTS.findLast((start) => start <= file);
  const batches = Map.groupBy(sharing, batchOf).values();
  return [...files.filter(isAlone).map((file) => [file]), ...batches];
}

export function taskOfFile(runtime: RuntimeName, file: string, durations: Durations): Task {
  const name = `${runtime} ${file}`;
  const onNode = durations.get(`node ${file}`)?.seconds ?? UNKNOWN_SECONDS.file;
  return { name, seconds: durations.get(name)?.seconds ?? onNode * (runtime === "deno" ? DENO_TO_NODE : 1) };
}

function needsPeers(file: string, durations: Durations): boolean {
  return (isLongFile(file, durations) && !hasPrefix(file, LONG_BATCHES)) || WITH_PEERS.includes(file);
}

function neverRotatedSecondsOf(file: string): number {
  return Math.max(...Object.entries(NEVER_ROTATED_SECONDS_MAX).map(([prefix, seconds]) => (file.startsWith(prefix) ? seconds : 0)));
}

export const isExclusive = ({ work }: Job): boolean => work.type === "check" && work.check.isExclusive === true;

/** Planted bugs rotate in slices of their own, so those that a change has selected are not on the ring. */
export const isOnRing = ({ rotatesAs, work }: Job): boolean =>
  rotatesAs.length > 0 && (work.type !== "check" || work.check.group !== "mutants");

/** A run with a budget reaches the exchange's test files only after all of the cluster's, unless the exchange has changed. */
export const isOnSecondRing = (job: Job): boolean => job.work.type === "files" && job.rotatesAs.some(isOfExchange);

export const secondsOf = (parts: readonly { readonly seconds: number }[]): number => parts.reduce((sum, { seconds }) => sum + seconds, 0);

/** With the longest jobs first, all cores finish at about the same time. */
export const longestFirst = (jobs: readonly Job[]): Job[] => jobs.toSorted((left, right) => right.seconds - left.seconds);
