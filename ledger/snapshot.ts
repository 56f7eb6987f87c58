/** Snapshots (L12): the tables' pages are the chunks, addressed by the roots of their subtrees; the manifest lists those roots, so
 *  its own Merkle root is the state root. A manifest is proved by `root` before any chunk is there, and each chunk by the manifest.
 *  Taking one copies nothing: a page is put together when it is read. */

import { sha256 } from "../crypto/hashes.ts";
import type { ChunkName, EpochDigests, SnapshotPlan, StateSnapshot } from "../types/application.ts";
import { assert } from "../types/assert.ts";
import { bytesEqual, concatBytes, toHex } from "../types/bytes.ts";
import { type Codec, defineCodec, ssz } from "../types/codec.ts";
import { Height, type StateRoot } from "../types/ids.ts";
import { FIELD_DEPTHS } from "../types/modules/legacy.ts";
import { bytesOfChunk } from "../types/sync/chunk.ts";
import { readInteger } from "./bank/amounts.ts";
import { LedgerState, type StateOptions } from "./ledger_state.ts";
import { TABLE_DEPTHS } from "./limits.ts";
import { depthOf, type FieldRoots, listRoot, recordRoot, rootOfFields, rootOfModuleField } from "./proofs/state_root.ts";
import { HistoryList } from "./tables/merkle_list.ts";
import { HISTORY_DEPTH, type PairHasher, ZERO_ROOTS } from "./tables/pair_hasher.ts";
import { META, RECORD_BYTES } from "./tables/record_layout.ts";
import { PAGE_DEPTH, PAGE_RECORDS, type RecordTable } from "./tables/record_table.ts";

/** One table: its records, the reserved one included, and the roots of its pages of 512 records. */
interface TableListing {
  readonly count: number;
  readonly pageRoots: readonly Uint8Array[];
}

/** What a chain with markets has beside its tables: the record, and the right edge of the history (X59). */
interface MarketsListing {
  readonly meta: Uint8Array;
  readonly edge: readonly Uint8Array[];
}

interface SnapshotManifest {
  readonly meta: Uint8Array;
  readonly tables: readonly TableListing[];
  /** Undefined: no markets, and none of their tables. */
  readonly markets?: MarketsListing | undefined;
}

const DEPTHS = [TABLE_DEPTHS.accounts, TABLE_DEPTHS.senders, TABLE_DEPTHS.pendings, TABLE_DEPTHS.assets, ...FIELD_DEPTHS.builders] as const;
const ALL_DEPTHS: readonly number[] = [...DEPTHS, ...FIELD_DEPTHS.markets];
const PAGES_MAX = 2 ** (TABLE_DEPTHS.accounts - PAGE_DEPTH);

const listingType = ssz.container({ count: ssz.uint32, pageRoots: ssz.list(ssz.bytes(32), PAGES_MAX) }, "TableListing");
const stateFields = { meta: ssz.bytes(RECORD_BYTES), tables: ssz.list(listingType, ALL_DEPTHS.length) };
const marketsFields = { marketsMeta: ssz.bytes(RECORD_BYTES), edge: ssz.list(ssz.bytes(32), HISTORY_DEPTH) };

const listingsToSsz = (tables: readonly TableListing[]) => tables.map(({ count, pageRoots }) => ({ count, pageRoots: [...pageRoots] }));

function areListings(tables: readonly TableListing[], depths: readonly number[]): boolean {
  const isListing = ({ count, pageRoots }: TableListing, index: number): boolean =>
    count > 0 && count <= 2 ** (depths[index] as number) && pageRoots.length === Math.ceil(count / PAGE_RECORDS);
  return tables.length === depths.length && tables.every(isListing);
}

const plainManifestCodec: Codec<SnapshotManifest> = defineCodec({
  name: "SnapshotManifest",
  version: 2,
  type: ssz.container(stateFields, "SnapshotManifest"),
  bytesMax: DEPTHS.length * PAGES_MAX * 32 + 1024,
  toSsz: ({ meta, tables }: SnapshotManifest) => ({ meta, tables: listingsToSsz(tables) }),
  fromSsz: (value) => (areListings(value.tables, DEPTHS) ? value : undefined),
});

