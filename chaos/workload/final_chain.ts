/** Reconstructs the final chain, in order, from what honest validators saved: a finality record names a block whose body was saved
 *  earlier. If a body reached the disk without being reported, its receipts name the transactions and the clients' submissions supply
 *  the bytes. Forks are left to the agreement checker. */

import { bodyRootOf, hashTransaction } from "../../crypto/hashes.ts";
import type { FinalizedBlock } from "../../engine/replica/interface.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { BlockHash, TransactionHash } from "../../types/ids.ts";
import type { InclusionList } from "../../types/sealing/inclusion_list.ts";
import type { TraceEventOf } from "../trace/events.ts";

export interface ChainBlock {
  readonly blockHash: BlockHash;
  readonly header: BlockHeader;
  readonly transactions: readonly { readonly hash: TransactionHash; readonly bytes: Uint8Array }[];
  /** Absent if the body was gathered from receipts. */
  readonly lists?: readonly InclusionList[];
}

export interface FinalChain {
  readonly height: number;
  /** The next height, if it is known to be final but its block is not known yet. */
  readonly missing: number | undefined;
  noteSaved(event: TraceEventOf<"saved">): void;
  /** SP14: a saved block is final, and its finality is not saved yet. */
  noteUnproven(height: number, blockHash: BlockHash): void;
  noteFinalized(block: FinalizedBlock): void;
  /** The next final block, if it is known. */
  next(): ChainBlock | undefined;
}

export function createFinalChain(bytesOf: (hash: TransactionHash) => Uint8Array | undefined): FinalChain {
  const bodies = new Map<BlockHash, ChainBlock>();
  /** For each height still to come, the block hash that an honest validator reported first. */
  const named = new Map<number, BlockHash>();
  let height = 0;

  function gather(header: BlockHeader, blockHash: BlockHash, hashes: readonly TransactionHash[]): void {
    if (bodyRootOf(hashes) !== header.bodyRoot) return;
    const transactions: { hash: TransactionHash; bytes: Uint8Array }[] = [];
    for (const hash of hashes) {
      const bytes = bytesOf(hash);
      if (bytes === undefined) return;
      transactions.push({ hash, bytes });
    }
    bodies.set(blockHash, { blockHash, header, transactions });
  }

  function name(at: number, blockHash: BlockHash): void {
    if (at > height && !named.has(at)) named.set(at, blockHash);
  }

  return {
    get height() {
      return height;
    },
    get missing() {
      return named.size === 0 ? undefined : height + 1;
    },
    noteSaved({ durable }) {
      for (const { blockHash, block } of durable.blocks) {
        if (block.header.height <= height || bodies.has(blockHash)) continue;
        const transactions = block.transactions.map((bytes) => ({ hash: hashTransaction(bytes), bytes }));
        bodies.set(blockHash, { blockHash, header: block.header, transactions, lists: block.lists });
      }
      for (const entry of durable.finality) name(entry.height, entry.blockHash);
    },
    noteUnproven: name,
    noteFinalized({ blockHash, header, receipts }) {
      if (header.height <= height) return;
      name(header.height, blockHash);
      if (bodies.has(blockHash)) return;
      gather(
        header,
        blockHash,
        receipts.map(({ hash }) => hash),
      );
    },
    next() {
      const blockHash = named.get(height + 1);
      const block = blockHash === undefined ? undefined : bodies.get(blockHash);
      if (block === undefined) return undefined;
      height += 1;
      named.delete(height);
      for (const [hash, { header }] of bodies) if (header.height <= height) bodies.delete(hash);
      return block;
    },
  };
}
