/** Snapshots (L12): the tables' pages are the chunks, addressed by the roots of their subtrees; the manifest lists those roots, so
 *  its own Merkle root is the state root. A manifest is proved by `root` before any chunk is there, and each chunk by the manifest.
 *  Taking one copies nothing: a page is put together when it is read. */

import { hashPair } from "../crypto/hashes.ts";
import type { ChunkName, EpochDigests, SnapshotPlan, StateSnapshot } from "../types/application.ts";
import { assert } from "../types/assert.ts";
import { bytesEqual, toHex } from "../types/bytes.ts";
import { type Codec, defineCodec, ssz } from "../types/codec.ts";
import { Height, type StateRoot } from "../types/ids.ts";
import { SHARDS_MAX } from "../types/markets/root_limits.ts";
import { FIELD_DEPTHS } from "../types/modules/legacy.ts";
import type { PlannedModule } from "../types/modules/upgrade_plan.ts";
import { bytesOfChunk, type Chunk } from "../types/sync/chunk.ts";
import { readInteger } from "./bank/amounts.ts";
import { LedgerState, type StateOptions } from "./ledger_state.ts";
import { TABLE_DEPTHS } from "./limits.ts";
import { metaFieldOf } from "./modules/module_root.ts";
import type { PartitionListing } from "./modules/partitions.ts";
import {
  hashTreeListing,
  listTree,
  matchesDeclarations,
  openTree,
  type TreeListing,
  treeListingFromSsz,
  treeListingToSsz,
  treeListingType,
} from "./modules/tree_listing.ts";
import { recordRoot, rootOfFields, rootOfModuleField } from "./proofs/state_root.ts";
import { HistoryList } from "./tables/merkle_list.ts";
import { HISTORY_DEPTH, ZERO_ROOTS } from "./tables/pair_hasher.ts";
import { META, RECORD_BYTES } from "./tables/record_layout.ts";
import { PAGE_RECORDS } from "./tables/record_table.ts";
import {
  isListing,
  type ListedTable,
  listingFields,
  listTable,
  PAGES_MAX,
  pageRootOf,
  rootOfListing,
  type TableListing,
} from "./tables/table_listing.ts";

interface SnapshotManifest {
  readonly meta: Uint8Array;
  /** Those of the root's legacy fields. */
  readonly tables: TableListing[];
  /** The record beside the tables of the markets. Undefined: the chain has no markets, and none of their tables. */
  readonly marketsMeta?: Uint8Array | undefined;
  /** The right edge of the history (X59). Empty: the chain keeps none. */
  readonly edge: Uint8Array[];
  /** Undefined: the chain has had no upgrade plan. */
  readonly tree?: TreeListing | undefined;
  /** MK34. Undefined: the chain has one shard. */
  readonly partitions?: PartitionListing[] | undefined;
}

const DEPTHS = [TABLE_DEPTHS.accounts, TABLE_DEPTHS.senders, TABLE_DEPTHS.pendings, TABLE_DEPTHS.assets, ...FIELD_DEPTHS.builders] as const;
const ALL_DEPTHS: readonly number[] = [...DEPTHS, ...FIELD_DEPTHS.markets];
const NO_RECORD = new Uint8Array(0);

const stateFields = { meta: ssz.bytes(RECORD_BYTES), tables: ssz.list(ssz.container(listingFields, "TableListing"), ALL_DEPTHS.length) };
const edge = ssz.list(ssz.bytes(32), HISTORY_DEPTH);

function areListings(tables: readonly TableListing[], depths: readonly number[]): boolean {
  return tables.length === depths.length && tables.every((table, index) => isListing(table, depths[index] as number));
}

const plainManifestCodec: Codec<SnapshotManifest> = defineCodec({
  name: "SnapshotManifest",
  version: 2,
  type: ssz.container(stateFields, "SnapshotManifest"),
  bytesMax: DEPTHS.length * PAGES_MAX * 32 + 1024,
  toSsz: (manifest: SnapshotManifest) => manifest,
  fromSsz: (value) => (areListings(value.tables, DEPTHS) ? { ...value, edge: [] } : undefined),
});

