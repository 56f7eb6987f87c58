/** SP2, SP4: the transactions of all batches as rows of columns, and the one table that leads from a hash to its row. A row lives as long as
 *  its batch, also after it has stopped waiting, so that blocks and peers still find its bytes. It decides nothing: batch_pool.ts does. */

import type { ParsedTransaction } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { Brand } from "../../types/brand.ts";
import { copyHash, HashColumn } from "../../types/collections/hash_column.ts";
import { HashList } from "../../types/collections/hash_list.ts";
import type { Height, MonotonicMs, TransactionHash } from "../../types/ids.ts";
import type { HashedTransactions } from "../../types/transactions/batch.ts";
import type { Span } from "../../types/transactions/plain.ts";

export type Row = Brand<number, "Row">;
export const NO_ROW = -1 as Row;

/** Something that names rows, and must be told before their batch is overwritten. */
export interface BatchHolder {
  /** It copies what it needs, and stops holding all batches. */
  onEviction(): void;
}

/** What waits of a batch, or of all batches of one author. */
export interface Waiting {
  count: number;
  bytes: number;
}

export interface Batch extends Waiting {
  readonly author: Waiting;
  /** The buffer of the author's ring, and the batch's position in that ring. */
  readonly memory: Uint8Array;
  readonly position: number;
  readonly rows: Row[];
  /** M4: how many transactions the open pool had taken when the batch came. */
  readonly pooledBefore: number;
  readonly holders: BatchHolder[];
  expiryHeightMin: number;
  /** The number of the last save that was given views of it. */
  lentTo: number;
  publishedAtMs: MonotonicMs;
}

/** What a row holds beside its hash and bytes. */
export type RowFields = Pick<ParsedTransaction, "sender" | "nonce" | "expiryHeight" | "operationCount">;

/** True if the columns can hold all that is known of the transaction. */
export function isPlain({ sealed, keygen, changesCandidates, readinessProof, evidence, decoded }: ParsedTransaction): boolean {
  return (sealed ?? keygen ?? changesCandidates ?? readinessProof ?? evidence ?? decoded) === undefined;
}

export class BatchRows implements Waiting {
  count = 0;
  bytes = 0;
  /** A hash's index in it is its row. */
  readonly hashes = new HashList<TransactionHash>();
  /** The batches in which something waits, oldest first. */
  readonly waitingBatches = new Set<Batch>();
  readonly #batches: (Batch | undefined)[] = [];
  readonly #offsets: number[] = [];
  readonly #lengths: number[] = [];
  readonly #expiryHeights: Height[] = [];
  readonly #operationCounts: number[] = [];
  readonly #senders: string[] = [];
  readonly #nonces: number[] = [];
  readonly #isWaiting: boolean[] = [];
  /** M2: the nonces of each sender's waiting rows. */
  readonly #waitingNonces = new Map<string, Set<number>>();
  readonly #oneHash = new DataView(new ArrayBuffer(32));
  readonly #oneColumn = new HashColumn(new Uint8Array(this.#oneHash.buffer));

  /** Does any waiting row have a sender? */
  get hasSenders(): boolean {
    return this.#waitingNonces.size > 0;
  }

  rowOf(hash: TransactionHash): Row {
    return this.hashes.indexOf(hash) as Row;
  }

  rowAt(column: HashColumn, position: number): Row {
    return this.hashes.indexAt(column, position) as Row;
  }

