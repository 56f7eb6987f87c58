/** Seeds per second of `simulate --scenario FILE --seeds N` on one core and on all, the start of each command included.
 *  Run: node scripts/bench/seeds_bench.ts [SEEDS] */

import { spawnSync } from "node:child_process";
import { join } from "node:path";
import process from "node:process";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../command/runtimes.ts";
import { runChild } from "./child.ts";

export interface SeedsBenchReport {
  /** With `--cores 1`. V8 still compiles and collects on the other cores, which makes that 1.2 cores. */
  readonly oneThreadSeedsPerSecond: number;
  /** The same, pinned to one core. Null without `taskset`. */
  readonly oneCoreSeedsPerSecond: number | null;
  readonly allCoresSeedsPerSecond: number;
  /** Those that took part. */
  readonly cores: number;
  readonly speedUpOverOneThread: number;
  readonly speedUp: number | null;
}

const SEEDS = 1_000;
const DEADLINE_MS = 3_600_000;

/** Throws if a seed fails, or the commands give different hashes. */
export async function benchSeeds(seeds = SEEDS): Promise<SeedsBenchReport> {
  // Fills the compile cache, which would otherwise favour the later commands.
  await simulate(1, { cores: 1 });
  const core = firstCore();
  const thread = await simulate(seeds, { cores: 1 });
  const all = await simulate(seeds, {});
  const pinned = core === undefined ? undefined : await simulate(seeds, { cores: 1, pinnedTo: core });
  for (const { traceHash } of [thread, pinned ?? thread])
    if (traceHash !== all.traceHash) throw new Error(`one core gave the trace ${traceHash}, and ${all.cores} gave ${all.traceHash}`);
  return {
    oneThreadSeedsPerSecond: thread.perSecond,
    oneCoreSeedsPerSecond: pinned?.perSecond ?? null,
    allCoresSeedsPerSecond: all.perSecond,
    cores: all.cores,
    speedUpOverOneThread: all.perSecond / thread.perSecond,
    speedUp: pinned === undefined ? null : all.perSecond / pinned.perSecond,
  };
}

/** The first core that this process may use. Undefined without `taskset`. */
function firstCore(): string | undefined {
  const { status, stdout } = spawnSync("taskset", ["-cp", `${process.pid}`], { encoding: "utf8" });
  return status === 0 ? /: (\d+)/.exec(stdout)?.[1] : undefined;
}

async function simulate(seeds: number, { cores: coresMax, pinnedTo }: { readonly cores?: number; readonly pinnedTo?: string }) {
  const words = ["--scenario", join(import.meta.dirname, "seeds_bench.yaml"), "--seeds", String(seeds), "--json"];
  if (coresMax !== undefined) words.push("--cores", String(coresMax));
  const args = scriptArgs(OWN_RUNTIME, "scripts/simulate.ts", words);
  const startedMs = performance.now();
  const { signal } = new AbortController();
  const { exitCode, output, errors } = await runChild({
    command: pinnedTo === undefined ? process.execPath : "taskset",
    args: pinnedTo === undefined ? args : ["-c", pinnedTo, process.execPath, ...args],
    cwd: PROJECT_ROOT,
    signal,
    deadlineMs: DEADLINE_MS,
  });
  if (exitCode !== 0) throw new Error([`simulate ended with ${exitCode}`, ...errors].join("\n"));
  const { traceHash, cores } = JSON.parse(output.at(-1) ?? "") as { readonly traceHash: string; readonly cores: number };
  return { traceHash, cores, perSecond: (1_000 * seeds) / (performance.now() - startedMs) };
}

if (import.meta.main) process.stdout.write(`${JSON.stringify(await benchSeeds(Number(process.argv[2] ?? SEEDS)), null, 2)}\n`);
