/** Pairs the blocks and finality of a save with their locations in the block log. */

import { assert } from "../../types/assert.ts";
import type { BlockHash } from "../../types/ids.ts";
import type { CheckedDurable } from "../durable_check.ts";
import type { StoredBlock, StoredFinality } from "./live_state.ts";
import type { FrameLocation } from "./segmented_log.ts";

/** `locations` are those of the save's blocks, in order. `pending` holds the blocks of earlier saves. */
export function withLocations(
  { blocks, finality }: Pick<CheckedDurable, "blocks" | "finality">,
  { locations, pending }: { readonly locations: readonly FrameLocation[]; readonly pending: ReadonlyMap<BlockHash, StoredBlock> },
): { readonly storedBlocks: readonly StoredBlock[]; readonly storedFinality: readonly StoredFinality[] } {
  const storedBlocks = blocks.map(({ blockHash, block }, index) => {
    const location = locations[index];
    assert(location !== undefined, "each block has a location");
    return { blockHash, height: block.header.height, location };
  });
  const places = new Map(storedBlocks.map(({ blockHash, location }) => [blockHash, location]));
  const storedFinality = finality.map((entry) => {
    const block = places.get(entry.blockHash) ?? pending.get(entry.blockHash)?.location;
    assert(block !== undefined, "the check has found the block");
    return { entry, block };
  });
  return { storedBlocks, storedFinality };
}