const marketsManifestCodec: Codec<SnapshotManifest> = defineCodec({
  name: "MarketsManifest",
  version: 3,
  type: ssz.container({ ...stateFields, marketsMeta: ssz.bytes(RECORD_BYTES), edge }, "MarketsManifest"),
  bytesMax: ALL_DEPTHS.length * PAGES_MAX * 32 + 4096,
  toSsz({ marketsMeta, ...manifest }: SnapshotManifest) {
    assert(marketsMeta !== undefined, "this manifest is of a chain with markets");
    return { ...manifest, marketsMeta };
  },
  fromSsz: (value) => (areListings(value.tables, ALL_DEPTHS) ? value : undefined),
});

/** After the first plan, the manifest also has the upgrade record and the modules' tables (MK16). */
const modulesManifestCodec: Codec<SnapshotManifest> = defineCodec({
  name: "ModulesManifest",
  version: 4,
  type: ssz.container({ ...stateFields, marketsMeta: ssz.byteList(RECORD_BYTES), edge, tree: treeListingType }, "ModulesManifest"),
  bytesMax: 2 * marketsManifestCodec.bytesMax,
  toSsz({ marketsMeta = NO_RECORD, tree, ...manifest }: SnapshotManifest) {
    assert(tree !== undefined, "this manifest is of a chain that has had a plan");
    return { ...manifest, marketsMeta, tree: treeListingToSsz(tree) };
  },
  fromSsz(value) {
    const tree = treeListingFromSsz(value.tree);
    const marketsMeta = value.marketsMeta.length === 0 ? undefined : value.marketsMeta;
    const isSound =
      marketsMeta === undefined
        ? areListings(value.tables, DEPTHS)
        : marketsMeta.length === RECORD_BYTES && areListings(value.tables, ALL_DEPTHS);
    return tree !== undefined && isSound ? { ...value, marketsMeta, tree } : undefined;
  },
});

const partitionType = ssz.container(stateFields, "PartitionListing");

/** On a chain with shards, the manifest also has their tables (MK34). */
const shardsManifestCodec: Codec<SnapshotManifest> = defineCodec({
  name: "ShardsManifest",
  version: 5,
  type: ssz.container(
    {
      ...stateFields,
      marketsMeta: ssz.bytes(RECORD_BYTES),
      edge,
      tree: treeListingType,
      partitions: ssz.list(partitionType, SHARDS_MAX - 1),
    },
    "ShardsManifest",
  ),
  bytesMax: modulesManifestCodec.bytesMax,
  toSsz({ marketsMeta, tree, partitions, ...manifest }: SnapshotManifest) {
    assert(marketsMeta !== undefined && tree !== undefined && partitions !== undefined, "this manifest is of a chain with shards");
    return { ...manifest, marketsMeta, partitions, tree: treeListingToSsz(tree) };
  },
  fromSsz(value) {
    const tree = treeListingFromSsz(value.tree);
    const areSound = value.partitions.length > 0 && value.partitions.every(({ tables }) => areListings(tables, FIELD_DEPTHS.markets));
    return tree !== undefined && areSound && areListings(value.tables, ALL_DEPTHS) ? { ...value, tree } : undefined;
  },
});

export const MANIFEST_CODECS: readonly Codec<SnapshotManifest>[] = [
  plainManifestCodec,
  marketsManifestCodec,
  modulesManifestCodec,
  shardsManifestCodec,
];

const decodeManifest = (bytes: Uint8Array) => MANIFEST_CODECS.find(({ version }) => version === bytes[0])?.decode(bytes);

/** Whether the state has a receipt history (X59), unverified. */
export function hasReceiptHistory(manifest: Uint8Array): boolean {
  const decoded = decodeManifest(manifest);
  return decoded?.ok === true && decoded.value.edge.length > 0;
}

/** The active modules that a manifest lists, unverified. Empty if it does not decode. */
export function modulesOfManifest(bytes: Uint8Array): readonly PlannedModule[] {
  const decoded = decodeManifest(bytes);
  return (decoded?.ok === true ? decoded.value.tree?.modules.map(({ planned }) => planned) : undefined) ?? [];
}

