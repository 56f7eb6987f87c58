/** Stores the transactions of all batches in typed arrays, one per field, and finds them by hash. A *row* is a transaction's index in these
 *  arrays. It lives as long as its batch, also after it has stopped waiting, so that blocks and peers still find its bytes. batch_pool.ts
 *  decides what is kept (SP2, SP4). */

import type { ParsedTransaction } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { Brand } from "../../types/brand.ts";
import { copyHash, HashColumn } from "../../types/collections/hash_column.ts";
import { HashList } from "../../types/collections/hash_list.ts";
import type { Height, MonotonicMs, TransactionHash } from "../../types/ids.ts";
import type { HashedTransactions } from "../../types/transactions/batch.ts";
import type { Span } from "../../types/transactions/plain.ts";
import { withRoom } from "./columns.ts";
import { PrecheckColumns } from "./precheck.ts";

export type Row = Brand<number, "Row">;
export const NO_ROW = -1 as Row;

/** Refers to rows, as a block's body does, and must be notified before their batch is overwritten. */
export interface BatchHolder {
  /** The holder must copy what it needs, and release all batches. */
  onEviction(): void;
}

/** The count and bytes of the waiting transactions of a batch, or of an author. */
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
  /** Whether our own clients sent the batch. */
  readonly isOwn: boolean;
  /** Where the batch's bytes end in `memory`. */
  end: number;
  heldCount: number;
  readonly holders: BatchHolder[];
  expiryHeightMin: number;
  /** The number of the last write to the store that was given views of the batch. */
  lentTo: number;
  publishedAtMs: MonotonicMs;
}

/** What a row holds beside its hash and bytes. */
export type RowFields = Pick<ParsedTransaction, "sender" | "nonce" | "expiryHeight" | "operationCount">;

/** True for a *plain* transaction, which a row describes fully: it is not encrypted, and is none of the validators' own messages. */
export function isPlain({ sealed, keygen, changesCandidates, readinessProof, evidence, decoded }: ParsedTransaction): boolean {
  return (sealed ?? keygen ?? changesCandidates ?? readinessProof ?? evidence ?? decoded) === undefined;
}

/** A sender's waiting rows: their nonces, and the number and fees (`promised`) of those that our own clients sent (M2, M6). */
interface SenderRows {
  readonly nonces: Set<number>;
  ownCount: number;
  promised: number;
}

/** A held row awaits its precheck, the ledger's verdict on fee and nonce. A block's body may refer to it, but we neither propose it nor
 *  count it as work. A waiting row may be proposed. A retired one was ordered or dropped (M10). */
const STATES = { retired: 0, held: 1, waiting: 2 } as const;
/** The offsets of a row's fields in `#words` (32-bit integers) and `#numbers` (doubles). `count` is the number of fields. */
const WORDS = { state: 0, offset: 1, length: 2, operationCount: 3, count: 4 } as const;
const NUMBERS = { expiryHeight: 0, nonce: 1, pooledBefore: 2, promised: 3, mark: 4, count: 5 } as const;

export class BatchRows implements Waiting {
  readonly prechecks = new PrecheckColumns();
  /** The waiting rows of our own clients that have a sender (M13). */
  ownCount = 0;
  count = 0;
  bytes = 0;
  /** A hash's index in it is its row. */
  readonly hashes = new HashList<TransactionHash>();
  /** The batches in which something waits, oldest first. */
  readonly waitingBatches = new Set<Batch>();
  readonly #batches: (Batch | undefined)[] = [];
  readonly #senders: string[] = [];
  /** The object that has taken a row's place in the open pool. */
  readonly #movedTo: (ParsedTransaction | undefined)[] = [];
  #words = new Int32Array(0);
  #numbers = new Float64Array(0);
  readonly #bySender = new Map<string, SenderRows>();
  readonly #oneHash = new DataView(new ArrayBuffer(32));
  readonly #oneColumn = new HashColumn(new Uint8Array(this.#oneHash.buffer));

  /** Does any waiting row have a sender? */
  get hasSenders(): boolean {
    return this.#bySender.size > 0;
  }

  rowOf(hash: TransactionHash): Row {
    return this.hashes.indexOf(hash) as Row;
  }

  rowAt(column: HashColumn, position: number): Row {
    return this.hashes.indexAt(column, position) as Row;
  }

