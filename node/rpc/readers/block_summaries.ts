/** Y4: the summaries shown in block listings. Chain watchers request one for every new block, and reading a full block from the store
 *  costs more than ordering it did. So the latest summaries are cached as their blocks are saved. */

import type { Durable, OperationEntry } from "../../../engine/replica/interface.ts";
import { TRANSACTION_KINDS } from "../../../types/application.ts";
import type { Bid } from "../../../types/blocks/bid.ts";
import type { Block, BlockHeader } from "../../../types/blocks/block.ts";
import { createBoundedMap } from "../../../types/collections/bounded_map.ts";
import type { BlockHash, Height, StateRoot } from "../../../types/ids.ts";

export interface BlockSummary {
  readonly blockHash: BlockHash;
  readonly header: BlockHeader;
  readonly bid: Pick<Bid, "builder" | "value"> | undefined;
  /** The number of transactions with the prefix of a DKG message. */
  readonly keygenCount: number;
  readonly executed: { readonly stateRoot: StateRoot; readonly sealedCodes: readonly number[]; readonly bundleCount: number } | undefined;
}

export interface RecentSummaries {
  /** Call after the store has saved this data. */
  note(durable: Pick<Durable, "blocks" | "operations">): void;
  /** The summary of an executed height; undefined if it must be read from the store. */
  at(height: Height): BlockSummary | undefined;
}

export function summaryOf(stored: {
  readonly blockHash: BlockHash;
  readonly block: Block;
  readonly operation?: OperationEntry | undefined;
}): BlockSummary {
  const { blockHash, block, operation } = stored;
  const { header, bid, transactions } = block;
  let keygenCount = 0;
  for (const transaction of transactions)
    if (transaction[0] === TRANSACTION_KINDS.keygen || transaction[0] === TRANSACTION_KINDS.handover) keygenCount++;
  return {
    blockHash,
    header,
    bid: bid && { builder: bid.builder, value: bid.value },
    keygenCount,
    executed: operation && executedOf(header, operation),
  };
}

export function createRecentSummaries(countMax: number): RecentSummaries {
  const waiting = createBoundedMap<BlockHash, BlockSummary>(countMax);
  const executed = createBoundedMap<Height, BlockSummary>(countMax);
  return {
    note({ blocks, operations }) {
      for (const stored of blocks) waiting.set(stored.blockHash, summaryOf(stored));
      for (const operation of operations) {
        const summary = waiting.get(operation.blockHash);
        if (summary === undefined) continue;
        waiting.delete(operation.blockHash);
        executed.set(operation.height, { ...summary, executed: executedOf(summary.header, operation) });
      }
    },
    at: (height) => executed.peek(height),
  };
}

function executedOf({ sealedCount }: BlockHeader, { stateRoot, receipts, bundleReceipts }: OperationEntry): BlockSummary["executed"] {
  return { stateRoot, sealedCodes: receipts.slice(0, sealedCount).map(({ code }) => code), bundleCount: bundleReceipts.length };
}