/** Undefined unless the bytes are a manifest of this chain that reaches `root`. Throws MissingModulesError (UP7). */
function readManifest(
  bytes: Uint8Array,
  root: StateRoot,
  { chainId, modules }: Pick<StateOptions, "chainId" | "modules">,
): SnapshotManifest | undefined {
  const decoded = decodeManifest(bytes);
  if (decoded?.ok !== true) return undefined;
  const manifest = decoded.value;
  // MK16: the four nodes under field 4 of a state with modules would pass as a meta record, but they do not start with the chain id.
  if (toHex(manifest.meta.subarray(4 * META.chainId, 4 * META.height)) !== chainId) return undefined;
  const height = heightIn(manifest.meta);
  if (manifest.edge.length > 0 && manifest.edge.length !== HistoryList.edgeLengthOf(height + 1)) return undefined;
  if (toHex(rootOfManifest(manifest)) !== root) return undefined;
  return manifest.tree === undefined || matchesDeclarations(manifest.tree, modules, height) ? manifest : undefined;
}

const heightIn = (meta: Uint8Array): number => readInteger(new Uint32Array(meta.slice().buffer), META.height);

/** In the order of the chunks. */
const listingsOf = ({ tables, tree, partitions = [] }: SnapshotManifest): readonly TableListing[] => [
  ...tables,
  ...(tree?.modules.flatMap((module) => module.tables) ?? []),
  ...partitions.flatMap((partition) => partition.tables),
];

const tablesOf = (state: LedgerState): readonly ListedTable[] => [...state.tables, ...state.tree.tables];

/** Call between blocks: the state's root is `root`. */
export function takeSnapshot(state: LedgerState, root: StateRoot): StateSnapshot {
  // A simulation leaves records as they were, and their leaves to be hashed again.
  state.root();
  const images = state.partitions?.snapshot() ?? [];
  const manifest: SnapshotManifest = {
    meta: state.meta.bytes,
    tables: state.tables.map(listTable),
    marketsMeta: state.storeIn("markets")?.meta?.bytes,
    edge: [...(state.history?.edge() ?? [])],
    tree: listTree(state.tree),
    partitions: images.map(({ meta, tables }) => ({ meta, tables })),
  };
  const legacyCodec = manifest.marketsMeta === undefined ? plainManifestCodec : marketsManifestCodec;
  const treeCodec = images.length === 0 ? modulesManifestCodec : shardsManifestCodec;
  return {
    height: Height.of(state.meta.height),
    root,
    manifest: (manifest.tree === undefined ? legacyCodec : treeCodec).encode(manifest),
    chunks: [...tablesOf(state).flatMap((table) => table.chunks()), ...images.flatMap(({ chunks }) => chunks)],
    names: listingsOf(manifest).flatMap(({ pageRoots }) => pageRoots.map((pageRoot) => toHex<ChunkName>(pageRoot))),
  };
}

/** A new state from a snapshot; undefined unless manifest and chunks are complete and reach the snapshot's root. It has the modules that
 *  are active at `modulesHeight`. */
export function restoreState(
  snapshot: Omit<StateSnapshot, "names">,
  options: StateOptions,
  modulesHeight: number = snapshot.height,
): LedgerState | undefined {
  const manifest = readManifest(snapshot.manifest, snapshot.root, options);
  if (manifest === undefined) return undefined;
  const state = new LedgerState(options);
  state.meta.words.set(new Uint32Array(manifest.meta.slice().buffer));
  if (manifest.tree !== undefined) openTree(state.tree, manifest.tree, options.modules);
  state.openModules(modulesHeight);
  if (state.meta.height !== snapshot.height || !loadMarketsMeta(state, manifest.marketsMeta)) return undefined;
  if (manifest.edge.length > 0) state.startHistory().load(snapshot.height + 1, manifest.edge);
  if (loadTables(state, manifest, snapshot.chunks) && toHex(state.root()) === snapshot.root && rebuild(state)) return state;
  state.partitions?.close();
  return undefined;
}

/** Returns false unless the chunks have the number and the lengths that the manifest lists. */
function loadTables(state: LedgerState, manifest: SnapshotManifest, chunks: readonly Chunk[]): boolean {
  const lengths = listingsOf(manifest).flatMap(({ count, pageRoots }) => pageRoots.map((_, page) => pageBytes(count, page)));
  if (chunks.length !== lengths.length || chunks.some(({ length }, index) => length !== lengths[index])) return false;
  let taken = 0;
  function pagesOf({ pageRoots }: TableListing): readonly Chunk[] {
    taken += pageRoots.length;
    return chunks.slice(taken - pageRoots.length, taken);
  }
  const listings = listingsOf(manifest);
  for (const [index, table] of tablesOf(state).entries()) {
    const listing = listings[index] as TableListing;
    table.load(pagesOf(listing).map(bytesOfChunk), listing.count);
  }
  const images = (manifest.partitions ?? []).map((each) => ({
    ...each,
    chunks: each.tables.flatMap(pagesOf),
    root: rootOfPartition(each),
  }));
  return state.partitions?.load(images) ?? images.length === 0;
}

