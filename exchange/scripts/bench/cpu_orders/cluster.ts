/** Four validators of a patched checkout on a prepared chain, and what can be read from them. They run on Node, since Deno
 *  does not give its threads their names. */

import { cpSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import { commandLineOf } from "../../../../command/runtimes.ts";
import { inDirectory } from "../../../../scripts/bench/harness.ts";
import { chooseFreePorts } from "../../../../testnet/network/ports.ts";
import { createSupervisor, ProcessEnded } from "../../../../testnet/processes/processes.ts";
import { type Shape, VALIDATORS } from "./loads.ts";
import { FIRST_PORT, type PreparedChain, validatorFolders } from "./prepared_chain.ts";
import { PROBE, type ProbeControl, type ProbeNote } from "./probe.ts";

export interface ClusterPlan {
  readonly root: string;
  readonly chain: PreparedChain;
  readonly shape: Shape;
  /** Undefined for a checkout without that setting. */
  readonly threads: number | undefined;
  readonly signal: AbortSignal;
}

export interface Validator {
  readonly url: string;
  readonly pid: number;
  get<Json>(path: string): Promise<Json>;
  control(control: ProbeControl): void;
  notes(): readonly ProbeNote[];
}

export interface Cluster {
  readonly directory: string;
  readonly validators: readonly [Validator, ...Validator[]];
  /** Aborted when the run fails or is interrupted. */
  readonly signal: AbortSignal;
  readonly fail: (reason: unknown) => void;
  pause(ms: number): Promise<void>;
  until(what: string, isReached: () => boolean | Promise<boolean>, everyMs: number): Promise<void>;
}

const DEADLINE_MS = 600_000;

export function withCluster<Result>(plan: ClusterPlan, work: (cluster: Cluster) => Promise<Result>): Promise<Result> {
  return inDirectory(async (directory) => {
    cpSync(join(plan.chain.directory, "net"), directory, { recursive: true });
    const folders = validatorFolders(directory);
    const ports = await chooseFreePorts(VALIDATORS);
    const ending = new AbortController();
    const signal = AbortSignal.any([plan.signal, ending.signal]);
    const plans = folders.map((folder, index) => {
      configure(folder, plan, ports);
      const args = ["--config", join(folder, "config.json"), "--passphrase-file", join(folder, "passphrase")];
      const line = commandLineOf("node", "scripts/validator.ts", args, plan.root);
      const commandLine = { ...line, env: { ...line.env, NODE_COMPILE_CACHE: join(plan.root, "compiled"), [PROBE.variable]: folder } };
      return { index, name: `validator ${index}`, runtime: "node" as const, commandLine, input: "", logPath: join(folder, "log") };
    });
    const supervisor = createSupervisor({
      plans,
      cwd: plan.root,
      env: process.env,
      onCrash: (exit) => ending.abort(new ProcessEnded(exit)),
    });
    const killAll = (): void => supervisor.killAllNow();
    process.prependOnceListener("exit", killAll);
    try {
      const starting = folders.map(async (folder, index) => {
        const { rpc: url } = await supervisor.start(index, DEADLINE_MS);
        return validatorAt({ url, folder, signal, pid: supervisor.pidOf(index) as number });
      });
      return await work({
        directory,
        validators: (await Promise.all(starting)) as [Validator, ...Validator[]],
        signal,
        fail: (reason) => ending.abort(reason),
        pause: (ms) => pause(ms, undefined, { signal }),
        async until(what, isReached, everyMs) {
          for (const endMs = performance.now() + DEADLINE_MS; !(await isReached()); await pause(everyMs, undefined, { signal })) {
            if (performance.now() > endMs) throw new Error(`${what} took more than ${DEADLINE_MS / 1_000} s`);
          }
        },
      });
    } catch (error) {
      throw signal.aborted ? signal.reason : error;
    } finally {
      ending.abort();
      await supervisor.stopAll(0);
      process.off("exit", killAll);
    }
  });
}

function configure(folder: string, { threads, shape }: ClusterPlan, ports: readonly number[]): void {
  const file = join(folder, "config.json");
  const text = readFileSync(file, "utf8").replace(
    /\/ip4\/[\d.]+\/tcp\/(\d+)/g,
    (_, port) => `/ip4/127.0.0.1/tcp/${ports[port - FIRST_PORT]}`,
  );
  const config = JSON.parse(text) as { readonly rpc: object };
  writeFileSync(file, JSON.stringify({ ...config, threads, rpc: { ...config.rpc, host: "127.0.0.1", port: 0 } }));
  writeFileSync(join(folder, PROBE.notes), "");
  writeControl(folder, { acceptsAll: shape === "server" });
}

function writeControl(folder: string, change: ProbeControl, earlier: ProbeControl = {}): void {
  const file = join(folder, PROBE.control);
  writeFileSync(`${file}.new`, JSON.stringify({ ...earlier, ...change }));
  renameSync(`${file}.new`, file);
}

function validatorAt({ url, pid, folder, signal }: { url: string; pid: number; folder: string; signal: AbortSignal }): Validator {
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  return {
    url,
    pid,
    async get<Json>(path: string) {
      const response = await fetch(url + path, { signal });
      if (!response.ok) throw new Error(`GET ${path}: ${await response.text()}`);
      return (await response.json()) as Json;
    },
    control: (change) => writeControl(folder, change, JSON.parse(read(PROBE.control))),
    notes: () =>
      read(PROBE.notes)
        .split("\n")
        .slice(0, -1)
        .flatMap((line) => JSON.parse(line) as ProbeNote[]),
  };
}
