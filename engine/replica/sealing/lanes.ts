/** What recent blocks ordered and listed, by branch, as needed to compute sealed lanes. It tracks headers, lists and ids; it holds no
 *  bodies and validates nothing.
 *
 *  A block's lane depends on its inclusion lists and on its ancestors: on what the last SEALED_EXPIRY_HEIGHTS_MAX blocks ordered
 *  (anything older has expired), and on the ages from the last LISTED_BLOCKS_MAX blocks, each of which depends on what was ordered below
 *  it. So the last LANE_MEMORY_BLOCKS blocks reproduce this state exactly, and nothing is ordered twice on a branch. */

import { listsRootOf } from "../../../crypto/hashes.ts";
import { assert } from "../../../types/assert.ts";
import type { BlockHeader } from "../../../types/blocks/block.ts";
import { hashToBytes } from "../../../types/codec.ts";
import { LANE_SEALED_MAX, laneEntriesOf, revision6EntriesOf } from "../../../types/fees/work.ts";
import type { BlockHash, Height, TransactionHash } from "../../../types/ids.ts";
import { BLOCK_SEALED_MAX, LISTED_BLOCKS_MAX, SEALED_EXPIRY_HEIGHTS_MAX, SEALED_LANE_BYTES_MAX } from "../../../types/limits.ts";
import { ordersLaneByLists } from "../../../types/protocol_rules.ts";
import type { Changes } from "../../../types/revisions.ts";
import type { InclusionList } from "../../../types/sealing/inclusion_list.ts";
import { type FirstListed, leftoversOf, orderSealedLane, type SealedLaneInput, type SealedLaneOrder } from "../../sealing/lane.ts";

/** The blocks needed to recompute ages exactly: the first block of the window also needs what was ordered below it. */
export const LANE_MEMORY_BLOCKS = SEALED_EXPIRY_HEIGHTS_MAX + LISTED_BLOCKS_MAX;

export interface LaneBlock {
  readonly blockHash: BlockHash;
  readonly header: BlockHeader;
  /** Ids of the sealed lane, in its order. */
  readonly ids: readonly TransactionHash[];
  readonly lists: readonly InclusionList[];
}

export interface Lanes {
  /** Takes a block; a known one is left as it is. One whose parent was not taken yet, as after a restart, waits for it. */
  note(block: LaneBlock): void;
  /** Did `parentHash` or one of the SEALED_EXPIRY_HEIGHTS_MAX − 1 blocks below it order the id? */
  isOrdered(parentHash: BlockHash, id: TransactionHash): boolean;
  /** The lane of a child of `parentHash`, which must be known, with these lists. `changes` are those at its executed height (RV3). */
  laneOver(
    parentHash: BlockHash,
    child: Pick<BlockHeader, "height" | "rules"> & { readonly lists: readonly InclusionList[]; readonly changes?: Changes },
  ): SealedLaneOrder;
  /** Advances to the next executed block and forgets what is older than the window. Pruning waits for execution because lanes may need
   *  validating until then. */
  execute(blockHash: BlockHash): void;
  forget(blockHash: BlockHash): void;
  /** f + 1 of the set whose lists count from here on. */
  setThreshold(threshold: number): void;
  readonly count: number;
}

interface LaneNode {
  readonly height: Height;
  readonly parentHash: BlockHash;
  readonly ids: ReadonlySet<TransactionHash>;
  readonly leftovers: FirstListed;
}

const NOTHING_LISTED: FirstListed = new Map();
const CAPACITY = { count: BLOCK_SEALED_MAX, bytes: SEALED_LANE_BYTES_MAX } as const;
/** Where work is priced, the sealed lane holds fewer transactions (GW7). */
const PRICED_CAPACITY = { ...CAPACITY, count: LANE_SEALED_MAX } as const;
/** Where calls are joined, a larger ciphertext may have more gas, and counts as several (GW20). */
const JOINED_CAPACITY = { ...PRICED_CAPACITY, entriesOf: laneEntriesOf } as const;
const LARGE_CAPACITY = { ...PRICED_CAPACITY, entriesOf: revision6EntriesOf } as const;

function capacityAt(changes: Changes | undefined): SealedLaneInput["capacity"] {
  if (changes?.largeClasses === true) return LARGE_CAPACITY;
  if (changes?.joinedCalls === true) return JOINED_CAPACITY;
  return changes?.pricedWork === true ? PRICED_CAPACITY : CAPACITY;
}

