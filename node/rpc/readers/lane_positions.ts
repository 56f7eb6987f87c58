/** Finds a final transaction's position in its block, and the block's builder. Reading a block is expensive, so they come from the
 *  summary of a recent block (Y4), and a bounded cache keeps them for recently requested ones. */

import type { Store, TransactionLocation } from "../../../storage/interface.ts";
import { createBoundedMap } from "../../../types/collections/bounded_map.ts";
import type { AccountId, Height } from "../../../types/ids.ts";
import type { LanePosition } from "../core.ts";
import type { RecentSummaries } from "./block_summaries.ts";

export interface LanePositions {
  /** Undefined when the block is not here. */
  positionOf(location: TransactionLocation): LanePosition | undefined;
}

interface Shape {
  readonly sealedCount: number;
  readonly transactionCount: number;
  readonly builder: AccountId | undefined;
  readonly paid: bigint;
}

const SHAPES_MAX = 256;

export function createLanePositions(store: Pick<Store, "blockAt">, recent?: RecentSummaries["at"]): LanePositions {
  const shapes = createBoundedMap<Height, Shape>(SHAPES_MAX);

  function shapeAt(height: Height): Shape | undefined {
    const known = shapes.get(height);
    if (known !== undefined) return known;
    const block = recent?.(height) ?? store.blockAt(height);
    if (block === undefined) return undefined;
    const { sealedCount, transactionCount } = block.header;
    const shape = { sealedCount, transactionCount, builder: block.bid?.builder, paid: block.bid?.value ?? 0n };
    shapes.set(height, shape);
    return shape;
  }

  return {
    positionOf({ height, index }) {
      const shape = shapeAt(height);
      return shape && positionIn(shape, index);
    },
  };
}

/** `index` counts the block's own transactions, and then those of its bundle. */
export function positionIn({ sealedCount, transactionCount, builder, paid }: Shape, index: number): LanePosition {
  if (index < sealedCount) return { lane: "sealed", position: index, builder, paid };
  if (index < transactionCount) return { lane: "open", position: index - sealedCount, builder, paid };
  return { lane: "bundle", position: index - transactionCount, builder, paid };
}
