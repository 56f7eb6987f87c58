/** A declared table in the kernel's model (MK9 to MK11): an array of entries, a stack of free positions and a sorted list. The links between entries
 *  exist only while the root is computed. Shares no code with `ledger/`. */

import { ListCompositeType } from "@chainsafe/ssz";
import { toHex } from "../../types/bytes.ts";
import type { TableApi, Values } from "../../types/modules/declaration.ts";
import { leaf, record } from "../workload/ledger_model_root.ts";

/** Key and value are encoded, and padded to whole words. A change replaces the entry. */
export interface Entry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

const RECORD_BYTES = 128;

/** An entry is named by its position, from 0. */
export class ModelTable {
  readonly api: TableApi;
  readonly recordsPerEntry: number;
  /** A free position is undefined. */
  readonly entries: (Entry | undefined)[] = [];
  /** Positions in key order. Empty unless the table is ordered. */
  readonly order: number[] = [];
  readonly #positions = new Map<string, number>();
  /** The last one is reused first. */
  readonly #free: number[] = [];
  readonly #onUndo: (undo: () => void) => void;
  readonly #leaves = new WeakMap<Entry, { readonly next: number; readonly roots: readonly Uint8Array[] }>();
  readonly #type: ListCompositeType<typeof leaf>;

  constructor(api: TableApi, onUndo: (undo: () => void) => void) {
    this.api = api;
    this.recordsPerEntry = Math.ceil((4 * (api.key.words + 2 + api.value.words)) / RECORD_BYTES);
    this.#onUndo = onUndo;
    this.#type = new ListCompositeType(leaf, 2 ** Math.max(9, api.depth));
  }

  get count(): number {
    return this.#positions.size;
  }

  get isFull(): boolean {
    return (this.count + 1) * this.recordsPerEntry >= 2 ** this.api.depth;
  }

  /** The slot of an entry's first record; 0 for none. */
  slotOf(position: number | undefined): number {
    return position === undefined ? 0 : 1 + position * this.recordsPerEntry;
  }

  find(key: Uint8Array): number | undefined {
    return this.#positions.get(toHex(key));
  }

  /** Adds a new key with a value of zeros. */
  add(key: Uint8Array): number {
    const reused = this.#free.pop();
    const position = reused ?? this.entries.length;
    this.#enter(position, { key, value: new Uint8Array(4 * this.api.value.words) });
    this.#onUndo(() => {
      this.#leave(position);
      if (reused === undefined) this.entries.pop();
      else this.#free.push(reused);
    });
    return position;
  }

  write(position: number, value: Uint8Array): void {
    const before = this.entries[position] as Entry;
    this.entries[position] = { key: before.key, value };
    this.#onUndo(() => {
      this.entries[position] = before;
    });
  }

  remove(position: number): void {
    const entry = this.#leave(position);
    this.#free.push(position);
    this.#onUndo(() => {
      this.#free.pop();
      this.#enter(position, entry);
    });
  }

  /** How many keys of an ordered table are below this one. */
  rankOf(key: Uint8Array): number {
    const layout = this.api.key;
    const wanted = layout.decode(key, 0) as Values;
    let [low, high] = [0, this.order.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = layout.decode((this.entries[this.order[middle] as number] as Entry).key, 0) as Values;
      if (compareKeys(this.api, other, wanted) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  root(): Uint8Array {
    const next = new Map<number, number>();
    for (const [rank, position] of this.order.entries()) next.set(position, this.slotOf(this.order[rank + 1]));
    for (const [depth, position] of this.#free.entries()) next.set(position, this.slotOf(this.#free[depth - 1]));
    const header = this.#recordRoots(undefined, { next: this.slotOf(this.order[0]), status: this.slotOf(this.#free.at(-1)) }).slice(0, 1);
    const records = this.entries.flatMap((entry, position) => this.#entryRoots(entry, next.get(position) ?? 0));
    return this.#type.hashTreeRoot([...header, ...records]);
  }

  #entryRoots(entry: Entry | undefined, next: number): readonly Uint8Array[] {
    if (entry === undefined) return this.#recordRoots(undefined, { next, status: 0 });
    const known = this.#leaves.get(entry);
    if (known?.next === next) return known.roots;
    const roots = this.#recordRoots(entry, { next, status: 1 });
    this.#leaves.set(entry, { next, roots });
    return roots;
  }

  #recordRoots(entry: Entry | undefined, { next, status }: { readonly next: number; readonly status: number }): readonly Uint8Array[] {
    const bytes = new Uint8Array(this.recordsPerEntry * RECORD_BYTES);
    const keyBytes = 4 * this.api.key.words;
    bytes.set(entry?.key ?? []);
    new DataView(bytes.buffer).setUint32(keyBytes, next, true);
    new DataView(bytes.buffer).setUint32(keyBytes + 4, status, true);
    bytes.set(entry?.value ?? [], keyBytes + 8);
    return Array.from({ length: this.recordsPerEntry }, (_, at) =>
      record.hashTreeRoot(bytes.slice(at * RECORD_BYTES, (at + 1) * RECORD_BYTES)),
    );
  }

  #enter(position: number, entry: Entry): void {
    if (this.api.ordered) this.order.splice(this.rankOf(entry.key), 0, position);
    this.entries[position] = entry;
    this.#positions.set(toHex(entry.key), position);
  }

  #leave(position: number): Entry {
    const entry = this.entries[position] as Entry;
    if (this.api.ordered) this.order.splice(this.order.indexOf(position), 1);
    this.entries[position] = undefined;
    this.#positions.delete(toHex(entry.key));
    return entry;
  }
}

/** MK10, on decoded keys. Hex digits sort like the bytes that they stand for. */
export function compareKeys({ key }: TableApi, left: Values, right: Values): number {
  for (const [name, { kind }] of Object.entries(key.fields)) {
    const [first, second] = [left[name], right[name]].map((value) => {
      if (kind.type === "enum") return kind.values.indexOf(value as string);
      if (kind.type === "text") return toHex(new TextEncoder().encode(value as string));
      return value instanceof Uint8Array ? toHex(value) : value;
    }) as [number, number];
    if (first !== second) return first < second ? -1 : 1;
  }
  return 0;
}
