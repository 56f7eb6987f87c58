/** The directory of a measured run with several clusters. It holds `c0/`, `c1/` and so on, each the directory of an ordinary run. */

import { mkdirSync, mkdtempSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { usageFailure } from "../../command/failure.ts";
import { LOST_AND_FOUND } from "../../storage/copying.ts";
import { attempt, keptNetworkIn, removeCreated } from "../network/directory.ts";

export const clusterFolderOf = (path: string, cluster: number): string => join(path, `c${cluster}`);

/** How many clusters an earlier run has kept in this directory. */
export function keptClustersIn(path: string): number {
  if (keptNetworkIn(path) !== undefined) return 1;
  let count = 0;
  while (keptNetworkIn(clusterFolderOf(path, count)) !== undefined) count++;
  return count > 1 ? count : 0;
}

/** `remove` takes away what this has created, once the clusters have removed their folders. Throws CommandFailure. */
export function prepareClustersDirectory(wanted: string | undefined): { readonly path: string; remove(): void } {
  const path = wanted === undefined ? attempt(tmpdir(), () => mkdtempSync(join(tmpdir(), "sealstone-testnet-"))) : resolve(wanted);
  const created = wanted === undefined ? path : attempt(path, () => mkdirSync(path, { recursive: true, mode: 0o700 }));
  const [found] = attempt(path, () => readdirSync(path).filter((name) => name !== LOST_AND_FOUND));
  if (found !== undefined && keptClustersIn(path) === 0)
    throw usageFailure(
      `--data ${path} is not empty (it holds ${found}) and holds no clusters that were kept; name a new or empty directory`,
    );
  return { path, remove: () => removeCreated(path, created) };
}
