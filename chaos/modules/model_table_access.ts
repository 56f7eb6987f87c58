/** What a handler gets as a table in the kernel's model: the object form and the word form, with the work of MK7 and the pages of MK11. */

import type { ObjectTable, Page, PageRequest, WordTable } from "../../ledger/modules/interface.ts";
import { PAGE_ENTRIES_MAX, PAGE_SKIPS_MAX } from "../../ledger/modules/limits.ts";
import { pageRequestOf } from "../../ledger/modules/page_request.ts";
import { fromHex, toHex } from "../../types/bytes.ts";
import type { Layout, Values } from "../../types/modules/declaration.ts";
import { prefixTestOf } from "../../types/modules/key_prefix.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import type { Changes } from "../../types/revisions.ts";
import type { ModelCalls } from "./model_calls.ts";
import type { Entry, ModelTable } from "./model_table.ts";

/** Encodes an object, padded to whole words. Throws a TypeError if it does not fit the declaration. */
export function encodeChecked(layout: Layout, value: Values, what: string): Uint8Array {
  const error = layout.check(value);
  if (error !== undefined) throw new TypeError(`${what}: ${error}`);
  const bytes = new Uint8Array(4 * layout.words);
  layout.encode(value, bytes, 0);
  return bytes;
}

export const bytesOfWords = (source: Uint32Array, at: number, count: number): Uint8Array =>
  new Uint8Array(source.slice(at, at + count).buffer);

export function wordsOfBytes(bytes: Uint8Array): Uint32Array {
  const words = new Uint32Array(Math.ceil(bytes.length / 4));
  new Uint8Array(words.buffer).set(bytes);
  return words;
}

/** Adds and removes entries together with their deposits. */
export type RowHooks = Pick<ModelTable, "add" | "remove">;

export function accessTable(table: ModelTable, calls: ModelCalls, rows: RowHooks, changes: Changes): ObjectTable & WordTable {
  const { api, recordsPerEntry } = table;
  const keyOf = (key: Values): Uint8Array => encodeChecked(api.key, key, `the key of table ${api.name}`);
  const find = (key: Values): number | undefined => findEntry(table, calls, keyOf(key));
  return {
    ...wordForm(table, calls, rows),
    get count() {
      return table.count;
    },
    has: (key) => find(key) !== undefined,
    get(key) {
      const position = find(key);
      return position === undefined ? undefined : readEntry(table, calls, { position, work: recordsPerEntry }).value;
    },
    put(key, value) {
      const [keyBytes, valueBytes] = [keyOf(key), encodeChecked(api.value, value, `the value for table ${api.name}`)];
      const position = insertEntry(table, calls, rows, keyBytes);
      calls.spend(recordsPerEntry);
      table.write(position, valueBytes);
    },
    delete(key) {
      calls.requireWritable();
      const position = find(key);
      if (position === undefined) return false;
      calls.spend(recordsPerEntry);
      rows.remove(position);
      return true;
    },
    list(given) {
      const request = pageRequestOf(api, given, changes);
      const { limit, from, prefix, cursor } = request;
      if (!Number.isInteger(limit) || limit < 1 || limit > PAGE_ENTRIES_MAX)
        throw new TypeError(`limit must be from 1 to ${PAGE_ENTRIES_MAX}`);
      if (from !== undefined && !api.ordered) throw new TypeError(`table ${api.name} is not ordered, so list takes no "from"`);
      calls.spend(1);
      if (!api.ordered) return pageBySlot(table, calls, request);
      const start = cursor === undefined ? from && keyOf(from) : fromHex(cursor);
      return pageByKey(table, calls, { limit, prefix, rank: start === undefined ? 0 : table.rankOf(start) });
    },
  };
}

