/** A real validator for the pruning benchmark, with more frequent snapshots and proportionally fewer blocks kept below them, so that what
 *  cannot be pruned (E33) fits a small window. It starts when it reads its plan from standard input, and ends with that input. */

import { existsSync } from "node:fs";
import process from "node:process";
import { createInterface } from "node:readline";
import { reportFailure } from "../../command/failure.ts";
import { MODULES } from "../../modules/index.ts";
import { HEIGHT_DISTANCES } from "../../node/limits.ts";
import { runCommandLine } from "../../node/operator/command_line.ts";
import { openFileStore } from "../../storage/file_store.ts";
import type { FileStoreOptions } from "../../storage/file_store_options.ts";
import type { Store } from "../../storage/interface.ts";
import { COMMON_HEIGHTS_APART, STATE_SYNC_BLOCKS } from "../../types/limits.ts";

export interface PruningValidatorPlan {
  readonly configPath: string;
  readonly commonHeightsApart: number;
  /** For a comparison: it prunes nothing while this file exists, and otherwise all that it may. */
  readonly restFile: string | undefined;
}

function run({ configPath, commonHeightsApart, restFile }: PruningValidatorPlan): Promise<number> {
  async function openStore(options: FileStoreOptions): Promise<Store> {
    const stateSyncBlocks = Math.ceil((STATE_SYNC_BLOCKS * commonHeightsApart) / COMMON_HEIGHTS_APART);
    const store = await openFileStore({ ...options, limits: { commonHeightsApart, stateSyncBlocks } });
    if (restFile === undefined) return store;
    const prune = store.prune.bind(store);
    store.prune = async () => (existsSync(restFile) ? undefined : prune(0));
    return store;
  }
  const snapshotBlocks = Math.min(HEIGHT_DISTANCES.snapshotBlocks, commonHeightsApart);
  return runCommandLine(["--config", configPath], {
    modules: MODULES,
    openStore,
    distances: { ...HEIGHT_DISTANCES, snapshotBlocks, commonHeightsApart },
  });
}

const lines = createInterface({ input: process.stdin });
lines.once("line", (line) => {
  run(JSON.parse(line) as PruningValidatorPlan).then(
    (exitCode) => process.exit(exitCode),
    (error: unknown) => process.exit(reportFailure(error)),
  );
});
lines.once("close", () => process.kill(process.pid, "SIGTERM"));