function rebuild(state: LedgerState): boolean {
  const { accounts, nonces, assets, pendings } = state;
  const isSound = accounts.rebuild() && nonces.rebuild() && assets.rebuild() && pendings.rebuild(accounts.table.count);
  const stores = [...state.modules.map(({ store }) => store), ...state.tree.modules.flatMap((module) => module.stores)];
  return isSound && stores.every((store) => store.rebuild?.() !== false);
}

/** Returns false unless the snapshot and this chain agree on whether a module fills the field of the markets at this height, and on its
 *  parameters (X8). */
function loadMarketsMeta(state: LedgerState, listed: Uint8Array | undefined): boolean {
  const meta = state.storeIn("markets")?.meta;
  if (meta === undefined || listed === undefined) return meta === undefined && listed === undefined;
  const parametersHash = meta.bytes.subarray(0, 32);
  meta.words.set(new Uint32Array(listed.slice().buffer));
  return bytesEqual(meta.bytes.subarray(0, 32), parametersHash);
}

/** For state sync, which checks each chunk as it arrives. Undefined: the manifest does not reach `root`. */
export function planOfManifest(
  bytes: Uint8Array,
  root: StateRoot,
  options: Pick<StateOptions, "chainId" | "modules" | "hasher">,
): SnapshotPlan | undefined {
  const { hasher } = options;
  const manifest = readManifest(bytes, root, options);
  if (manifest === undefined) return undefined;
  const pages = listingsOf(manifest).flatMap(({ count, pageRoots }) =>
    pageRoots.map((pageRoot, page) => ({ name: toHex<ChunkName>(pageRoot), bytes: pageBytes(count, page) })),
  );
  const scratch = new Uint8Array(PAGE_RECORDS * RECORD_BYTES);
  return {
    epochs: epochsIn(manifest.meta),
    names: pages.map(({ name }) => name),
    isChunk(index, chunk) {
      const page = pages[index];
      return page !== undefined && chunk.length === page.bytes && toHex(pageRootOf(chunk, hasher, scratch)) === page.name;
    },
  };
}

/** Undefined: the validator set of this chain cannot change. */
function epochsIn(meta: Uint8Array): EpochDigests | undefined {
  const digestAt = (word: number): Uint8Array => meta.slice(4 * word, 4 * word + 32);
  const state = digestAt(META.epochs);
  return state.some((byte) => byte !== 0) ? { state, candidates: digestAt(META.members) } : undefined;
}

/** The state root that the chunks of a manifest reach. */
function rootOfManifest({ meta, tables, marketsMeta, edge: nodes, tree, partitions }: SnapshotManifest): Uint8Array {
  const zero = ZERO_ROOTS[0] as Uint8Array;
  const roots = tables.map((table, index) => rootOfListing(table, ALL_DEPTHS[index] as number, hashPair));
  const [accounts = zero, senders = zero, pendings = zero, assets = zero, builders = zero, ...ofMarkets] = roots;
  const history = new HistoryList(0, hashPair);
  const fields = {
    meta: metaFieldOf(recordRoot(meta, hashPair), tree && hashTreeListing(tree, hashPair), hashPair),
    markets: marketsMeta === undefined ? zero : rootOfModuleField(ofMarkets, marketsMeta, hashPair, partitions?.map(rootOfPartition)),
    history: history.load(heightIn(meta) + 1, nodes) ? history.root() : zero,
  };
  return rootOfFields({ accounts, senders, pendings, assets, builders, ...fields }, hashPair);
}

function rootOfPartition({ meta, tables }: PartitionListing): Uint8Array {
  const roots = tables.map((table, index) => rootOfListing(table, FIELD_DEPTHS.markets[index] as number, hashPair));
  return rootOfModuleField(roots, meta, hashPair);
}

function pageBytes(count: number, page: number): number {
  return Math.min(PAGE_RECORDS, count - page * PAGE_RECORDS) * RECORD_BYTES;
}
