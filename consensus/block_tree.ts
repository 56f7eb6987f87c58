/** The tree of headers above the last final block. A block is *connected* when its ancestors reach the root; the others wait as orphans.
 *  It tracks the state of each body (R2, R4) and moves the root along finalized paths (R7). It validates nothing, and callers enforce the
 *  bounds of R10. */

import { assert } from "../types/assert.ts";
import type { BlockHeader, EpochEnd, Proposal } from "../types/blocks/block.ts";
import type { BlockHash, Height, MonotonicMs, TimestampMs, ValidatorIndex, View } from "../types/ids.ts";
import type { ProtocolRules } from "../types/protocol_rules.ts";
import type { Sender } from "../types/sender.ts";
import type { Writable } from "../types/writable.ts";

/** Above this many blocks, uncertified blocks of past views are evicted. Certified blocks are never evicted: each needs a quorum's votes,
 *  and far ahead of execution blocks must be empty, so each costs only a header. */
export const BLOCKS_MAX = 4_096;
/** The most orphans that are held without a certificate. */
export const ORPHANS_MAX = 64;

/** waiting: an orphan, whose body is not requested yet. asked: the replica is fetching and validating the body. refused: the body has too
 *  much gas, so the block gets no vote of ours, but is executed if it becomes final. */
export type BodyState = "waiting" | "asked" | "valid" | "invalid" | "refused";

/** The root or a connected block, as needed to validate its children. */
export interface ParentFacts {
  readonly blockHash: BlockHash;
  readonly height: Height;
  readonly view: View;
  readonly timeMs: TimestampMs;
  readonly executedHeight: Height;
  readonly rules: ProtocolRules;
  readonly proposer: ValidatorIndex | undefined;
  /** Set on the epoch's last block (the closing block), and on the empty tail blocks above it (E5). */
  readonly end?: EpochEnd | undefined;
}

export function factsOf(blockHash: BlockHash, { height, view, timeMs, executedHeight, rules, proposer, end }: BlockHeader): ParentFacts {
  return { blockHash, height, view, timeMs, executedHeight, rules, proposer, end };
}

export interface TreeBlock {
  readonly blockHash: BlockHash;
  readonly proposal: Proposal;
  readonly from: Sender;
  readonly heldSinceMs: MonotonicMs;
  body: BodyState;
  /** Set by the tree. */
  isConnected: boolean;
  /** The block has a quorum certificate (QC or KC), or is an ancestor of one that has. Set by the tree. */
  isCertified: boolean;
}

export interface BlockTree {
  readonly root: ParentFacts;
  /** Whether the root's own body is held (it may become final before it arrives). */
  isRootHeld: boolean;
  get(blockHash: BlockHash): TreeBlock | undefined;
  /** The root or a connected block, as a parent. */
  facts(blockHash: BlockHash): ParentFacts | undefined;
  /** Blocks proposed in `view`, in order of arrival. */
  ofView(view: View): readonly TreeBlock[];
  orphansOf(parentHash: BlockHash): readonly TreeBlock[];
  /** Marks an orphan as connected. Its parent must be the root or a connected block. */
  connect(block: TreeBlock): void;
  orphans(): readonly TreeBlock[];
  /** Blocks that were uncertified when last checked. */
  uncertified(): readonly TreeBlock[];
  certify(block: TreeBlock): void;
  insert(block: TreeBlock): void;
  remove(blockHash: BlockHash): void;
  /** Blocks from the root (exclusive) up to a connected block, ascending. */
  pathTo(blockHash: BlockHash): readonly TreeBlock[];
  /** Moves the root, and removes all blocks that cannot descend from it. Returns the removed blocks that are not in `final`. */
  moveRoot(root: ParentFacts, final: ReadonlySet<BlockHash>): readonly BlockHash[];
  all(): readonly TreeBlock[];
  readonly count: number;
  /** The height of the highest connected block, or of the root. */
  readonly connectedHeight: Height;
}

