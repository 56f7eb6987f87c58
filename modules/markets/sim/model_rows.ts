/** Rows by name that are replaced and never changed, so that whatever happened can be taken back row by row; and the slots of a table of records. */

type OnUndo = (takeBack: () => void) => void;

export class ModelRows<Row> {
  readonly #rows = new Map<string, Row>();
  readonly #onUndo: OnUndo;

  constructor(onUndo: OnUndo) {
    this.#onUndo = onUndo;
  }

  get(name: string): Row | undefined {
    return this.#rows.get(name);
  }

  /** Undefined: there is none any more. */
  set(name: string, row: Row | undefined): void {
    const former = this.#rows.get(name);
    this.#put(name, row);
    this.#onUndo(() => this.#put(name, former));
  }

  /** In an order that means nothing. */
  all(): Row[] {
    return [...this.#rows.values()];
  }

  #put(name: string, row: Row | undefined): void {
    if (row === undefined) this.#rows.delete(name);
    else this.#rows.set(name, row);
  }
}

/** X5: slots count from 1. What a block has left is free from its end on, and the last one freed is taken first. */
export class ModelSlots {
  readonly #onUndo: OnUndo;
  #free: readonly number[] = [];
  #left: readonly number[] = [];
  #count = 0;

  /** In the order in which they were freed. */
  get free(): readonly number[] {
    return this.#free;
  }

  /** Of slots that were ever taken. */
  get count(): number {
    return this.#count;
  }

  /** Slots that nobody else can take in this block. */
  get taken(): number {
    return this.#count - this.#free.length;
  }

  constructor(onUndo: OnUndo) {
    this.#onUndo = onUndo;
  }

  take(): number {
    const [free, count] = [this.#free, this.#count];
    this.#onUndo(() => {
      [this.#free, this.#count] = [free, count];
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
