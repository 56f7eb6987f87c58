/** The inside of a node's thread: runs one part, and reports its start, failure and end to the main thread (TH3). */

import process from "node:process";
import { parentPort, workerData } from "node:worker_threads";
import { saveCompileCache } from "../../command/compile_cache.ts";
import { useResolver } from "../../command/names/resolver.ts";
import { assert } from "../../types/assert.ts";
import { useNativeBytes } from "../machine/native_bytes.ts";
import type { ListedEntry } from "../modules/entry.ts";
import { BUSY_NOTE_MS, noteBusyTime } from "./busy_time.ts";
import type { ThreadName } from "./count.ts";
import { errorToData } from "./errors.ts";
import type { Part, RunningPart, ThreadData, ThreadReport } from "./interface.ts";
import { reloadModules } from "./module_list.ts";
import { openPort } from "./port.ts";
import { createThreadLog } from "./thread_log.ts";

export interface ThreadProgram {
  readonly parts: Partial<Record<ThreadName, () => Promise<(context: never) => RunningPart | Promise<RunningPart>>>>;
  readonly modules: () => Promise<readonly ListedEntry[]>;
}

/** A part imports code also after it has started. Saving costs nothing if there is no new code. */
const COMPILE_CACHE_MS = 1_000;

const report = (message: ThreadReport): void => parentPort?.postMessage(message);

export function runThread(program: ThreadProgram): void {
  const data = workerData as ThreadData;
  const port = openPort(data.end, fail);
  const lines = openPort(data.logEnd, fail);
  const { log, reportLostLines } = createThreadLog(lines, { thread: data.name, level: data.logLevel, base: null, timestamp: false });
  let hasFailed = false;

  function fail(error: unknown): void {
    if (!hasFailed) report({ type: "failed", error: errorToData(error) });
    hasFailed = true;
  }

  function crash(error: unknown): void {
    fail(error);
    port.close();
  }

  async function run(): Promise<void> {
    const asked = new Promise((resolve) => parentPort?.on("message", resolve));
    const part = (await program.parts[data.name]?.()) as Part<unknown, unknown, unknown> | undefined;
    assert(part !== undefined, "the thread's program has every part");
    const loadModules = async () => reloadModules(data.modules, await program.modules());
    const running = await part({ setup: data.setup, port, log, hasOwnThread: true, loadModules, fail });
    noteBusyTime(data.busyUs);
    report({ type: "started" });
    await asked;
    port.poll();
    await running.stop();
    reportLostLines();
  }

  useNativeBytes();
  useResolver();
  process.on("uncaughtException", crash).on("unhandledRejection", crash);
  setInterval(() => noteBusyTime(data.busyUs), BUSY_NOTE_MS);
  setInterval(saveCompileCache, COMPILE_CACHE_MS);
  void run()
    .catch(crash)
    .then(() => report({ type: "stopped" }));
}