export function createBlockTree(start: ParentFacts): BlockTree {
  const blocks = new Map<BlockHash, TreeBlock>();
  const byView = new Map<View, TreeBlock[]>();
  /** Orphans by the parent that they wait for. */
  const waiting = new Map<BlockHash, Set<TreeBlock>>();
  const uncertified = new Set<TreeBlock>();

  function noteConnected({ proposal }: TreeBlock): void {
    if (proposal.header.height > tree.connectedHeight) tree.connectedHeight = proposal.header.height;
  }

  function facts(blockHash: BlockHash): ParentFacts | undefined {
    if (blockHash === tree.root.blockHash) return tree.root;
    const block = blocks.get(blockHash);
    return block?.isConnected === true ? factsOf(blockHash, block.proposal.header) : undefined;
  }

  function remove(blockHash: BlockHash): void {
    const block = blocks.get(blockHash);
    if (block === undefined) return;
    blocks.delete(blockHash);
    tree.count = blocks.size;
    const { view } = block.proposal.header;
    const rest = (byView.get(view) ?? []).filter((other) => other !== block);
    if (rest.length === 0) byView.delete(view);
    else byView.set(view, rest);
    stopWaiting(block);
    uncertified.delete(block);
  }

  function stopWaiting(block: TreeBlock): void {
    const { parentHash } = block.proposal.header;
    const siblings = waiting.get(parentHash);
    siblings?.delete(block);
    if (siblings?.size === 0) waiting.delete(parentHash);
  }

  const orphans = (): TreeBlock[] => [...waiting.values()].flatMap((siblings) => [...siblings]);

  const tree: Writable<BlockTree> = {
    root: start,
    count: 0,
    connectedHeight: start.height,
    isRootHeld: true,
    get: (blockHash) => blocks.get(blockHash),
    facts,
    ofView: (view) => byView.get(view) ?? [],
    orphansOf: (parentHash) => [...(waiting.get(parentHash) ?? [])],
    connect(block) {
      assert(facts(block.proposal.header.parentHash) !== undefined, "a block is connected under a connected parent");
      block.isConnected = true;
      stopWaiting(block);
      noteConnected(block);
    },
    orphans,
    uncertified: () => [...uncertified],
    certify(block) {
      block.isCertified = true;
      uncertified.delete(block);
    },
    insert(block) {
      assert(!blocks.has(block.blockHash), "a block is inserted once");
      blocks.set(block.blockHash, block);
      tree.count = blocks.size;
      const { view, parentHash } = block.proposal.header;
      byView.set(view, [...(byView.get(view) ?? []), block]);
      if (!block.isCertified) uncertified.add(block);
      if (block.isConnected) noteConnected(block);
      else waiting.set(parentHash, (waiting.get(parentHash) ?? new Set()).add(block));
    },
    remove,
    pathTo(blockHash) {
      const path: TreeBlock[] = [];
      for (let hash = blockHash; hash !== tree.root.blockHash;) {
        const block = blocks.get(hash);
        assert(block?.isConnected === true, "a path leads from the root to a connected block");
        path.push(block);
        hash = block.proposal.header.parentHash;
      }
      return path.reverse();
    },
    moveRoot(next, final) {
      tree.root = next;
      tree.connectedHeight = next.height;
      // An orphan above the new root stays, because its missing ancestors may still connect it.
      const kept = new Set<BlockHash>([tree.root.blockHash]);
      const dropped: BlockHash[] = [];
      // A parent's view is below its child's, so by ascending view every parent is decided first.
      const ascending = [...blocks.values()].sort((left, right) => left.proposal.header.view - right.proposal.header.view);
      for (const block of ascending) {
        const { header } = block.proposal;
        const isAbove = header.view > tree.root.view && header.height > tree.root.height;
        if (isAbove && (!block.isConnected || kept.has(header.parentHash))) {
          kept.add(block.blockHash);
          if (block.isConnected) noteConnected(block);
          continue;
        }
        remove(block.blockHash);
        if (!final.has(block.blockHash)) dropped.push(block.blockHash);
      }
      return dropped;
    },
    all: () => [...blocks.values()],
  };
  return tree;
}
