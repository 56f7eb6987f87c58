/** MK34: further sets of the markets' tables that the ledger does not hold itself, because they may lie on other threads. The kernel knows
 *  only their roots, and their pages in a snapshot. */

import type { Chunk } from "../../types/sync/chunk.ts";
import type { TableListing } from "../tables/table_listing.ts";

/** The six tables and the record beside them. */
export interface PartitionListing {
  readonly meta: Uint8Array;
  readonly tables: TableListing[];
}

export interface PartitionImage extends PartitionListing {
  readonly chunks: readonly Chunk[];
}

/** All lists begin with partition 1, and are empty on a chain without any. */
export interface Partitions {
  roots(): readonly Uint8Array[];
  snapshot(): readonly PartitionImage[];
  /** For a new state whose meta record is loaded. Returns false unless it has as many partitions, and each reaches its root. */
  load(images: readonly (PartitionImage & { readonly root: Uint8Array })[]): boolean;
  /** The state is no longer used. */
  close(): void;
}
