/** A production node with production limits in its own process, which reports when it has started, loads a snapshot or writes one. It
 *  ends with its standard input. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import os from "node:os";
import process from "node:process";
import { createInterface } from "node:readline";
import { MODULES } from "../../modules/index.ts";
import { readConfig } from "../../node/config/config.ts";
import { PRODUCTION_PARTS, startNode } from "../../node/node.ts";
import { createLogger } from "../../node/operator/logger.ts";
import { TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";

export interface NodePlan {
  readonly configFile: string;
  /** Stands in for a node on another machine: it gets only idle CPU time, and ends when it has loaded a snapshot. */
  readonly isOnlyReader?: boolean;
  /** It reports each save that raises its final height. */
  readonly reportsHeights?: boolean;
}

export interface NodeEvent {
  readonly type: "started" | "loading" | "loaded" | "making" | "made" | "stored";
  /** The time since its process started. */
  readonly ms: number;
  /** The CPU time of all its threads so far. */
  readonly processorMs: number;
  readonly rpcUrl: string;
  /** The final height for "stored", and otherwise 0. */
  readonly height: number;
}

export interface WatchedNode {
  /** The next event of this type; rejects when the process ends before. */
  next(type: NodeEvent["type"]): Promise<NodeEvent>;
  stop(): Promise<void>;
}

export const watchNode = (plan: NodePlan, onEvent?: (event: NodeEvent) => void): WatchedNode =>
  watchProcess(import.meta.filename, plan, onEvent);

/** `script` gets the plan as its argument, and reports through `notifyEvent`. */
export function watchProcess(script: string, plan: Pick<NodePlan, "configFile">, onEvent?: (event: NodeEvent) => void): WatchedNode {
  const words = [...("Deno" in globalThis ? ["run", "-A"] : process.execArgv), script, JSON.stringify(plan)];
  const child = spawn(process.execPath, words, { stdio: ["pipe", "pipe", "inherit"] });
  const gone = once(child, "close");
  const unread: NodeEvent[] = [];
  const lines = createInterface({ input: child.stdout }).on("line", (line) => {
    const event = JSON.parse(line) as NodeEvent;
    unread.push(event);
    onEvent?.(event);
  });
  // It may have ended by itself.
  child.stdin.on("error", () => undefined);
  return {
    async next(type) {
      for (;;) {
        const event = unread.shift();
        if (event?.type === type) return event;
        if (event !== undefined) continue;
        const hasEnded = await Promise.race([once(lines, "line").then(() => false), gone.then(() => true)]);
        if (hasEnded && unread.length === 0) throw new Error(`the node of ${plan.configFile} ended before it was ${type}`);
      }
    },
    async stop() {
      child.stdin.end();
      await gone;
    },
  };
}

export function notifyEvent(type: NodeEvent["type"], rpcUrl = "", height = 0): void {
  const { user, system } = process.cpuUsage();
  process.stdout.write(`${JSON.stringify({ type, ms: performance.now(), processorMs: (user + system) / 1_000, rpcUrl, height })}\n`);
}

/** On Linux each thread has its own priority, which the threads that it starts inherit. A thread of the lowest priority still finishes
 *  its time slice before a waking validator gets the core, but one of the idle class does not. */
export function takeLowestPriority(): void {
  const threads = fs.existsSync("/proc/self/task") ? fs.readdirSync("/proc/self/task").map(Number) : [0];
  for (const thread of threads) os.setPriority(thread, os.constants.priority.PRIORITY_LOW);
  // Without `chrt`, the low priority has to suffice.
  spawnSync("chrt", ["--idle", "--all-tasks", "--pid", "0", String(process.pid)], { stdio: "ignore" });
}

async function run({ configFile, isOnlyReader = false, reportsHeights = false }: NodePlan): Promise<void> {
  let rpcUrl = "";
  const notify = (type: NodeEvent["type"]): void => notifyEvent(type, rpcUrl);
  const { log } = createLogger({ level: "error", name: configFile });
  log.info = (...words: readonly unknown[]): void => {
    if (String(words[1]).startsWith("loading a snapshot")) notify("loading");
    if (words[1] === "starting again") notify("loaded");
  };
  const openStore: typeof PRODUCTION_PARTS.openStore = async (options) => {
    const store = await PRODUCTION_PARTS.openStore(options);
    const save = store.saveSnapshot.bind(store);
    store.saveSnapshot = (...given) => {
      notify("making");
      return save(...given).finally(() => notify("made"));
    };
    const saveStep = store.save.bind(store);
    if (reportsHeights)
      store.save = async (durable) => {
        await saveStep(durable);
        if (durable.finality.length > 0) notifyEvent("stored", rpcUrl, store.finalHeight);
      };
    return store;
  };
  const options = {
    ...PRODUCTION_PARTS,
    modules: MODULES,
    openStore,
    passphrase: TESTNET_PASSPHRASE,
    log,
    acceptMissingCounter: false,
    resumeSigning: false,
  };
  const asked = once(process.stdin.resume(), "end").then(() => undefined);
  const config = await readConfig(configFile);
  for (;;) {
    const node = await startNode(config, options);
    rpcUrl = node.rpcUrl;
    notify("started");
    const end = await Promise.race([asked, node.ended]);
    if (end === undefined) return node.stop();
    if (!end.startsAgain) throw new Error(end.reason);
    if (isOnlyReader) return;
  }
}

if (import.meta.main) {
  const plan = JSON.parse(process.argv[2] ?? "") as NodePlan;
  if (plan.isOnlyReader === true) takeLowestPriority();
  await run(plan);
  process.exit();
}
