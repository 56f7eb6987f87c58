/** Seeds per second of `simulate --scenario FILE --seeds N` on one core and on all, the start of each command included.
 *  Run: node scripts/bench/seeds_bench.ts [SEEDS] */

import { join } from "node:path";
import process from "node:process";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../node/command/runtimes.ts";
import { runChild } from "./child.ts";

export interface SeedsBenchReport {
  readonly oneCoreSeedsPerSecond: number;
  readonly allCoresSeedsPerSecond: number;
  /** Those that took part. */
  readonly cores: number;
  readonly speedUp: number;
}

const SEEDS = 1_000;
const DEADLINE_MS = 3_600_000;

/** Throws if a seed fails, or the two commands give different hashes. */
export async function benchSeeds(seeds = SEEDS): Promise<SeedsBenchReport> {
  // Fills the compile cache, which would otherwise favour the second command.
  await simulate(1, []);
  const one = await simulate(seeds, ["--cores", "1"]);
  const all = await simulate(seeds, []);
  if (one.traceHash !== all.traceHash) throw new Error(`one core gave the trace ${one.traceHash}, and ${all.cores} gave ${all.traceHash}`);
  return {
    oneCoreSeedsPerSecond: one.perSecond,
    allCoresSeedsPerSecond: all.perSecond,
    cores: all.cores,
    speedUp: all.perSecond / one.perSecond,
  };
}

async function simulate(seeds: number, more: readonly string[]) {
  const words = ["--scenario", join(import.meta.dirname, "seeds_bench.yaml"), "--seeds", String(seeds), "--json", ...more];
  const args = scriptArgs(OWN_RUNTIME, "scripts/simulate.ts", words);
  const startedMs = performance.now();
  const { signal } = new AbortController();
  const { exitCode, output, errors } = await runChild({
    command: process.execPath,
    args,
    cwd: PROJECT_ROOT,
    signal,
    deadlineMs: DEADLINE_MS,
  });
  if (exitCode !== 0) throw new Error([`simulate ended with ${exitCode}`, ...errors].join("\n"));
  const { traceHash, cores } = JSON.parse(output.at(-1) ?? "") as { readonly traceHash: string; readonly cores: number };
  return { traceHash, cores, perSecond: (1_000 * seeds) / (performance.now() - startedMs) };
}

if (import.meta.main) process.stdout.write(`${JSON.stringify(await benchSeeds(Number(process.argv[2] ?? SEEDS)), null, 2)}\n`);