  /** False for NO_ROW. */
  isWaiting(row: Row): boolean {
    return row !== NO_ROW && (this.#isWaiting[row] as boolean);
  }

  batchOf(row: Row): Batch {
    const batch = this.#batches[row];
    assert(batch !== undefined, "SP3: a row is read only while its batch is held");
    return batch;
  }

  lengthOf(row: Row): number {
    return this.#lengths[row] as number;
  }

  expiryOf(row: Row): Height {
    return this.#expiryHeights[row] as Height;
  }

  senderOf(row: Row): string {
    return this.#senders[row] as string;
  }

  hashOf(row: Row): TransactionHash {
    copyHash(this.hashes, row, this.#oneHash, 0);
    return this.#oneColumn.at(0) as TransactionHash;
  }

  noncesOf(sender: string): ReadonlySet<number> | undefined {
    return this.#waitingNonces.get(sender);
  }

  /** A view of the ring, valid until the next batch is added. */
  viewOf(row: Row): Uint8Array {
    const offset = this.#offsets[row] as number;
    return this.batchOf(row).memory.subarray(offset, offset + this.lengthOf(row));
  }

  /** Like `viewOf`, without a view. */
  locate(row: Row, into: Span): void {
    into.bytes = this.batchOf(row).memory;
    into.start = this.#offsets[row] as number;
    into.end = into.start + this.lengthOf(row);
  }

  /** The row as an object whose bytes are a view, like that of `viewOf`. */
  transactionOf(row: Row, hash = this.hashOf(row)): ParsedTransaction {
    return {
      hash,
      bytes: this.viewOf(row),
      sender: this.senderOf(row),
      nonce: this.#nonces[row] as number,
      expiryHeight: this.expiryOf(row),
      operationCount: this.#operationCounts[row] as number,
    };
  }

  /** The row as an object that may be kept. */
  copyOf(row: Row, hash = this.hashOf(row)): ParsedTransaction {
    const transaction = this.transactionOf(row, hash);
    return { ...transaction, bytes: transaction.bytes.slice() };
  }

  /** Copies the transaction at `position`, which has no row, behind the others of a batch that is being filled. It waits from now on. */
  append(batch: Batch, { transactions, hashes }: HashedTransactions, position: number, fields: RowFields): void {
    const { sender, nonce, expiryHeight } = fields;
    const bytes = transactions[position] as Uint8Array;
    const offset = (batch.position % batch.memory.length) + batch.bytes;
    const row = this.hashes.insertAt(hashes, position) as Row;
    batch.memory.set(bytes, offset);
    batch.rows.push(row);
    batch.expiryHeightMin = Math.min(batch.expiryHeightMin, expiryHeight);
    this.#batches[row] = batch;
    this.#offsets[row] = offset;
    this.#lengths[row] = bytes.length;
    this.#expiryHeights[row] = expiryHeight;
    this.#operationCounts[row] = fields.operationCount;
    this.#senders[row] = sender;
    this.#nonces[row] = nonce;
    this.#isWaiting[row] = true;
    if (batch.count === 0) this.waitingBatches.add(batch);
    this.#count(batch, 1, bytes.length);
    if (sender === "") return;
    const nonces = this.#waitingNonces.get(sender);
    if (nonces === undefined) this.#waitingNonces.set(sender, new Set<number>().add(nonce));
    else nonces.add(nonce);
  }

  /** The row stops waiting, for good. Does nothing for one that does not wait. */
  retire(row: Row): void {
    if (!this.isWaiting(row)) return;
    const batch = this.batchOf(row);
    this.#isWaiting[row] = false;
    this.#count(batch, -1, -this.lengthOf(row));
    if (batch.count === 0) this.waitingBatches.delete(batch);
    const sender = this.senderOf(row);
    if (sender === "") return;
    const nonces = this.#waitingNonces.get(sender);
    assert(nonces?.delete(this.#nonces[row] as number) === true, "a waiting row's nonce is known");
    if (nonces.size === 0) this.#waitingNonces.delete(sender);
  }

  /** Frees the batch's rows for other transactions. */
  free(batch: Batch): void {
    assert(batch.count === 0, "nothing waits in a batch that is freed");
    assert(batch.holders.length === 0, "SP3: nobody names the rows of a batch that is freed");
    for (const row of batch.rows) {
      this.hashes.remove(row);
      this.#batches[row] = undefined;
      this.#senders[row] = "";
    }
  }

  #count(batch: Batch, count: number, bytes: number): void {
    batch.count += count;
    batch.bytes += bytes;
    batch.author.count += count;
    batch.author.bytes += bytes;
    this.count += count;
    this.bytes += bytes;
  }
}
