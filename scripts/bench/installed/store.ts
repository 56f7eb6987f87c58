/** What the benchmarks do with any replicated key-value store, and the projects of `init --replica` and `init --sql` as two of them. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import { Agent, request } from "node:http";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { messageOf } from "../../../command/failure.ts";
import { ENGINE_PACKAGE } from "../../../sqlite/build.ts";
import { choosePortRange } from "../../docs/sandbox.ts";
import { readThreadTimes, usageBetween } from "../thread_times.ts";
import type { Load } from "./load.ts";
import type { Context, Folder, Workspace } from "./workspace.ts";

export interface StoreClient {
  readonly name: string;
  /** Resolves when the write is committed. */
  write(key: string, value: string): Promise<unknown>;
  /** Linearizable. Absent if the store has no such read. */
  read?(key: string): Promise<string | null>;
}

export interface Store {
  /** From the first command that creates the cluster. */
  readonly firstWriteMs: number;
  readonly nodePids: readonly number[];
  /** With those of processes that only start nodes. */
  readonly allPids: readonly number[];
  readonly clients: readonly [StoreClient, ...StoreClient[]];
}

/** For one node: its share of a core, and its resident memory without and with its share of other processes. */
export type Idle = Readonly<Record<"cores" | "megabytes" | "megabytesInAll", number>>;

export interface Server {
  readonly pid: number;
  /** The first lines of its standard output. */
  readonly output: readonly string[];
  /** Throws if it has ended. */
  check(): void;
}

/** With its key of 12 bytes, a write has 100. */
export const VALUE = "v".repeat(88);
export const FIRST_KEY = "000000000000";
/** A runtime compiles and collects garbage for some seconds after its start. */
export const SETTLE_MS = 10_000;
const DEADLINE_MS = 120_000;
const POLL_MS = 20;
const STOP_MS = 20_000;
const LINES_MAX = 50;
/** Closes an idle connection before the 5 s after which Node's server would, which could fail a request. */
const agent = new Agent({ keepAlive: true, maxFreeSockets: 4_096, timeout: 4_000 });
let written = 0;

export const writesOf = (client: StoreClient, underWay: number): Load => ({
  underWay,
  call: () => client.write(String(++written).padStart(FIRST_KEY.length, "0"), VALUE),
});

export const readsOf = (client: StoreClient): Load => ({
  underWay: 1,
  async call() {
    if ((await client.read?.(FIRST_KEY)) !== VALUE) throw new Error("a read has not returned the first write");
  },
});

/** Every store gets this client, because `fetch` would cost more processor time than some servers. Rejects unless the status is 200. */
export async function callJson<Body>(method: string, url: string, body?: unknown): Promise<Body> {
  const sent = request(url, { method, agent, headers: { "Content-Type": "application/json" }, signal: AbortSignal.timeout(DEADLINE_MS) });
  const [response] = await once(sent.end(JSON.stringify(body)), "response");
  const received = await text(response);
  if (response.statusCode !== 200) throw new Error(`${method} ${url}: ${response.statusCode} ${received}`);
  return JSON.parse(received) as Body;
}

/** The server ends with `stack`. */
export function startServer(stack: AsyncDisposableStack, { path, env }: Pick<Folder, "path" | "env">, line: readonly string[]): Server {
  const [command = "", ...args] = line;
  const child = spawn(command, args, { cwd: path, env, stdio: ["ignore", "pipe", "pipe"] });
  const output: string[] = [];
  let errors = "";
  createInterface({ input: child.stdout }).on("line", (printed) => output.length < LINES_MAX && output.push(printed));
  child.stderr.on("data", (chunk) => (errors = `${errors}${chunk}`.slice(-1_000)));
  child.once("error", (error) => (errors = error.message));
  const closed = new Promise((resolve) => child.once("close", resolve));
  stack.defer(async () => {
    child.kill();
    const late = setTimeout(() => child.kill("SIGKILL"), STOP_MS);
    await closed;
    clearTimeout(late);
  });
  function check(): void {
    if (child.exitCode !== null || child.signalCode !== null) throw new Error(`${command} has ended: ${errors || output.join("\n")}`);
  }
  return { pid: child.pid ?? 0, output, check };
}

