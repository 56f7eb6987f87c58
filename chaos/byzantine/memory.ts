/** Bounded collections for strategies, so that a Byzantine validator cannot grow the simulator's memory. The oldest entry is evicted
 *  first. */

import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { Stream } from "../trace/streams.ts";

/** Keys with their values in order of first insertion. */
export interface FifoMap<Key, Value> {
  get(key: Key): Value | undefined;
  has(key: Key): boolean;
  put(key: Key, value: Value): void;
  /** Oldest first. */
  values(): readonly Value[];
  /** Returns the value for `key`, creating it with `make` if there is none. */
  ensure(key: Key, make: () => Value): Value;
}

export function createFifoMap<Key extends string | number, Value>(countMax: number): FifoMap<Key, Value> {
  // Values are replaced inside their entry and read by `peek`, so that a key keeps its age.
  const held = createBoundedMap<Key, { value: Value }>(countMax);
  const put = (key: Key, value: Value): void => {
    const entry = held.peek(key);
    if (entry === undefined) held.set(key, { value });
    else entry.value = value;
  };
  return {
    get: (key) => held.peek(key)?.value,
    has: (key) => held.has(key),
    put,
    values: () => [...held.values()].reverse().map(({ value }) => value),
    ensure(key, make) {
      const known = held.peek(key)?.value;
      if (known !== undefined) return known;
      const made = make();
      put(key, made);
      return made;
    },
  };
}

/** A sample of the items seen: the first `earlyMax` permanently, and the last `lateMax` of the rest. */
export interface Sample<Item> {
  add(item: Item): void;
  readonly count: number;
  pick(stream: Stream): Item | undefined;
  /** One of the first, while there are any. */
  pickEarly(stream: Stream): Item | undefined;
  /** One of the last. */
  pickLate(stream: Stream): Item | undefined;
}

export function createSample<Item>({ earlyMax, lateMax }: { readonly earlyMax: number; readonly lateMax: number }): Sample<Item> {
  const early: Item[] = [];
  const late: Item[] = [];
  let next = 0;
  const pickOf = (items: readonly Item[], stream: Stream): Item | undefined => (items.length === 0 ? undefined : stream.pick(items));
  return {
    add(item) {
      if (early.length < earlyMax) {
        early.push(item);
        return;
      }
      late[next] = item;
      next = (next + 1) % lateMax;
    },
    get count() {
      return early.length + late.length;
    },
    pick: (stream) => pickOf(stream.below(early.length + late.length) < early.length ? early : late, stream),
    pickEarly: (stream) => pickOf(early, stream),
    pickLate: (stream) => pickOf(late.length === 0 ? early : late, stream),
  };
}

/** The map of this name in the memory that colluding validators share. */
export function sharedMapOf<Value extends {}>(shared: Map<string, unknown>, name: string, countMax: number): FifoMap<string, Value> {
  if (!shared.has(name)) shared.set(name, createFifoMap<string, Value>(countMax));
  return shared.get(name) as FifoMap<string, Value>;
}
