/** Splits `npm run test:all` over machines. Pure. The split depends only on the test files and on durations.tsv, so machines that differ
 *  in their runtimes, programs or progress agree on it. */

import { createHash } from "node:crypto";
import type { Durations } from "./durations.ts";
import { groupsOfFiles, type Job, secondsOf, type Task, taskOfFile } from "./jobs.ts";

export interface Shard {
  /** From 1 to `count`. */
  readonly index: number;
  readonly count: number;
}

/** Each job goes to the shard with the least work so far, the longest job first. A check without a row goes by the hash of its name. */
export function jobsOfShard(jobs: readonly Job[], { index, count }: Shard, files: readonly string[], durations: Durations): Job[] {
  const checks = [...durations].filter(([name]) => name.startsWith("check ")).map(([name, { seconds }]): Task[] => [{ name, seconds }]);
  const ofFiles = (["node", "deno"] as const).flatMap((runtime) =>
    groupsOfFiles(files, durations).map((group) => group.map((file) => taskOfFile(runtime, file, durations))),
  );
  const loads = Array.from({ length: count }, () => 0);
  const shards = new Map<string, number>();
  for (const tasks of [...checks, ...ofFiles].sort((left, right) => secondsOf(right) - secondsOf(left))) {
    const least = Math.min(...loads);
    const shard = loads.indexOf(least);
    loads[shard] = least + secondsOf(tasks);
    for (const { name } of tasks) shards.set(name, shard);
  }
  const shardOf = (name: string): number => shards.get(name) ?? createHash("sha256").update(name).digest().readUInt32BE() % count;
  return jobs.filter(({ tasks }) => tasks.some(({ name }) => shardOf(name) === index - 1));
}
