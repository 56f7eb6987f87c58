/** E25, weak subjectivity for nodes that execute every block. Old validator keys may be compromised, so below a checkpoint a block counts
 *  only if it is hash-linked to the checkpoint. The first descent marks each page of headers, and later ones start at the nearest mark.
 *  Above the checkpoint, or without one, only a recent epoch end is trusted. This file gives validation results; it sends no requests and
 *  blames nobody. */

import { isClosing } from "../../../types/blocks/block.ts";
import { BOUNDARY_AGE_MS_MAX } from "../../../types/blocks/boundary.ts";
import { Height, type TimestampMs } from "../../../types/ids.ts";
import { PAGE_HEADERS_MAX } from "../../../types/limits.ts";
import type { CheckpointObstacle } from "../interface.ts";
import type { Checkpoint } from "../state_sync/interface.ts";
import type { HashedHeader } from "./catch_up_state.ts";

/** unknown: more headers must be fetched first. foreign: the checkpoint's chain has another block at this height. */
export type ProvenResult = "right" | "unknown" | "foreign" | "tooOld";

export interface CheckpointWalk {
  isAbove(height: Height): boolean;
  /** Checks certified blocks, ascending. */
  check(blocks: readonly HashedHeader[], wallMs: TimestampMs): ProvenResult;
  /** After "unknown": the next page of headers to request. */
  readonly wanted: { readonly fromHeight: Height; readonly last: Checkpoint["hash"] } | undefined;
  /** Takes that page, descending and checked by hash. Returns false if it does not help. */
  follow(page: readonly HashedHeader[]): boolean;
  /** Pages accepted so far. */
  readonly pages: number;
  /** Records that the checkpoint's chain does not extend our final head. */
  noteOtherChain(): void;
  obstacleAt(finalHeight: Height, wallMs: TimestampMs): CheckpointObstacle | undefined;
}

export function createCheckpointWalk(configured: Checkpoint | "genesis" | undefined): CheckpointWalk {
  const checkpoint = configured === "genesis" ? undefined : configured;
  const trustedHeight = checkpoint?.height ?? Height.ZERO;
  /** Blocks of the checkpoint's chain, descending from it. */
  const marks: Checkpoint[] = checkpoint === undefined ? [] : [checkpoint];
  let target: Height | undefined;
  let reached: Checkpoint | undefined;
  let oldEndMs: TimestampMs | undefined;
  let isOnOtherChain = false;
  let pages = 0;

  const isOld = (timeMs: TimestampMs, wallMs: TimestampMs): boolean => configured !== "genesis" && wallMs - timeMs > BOUNDARY_AGE_MS_MAX;

  return {
    isAbove: (height) => trustedHeight > height,
    check(blocks, wallMs) {
      const highest = blocks.findLast(({ header }) => header.height <= trustedHeight);
      target = highest?.header.height === reached?.height ? undefined : highest?.header.height;
      while (target !== undefined && (marks.at(-1) as Checkpoint).height < target) marks.pop();
      if (target !== undefined) return "unknown";
      if (highest !== undefined && highest.blockHash !== reached?.hash) return "foreign";
      oldEndMs = blocks.find(({ header }) => isClosing(header) && header.height > trustedHeight && isOld(header.timeMs, wallMs))?.header
        .timeMs;
      return oldEndMs === undefined ? "right" : "tooOld";
    },
    get wanted() {
      return target === undefined ? undefined : { fromHeight: target, last: (marks.at(-1) as Checkpoint).hash };
    },
    follow(page) {
      const [first, lowest, mark] = [page[0], page.at(-1), marks.at(-1)];
      if (target === undefined || lowest === undefined || first?.blockHash !== mark?.hash || first?.header.height !== mark?.height)
        return false;
      pages++;
      const found = page.find(({ header }) => header.height === target);
      if (found !== undefined) {
        reached = { height: target, hash: found.blockHash };
        return true;
      }
      const height = Height.previous(lowest.header.height);
      // Short pages leave no more marks than full ones.
      if ((marks.at(-2)?.height ?? Number.POSITIVE_INFINITY) - height <= PAGE_HEADERS_MAX) marks.pop();
      marks.push({ height, hash: lowest.header.parentHash });
      return true;
    },
    get pages() {
      return pages;
    },
    noteOtherChain() {
      isOnOtherChain = true;
    },
    obstacleAt(finalHeight, wallMs) {
      if (isOnOtherChain) return "otherChain";
      // The obstacle clears when a clock that ran ahead is corrected.
      if (oldEndMs !== undefined && isOld(oldEndMs, wallMs)) return "checkpointNeeded";
      return finalHeight < trustedHeight ? "checkpointAwaited" : undefined;
    },
  };
}
