/** A minimal replacement for the `lru-cache` package, which would be a thirtieth of the page. It has only what
 *  `types/collections/bounded_map.ts` and its callers use. */

export class LRUCache<Key, Value> {
  /** The least recently used entry comes first. */
  readonly #entries = new Map<Key, Value>();
  readonly #countMax: number;

  constructor({ maxSize }: { readonly maxSize: number }) {
    this.#countMax = maxSize;
  }

  get size(): number {
    return this.#entries.size;
  }

  get(key: Key): Value | undefined {
    const value = this.#entries.get(key);
    if (value !== undefined) this.set(key, value);
    return value;
  }

  set(key: Key, value: Value): this {
    this.#entries.delete(key);
    this.#entries.set(key, value);
    for (const oldest of this.#entries.keys()) {
      if (this.#entries.size <= this.#countMax) break;
      this.#entries.delete(oldest);
    }
    return this;
  }

  peek(key: Key): Value | undefined {
    return this.#entries.get(key);
  }

  has(key: Key): boolean {
    return this.#entries.has(key);
  }

  delete(key: Key): boolean {
    return this.#entries.delete(key);
  }

  clear(): void {
    this.#entries.clear();
  }

  forEach(visit: (value: Value, key: Key) => void): void {
    for (const [key, value] of this) visit(value, key);
  }

  rkeys(): IterableIterator<Key> {
    return [...this.#entries.keys()].values();
  }

  keys(): IterableIterator<Key> {
    return [...this.#entries.keys()].reverse().values();
  }

  values(): IterableIterator<Value> {
    return [...this.#entries.values()].reverse().values();
  }

  entries(): IterableIterator<[Key, Value]> {
    return [...this.#entries].reverse().values();
  }

  [Symbol.iterator](): IterableIterator<[Key, Value]> {
    return this.entries();
  }
}
