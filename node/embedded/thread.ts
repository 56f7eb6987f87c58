/** The inside of an embedded node's thread. It runs the node as the `validator` command does on its main thread, and reports to host.ts. */

import process from "node:process";
import { parentPort, workerData } from "node:worker_threads";
import { saveCompileCacheWhenWarm } from "../../command/compile_cache.ts";
import { failureOf } from "../../command/failure.ts";
import { useResolver } from "../../command/names/resolver.ts";
import { exemptLoopbackFromProxy } from "../../command/proxy.ts";
import { configOfObject, readConfig } from "../config/config.ts";
import { withReadFailure } from "../driver/store_errors.ts";
import { withApplication } from "../modules/application_file.ts";
import type { ListedEntry } from "../modules/entry.ts";
import { PRODUCTION_PARTS, type RunningNode } from "../node.ts";
import type { Logger } from "../operator/logger.ts";
import { socketBudget } from "../operator/open_files.ts";
import { runNode } from "../operator/run_node.ts";
import { errorToData } from "../threads/errors.ts";
import { openPort } from "../threads/port.ts";
import { createThreadLog } from "../threads/thread_log.ts";
import { createNodeEnd, type ProgramMessage } from "./channel.ts";
import type { NodeEnd, NodeFacts, NodeReport, NodeSetup, NodeThreadData } from "./interface.ts";
import { withRenewedLocks } from "./store_lock.ts";

const report = (message: NodeReport): void => parentPort?.postMessage(message);

/** Never rejects. The program terminates the thread after its last report. */
export async function runNodeThread(builtIn: readonly ListedEntry[]): Promise<void> {
  const { sealstoneNode: setup, logEnd } = workerData as NodeThreadData;
  const lines = openPort(logEnd, () => undefined);
  const { log, reportLostLines } = createThreadLog(lines, { thread: "main", base: null });
  useResolver();
  exemptLoopbackFromProxy();
  const last = await run(setup, builtIn, log).then(
    (end): NodeReport => ({ type: "ended", end }),
    (error: unknown): NodeReport => ({ type: "failed", error: errorToData(failureOf(withReadFailure(error))) }),
  );
  reportLostLines();
  report(last);
}

async function run(setup: NodeSetup, builtIn: readonly ListedEntry[], threadLog: Logger): Promise<NodeEnd> {
  let latest: RunningNode | undefined;
  const respond = createNodeEnd(async (...request) => latest?.respondToProgram(...request), report);
  const asked = new Promise<object>((resolve) => {
    parentPort?.on("message", (message: ProgramMessage | "stop") => (message === "stop" ? resolve({}) : respond(message)));
  });
  const modules = await withApplication(builtIn, setup.application);
  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  const config = "file" in setup.config ? await readConfig(setup.config.file, warn) : configOfObject(JSON.parse(setup.config.json), warn);
  threadLog.level = config.log.level;
  const logFields = { node: config.keyFile };
  const log = threadLog.child(logFields);
  for (const warning of warnings.concat(socketBudget(config.listen).warning ?? [])) log.warn(warning);

  function onReady(node: RunningNode, { isFirst }: { readonly isFirst: boolean }): void {
    latest = node;
    if (!isFirst) return;
    saveCompileCacheWhenWarm();
    report({ type: "ready", facts: factsOf(node), logFields: config.log.level === "silent" ? undefined : logFields });
  }

  // `runNode` reports the first unhandled error. A second must not end this thread before the node's parts have stopped (EN2).
  process.on("uncaughtException", () => undefined).on("unhandledRejection", () => undefined);
  const parts = { ...PRODUCTION_PARTS, openStore: withRenewedLocks(PRODUCTION_PARTS.openStore) };
  try {
    return await runNode(config, { ...setup, modules, parts }, { log, asked, onReady });
  } finally {
    await latest?.halt();
  }
}

/** A client cannot connect to the address that stands for all interfaces on every system. */
function factsOf({ rpcUrl, chainId, addresses }: RunningNode): NodeFacts {
  return { url: rpcUrl.replace("//0.0.0.0:", "//127.0.0.1:").replace("//[::]:", "//[::1]:"), chainId, addresses };
}
