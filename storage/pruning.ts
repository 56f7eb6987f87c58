/** Forgetting the oldest part of the history, a segment of blocks at a time (E33, E34). First the journal says where the history begins, then files go:
 *  a crash between the two leaves files that the next opening removes (E35). */

import { setImmediate } from "node:timers/promises";
import { Height } from "../types/ids.ts";
import { EXECUTION_LAG_MAX } from "../types/limits.ts";
import type { StoreIndex } from "./indexes/store_index.ts";
import type { FinalityLog } from "./logs/finality_log.ts";
import type { Beginning } from "./logs/live_state.ts";
import type { StoreParts } from "./recovery.ts";

/** A block is stored when it is voted for, and others below it may come later: as many as may wait to be executed, and some more. */
const LATE_BLOCKS_MAX = 4 * EXECUTION_LAG_MAX;

export type PrunableParts = Pick<StoreParts, "journal" | "blocks" | "finality" | "operations"> & { readonly index: StoreIndex };

/** Blocks, results and index, in bytes on disk. */
export function historyBytes({ blocks, finality, operations, index }: PrunableParts): number {
  return blocks.bytes + finality.bytes + operations.bytes + index.bytes;
}

/** Where the history begins without its oldest segment of blocks; `last` at the latest. Undefined: that segment is needed, or still written to. */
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

/** From which height on no block stands in `segment` or before it? Blocks stand almost in the order of their heights. */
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

/** Removes the files that lie wholly before a beginning that the journal names. The event loop has its turn between two of them. */
export async function removePruned(parts: PrunableParts, { height, blocks, finality, operations }: Beginning): Promise<void> {
  parts.index.removeBelow(height);
  for (const [log, start] of [
    [parts.blocks, blocks],
    [parts.finality, finality],
    [parts.operations, operations],
  ] as const)
    for (const _ of log.removeBefore(start)) await setImmediate();
}