  /** False for NO_ROW. */
  isWaiting(row: Row): boolean {
    return row !== NO_ROW && this.#word(row, WORDS.state) === STATES.waiting;
  }

  isHeld(row: Row): boolean {
    return row !== NO_ROW && this.#word(row, WORDS.state) === STATES.held;
  }

  isOwn(row: Row): boolean {
    return this.batchOf(row).isOwn;
  }

  /** How many transactions the open pool, which holds transactions as objects, had taken when the row began to wait. It merges both pools
   *  into one arrival order (M4). */
  pooledBefore(row: Row): number {
    return this.#number(row, NUMBERS.pooledBefore);
  }

  nonceOf(row: Row): number {
    return this.#number(row, NUMBERS.nonce);
  }

  fieldsOf(row: Row): RowFields {
    const operationCount = this.#word(row, WORDS.operationCount);
    return { sender: this.senderOf(row), nonce: this.nonceOf(row), expiryHeight: this.expiryOf(row), operationCount };
  }

  batchOf(row: Row): Batch {
    const batch = this.#batches[row];
    assert(batch !== undefined, "SP3: a row is read only while its batch is held");
    return batch;
  }

  lengthOf(row: Row): number {
    return this.#word(row, WORDS.length);
  }

  expiryOf(row: Row): Height {
    return this.#number(row, NUMBERS.expiryHeight) as Height;
  }

  senderOf(row: Row): string {
    return this.#senders[row] as string;
  }