/** Repeats `attempt` while the servers start. */
export async function whenReady<Result>(servers: readonly Server[], signal: AbortSignal, attempt: () => Promise<Result>): Promise<Result> {
  for (const untilMs = performance.now() + DEADLINE_MS; ; await pause(POLL_MS, undefined, { signal })) {
    for (const server of servers) server.check();
    try {
      return await attempt();
    } catch (cause) {
      if (performance.now() > untilMs) throw new Error(`not ready after ${DEADLINE_MS / 1_000} s: ${messageOf(cause)}`, { cause });
    }
  }
}

/** A project of `sealstone init` whose `start.ts` runs four nodes. */
export interface StoreProject {
  readonly folder: string;
  readonly flag: string;
  /** The optional packages that it needs. */
  readonly peers?: readonly string[];
  clientOf(url: string): StoreClient;
}

export const REPLICAS: StoreProject = {
  folder: "kv",
  flag: "--replica",
  clientOf: (url) => ({
    name: "HTTP",
    write: (key, value) => callJson("PUT", `${url}/${key}`, { value }),
    read: async (key) => (await callJson<{ value: string | null }>("GET", `${url}/${key}`)).value,
  }),
};

/** A key is an owner, and its value the title of a permit. So a write also checks a role, keeps an index and returns a reply. */
export const REGISTRY: StoreProject = {
  folder: "registry",
  flag: "--sql",
  peers: [ENGINE_PACKAGE],
  clientOf: (url) => ({
    name: "HTTP",
    write: (key, value) => callJson("PUT", `${url}/permits/${key}/${value}`),
    read: async (key) => (await callJson<{ permits: { title: string }[] }>("GET", `${url}/permits/${key}`)).permits[0]?.title ?? null,
  }),
};

export async function initStore({ sealstone }: Workspace, { folder, flag, peers = [] }: StoreProject): Promise<void> {
  for (const peer of peers) await sealstone(`install ${peer}`);
  await sealstone(`init ${folder} ${flag}`);
}

/** Runs `node start.ts` without a network, in the project that `initStore` has written. */
export async function startStore(
  stack: AsyncDisposableStack,
  workspace: Workspace,
  { signal, project }: Context & { readonly project: StoreProject },
): Promise<Store> {
  const path = join(workspace.path, project.folder);
  // The packages are one folder up, so this node_modules holds only the code that an earlier start has compiled.
  for (const made of ["network", "node_modules"]) rmSync(join(path, made), { recursive: true, force: true });
  const env = { ...workspace.env, API_PORT: `${await choosePortRange()}`, NODE_PORT: `${await choosePortRange()}` };
  const client = project.clientOf(`http://127.0.0.1:${env.API_PORT}`);
  const startMs = performance.now();
  const server = startServer(stack, { path, env }, ["node", "start.ts"]);
  // A write without a response may have happened, and the registry refuses a second one.
  const isWritten = async (error: unknown) => ((await client.read?.(FIRST_KEY)) === VALUE ? undefined : Promise.reject(error));
  await whenReady([server], signal, () => client.write(FIRST_KEY, VALUE).catch(isWritten));
  const firstWriteMs = performance.now() - startMs;
  const nodePids = await whenReady([server], signal, async () => {
    const pids = server.output.flatMap((line) => /process (\d+) .*serves/.exec(line)?.[1] ?? []).map(Number);
    if (pids.length < 4) throw new Error(`only ${pids.length} nodes serve`);
    return pids;
  });
  return { firstWriteMs, nodePids, allPids: [server.pid, ...nodePids], clients: [client] };
}

/** Needs Linux. */
export async function measureIdle({ nodePids, allPids }: Store, { seconds, signal }: Context): Promise<Idle> {
  function timesOf(pid: number) {
    const times = readThreadTimes(pid);
    if (times === undefined) throw new Error("a node has ended, or this system does not show the processor time of threads");
    return times;
  }
  const starts = [...new Set(allPids)].map((pid) => ({ pid, from: timesOf(pid) }));
  const startMs = performance.now();
  await pause(1_000 * seconds, undefined, { signal });
  const usages = starts.map(({ pid, from }) => usageBetween({ from, to: timesOf(pid) }));
  const usedMs = usages.reduce((sum, { main, workers, v8 }) => sum + (main + workers + v8) / 1_000, 0);
  const megabytesOf = (pids: readonly number[]): number =>
    [...new Set(pids)].reduce((sum, pid) => sum + residentBytesOf(pid), 0) / 1e6 / nodePids.length;
  const cores = usedMs / (performance.now() - startMs) / nodePids.length;
  return { cores, megabytes: megabytesOf(nodePids), megabytesInAll: megabytesOf(allPids) };
}

const residentBytesOf = (pid: number): number => 1_024 * Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]);
