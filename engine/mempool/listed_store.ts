/** Holds encrypted (*sealed*) transactions that inclusion lists name but our pool does not hold. Each validator signs such a list of what
 *  it wants ordered, and a leader needs several validators' lists, with their transactions, to build a block.
 *
 *  Honest validators' pools differ: one may have accepted another transaction with the same nonce, be full, or have dropped one whose
 *  sender can no longer pay. Their lists must still count, or a client could keep leaders from building. Callers first verify each
 *  signature, and the proof that the ciphertext is well-formed.
 *
 *  Each validator whose list caused a fetch has its own partition, as large as one list (Q1). A partition follows a pool's rules: one
 *  transaction per nonce, and a sender's balance must cover all of its fees together. Otherwise a Byzantine list could get many
 *  transactions ordered on a balance that pays for one (Q2).
 *
 *  Transactions that our own pool dropped wait in a queue that evicts the oldest, since earlier lists may name them (Q3). Nothing stays for
 *  more than LISTED_BLOCKS_MAX executed blocks; a transaction that is still listed is fetched again (Q4). */

import type { ParsedTransaction } from "../../types/application.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { Height, TransactionHash, ValidatorIndex } from "../../types/ids.ts";
import { LISTED_BLOCKS_MAX } from "../../types/limits.ts";
import { listBytesMax, listEntriesMax } from "../../types/sealing/inclusion_list.ts";
import type { CheckPayable, OpenPoolLimits } from "./open_pool.ts";
import { POOL_REFUSALS } from "./refusals.ts";
import type { SealedAdmission, SealedPool } from "./sealed_pool.ts";

export interface ListedStore {
  /** Keeps a transaction that was fetched for this validator's list and that our pool refused. */
  keep(validator: ValidatorIndex, transaction: ParsedTransaction, admission: SealedAdmission): void;
  /** Keeps a transaction that our pool dropped. */
  keepDropped(transaction: ParsedTransaction, height: Height): void;
  get(id: TransactionHash): ParsedTransaction | undefined;
  /** Does a partition hold anything of this sender? */
  hasSender(sender: string): boolean;
  /** A block was executed; `height` is the lowest height still to be ordered. */
  advance(block: {
    readonly height: Height;
    readonly transactions: readonly ParsedTransaction[];
    readonly checkPayable: CheckPayable;
  }): void;
  readonly count: number;
  /** Total number of transactions accepted. */
  readonly keptCount: number;
  /** How many of those our own pool had dropped. */
  readonly droppedCount: number;
}

interface Dropped {
  readonly transaction: ParsedTransaction;
  readonly height: Height;
}

export function createListedStore(options: {
  readonly validatorCount: number;
  readonly createPartition: (limits: OpenPoolLimits) => SealedPool;
}): ListedStore {
  const countMax = listEntriesMax(options.validatorCount);
  const bytesMax = listBytesMax(options.validatorCount);
  const partitions = new Map<ValidatorIndex, SealedPool>();
  /** When each transaction in the partitions was accepted, oldest first. */
  const takenAt = new Map<TransactionHash, { readonly height: Height; readonly partition: SealedPool }>();
  const dropped = createBoundedMap<TransactionHash, Dropped>(countMax, {
    bytes: { max: bytesMax, of: ({ transaction }) => transaction.bytes.length },
  });
  let keptCount = 0;
  let droppedCount = 0;

  function partitionOf(validator: ValidatorIndex): SealedPool {
    const known = partitions.get(validator);
    if (known !== undefined) return known;
    // One sender may fill a whole list. The bound per sender is out of reach, so that overflow is always reported as `poolFull`.
    const partition = options.createPartition({ countMax, bytesMax, senderCountMax: countMax + 1 });
    partitions.set(validator, partition);
    return partition;
  }

  /** Empties a partition, so that one list always fits. Transactions that are still listed are fetched again. */
  function empty(partition: SealedPool): void {
    const ids = [...takenAt].filter(([, taken]) => taken.partition === partition).map(([id]) => id);
    partition.remove(ids);
    for (const id of ids) takenAt.delete(id);
  }

  function keepDropped(transaction: ParsedTransaction, height: Height): void {
    const { hash, bytes } = transaction;
    if (dropped.has(hash) || bytes.length > bytesMax) return;
    dropped.set(hash, { transaction, height });
    keptCount++;
    droppedCount++;
  }

  return {
    keep(validator, transaction, admission) {
      const { hash } = transaction;
      if (takenAt.has(hash)) return;
      const partition = partitionOf(validator);
      let added = partition.add(transaction, admission);
      if (!added.ok && added.refusal.code === POOL_REFUSALS.poolFull.code) {
        empty(partition);
        added = partition.add(transaction, admission);
      }
      if (!added.ok) return;
      for (const evicted of added.evicted) takenAt.delete(evicted.hash);
      takenAt.set(hash, { height: admission.height, partition });
      keptCount++;
    },
    keepDropped,
    hasSender: (sender) => takenAt.size > 0 && [...partitions.values()].some((partition) => partition.hasSender(sender)),
    get: (id) => takenAt.get(id)?.partition.get(id) ?? dropped.peek(id)?.transaction,
    advance({ height, transactions, checkPayable }) {
      const isPast = (entry: { readonly height: Height }): boolean => entry.height + LISTED_BLOCKS_MAX < height;
      for (const { hash } of transactions) dropped.delete(hash);
      for (const [id, entry] of dropped) if (isPast(entry) || entry.transaction.expiryHeight < height) dropped.delete(id);
      for (const [id, entry] of takenAt) {
        if (!isPast(entry)) break;
        entry.partition.remove([id]);
      }
      const senders = new Set(transactions.map(({ sender }) => sender));
      for (const partition of partitions.values()) {
        if (partition.count === 0) continue;
        partition.remove(transactions.map(({ hash }) => hash));
        partition.expire(height);
        for (const { transaction } of partition.recheck(senders, checkPayable)) keepDropped(transaction, height);
      }
      for (const [id, { partition }] of takenAt) if (!partition.has(id)) takenAt.delete(id);
    },
    get count() {
      return takenAt.size + dropped.size;
    },
    get keptCount() {
      return keptCount;
    },
    get droppedCount() {
      return droppedCount;
    },
  };
}
