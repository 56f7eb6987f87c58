/** HK9: takes the histories of a data directory back to a height. No keeper may have them open. Each call may be repeated after a crash. */

import { join } from "node:path";
import { messageOf } from "../../command/failure.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { rewindChainDatabase, setAside } from "../../storage/indexes/chain_database.ts";
import { removeRangesAbove } from "../../storage/indexes/history_ranges.ts";
import { isSqliteUnavailable } from "../../storage/indexes/sqlite.ts";
import type { Height } from "../../types/ids.ts";
import type { NodeModule } from "../modules/interface.ts";
import type { Logger } from "../operator/logger.ts";
import { ACCOUNTS_INDEX } from "./indexer.ts";

type Nodes = readonly Pick<NodeModule, "databases" | "recorded">[];

interface RewindOptions {
  readonly dataDirectory: string;
  readonly height: Height;
  readonly log: Pick<Logger, "warn">;
}

/** Before a replay: what lies above the height may be wrong. A file that cannot go back so far keeps it. */
export function dropUncertified(nodes: Nodes, options: RewindOptions & { readonly replayStarts: readonly number[] }): void {
  const { dataDirectory, height, replayStarts, log } = options;
  // A replay that ends at a wrong root has recorded that block. It goes too, unless that takes an earlier snapshot.
  const isLastDropped = (last: number): boolean => replayStarts.some((start) => start < last) && !replayStarts.includes(last);
  for (const { file, rewinding } of filesOf(nodes, dataDirectory)) {
    try {
      rewindChainDatabase(file, rewinding, { height, isLastDropped });
    } catch (error) {
      // HK5: the node starts all the same. The file's keeper deals with damage.
      if (isSqliteUnavailable(error)) log.warn({ file, reason: messageOf(error) }, "a history keeps its uncertified heights");
    }
  }
}

/** Before results are replaced: what lies above the height is wrong, and is durably gone afterwards. Throws while a file is unavailable. */
export function dropWrong(nodes: Nodes, { dataDirectory, height, log }: RewindOptions): void {
  for (const { file, rewinding } of filesOf(nodes, dataDirectory)) {
    try {
      if (rewindChainDatabase(file, rewinding, { height }) <= height) continue;
    } catch (error) {
      if (isSqliteUnavailable(error)) throw error;
    }
    log.warn({ file, height }, "a history cannot go back to this height, so it is renamed to NAME.damaged and built again");
    setAside(file);
  }
  for (const name of [ACCOUNTS_INDEX, ...nodes.flatMap(({ recorded }) => recorded?.indexes ?? [])])
    removeRangesAbove({ directory: dataDirectory, name, height });
  createRealFiles().syncDirectory(dataDirectory);
}

const filesOf = (nodes: Nodes, dataDirectory: string) =>
  nodes.flatMap(({ databases = [], recorded }) =>
    recorded === undefined ? [] : databases.map((name) => ({ file: join(dataDirectory, name), rewinding: recorded.rewinding })),
  );
