/** Named rows that are replaced and never mutated, so that any change can be rolled back, and the slot allocator of a table. */

type OnUndo = (undo: () => void) => void;

export class ModelRows<Row> {
  readonly #rows = new Map<string, Row>();
  readonly #onUndo: OnUndo;

  constructor(onUndo: OnUndo) {
    this.#onUndo = onUndo;
  }

  get(name: string): Row | undefined {
    return this.#rows.get(name);
  }

  /** An undefined row deletes the entry. */
  set(name: string, row: Row | undefined): void {
    const former = this.#rows.get(name);
    this.#put(name, row);
    this.#onUndo(() => this.#put(name, former));
  }

  /** All rows, in no particular order. */
  all(): Row[] {
    return [...this.#rows.values()];
  }

  #put(name: string, row: Row | undefined): void {
    if (row === undefined) this.#rows.delete(name);
    else this.#rows.set(name, row);
  }
}

/** X5: slots count from 1. A slot released in a block is free from that block's end, and the last one freed is taken first. */
export class ModelSlots {
  readonly #onUndo: OnUndo;
  #free: readonly number[] = [];
  #left: readonly number[] = [];
  #count = 0;

  /** Free slots, in the order in which they were freed. */
  get free(): readonly number[] {
    return this.#free;
  }

  /** The number of slots ever taken. */
  get count(): number {
    return this.#count;
  }

  /** The number of slots that are unavailable in this block. */
  get taken(): number {
    return this.#count - this.#free.length;
  }

  constructor(onUndo: OnUndo) {
    this.#onUndo = onUndo;
  }

  take(): number {
    const free = this.#free;
    const count = this.#count;
    this.#onUndo(() => {
      this.#free = free;
      this.#count = count;
    });
    const slot = free.at(-1);
    if (slot === undefined) this.#count += 1;
    else this.#free = free.slice(0, -1);
    return slot ?? this.#count;
  }

  leave(slot: number): void {
    const left = this.#left;
    this.#left = [...left, slot];
    this.#onUndo(() => {
      this.#left = left;
    });
  }

  endBlock(): void {
    if (this.#left.length === 0) return;
    this.#free = [...this.#free, ...this.#left.toSorted((left, right) => left - right)];
    this.#left = [];
  }
}