const marketsManifestCodec: Codec<SnapshotManifest> = defineCodec({
  name: "MarketsManifest",
  version: 3,
  type: ssz.container({ ...stateFields, ...marketsFields }, "MarketsManifest"),
  bytesMax: ALL_DEPTHS.length * PAGES_MAX * 32 + 4096,
  toSsz({ meta, tables, markets: listing }: SnapshotManifest) {
    assert(listing !== undefined, "this manifest is of a chain with markets");
    return { meta, tables: listingsToSsz(tables), marketsMeta: listing.meta, edge: [...listing.edge] };
  },
  fromSsz: ({ meta, tables, marketsMeta, edge }) =>
    areListings(tables, ALL_DEPTHS) ? { meta, tables, markets: { meta: marketsMeta, edge } } : undefined,
});

function decodeManifest(bytes: Uint8Array): ReturnType<typeof plainManifestCodec.decode> {
  return (bytes[0] === marketsManifestCodec.version ? marketsManifestCodec : plainManifestCodec).decode(bytes);
}

/** Call between blocks: the state's root is `root`. */
export function takeSnapshot(state: LedgerState, root: StateRoot): StateSnapshot {
  // A simulation leaves records as they were, and their leaves to be hashed again.
  state.root();
  const meta = state.storeIn("markets")?.meta?.bytes;
  const listing = meta && state.history && { meta, edge: state.history.edge() };
  const codec = listing === undefined ? plainManifestCodec : marketsManifestCodec;
  const tables = state.tables.map(listTable);
  const manifest = codec.encode({ meta: state.meta.bytes, tables, markets: listing });
  const names = tables.flatMap(({ pageRoots }) => pageRoots.map((pageRoot) => toHex<ChunkName>(pageRoot)));
  return { height: Height.of(state.meta.height), root, manifest, chunks: state.tables.flatMap((table) => table.chunks()), names };
}

/** A new state from a snapshot; undefined unless manifest and chunks are complete and reach the snapshot's root. It has the modules that
 *  are active at `modulesHeight`. */
export function restoreState(
  snapshot: Omit<StateSnapshot, "names">,
  options: StateOptions,
  modulesHeight: number = snapshot.height,
): LedgerState | undefined {
  const decoded = decodeManifest(snapshot.manifest);
  if (!decoded.ok || toHex(rootOfManifest(decoded.value)) !== snapshot.root) return undefined;
  const state = new LedgerState(options);
  const ownChain = state.meta.bytes.subarray(META.chainId * 4, META.height * 4);
  state.meta.words.set(new Uint32Array(decoded.value.meta.slice().buffer));
  if (!bytesEqual(state.meta.bytes.subarray(META.chainId * 4, META.height * 4), ownChain)) return undefined;
  state.openModules(modulesHeight);
  if (state.meta.height !== snapshot.height || !loadListing(state, decoded.value.markets)) return undefined;
  let taken = 0;
  for (const [index, table] of state.tables.entries()) {
    const listing = decoded.value.tables[index] as TableListing;
    const pages = snapshot.chunks.slice(taken, taken + listing.pageRoots.length);
    if (!pages.every((page, at) => page.length === pageBytes(listing.count, at))) return undefined;
    if (pages.length !== listing.pageRoots.length) return undefined;
    table.load(pages.map(bytesOfChunk), listing.count);
    taken += pages.length;
  }
  if (taken !== snapshot.chunks.length || toHex(state.root()) !== snapshot.root) return undefined;
  const { accounts, nonces, assets, pendings } = state;
  const isSound = accounts.rebuild() && nonces.rebuild() && assets.rebuild() && pendings.rebuild(accounts.table.count);
  return isSound && state.modules.every(({ store }) => store.rebuild?.() !== false) ? state : undefined;
}

/** Loads what manifest version 3 lists beside the tables. Returns false unless the snapshot and this chain agree on whether a module fills
 *  that field at this height, and on its parameters (X8). */
function loadListing(state: LedgerState, listing: MarketsListing | undefined): boolean {
  const meta = state.storeIn("markets")?.meta;
  if (meta === undefined || listing === undefined) return meta === undefined && listing === undefined;
  const parametersHash = meta.bytes.subarray(0, 32);
  meta.words.set(new Uint32Array(listing.meta.slice().buffer));
  return bytesEqual(meta.bytes.subarray(0, 32), parametersHash) && state.history?.load(state.meta.height + 1, listing.edge) === true;
}

