/** CH3: a store of channels in a browser's IndexedDB. */

import { inputError } from "../../../../client/modules/errors.ts";
import type { ChannelStore } from "./ports.ts";

/** The part of IndexedDB that is used, since the SDK also compiles without a browser's types. */
interface Asking<Result> {
  readonly result: Result;
  readonly error: Error | null;
  onsuccess: () => unknown;
  onerror: () => unknown;
  onupgradeneeded: () => unknown;
}

interface Table {
  get(key: string): Asking<string | undefined>;
  getAllKeys(): Asking<readonly string[]>;
  put(value: string, key: string): unknown;
  delete(key: string): unknown;
}

interface Database {
  createObjectStore(name: string): unknown;
  transaction(
    name: string,
    mode?: "readwrite",
    options?: { readonly durability: "strict" },
  ): { objectStore(name: string): Table; readonly error: Error | null; oncomplete: () => unknown; onabort: () => unknown };
}

const TABLE = "records";

/** The store of this page's origin, which all its tabs can share. Clearing the site's data deletes it, and a browser may do so by itself
 *  unless it has granted `navigator.storage.persist()`. */
export async function openBrowserChannelStore(name = "sealstone-channels"): Promise<ChannelStore> {
  const { indexedDB } = globalThis as unknown as { readonly indexedDB?: { open(name: string, version: number): Asking<Database> } };
  if (indexedDB === undefined) throw inputError('This runtime has no IndexedDB. Use `openChannelStore` of "sealstone/channels".');
  const opening = indexedDB.open(name, 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore(TABLE);
  const database = await resultOf(opening);
  const reader = (): Table => database.transaction(TABLE).objectStore(TABLE);
  return {
    get: (key) => resultOf(reader().get(key)),
    keys: async (prefix) => (await resultOf(reader().getAllKeys())).filter((key) => key.startsWith(prefix)),
    swap: (key, { previous, next }) =>
      new Promise((resolve, reject) => {
        const transaction = database.transaction(TABLE, "readwrite", { durability: "strict" });
        const table = transaction.objectStore(TABLE);
        const reading = table.get(key);
        reading.onsuccess = () => reading.result === previous && (next === undefined ? table.delete(key) : table.put(next, key));
        transaction.oncomplete = () => resolve(reading.result === previous);
        transaction.onabort = () => reject(transaction.error ?? new Error("the browser has aborted a write to the store of channels"));
      }),
  };
}

const resultOf = <Result>(request: Asking<Result>): Promise<Result> =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error ?? new Error("the browser cannot read the store of channels"));
  });
