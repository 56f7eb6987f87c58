/** The blocks and the finality of a save, each with its block's place in the block log. */

import { assert } from "../../types/assert.ts";
import type { BlockHash } from "../../types/ids.ts";
import type { CheckedDurable } from "../durable_check.ts";
import type { StoredBlock, StoredFinality } from "./live_state.ts";
import type { FrameLocation } from "./segmented_log.ts";

/** `locations`: of the save's blocks, in their order. `pending`: blocks of earlier saves. */
export function withLocations(
  { blocks, finality }: Pick<CheckedDurable, "blocks" | "finality">,
  { locations, pending }: { readonly locations: readonly FrameLocation[]; readonly pending: ReadonlyMap<BlockHash, StoredBlock> },
): { readonly storedBlocks: readonly StoredBlock[]; readonly storedFinality: readonly StoredFinality[] } {
  const storedBlocks = blocks.map(({ blockHash, block }, index) => {
    const location = locations[index];
    assert(location !== undefined, "each block has a place");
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
