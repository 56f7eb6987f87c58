/** DA9: rebuilds all chunks of a blob on a worker thread, for samplers whose holder is silent and for lost runs (DA15), and keeps the
 *  last few results of samplers. The thread starts with the first task. */

import { Worker } from "node:worker_threads";
import { messageOf } from "../../../../command/failure.ts";
import { moduleFile } from "../../../../command/module_file.ts";
import { createBoundedMap } from "../../../../types/collections/bounded_map.ts";
import { type ChunkTree, type Run, wholeTreeOf } from "../crypto/chunk_tree.ts";
import { encodeRuns } from "../crypto/runs.ts";
import type { Blob } from "./chain.ts";
import { findErasureCode, INSTALL_CODE } from "./erasure_code.ts";
import type { RebuildTask } from "./rebuild_worker.ts";

export interface Rebuilder {
  known(blob: Blob): ChunkTree | "void" | undefined;
  /** `runs` are enough to rebuild it. "busy": the thread has too much to do or cannot run. Never rejects. */
  rebuild(blob: Blob, runs: readonly Run[], use?: "forSamplers" | "once"): Promise<ChunkTree | "void" | "busy">;
  /** Since the start. */
  readonly count: number;
  stop(): void;
}

const TASKS_MAX = 4;
const RESULTS_MAX = 8;
const WORKER_FILE = new URL(moduleFile("./rebuild_worker.ts"), import.meta.url);

export function createRebuilder(onFailure: (reason: string) => void): Rebuilder {
  const results = createBoundedMap<number, ChunkTree | "void">(RESULTS_MAX);
  const running = new Map<number, ReturnType<Rebuilder["rebuild"]>>();
  /** In the order of the tasks. Undefined tells that the thread has ended. */
  const waiting: ((pieces: Uint8Array | null | undefined) => void)[] = [];
  let worker: Worker | undefined;
  let [count, isStopped] = [0, false];

  function start(): Worker | undefined {
    if (findErasureCode() === undefined) return void onFailure(`the erasure code is missing; install it with: ${INSTALL_CODE}`);
    return new Worker(WORKER_FILE)
      .on("message", (pieces: Uint8Array | null) => waiting.shift()?.(pieces))
      .on("error", (error) => onFailure(messageOf(error)))
      .on("exit", () => {
        worker = undefined;
        for (const resolve of waiting.splice(0)) resolve(undefined);
      });
  }

  async function run(blob: Blob, runs: readonly Run[], use: "forSamplers" | "once"): ReturnType<Rebuilder["rebuild"]> {
    worker ??= start();
    if (worker === undefined) return "busy";
    worker.postMessage({ blob, runs: encodeRuns(runs) } satisfies RebuildTask);
    const pieces = await new Promise<Uint8Array | null | undefined>((resolve) => waiting.push(resolve));
    if (pieces === undefined) return "busy";
    const result = pieces === null ? "void" : wholeTreeOf(blob, pieces);
    if (use === "forSamplers") results.set(blob.number, result);
    count++;
    return result;
  }

  return {
    known: ({ number }) => results.get(number),
    async rebuild(blob, runs, use = "forSamplers") {
      const { number } = blob;
      const earlier = results.get(number) ?? running.get(number);
      if (earlier !== undefined) return await earlier;
      if (isStopped || running.size >= TASKS_MAX) return "busy";
      const result = run(blob, runs, use).finally(() => running.delete(number));
      running.set(number, result);
      return await result;
    },
    get count() {
      return count;
    },
    stop() {
      isStopped = true;
      void worker?.terminate();
    },
  };
}