/** For whoever loads a snapshot from others: each chunk is judged as it comes. Undefined: the manifest does not reach `root`. */
export function planOfManifest(manifest: Uint8Array, root: StateRoot, hasher: PairHasher): SnapshotPlan | undefined {
  const decoded = decodeManifest(manifest);
  if (!decoded.ok || toHex(rootOfManifest(decoded.value)) !== root) return undefined;
  const pages = decoded.value.tables.flatMap(({ count, pageRoots }) =>
    pageRoots.map((pageRoot, page) => ({ name: toHex<ChunkName>(pageRoot), bytes: pageBytes(count, page) })),
  );
  const scratch = new Uint8Array(PAGE_RECORDS * RECORD_BYTES);
  return {
    epochs: epochsIn(decoded.value.meta),
    names: pages.map(({ name }) => name),
    isChunk(index, chunk) {
      const page = pages[index];
      return page !== undefined && chunk.length === page.bytes && toHex(pageRootOf(chunk, hasher, scratch)) === page.name;
    },
  };
}

/** Undefined: nothing was ever said of epochs. */
function epochsIn(meta: Uint8Array): EpochDigests | undefined {
  const digestAt = (word: number): Uint8Array => meta.slice(4 * word, 4 * word + 32);
  const state = digestAt(META.epochs);
  return state.some((byte) => byte !== 0) ? { state, members: digestAt(META.members) } : undefined;
}

/** The state root that the chunks of a manifest reach. */
function rootOfManifest(manifest: SnapshotManifest): Uint8Array {
  const roots = manifest.tables.map(({ count, pageRoots }, index) => {
    const fromDepth = PAGE_DEPTH + depthOf(pageRoots.length);
    return listRoot(mergeLevel(pageRoots, PAGE_DEPTH), { fromDepth, depth: ALL_DEPTHS[index] as number, count }, hashPair);
  });
  const [accounts, senders, pendings, assets, builders, ...ofMarkets] = roots as [
    Uint8Array,
    Uint8Array,
    Uint8Array,
    Uint8Array,
    Uint8Array,
  ];
  const fields = { accounts, senders, pendings, assets, builders, meta: recordRoot(manifest.meta, hashPair) };
  return rootOfFields({ ...fields, ...marketsRootsOf(manifest, ofMarkets) }, hashPair);
}

function marketsRootsOf(
  { meta, markets: listing }: SnapshotManifest,
  tables: readonly Uint8Array[],
): Pick<FieldRoots, "markets" | "history"> {
  const zero = ZERO_ROOTS[0] as Uint8Array;
  if (listing === undefined) return { markets: zero, history: zero };
  const history = new HistoryList(0, hashPair);
  // A wrong number of nodes gives a wrong root.
  history.load(readInteger(new Uint32Array(meta.slice().buffer), META.height) + 1, listing.edge);
  return { markets: rootOfModuleField(tables, listing.meta, hashPair), history: history.root() };
}

/** Level by level, in `scratch`, which has the size of a page: a level of n bytes stands at n. Where a page has no record there is an empty leaf. */
function pageRootOf(chunk: Uint8Array, { hashPairs }: PairHasher, scratch: Uint8Array): Uint8Array {
  const levelOf = (bytes: number): Uint8Array => scratch.subarray(bytes, 2 * bytes);
  const halves = levelOf(scratch.length / 2).subarray(0, chunk.length / 2);
  hashPairs(chunk, halves);
  const leaves = levelOf(PAGE_RECORDS * 32).fill(0, chunk.length / 4);
  hashPairs(halves, leaves.subarray(0, chunk.length / 4));
  for (let bytes = leaves.length; bytes > 32; bytes /= 2) hashPairs(levelOf(bytes), levelOf(bytes / 2));
  return levelOf(32);
}

/** Root over nodes of one depth, padded to a power of two with empty subtrees. */
function mergeLevel(nodes: readonly Uint8Array[], depth: number): Uint8Array {
  let level = nodes;
  for (let above = depth; level.length > 1; above++) {
    const parents: Uint8Array[] = [];
    for (let at = 0; at < level.length; at += 2) {
      parents.push(hashPair(level[at] as Uint8Array, level[at + 1] ?? (ZERO_ROOTS[above] as Uint8Array)));
    }
    level = parents;
  }
  return level[0] as Uint8Array;
}

function listTable(table: RecordTable): TableListing {
  return {
    count: table.count,
    pageRoots: Array.from({ length: Math.ceil(table.count / PAGE_RECORDS) }, (_, page) => table.pageRoot(page)),
  };
}

function pageBytes(count: number, page: number): number {
  return Math.min(PAGE_RECORDS, count - page * PAGE_RECORDS) * RECORD_BYTES;
}

function hashPair(left: Uint8Array, right: Uint8Array): Uint8Array {
  return sha256(concatBytes([left, right]));
}
