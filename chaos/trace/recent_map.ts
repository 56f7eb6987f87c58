/** A bounded map for observers. It keeps at least the last `countMax` entries that were set or read, and at most twice as many. It uses
 *  two generations, because every trace event touches dozens of these maps, and exact LRU order (types/collections/bounded_map.ts) would
 *  cost a twentieth of a run. */

/** Limits the age of entries too, counted in final heights. */
export interface Expiry {
  /** The final height. */
  readonly height: number;
  /** An entry lasts for at least so many heights after it was set or read, unless `countMax` pushes it out. */
  readonly keptHeights: number;
}

/** The `countMax` of a map that only its expiry limits. */
export const ANY_COUNT = Number.POSITIVE_INFINITY;

export class RecentMap<Key extends string | number, Value extends {}> {
  readonly #countMax: number;
  readonly #expiry: Expiry | undefined;
  #youngSinceHeight: number;
  #young = new Map<Key, Value>();
  /** Holds no key of `young`. */
  #old: Map<Key, Value> | undefined;

  constructor(countMax: number, expiry?: Expiry) {
    this.#countMax = countMax;
    this.#expiry = expiry;
    this.#youngSinceHeight = expiry?.height ?? 0;
  }

  get(key: Key): Value | undefined {
    const young = this.#young.get(key);
    if (young !== undefined) return young;
    const old = this.#old?.get(key);
    if (old !== undefined) this.set(key, old);
    return old;
  }

  has(key: Key): boolean {
    return this.#young.has(key) || this.#old?.has(key) === true;
  }

  set(key: Key, value: Value): void {
    const expiry = this.#expiry;
    const isDue = expiry !== undefined && expiry.height >= this.#youngSinceHeight + expiry.keptHeights;
    if (isDue || (this.#young.size >= this.#countMax && !this.#young.has(key))) {
      this.#youngSinceHeight = expiry?.height ?? 0;
      this.#old = this.#young;
      this.#young = new Map();
    }
    this.#old?.delete(key);
    this.#young.set(key, value);
  }

  /** Returns whether the key was present. */
  delete(key: Key): boolean {
    return this.#young.delete(key) || this.#old?.delete(key) === true;
  }

  clear(): void {
    this.#young.clear();
    this.#old = undefined;
  }

  values(): readonly Value[] {
    return [...(this.#old?.values() ?? []), ...this.#young.values()];
  }
}
