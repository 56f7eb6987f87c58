/** Read-only lists that need not be arrays. A block's hashes, transactions and receipts lie in columns, and an item becomes a string or an
 *  object only when somebody reads it (SP6, SP7). Every array is a sequence too. */

export interface Sequence<T> extends Iterable<T> {
  readonly length: number;
  at(index: number): T | undefined;
  slice(start?: number, end?: number): T[];
  entries(): Iterable<[number, T]>;
  map<U>(convert: (item: T, index: number) => U): U[];
  flatMap<U>(convert: (item: T, index: number) => U | readonly U[]): U[];
  filter(isKept: (item: T, index: number) => boolean): T[];
  find(isWanted: (item: T, index: number) => boolean): T | undefined;
  findIndex(isWanted: (item: T, index: number) => boolean): number;
  some(holds: (item: T, index: number) => boolean): boolean;
  every(holds: (item: T, index: number) => boolean): boolean;
}

/** A sequence that makes its items anew on every read. */
export abstract class LazySequence<T> implements Sequence<T> {
  abstract get length(): number;
  /** `index` is in range. */
  protected abstract itemAt(index: number): T;

  at(index: number): T | undefined {
    const position = index < 0 ? index + this.length : index;
    return position >= 0 && position < this.length ? this.itemAt(position) : undefined;
  }

  slice(start = 0, end = this.length): T[] {
    const within = (index: number): number => (index < 0 ? Math.max(0, index + this.length) : Math.min(index, this.length));
    const items: T[] = [];
    for (let index = within(start), last = within(end); index < last; index++) items.push(this.itemAt(index));
    return items;
  }

  [Symbol.iterator](): Iterator<T> {
    return this.slice().values();
  }

  entries(): Iterable<[number, T]> {
    return this.slice().entries();
  }

  map<U>(convert: (item: T, index: number) => U): U[] {
    return this.slice().map(convert);
  }

  flatMap<U>(convert: (item: T, index: number) => U | readonly U[]): U[] {
    return this.slice().flatMap(convert);
  }

  filter(isKept: (item: T, index: number) => boolean): T[] {
    return this.slice().filter(isKept);
  }

  find(isWanted: (item: T, index: number) => boolean): T | undefined {
    return this.slice().find(isWanted);
  }

  findIndex(isWanted: (item: T, index: number) => boolean): number {
    return this.slice().findIndex(isWanted);
  }

  some(holds: (item: T, index: number) => boolean): boolean {
    return this.slice().some(holds);
  }

  every(holds: (item: T, index: number) => boolean): boolean {
    return this.slice().every(holds);
  }

  toJSON(): T[] {
    return this.slice();
  }
}