/** `threshold` is f + 1. `executed`: the last LANE_MEMORY_BLOCKS executed blocks, ascending. `head`: the last of them, or genesis. */
export function createLanes(options: {
  readonly threshold: number;
  readonly executed: readonly LaneBlock[];
  readonly head: BlockHash;
}): Lanes {
  let { threshold } = options;
  /** Nothing is known below. */
  const base = options.executed[0]?.header.parentHash ?? options.head;
  const nodes = new Map<BlockHash, LaneNode>();
  /** Blocks that wait for their parent, by its hash. */
  const waiting = new Map<BlockHash, LaneBlock[]>();
  /** Executed blocks of the window, ascending, and what they ordered: a look-up there does not walk. */
  const executedHashes: BlockHash[] = [];
  const executedIds = new Map<TransactionHash, Height>();
  /** Lanes that are not empty, ascending, of the last SEALED_EXPIRY_HEIGHTS_MAX heights. */
  const executedLanes: LaneNode[] = [];

  function isOrdered(parentHash: BlockHash, id: TransactionHash): boolean {
    const last = executedHashes.at(-1);
    // The window counts from the parent, not from the final head, so that all validators see the same one.
    const floor = (nodes.get(parentHash)?.height ?? 0) - SEALED_EXPIRY_HEIGHTS_MAX;
    for (let hash = parentHash; hash !== last;) {
      const node = nodes.get(hash);
      if (node === undefined || node.height <= floor) break;
      if (node.ids.has(id)) return true;
      hash = node.parentHash;
    }
    return (executedIds.get(id) ?? 0) > Math.max(0, floor);
  }

  function note(block: LaneBlock): void {
    const { blockHash, header, ids, lists } = block;
    if (nodes.has(blockHash)) return;
    const { height, parentHash } = header;
    if (parentHash !== base && !nodes.has(parentHash)) {
      waiting.set(parentHash, [...(waiting.get(parentHash) ?? []), block]);
      return;
    }
    const laneIds = new Set(ids);
    const leftovers = leftoversOf({
      lists,
      height,
      laneIds,
      isOrdered: (id) => isOrdered(parentHash, id),
      firstListed: nodes.get(parentHash)?.leftovers ?? NOTHING_LISTED,
    });
    nodes.set(blockHash, { height, parentHash, ids: laneIds, leftovers });
    const children = waiting.get(blockHash) ?? [];
    waiting.delete(blockHash);
    for (const child of children) note(child);
  }

  function execute(blockHash: BlockHash): void {
    const executed = nodes.get(blockHash);
    assert(executed?.parentHash === (executedHashes.at(-1) ?? base), "blocks are executed in order, each once");
    executedHashes.push(blockHash);
    for (const id of executed.ids) executedIds.set(id, executed.height);
    if (executed.ids.size > 0) executedLanes.push(executed);
    forgetExpired(executed.height);
    if (executedHashes.length <= LISTED_BLOCKS_MAX) return;
    const oldest = executedHashes.shift();
    assert(oldest !== undefined, "what was pushed is there");
    nodes.delete(oldest);
  }

  function forgetExpired(height: Height): void {
    for (let oldest = executedLanes[0]; oldest !== undefined; oldest = executedLanes[0]) {
      if (oldest.height > height - SEALED_EXPIRY_HEIGHTS_MAX) return;
      executedLanes.shift();
      for (const id of oldest.ids) if (executedIds.get(id) === oldest.height) executedIds.delete(id);
    }
  }

  for (const block of options.executed) {
    note(block);
    execute(block.blockHash);
  }

  return {
    note,
    isOrdered,
    laneOver(parentHash, { height, rules, lists, changes }) {
      assert(parentHash === base || nodes.has(parentHash), "a block is added to the lanes only after its ancestors");
      return orderSealedLane({
        lists,
        height,
        threshold,
        isOrdered: (id) => isOrdered(parentHash, id),
        firstListed: nodes.get(parentHash)?.leftovers ?? NOTHING_LISTED,
        capacity: capacityAt(changes),
        lot: ordersLaneByLists(rules) ? hashToBytes(listsRootOf(lists)) : undefined,
      });
    },
    execute,
    forget(blockHash) {
      waiting.delete(blockHash);
      if (!executedHashes.includes(blockHash)) nodes.delete(blockHash);
    },
    setThreshold(next) {
      threshold = next;
    },
    get count() {
      return nodes.size;
    },
  };
}
