/** A pool of batches beside an open pool, and plain transactions to put into them. */

import { BatchPool } from "../../../engine/mempool/batch_pool.ts";
import { createOpenPool, type OpenPoolLimits } from "../../../engine/mempool/open_pool.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import { hashesOf } from "../../../types/collections/hash_column.ts";
import { Height, MonotonicMs, type TransactionHash, ValidatorIndex } from "../../../types/ids.ts";
import { hashNamed } from "../../support/named_hash.ts";

export function plain(name: number, { bytes = 10, sender = "", nonce = 0, expiryHeight = 9 } = {}): ParsedTransaction {
  const encoded = new Uint8Array(bytes).fill(name + 1);
  return { hash: hashNamed(`${name}`), bytes: encoded, sender, nonce, expiryHeight: Height.of(expiryHeight), operationCount: 1 };
}

/** There are four authors. */
export function createBatches(change: Partial<OpenPoolLimits> = {}) {
  const limits = { countMax: 1_000, bytesMax: 100_000, senderCountMax: 10, ...change };
  const pool = createOpenPool(limits);
  const dropped: [TransactionHash, string][] = [];
  const batches = new BatchPool({ limits, authorCount: 4, pool, onDropped: (hash, { code }) => dropped.push([hash, code]) });
  /** Returns those that were not taken. */
  function bring(author: number | "self", transactions: readonly ParsedTransaction[], nowMs = 0): readonly ParsedTransaction[] {
    const at = (position: number) => transactions[position] as ParsedTransaction;
    const offered = {
      transactions: transactions.map(({ bytes }) => bytes),
      hashes: hashesOf(transactions),
      isFit: () => true,
      fieldsAt: at,
    };
    const held = new Map();
    const from = author === "self" ? author : ValidatorIndex.of(author);
    const left = batches.hold(from, offered, MonotonicMs.of(nowMs), (position, row) => held.set(row, position));
    const refused = batches.admit([...held.keys()].filter((row) => batches.rows.isHeld(row)));
    for (const row of refused) batches.rows.retire(row);
    return [...left, ...refused.map((row) => held.get(row))].sort((first, second) => first - second).map(at);
  }
  return { pool, batches, bring, dropped };
}
