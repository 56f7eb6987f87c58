/** A declared table as a handler sees it, in word form and in object form. Every call checks its arguments and spends work (MK7). */

import { toHex, tryFromHex } from "../../types/bytes.ts";
import type { Values } from "../../types/modules/declaration.ts";
import { prefixTestOf } from "../../types/modules/key_prefix.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import type { Fullness } from "../../types/modules/rows.ts";
import { type Changes, changesOf, LATEST_REVISION } from "../../types/revisions.ts";
import type { ObjectTable, Page, PageRequest, TableReader, WordTable } from "./context.ts";
import type { EntryStore } from "./entry_store.ts";
import type { Frame } from "./frame.ts";
import { LayoutWords } from "./layout_words.ts";
import { PAGE_ENTRIES_MAX, PAGE_SKIPS_MAX } from "./limits.ts";
import { pageRequestOf } from "./page_request.ts";
import type { TableDeposits } from "./table_deposits.ts";

type Meter = Pick<Frame, "spend" | "spendToWrite" | "abort" | "halt">;

interface TableOptions {
  readonly deposits?: TableDeposits | undefined;
  readonly changes: Pick<Changes, "checkedPages">;
}

export class ModuleTable implements ObjectTable, WordTable {
  readonly #store: EntryStore;
  readonly #meter: Meter;
  readonly #records: number;
  readonly #key: LayoutWords;
  readonly #value: LayoutWords;
  readonly #deposits: TableDeposits | undefined;
  readonly #checksPages: boolean;

  constructor(store: EntryStore, meter: Meter, { deposits, changes }: TableOptions) {
    const { name, key, value } = store.api;
    this.#store = store;
    this.#meter = meter;
    this.#deposits = deposits;
    this.#checksPages = changes.checkedPages;
    this.#records = store.layout.recordsPerEntry;
    this.#key = new LayoutWords(key, `the key of ${name}`);
    this.#value = new LayoutWords(value, `the value of ${name}`);
  }

  get count(): number {
    return this.#store.count;
  }

