/** BF5: reads from a builder's log how its file has failed. */

import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { NotedFailure } from "../../engine/builder/file_builder.ts";
import { createFailurePrinter, FAILURE_CODE } from "../../node/builder/failure_log.ts";
import type { NetworkFiles } from "../network/network_files.ts";

/** The failures that were logged, in order. `directory` is the builder's own. */
export function readBuilderFailures(directory: string): readonly NotedFailure[] {
  const path = join(directory, "log");
  // The last line may be unfinished.
  const lines = existsSync(path) ? readFileSync(path, "utf8").split("\n").slice(0, -1) : [];
  return lines
    .filter((line) => line.startsWith("{") && line.endsWith("}") && line.includes(`"code":"${FAILURE_CODE}"`))
    .map((line) => {
      const { kind, why, height, count } = JSON.parse(line) as Omit<NotedFailure, "message"> & { readonly why: string };
      return { kind, message: why, height, count };
    });
}

/** Says the first failure of each kind, for each builder of the network. */
export function sayBuilderFailures({ builders }: Pick<NetworkFiles, "builders">, say: (text: string) => void): void {
  for (const { index, configPath } of builders) {
    const print = createFailurePrinter(`builder ${index}`, say);
    for (const failure of readBuilderFailures(dirname(configPath))) print(failure);
  }
}
