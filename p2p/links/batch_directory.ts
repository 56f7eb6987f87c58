/** SP6: the hashes of recent batches by id (D5), ours and those of peers. It finds the runs in a proposal's column, and gives the hashes
 *  of a run back. It holds no transactions, and says nothing about their validity: an id names the same hashes at every node. */

import { batchIdOf } from "../../crypto/hashes.ts";
import { HASH_WORDS, type HashColumn } from "../../types/collections/hash_column.ts";
import { HashList } from "../../types/collections/hash_list.ts";
import type { BatchId, TransactionHash } from "../../types/ids.ts";

/** `count` hashes of a batch from `first` on, which stand at `position` of a column. */
export interface Run {
  readonly position: number;
  readonly batch: BatchId;
  readonly first: number;
  readonly count: number;
}

/** Shorter batches are not worth a name, or a wait. Every hash at a multiple of this is indexed, so all runs of this length are found. */
export const NAMED_TRANSACTIONS_MIN = 8;
/** What a batch costs beside its hashes, in hashes. */
const BATCH_HASHES = 32;

interface Entry {
  readonly id: BatchId;
  readonly hashes: HashColumn;
}

export class BatchDirectory<Author> {
  readonly #hashesMax: number;
  readonly #byId = new Map<BatchId, Entry>();
  /** Oldest first. */
  readonly #authors = new Map<Author, { readonly entries: Entry[]; size: number }>();
  readonly #indexed = new HashList<TransactionHash>();
  /** By index in `#indexed`: the newest batch that has the hash, and its position there. */
  readonly #entries: (Entry | undefined)[] = [];
  readonly #positions: number[] = [];
  #size = 0;

  /** Beyond `hashesMax` the author that has most loses its oldest batch. */
  constructor(hashesMax: number) {
    this.#hashesMax = hashesMax;
  }

  get(id: BatchId): HashColumn | undefined {
    return this.#byId.get(id)?.hashes;
  }

  /** Returns the id if the batch is new and long enough. */
  add(author: Author, hashes: HashColumn): BatchId | undefined {
    if (hashes.length < NAMED_TRANSACTIONS_MIN) return undefined;
    const entry = { id: batchIdOf(hashes), hashes };
    if (this.#byId.has(entry.id)) return undefined;
    this.#byId.set(entry.id, entry);
    const own = this.#authors.get(author) ?? { entries: [], size: 0 };
    this.#authors.set(author, own);
    own.entries.push(entry);
    own.size += BATCH_HASHES + hashes.length;
    this.#size += BATCH_HASHES + hashes.length;
    for (let position = 0; position < hashes.length; position += NAMED_TRANSACTIONS_MIN) {
      const known = this.#indexed.indexAt(hashes, position);
      const index = known < 0 ? this.#indexed.insertAt(hashes, position) : known;
      this.#entries[index] = entry;
      this.#positions[index] = position;
    }
    while (this.#size > this.#hashesMax) this.#forgetOne();
    return entry.id;
  }

  /** Ascending, and without overlap. */
  runsIn(column: HashColumn): readonly Run[] {
    const runs: Run[] = [];
    for (let position = 0, covered = 0; position < column.length; position = Math.max(covered, position + 1)) {
      const index = this.#indexed.indexAt(column, position);
      if (index < 0) continue;
      const { id, hashes } = this.#entries[index] as Entry;
      const shift = (this.#positions[index] as number) - position;
      const isShared = (at: number): boolean => at + shift >= 0 && at + shift < hashes.length && isSame(column, at, hashes, at + shift);
      let [start, end] = [position, position + 1];
      while (start > covered && isShared(start - 1)) start--;
      while (end < column.length && isShared(end)) end++;
      // A run takes more bytes than one hash.
      if (end - start === 1) continue;
      runs.push({ position: start, batch: id, first: start + shift, count: end - start });
      covered = end;
    }
    return runs;
  }

  #forgetOne(): void {
    const [author, largest] = [...this.#authors].reduce((most, each) => (each[1].size > most[1].size ? each : most));
    const entry = largest.entries.shift() as Entry;
    const { id, hashes } = entry;
    this.#byId.delete(id);
    largest.size -= BATCH_HASHES + hashes.length;
    this.#size -= BATCH_HASHES + hashes.length;
    if (largest.size === 0) this.#authors.delete(author);
    for (let position = 0; position < hashes.length; position += NAMED_TRANSACTIONS_MIN) {
      const index = this.#indexed.indexAt(hashes, position);
      if (index < 0 || this.#entries[index] !== entry) continue;
      this.#indexed.remove(index);
      this.#entries[index] = undefined;
    }
  }
}

function isSame(left: HashColumn, leftAt: number, right: HashColumn, rightAt: number): boolean {
  for (let word = 0; word < HASH_WORDS; word++) if (left.wordAt(leftAt, word) !== right.wordAt(rightAt, word)) return false;
  return true;
}