  get(key: Values): Values | undefined {
    const slot = this.find(this.#key.encode(key), 0);
    return slot === 0 ? undefined : this.#valueAt(slot);
  }

  has(key: Values): boolean {
    return this.find(this.#key.encode(key), 0) !== 0;
  }

  put(key: Values, value: Values): void {
    const keyWords = this.#key.encode(key);
    const valueWords = this.#value.encode(value);
    this.writeValue(this.insert(keyWords, 0), valueWords, 0);
  }

  delete(key: Values): boolean {
    const keyWords = this.#key.encode(key);
    this.#meter.spendToWrite(1);
    const slot = this.#store.find(keyWords);
    if (slot !== 0) this.remove(slot);
    return slot !== 0;
  }

  /** Returns a page of entries, with a cursor unless it is the last one (MK11). */
  list(given: PageRequest): Page {
    const store = this.#store;
    const request = pageRequestOf(store.api, given, { checkedPages: this.#checksPages });
    const { limit } = request;
    if (!Number.isInteger(limit) || limit < 1 || limit > PAGE_ENTRIES_MAX)
      throw new TypeError(`limit: expected a whole number from 1 to ${PAGE_ENTRIES_MAX}`);
    const entries: Page["entries"][number][] = [];
    const hasPrefix = request.prefix && prefixTestOf(store.api, request.prefix);
    const within = (slot: number): number => (slot === 0 || hasPrefix === undefined || hasPrefix(this.#keyBytesAt(slot)) ? slot : 0);
    let slot = within(store.api.ordered ? this.#firstInOrder(request) : this.#firstInSlots(request));
    for (let skips = 0; slot !== 0 && entries.length < limit && skips < PAGE_SKIPS_MAX; slot = within(this.#after(slot))) {
      this.#meter.spend(1);
      if (!store.isUsed(slot)) {
        skips++;
        continue;
      }
      store.readKey(slot, this.#key.words, 0);
      entries.push({ key: this.#key.decode(), value: this.#valueAt(slot) });
    }
    if (slot === 0) return { entries, cursor: undefined };
    store.readKey(slot, this.#key.words, 0);
    return { entries, cursor: store.api.ordered ? toHex(this.#key.bytes) : String(slot) };
  }

  find(key: Uint32Array, at: number): number {
    this.#meter.spend(1);
    return this.#store.find(this.#key.load(key, at));
  }

  insert(key: Uint32Array, at: number): number {
    const store = this.#store;
    this.#meter.spendToWrite(1);
    const slot = store.find(this.#key.load(key, at));
    if (slot !== 0) return slot;
    this.#meter.spend(this.#records);
    if (store.count >= store.layout.entriesMax) this.#meter.abort(MODULE_CODES.tableFull);
    if (this.#deposits?.hasPayer === true) return this.#addWithDeposit(this.#deposits);
    try {
      return store.add(this.#key.words);
    } catch (error) {
      return this.#meter.halt(error);
    }
  }

  remove(slot: number): void {
    this.#meter.spendToWrite(this.#records);
    this.#used(slot);
    try {
      this.#store.remove(slot);
      this.#deposits?.release(slot);
    } catch (error) {
      this.#meter.halt(error);
    }
  }

  word(slot: number, word: number): number {
    this.#meter.spend(1);
    return this.#store.word(this.#used(slot), this.#wordOfValue(word));
  }

  setWord(slot: number, word: number, value: number): void {
    this.#meter.spendToWrite(1);
    this.#store.setWord(this.#used(slot), this.#wordOfValue(word), value);
  }

  readKey(slot: number, target: Uint32Array, at: number): void {
    this.#meter.spend(1);
    this.#store.readKey(this.#used(slot), target, at);
  }

  readValue(slot: number, target: Uint32Array, at: number): void {
    this.#meter.spend(this.#records);
    this.#store.readValue(this.#used(slot), target, at);
  }

  writeValue(slot: number, source: Uint32Array, at: number): void {
    this.#meter.spendToWrite(this.#records);
    this.#store.writeValue(this.#used(slot), this.#value.load(source, at), 0);
  }

  seek(key: Uint32Array, at: number): number {
    return this.next(this.#store.predecessor(this.#key.load(key, at)));
  }

  next(slot: number): number {
    if (!this.#store.api.ordered) throw new TypeError(`${this.#store.api.name} has no order of keys: declare it with ordered: true`);
    this.#meter.spend(1);
    return this.#store.next(slot === 0 ? 0 : this.#used(slot));
  }

  /** RW4. An abort rolls the entry back. */
  #addWithDeposit(deposits: TableDeposits): number {
    const inner = this.#innerFullness(deposits);
    let [slot, code] = [0, 0];
    try {
      slot = this.#store.add(this.#key.words);
      code = deposits.lock(slot, inner);
    } catch (error) {
      this.#meter.halt(error);
    }
    return code === 0 ? slot : this.#meter.abort(code);
  }

  /** The hook may read this table, whose buffers hold the new entry. */
  #innerFullness(deposits: TableDeposits): Fullness | undefined {
    if (deposits.fullness === undefined) return undefined;
    const [key, value] = [this.#key.words.slice(), this.#value.words.slice()];
    const inner = deposits.innerFullnessOf(deposits.fullness, this.#key.decode());
    this.#key.words.set(key);
    this.#value.words.set(value);
    return inner;
  }

  #keyBytesAt(slot: number): Uint8Array {
    this.#store.readKey(slot, this.#key.words, 0);
    return this.#key.bytes;
  }

  #valueAt(slot: number): Values {
    this.readValue(slot, this.#value.words, 0);
    return this.#value.decode();
  }

  #firstInOrder({ from, cursor }: PageRequest): number {
    if (cursor === undefined) return from === undefined ? this.next(0) : this.seek(this.#key.encode(from), 0);
    const bytes = typeof cursor === "string" ? tryFromHex(cursor) : undefined;
    if (bytes?.length !== this.#key.bytes.length) throw new TypeError(BAD_CURSOR);
    this.#key.bytes.set(bytes);
    return this.seek(this.#key.words, 0);
  }

  #firstInSlots({ from, cursor }: PageRequest): number {
    if (from !== undefined) throw new TypeError(`from: ${this.#store.api.name} is not ordered`);
    this.#meter.spend(1);
    if (cursor === undefined) return this.#store.isEntryStart(1) ? 1 : 0;
    if (!/^[1-9]\d{0,8}$/.test(cursor) || !this.#store.isEntryStart(Number(cursor))) throw new TypeError(BAD_CURSOR);
    return Number(cursor);
  }

  #after(slot: number): number {
    if (this.#store.api.ordered) return this.#store.next(slot);
    return this.#store.isEntryStart(slot + this.#records) ? slot + this.#records : 0;
  }

  #used(slot: number): number {
    if (!this.#store.isUsed(slot)) throw new TypeError(`${this.#store.api.name} has no entry in slot ${slot}`);
    return slot;
  }

  #wordOfValue(word: number): number {
    if (word >>> 0 !== word || word >= this.#value.words.length)
      throw new TypeError(`the value of ${this.#store.api.name} has no word ${word}`);
    return this.#store.layout.value + word;
  }
}

const BAD_CURSOR = "cursor: expected the cursor of an earlier page of this table";

/** For a node's reads, which their page size bounds. */
const UNMETERED: Meter = {
  spend: () => undefined,
  spendToWrite: () => UNMETERED.abort(0),
  halt: () => UNMETERED.abort(0),
  abort() {
    throw new TypeError("this view of the table is read-only");
  },
};

/** The reading methods alone. A handler's reads are metered and follow the chain's revision, and a node's own have the latest rules. */
export function tableReaderOf(store: EntryStore, meter: Meter = UNMETERED, changes = changesOf(LATEST_REVISION)): TableReader {
  const table = new ModuleTable(store, meter, { changes });
  return {
    get count() {
      return table.count;
    },
    get: (key) => table.get(key),
    has: (key) => table.has(key),
    list: (request) => table.list(request),
  };
}
