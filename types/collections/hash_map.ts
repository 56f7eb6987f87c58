/** A bounded map from transaction hashes to values, which keeps no string (Y5) and can be searched with the hashes of a column. At its limit
 *  it forgets the entry that was set longest ago. */

import { assert } from "../assert.ts";
import type { TransactionHash } from "../ids.ts";
import type { HashColumn } from "./hash_column.ts";
import { HashList } from "./hash_list.ts";

const NONE = -1;

export class HashMap<Value extends {}> {
  readonly #countMax: number;
  readonly #hashes = new HashList<TransactionHash>();
  /** By index in `#hashes`: the value, and the neighbours in order of age. */
  readonly #values: (Value | undefined)[] = [];
  readonly #older: number[] = [];
  readonly #newer: number[] = [];
  #oldest = NONE;
  #newest = NONE;

  constructor(countMax: number) {
    assert(countMax > 0, "a bounded map holds at least one entry");
    this.#countMax = countMax;
  }

  get size(): number {
    return this.#hashes.size;
  }

  get(hash: TransactionHash): Value | undefined {
    const index = this.#hashes.indexOf(hash);
    return index === NONE ? undefined : this.#values[index];
  }

  /** Returns the value that was replaced or forgotten for it, if any. */
  set(hash: TransactionHash, value: Value): Value | undefined {
    const gone = this.take(hash) ?? this.#makeRoom();
    this.#append(this.#hashes.insert(hash), value);
    return gone;
  }

  hasAt(column: HashColumn, position: number): boolean {
    return this.#hashes.indexAt(column, position) !== NONE;
  }

  setAt(column: HashColumn, position: number, value: Value): Value | undefined {
    const gone = this.takeAt(column, position) ?? this.#makeRoom();
    this.#append(this.#hashes.insertAt(column, position), value);
    return gone;
  }

  /** Removes the entry and returns its value. */
  take(hash: TransactionHash): Value | undefined {
    return this.#remove(this.#hashes.indexOf(hash));
  }

  takeAt(column: HashColumn, position: number): Value | undefined {
    return this.#remove(this.#hashes.indexAt(column, position));
  }

  #makeRoom(): Value | undefined {
    return this.size < this.#countMax ? undefined : this.#remove(this.#oldest);
  }

  #append(index: number, value: Value): void {
    this.#values[index] = value;
    this.#older[index] = this.#newest;
    this.#newer[index] = NONE;
    if (this.#newest === NONE) this.#oldest = index;
    else this.#newer[this.#newest] = index;
    this.#newest = index;
  }

  #remove(index: number): Value | undefined {
    if (index === NONE) return undefined;
    const value = this.#values[index];
    const older = this.#older[index] as number;
    const newer = this.#newer[index] as number;
    if (older === NONE) this.#oldest = newer;
    else this.#newer[older] = newer;
    if (newer === NONE) this.#newest = older;
    else this.#older[newer] = older;
    this.#values[index] = undefined;
    this.#hashes.remove(index);
    return value;
  }
}
