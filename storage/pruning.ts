/** Prunes the oldest history, one segment of blocks at a time (E33, E34). The journal records the new beginning before any file is
 *  deleted. After a crash between the two, the next opening removes the leftover files (E35). */

import { setImmediate } from "node:timers/promises";
import { Height } from "../types/ids.ts";
import { EXECUTION_LAG_MAX } from "../types/limits.ts";
import type { StoreIndex } from "./indexes/store_index.ts";
import type { FinalityLog } from "./logs/finality_log.ts";
import type { Beginning } from "./logs/live_state.ts";
import type { StoreParts } from "./recovery.ts";

/** A block is stored when it is voted for, so lower blocks may be stored after it: as many as may await execution, plus a margin. */
const LATE_BLOCKS_MAX = 4 * EXECUTION_LAG_MAX;

export type PrunableParts = Pick<StoreParts, "journal" | "blocks" | "finality" | "operations"> & { readonly index: StoreIndex };

/** Blocks, results and index, in bytes on disk. */
export function historyBytes({ blocks, finality, operations, index }: PrunableParts): number {
  return blocks.bytes + finality.bytes + operations.bytes + index.bytes;
}

/** The beginning of the history without its oldest segment of blocks, at most `last`. Undefined if that segment is needed or still being
 *  written. */
export function nextBeginning({ journal, blocks, finality, operations, index }: PrunableParts, last: Height): Beginning | undefined {
  const { live } = journal;
  const segment = blocks.start.segment;
  if (segment === blocks.end.segment || last <= live.oldestHeight) return undefined;
  const height = firstHeightAfter(segment, { finality, from: live.oldestHeight, to: live.finalHeight });
  if (height > last) return undefined;
  const operation = index.operationAt(height);
  const { origin } = live.beginning ?? {};
  const isWithoutResults = origin !== undefined && height <= origin.height;
  return {
    height,
    origin: isWithoutResults ? origin : undefined,
    blocks: blocks.startAt(segment + 1),
    finality: finality.startFor(height),
    operations: operation === undefined ? operations.start : operations.startAt(operation.segment),
  };
}

/** The height from which on no block is stored in `segment` or earlier. Blocks are stored almost in order of height. */
function firstHeightAfter(
  segment: number,
  { finality, from, to }: { readonly finality: FinalityLog; readonly from: Height; readonly to: Height },
): Height {
  const isAfter = (height: number): boolean => finality.read(Height.of(height)).block.segment > segment;
  let [low, high]: [number, number] = [from, to + 1];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (isAfter(middle)) high = middle;
    else low = middle + 1;
  }
  for (let height = low; height < low + LATE_BLOCKS_MAX && height <= to; height++) if (!isAfter(height)) low = height + 1;
  return Height.of(low);
}

/** Removes the files that lie wholly before a beginning that the journal has recorded. It yields to the event loop between files. */
export async function removePruned(parts: PrunableParts, { height, blocks, finality, operations }: Beginning): Promise<void> {
  parts.index.removeBelow(height);
  for (const [log, start] of [
    [parts.blocks, blocks],
    [parts.finality, finality],
    [parts.operations, operations],
  ] as const)
    for (const _ of log.removeBefore(start)) await setImmediate();
}
