/** How the entries of a declared table lie in 128-byte records (MK9, MK10), for the ledger and for verifiers of proofs.
 *
 *  An entry is the words `key ‖ next ‖ status ‖ value`, cut into consecutive records. Slot 0 is the table's header. */

import { asciiBytes } from "../bytes.ts";
import { hashFromBytes } from "../codec.ts";
import type { AccountId } from "../ids.ts";
import type { Layout, TableApi } from "./declaration.ts";

const RECORD_WORDS = 32;
/** The tree of a table covers at least one page of a snapshot. */
const TREE_DEPTH_MIN = 9;

export const ENTRY_STATUS = { free: 0, used: 1 } as const;

export interface TableLayout {
  readonly keyWords: number;
  /** The word that holds the slot of the next key in order, or of the next free entry. In the header: the slot of the first key. */
  readonly next: number;
  /** The word that holds an ENTRY_STATUS. In the header: the slot of the first free entry. */
  readonly status: number;
  /** The first word of the value. */
  readonly value: number;
  readonly recordsPerEntry: number;
  readonly entriesMax: number;
  readonly treeDepth: number;
  /** The offsets of the key's bytes, most significant first. */
  readonly keyOrder: Uint8Array;
}

export function tableLayoutOf({ key, value, depth }: TableApi): TableLayout {
  const recordsPerEntry = Math.ceil((key.words + 2 + value.words) / RECORD_WORDS);
  return {
    keyWords: key.words,
    next: key.words,
    status: key.words + 1,
    value: key.words + 2,
    recordsPerEntry,
    entriesMax: Math.floor((2 ** depth - 1) / recordsPerEntry),
    treeDepth: Math.max(TREE_DEPTH_MIN, depth),
    keyOrder: keyOrderOf(key),
  };
}

/** MK10: keys compare field by field. Numbers compare by value, and everything else by its bytes, a prefix first. */
function keyOrderOf({ fields, offsets }: Layout): Uint8Array {
  const order = Object.entries(fields).flatMap(([name, { kind, bytes }]) => {
    const own = Array.from({ length: bytes }, (_, index) => (offsets[name] as number) + index);
    if (kind.type === "account" || kind.type === "hash") return own;
    // In a key, the length of a text is its first byte.
    return "bytesMax" in kind ? [...own.slice(1), ...own.slice(0, 1)] : own.reverse();
  });
  return Uint8Array.from(order);
}

/** Negative, zero or positive as the key at word `at` of `left` is below, equal to or above the key at the start of `right`. */
export function compareTableKeys(keyOrder: Uint8Array, left: Uint32Array, at: number, right: Uint32Array): number {
  for (let index = 0; index < keyOrder.length; index++) {
    const word = (keyOrder[index] as number) >>> 2;
    const shift = 8 * ((keyOrder[index] as number) & 3);
    const difference = (((left[at + word] as number) >>> shift) & 0xff) - (((right[word] as number) >>> shift) & 0xff);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** MK12: the account that holds a module's money. Its id is text, so nobody has a key for it. */
export function moduleAccountOf(id: number): AccountId {
  return hashFromBytes<AccountId>(asciiBytes(`sealstone module account ${String(id).padStart(7, "0")}`));
}

/** MK12: whether the id is in the range of the modules' accounts. */
export const isModuleAccountId = (id: string): boolean => id.startsWith(moduleAccountOf(0).slice(0, 2 * 28));

/** Whether the id is that of a module or of the kernel. All of those begin with "sealstone ". */
export const isKeylessAccountId = (id: string): boolean => id.startsWith(moduleAccountOf(0).slice(0, 2 * 10));
