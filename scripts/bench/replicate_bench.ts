/** The part `replicate`: the SQLite store of `sealstone init --replica` against a namespace's own follower, and its memory with 1 GB of
 *  state. Each run is a process of its own beside the same four validators. */

import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../command/runtimes.ts";
import { runChild } from "./child.ts";
import type { ClusterBench } from "./cluster.ts";
import type { LoadPlan, LoadResult } from "./replicate_load.ts";
import { type Figure, figure, quotient } from "./report.ts";
import type { WarmUpPlan } from "./warm_ups.ts";

export const REPLICATE_BENCH: ClusterBench = {
  name: "replicate",
  about: "2,048 concurrent writes of 100 bytes to the replicated SQLite store, without HTTP, and as entries that a plain follower reads",
  run: benchReplicate,
};

const GRACE_MS = 300_000;

async function benchReplicate(seconds: number, say: (line: string) => void, warmUps: WarmUpPlan): Promise<Figure[]> {
  const { startTestnet } = await import("../entries/testnet.ts");
  await using testnet = await startTestnet({ module: "namespaces" });
  const directory = mkdtempSync(join(tmpdir(), "sealstone-replicate-"));
  const ending = new AbortController();
  const end = (): void => ending.abort();
  process.once("SIGINT", end);

  async function run(mode: LoadPlan["mode"]): Promise<LoadResult> {
    say(`  ${mode}`);
    const file = join(directory, mode === "empty" ? "empty.sqlite" : "full.sqlite");
    const plan: LoadPlan = { mode, url: testnet.urls[0] ?? "", chainId: testnet.chainId, file, seconds, warmUpMsMax: warmUps.msMax };
    const { exitCode, output, errors } = await runChild({
      command: process.execPath,
      args: scriptArgs(OWN_RUNTIME, "scripts/bench/replicate_load.ts", [JSON.stringify(plan)]),
      cwd: PROJECT_ROOT,
      signal: ending.signal,
      deadlineMs: warmUps.msMax + 1_000 * seconds + GRACE_MS,
    });
    if (exitCode !== 0) throw new Error(`the run "${mode}" failed: ${errors.join("\n")}`);
    const result = JSON.parse(output.at(-1) ?? "") as LoadResult;
    if (result.warmUp !== undefined) warmUps.onEnd(result.warmUp);
    return result;
  }

  try {
    await run("fill");
    const stateBytes = statSync(join(directory, "full.sqlite")).size;
    // The store runs first, so that the follower has the warmer validators.
    const [empty, follower, full] = [await run("empty"), await run("follower"), await run("full")];
    return [
      figure("writes of the store", empty.perSecond, "op/s"),
      figure("a write under that load, p50", empty.medianMs, "ms"),
      figure("a write alone, p50", empty.aloneMs, "ms"),
      figure("a barrier alone, p50", empty.barrierMs, "ms"),
      figure("the same writes as entries of a plain follower", follower.perSecond, "op/s"),
      figure("store over follower", quotient(empty.perSecond, follower.perSecond ?? null), "×", "≥ 0.5"),
      figure("a new replica replays the log", empty.replayPerSecond, "op/s"),
      figure("a plain follower replays its entries", follower.replayPerSecond, "op/s"),
      figure("replica over follower, in a replay", quotient(empty.replayPerSecond, follower.replayPerSecond ?? null), "×"),
      figure("writes in the replica's packed log, read by a follower that applies none", empty.framesReplayPerSecond, "op/s"),
      figure("the full database", stateBytes / 1e6, "MB"),
      figure("writes of the store, full", full.perSecond, "op/s"),
      figure("peak memory of the store, empty", empty.peakMb, "MB"),
      figure("peak memory of the store, full", full.peakMb, "MB", "as empty"),
    ];
  } finally {
    process.off("SIGINT", end);
    rmSync(directory, { recursive: true, force: true });
  }
}