function wordForm(table: ModelTable, calls: ModelCalls, rows: RowHooks): WordTable {
  const { api, recordsPerEntry } = table;
  const keyAt = (words: Uint32Array, at: number): Uint8Array => bytesOfWords(words, at, api.key.words);
  const positionOf = (slot: number): number => (slot - 1) / recordsPerEntry;
  function entryAt(slot: number, work: number): Entry {
    const entry = table.entries[positionOf(slot)];
    if (entry === undefined) throw new TypeError(`table ${api.name} has no entry in slot ${slot}`);
    calls.spend(work);
    return entry;
  }
  function write(slot: number, value: Uint8Array): void {
    calls.requireWritable();
    table.write(positionOf(slot), value);
  }
  function ranked(rank: () => number): number {
    if (!api.ordered) throw new TypeError(`table ${api.name} is not ordered`);
    calls.spend(1);
    return table.slotOf(table.order[rank()]);
  }
  return {
    find: (key, at) => table.slotOf(findEntry(table, calls, keyAt(key, at))),
    insert: (key, at) => table.slotOf(insertEntry(table, calls, rows, keyAt(key, at))),
    remove(slot) {
      calls.requireWritable();
      entryAt(slot, recordsPerEntry);
      rows.remove(positionOf(slot));
    },
    word: (slot, word) => wordsOfBytes(entryAt(slot, 1).value)[word] as number,
    setWord: (slot, word, value) => write(slot, new Uint8Array(wordsOfBytes(entryAt(slot, 1).value).with(word, value).buffer)),
    readKey: (slot, target, at) => target.set(wordsOfBytes(entryAt(slot, 1).key), at),
    readValue: (slot, target, at) => target.set(wordsOfBytes(entryAt(slot, recordsPerEntry).value), at),
    writeValue(slot, source, at) {
      entryAt(slot, recordsPerEntry);
      write(slot, bytesOfWords(source, at, api.value.words));
    },
    seek: (key, at) => ranked(() => table.rankOf(keyAt(key, at))),
    next: (slot) => ranked(() => (slot === 0 ? 0 : table.rankOf(entryAt(slot, 0).key) + 1)),
  };
}

function findEntry(table: ModelTable, calls: ModelCalls, key: Uint8Array): number | undefined {
  calls.spend(1);
  return table.find(key);
}

function insertEntry(table: ModelTable, calls: ModelCalls, rows: RowHooks, key: Uint8Array): number {
  calls.requireWritable();
  const position = findEntry(table, calls, key);
  if (position !== undefined) return position;
  calls.spend(table.recordsPerEntry);
  return table.isFull ? calls.abort(MODULE_CODES.tableFull) : rows.add(key);
}

function readEntry(
  table: ModelTable,
  calls: ModelCalls,
  at: { readonly position: number; readonly work: number },
): Page["entries"][number] {
  calls.spend(at.work);
  const { key, value } = table.entries[at.position] as Entry;
  return { key: table.api.key.decode(key, 0) as Values, value: table.api.value.decode(value, 0) as Values };
}

function pageByKey(
  table: ModelTable,
  calls: ModelCalls,
  { limit, prefix = {}, rank }: Pick<PageRequest, "limit" | "prefix"> & { readonly rank: number },
): Page {
  const hasPrefix = prefixTestOf(table.api, prefix as Values);
  const positions = table.order.slice(rank, rank + limit + 1).filter((position) => hasPrefix((table.entries[position] as Entry).key));
  const entries = positions.slice(0, limit).map((position) => readEntry(table, calls, { position, work: 1 + table.recordsPerEntry }));
  const next = table.entries[positions[limit] ?? -1];
  return { entries, cursor: next && toHex(next.key) };
}

function pageBySlot(table: ModelTable, calls: ModelCalls, { limit, cursor = "1" }: PageRequest): Page {
  const entries: Page["entries"][number][] = [];
  let position = (Number(cursor) - 1) / table.recordsPerEntry;
  for (let skipped = 0; position < table.entries.length && entries.length < limit && skipped < PAGE_SKIPS_MAX; position++) {
    if (table.entries[position] !== undefined) {
      entries.push(readEntry(table, calls, { position, work: 1 + table.recordsPerEntry }));
      continue;
    }
    calls.spend(1);
    skipped++;
  }
  return { entries, cursor: position < table.entries.length ? String(table.slotOf(position)) : undefined };
}
