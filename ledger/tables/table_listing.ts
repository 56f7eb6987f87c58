/** How a snapshot's manifest describes a table (L12): by its number of records and the roots of its pages. */

import { ssz } from "../../types/codec.ts";
import type { Chunk } from "../../types/sync/chunk.ts";
import { depthOf, type HashPair, listRoot } from "../proofs/state_root.ts";
import { type PairHasher, TREE_DEPTH_MAX, ZERO_ROOTS } from "./pair_hasher.ts";
import { PAGE_DEPTH, PAGE_RECORDS, type RecordTable } from "./record_table.ts";

/** What the root and snapshots need of a table or an archive. */
export type ListedTable = Pick<RecordTable, "depth" | "count" | "root" | "pageRoot" | "load"> & { chunks(): Chunk[] };

export interface TableListing {
  /** The reserved record is included. */
  readonly count: number;
  /** One for each page of 512 records. */
  readonly pageRoots: Uint8Array[];
}

export const PAGES_MAX = 2 ** (TREE_DEPTH_MAX - PAGE_DEPTH);
export const listingFields = { count: ssz.uint32, pageRoots: ssz.list(ssz.bytes(32), PAGES_MAX) };

export function listTable(table: ListedTable): TableListing {
  return {
    count: table.count,
    pageRoots: Array.from({ length: Math.ceil(table.count / PAGE_RECORDS) }, (_, page) => table.pageRoot(page)),
  };
}

/** Could this be the listing of a table whose tree has this depth? */
export function isListing({ count, pageRoots }: TableListing, depth: number): boolean {
  return count > 0 && count <= 2 ** depth && pageRoots.length === Math.ceil(count / PAGE_RECORDS);
}

export function rootOfListing({ count, pageRoots }: TableListing, depth: number, hashPair: HashPair): Uint8Array {
  let level: readonly Uint8Array[] = pageRoots;
  for (let above = PAGE_DEPTH; level.length > 1; above++) {
    const parents: Uint8Array[] = [];
    for (let at = 0; at < level.length; at += 2) {
      parents.push(hashPair(level[at] as Uint8Array, level[at + 1] ?? (ZERO_ROOTS[above] as Uint8Array)));
    }
    level = parents;
  }
  return listRoot(level[0] as Uint8Array, { fromDepth: PAGE_DEPTH + depthOf(pageRoots.length), depth, count }, hashPair);
}

/** Level by level, in `scratch`, which has the size of a page: a level of n bytes stands at n. Where a page has no record there is an empty leaf. */
export function pageRootOf(chunk: Uint8Array, { hashPairs }: PairHasher, scratch: Uint8Array): Uint8Array {
  const levelOf = (bytes: number): Uint8Array => scratch.subarray(bytes, 2 * bytes);
  const halves = levelOf(scratch.length / 2).subarray(0, chunk.length / 2);
  hashPairs(chunk, halves);
  const leaves = levelOf(PAGE_RECORDS * 32).fill(0, chunk.length / 4);
  hashPairs(halves, leaves.subarray(0, chunk.length / 4));
  for (let bytes = leaves.length; bytes > 32; bytes /= 2) hashPairs(levelOf(bytes), levelOf(bytes / 2));
  return levelOf(32);
}
