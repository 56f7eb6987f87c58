/** Indexes by hash the blocks seen in trace event, with the data that a sealed lane depends on. Shared by the sealing checkers. Checks
 *  nothing. */

import type { Bid } from "../../types/blocks/bid.ts";
import type { Block } from "../../types/blocks/block.ts";
import type { Sequence } from "../../types/collections/sequence.ts";
import type { InclusionList } from "../../types/sealing/inclusion_list.ts";
import type { TraceEvent } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import { bodyOf } from "./bodies.ts";
import type { Interest } from "./checker.ts";
import { createHeaderHasher } from "./final_chain.ts";
import type { CheckWindow } from "./window.ts";

export interface SealedBlock {
  readonly blockHash: string;
  readonly height: number;
  readonly view: number;
  readonly parentHash: string;
  /** Ids of the sealed lane, in its order. */
  readonly lane: readonly string[];
  readonly lists: readonly InclusionList[];
  /** What is opened with the block, by position: the lane, then the bundle under its bid's hash. */
  readonly positions: readonly string[];
}

export interface SealedBlocks {
  /** Learns what the trace event shows. The same trace event may come several times. */
  read(event: TraceEvent): void;
  of(blockHash: string): SealedBlock | undefined;
  /** The bid of this hash that a block carries with a bundle. */
  bundleOf(bidHash: string): Bid | undefined;
  /** The block and those below it, as far as they are known, newest first. */
  chainOf(blockHash: string, count: number): readonly SealedBlock[];
  /** CF17: whether the block lies below the window, or may have been forgotten. */
  isOld(blockHash: string): boolean;
  readonly window?: CheckWindow | undefined;
}

export const SEALED_BLOCK_EVENTS: readonly Interest[] = ["signedProposal", "delivered proposal", "saved"];
const BLOCKS_MAX = 16_384;

export function createSealedBlocks(window?: CheckWindow): SealedBlocks {
  const blocks = new RecentMap<string, SealedBlock>(BLOCKS_MAX, window);
  const hashOf = createHeaderHasher();
  const bundles = new RecentMap<string, Bid>(BLOCKS_MAX, window);
  let last: TraceEvent | undefined;

  function learn({ header, lists, bid }: Pick<Block, "header" | "lists" | "bid">, hashes: Sequence<string>): void {
    const blockHash = hashOf(header);
    if (blocks.get(blockHash) !== undefined) return;
    const { height, view, parentHash, sealedCount } = header;
    const lane = hashes.slice(0, sealedCount);
    const positions = [...lane];
    if (bid !== undefined && bid.bundle.length > 0) {
      bundles.set(header.bidHash, bid);
      positions.push(header.bidHash);
    }
    blocks.set(blockHash, { blockHash, height, view, parentHash, lane, lists, positions });
  }

  return {
    read(event) {
      if (event === last) return;
      last = event;
      if (event.type === "signedProposal") learn(event.proposal, event.proposal.transactionHashes);
      else if (event.type === "delivered" && event.message.type === "proposal") {
        learn(event.message.proposal, event.message.proposal.transactionHashes);
      } else if (event.type === "saved") {
        for (const { block } of event.durable.blocks) learn(block, bodyOf(block).hashes);
      }
    },
    window,
    isOld(blockHash) {
      const block = window?.hasMoved === true ? blocks.get(blockHash) : undefined;
      return window?.hasMoved === true && (block === undefined || window.isOld(block.height));
    },
    of: (blockHash) => blocks.get(blockHash),
    bundleOf: (bidHash) => bundles.get(bidHash),
    chainOf(blockHash, count) {
      const chain: SealedBlock[] = [];
      for (let block = blocks.get(blockHash); block !== undefined && chain.length < count; block = blocks.get(block.parentHash))
        chain.push(block);
      return chain;
    },
  };
}

/** f counts validators, not weight, because sealing requires equal weights. */
export const faultyMax = (validators: number): number => Math.floor((validators - 1) / 3);