  hashOf(row: Row): TransactionHash {
    copyHash(this.hashes, row, this.#oneHash, 0);
    return this.#oneColumn.at(0) as TransactionHash;
  }

  noncesOf(sender: string): ReadonlySet<number> | undefined {
    return this.#bySender.get(sender)?.nonces;
  }

  ownCountOf(sender: string): number {
    return this.#bySender.get(sender)?.ownCount ?? 0;
  }

  promisedBy(sender: string): number {
    return this.#bySender.get(sender)?.promised ?? 0;
  }

  /** A view of the ring, valid until the next batch is added. */
  viewOf(row: Row): Uint8Array {
    const offset = this.#word(row, WORDS.offset);
    return this.batchOf(row).memory.subarray(offset, offset + this.lengthOf(row));
  }

  /** Writes the row's buffer and offsets to `into`, which saves the allocation of `viewOf`. */
  locate(row: Row, into: Span): void {
    into.bytes = this.batchOf(row).memory;
    into.start = this.#word(row, WORDS.offset);
    into.end = into.start + this.lengthOf(row);
  }

  /** The row as an object whose bytes are a view, like that of `viewOf`. */
  transactionOf(row: Row, hash?: TransactionHash): ParsedTransaction {
    return this.#movedTo[row] ?? this.#objectOf(row, this.viewOf(row), hash);
  }

  /** The row as an object that may be kept. */
  copyOf(row: Row, hash?: TransactionHash): ParsedTransaction {
    return this.#objectOf(row, this.viewOf(row).slice(), hash);
  }

  /** Copies the transaction at `position`, which has no row, behind the others of a batch that is being filled. The row is held (M10). */
  append(batch: Batch, { transactions, hashes }: HashedTransactions, position: number, fields: RowFields): Row {
    const { sender, nonce, expiryHeight } = fields;
    const bytes = transactions[position] as Uint8Array;
    const row = this.hashes.insertAt(hashes, position) as Row;
    if (WORDS.count * row >= this.#words.length) {
      this.#words = withRoom(this.#words, WORDS.count * (row + 1));
      this.#numbers = withRoom(this.#numbers, NUMBERS.count * (row + 1));
    }
    this.#batches[row] = batch;
    this.#senders[row] = sender;
    this.#movedTo[row] = undefined;
    this.#words[WORDS.count * row + WORDS.offset] = batch.end;
    this.#words[WORDS.count * row + WORDS.length] = bytes.length;
    this.#words[WORDS.count * row + WORDS.operationCount] = fields.operationCount;
    this.#words[WORDS.count * row + WORDS.state] = STATES.held;
    this.#numbers[NUMBERS.count * row + NUMBERS.expiryHeight] = expiryHeight;
    this.#numbers[NUMBERS.count * row + NUMBERS.nonce] = nonce;
    if (sender !== "") this.prechecks.set(row, undefined);
    batch.memory.set(bytes, batch.end);
    batch.end += bytes.length;
    batch.rows.push(row);
    batch.heldCount++;
    return row;
  }

  /** A held row begins to wait. `pooledBefore`: how many transactions the open pool has taken so far. */
  admit(row: Row, pooledBefore: number): void {
    assert(this.isHeld(row), "M10: a row begins to wait once");
    const batch = this.batchOf(row);
    this.#words[WORDS.count * row + WORDS.state] = STATES.waiting;
    this.#numbers[NUMBERS.count * row + NUMBERS.pooledBefore] = pooledBefore;
    batch.heldCount--;
    batch.expiryHeightMin = Math.min(batch.expiryHeightMin, this.expiryOf(row));
    if (batch.count === 0) this.waitingBatches.add(batch);
    this.#count(batch, 1, this.lengthOf(row));
    const sender = this.senderOf(row);
    if (sender === "") return;
    let own = this.#bySender.get(sender);
    if (own === undefined) {
      own = { nonces: new Set(), ownCount: 0, promised: 0 };
      this.#bySender.set(sender, own);
    }
    own.nonces.add(this.nonceOf(row));
    if (!batch.isOwn) return;
    this.#numbers[NUMBERS.count * row + NUMBERS.promised] = Number(this.prechecks.get(row)?.fee ?? 0);
    this.#countOwn(own, row, 1);
  }

  /** The row is neither held nor waiting from now on. Does nothing for NO_ROW. */
  retire(row: Row): void {
    if (row === NO_ROW) return;
    const batch = this.batchOf(row);
    const state = this.#word(row, WORDS.state);
    this.#words[WORDS.count * row + WORDS.state] = STATES.retired;
    if (state === STATES.held) batch.heldCount--;
    if (state === STATES.retired) this.#movedTo[row] = undefined;
    if (state !== STATES.waiting) return;
    this.#count(batch, -1, -this.lengthOf(row));
    if (batch.count === 0) this.waitingBatches.delete(batch);
    const sender = this.senderOf(row);
    if (sender === "") return;
    const own = this.#bySender.get(sender);
    assert(own?.nonces.delete(this.nonceOf(row)) === true, "a waiting row's nonce is known");
    if (batch.isOwn) this.#countOwn(own, row, -1);
    if (own.nonces.size === 0) this.#bySender.delete(sender);
  }

  /** Retires the row, and returns a copy for the open pool. */
  moveOut(row: Row): ParsedTransaction {
    const transaction = this.copyOf(row);
    this.retire(row);
    this.#movedTo[row] = transaction;
    return transaction;
  }

  /** Returns true the first time that a row gets this mark. So rows are counted once without a set. */
  mark(row: Row, mark: number): boolean {
    const isNew = this.#number(row, NUMBERS.mark) !== mark;
    this.#numbers[NUMBERS.count * row + NUMBERS.mark] = mark;
    return isNew;
  }

  /** Frees the batch's rows for other transactions. */
  free(batch: Batch): void {
    assert(batch.count === 0, "nothing waits in a batch that is freed");
    assert(batch.holders.length === 0, "SP3: nobody names the rows of a batch that is freed");
    for (const row of batch.rows) {
      this.hashes.remove(row);
      this.#batches[row] = undefined;
      this.#words[WORDS.count * row + WORDS.state] = STATES.retired;
      if (this.prechecks.unusual.size > 0) this.prechecks.set(row, undefined);
      this.#senders[row] = "";
      this.#movedTo[row] = undefined;
    }
  }

  #word(row: Row, field: number): number {
    return this.#words[WORDS.count * row + field] as number;
  }

  #number(row: Row, field: number): number {
    return this.#numbers[NUMBERS.count * row + field] as number;
  }

  #objectOf(row: Row, bytes: Uint8Array, hash = this.hashOf(row)): ParsedTransaction {
    const { sender, nonce, expiryHeight, operationCount } = this.fieldsOf(row);
    return { hash, bytes, sender, nonce, expiryHeight, operationCount };
  }

  #countOwn(own: SenderRows, row: Row, sign: 1 | -1): void {
    this.ownCount += sign;
    own.ownCount += sign;
    own.promised += sign * this.#number(row, NUMBERS.promised);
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
