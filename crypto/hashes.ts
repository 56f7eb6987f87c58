/** All protocol hashes: SHA-256 in WebAssembly (`@chainsafe/as-sha256`), so that nodes, light clients and browsers share one import graph
 *  without native code. A node plugs in its runtime's SHA-256 for long inputs (Y1). Hashes of headers, genesis and validator sets are
 *  tagged (types/votes/signing.ts). */

import { digest, hashInto } from "@chainsafe/as-sha256";
import { assert } from "../types/assert.ts";
import { type Bid, bidCodec, NO_BID } from "../types/blocks/bid.ts";
import { type BlockHeader, blockHeaderCodec } from "../types/blocks/block.ts";
import { concatBytes, fromHex, toHex } from "../types/bytes.ts";
import { HASH_BYTES } from "../types/codec.ts";
import { columnOf, HashColumn } from "../types/collections/hash_column.ts";
import type { Sequence } from "../types/collections/sequence.ts";
import { type Genesis, genesisCodec } from "../types/genesis.ts";
import {
  type BatchId,
  type BidHash,
  type BlockHash,
  type BodyRoot,
  type ChainId,
  type ListsRoot,
  type TransactionHash,
  ZERO_HASH,
} from "../types/ids.ts";
import { BLOCK_TRANSACTIONS_MAX } from "../types/limits.ts";
import { hashedPlanOf } from "../types/modules/hashed_plan.ts";
import { type InclusionList, inclusionListsCodec } from "../types/sealing/inclusion_list.ts";
import { TAGS } from "../types/votes/signing.ts";
import { totalWeightOf, type ValidatorSet, type ValidatorSetContext, validatorSetCodec } from "../types/votes/validator_set.ts";

const PAIR_BYTES = 64;
const ZERO_LISTS_ROOT = ZERO_HASH as string as ListsRoot;

export interface HashRoutines {
  /** 32 bytes in a fresh array. */
  readonly sha256: (bytes: Uint8Array) => Uint8Array;
  readonly sha256Hex: (bytes: Uint8Array) => string;
  /** The hashes of all `items`, one after the other, in a fresh array. */
  readonly sha256Each: (items: readonly Uint8Array[]) => Uint8Array;
}

let native: HashRoutines | undefined;

export type HashPairs = (pairs: Uint8Array, parents: Uint8Array) => void;

let hashPairs: HashPairs = hashInto;

/** Sets the routine that hashes each 64 bytes of `pairs` into 32 bytes of `parents`. Undefined selects WebAssembly, which is twenty times
 *  slower. */
export function useHashPairs(routine: HashPairs | undefined): void {
  hashPairs = routine ?? hashInto;
}

/** Sets the runtime's hash routines. Undefined selects WebAssembly for everything. */
export function useHashRoutines(routines: HashRoutines | undefined): void {
  native = routines;
}

/** Below this size, calling the runtime's routine costs more than WebAssembly. */
const NATIVE_BYTES_MIN = 192;

/** SHA-256 of `bytes`; 32 bytes in a fresh array. */
export function sha256(bytes: Uint8Array): Uint8Array {
  return native !== undefined && bytes.length >= NATIVE_BYTES_MIN ? native.sha256(bytes) : digest(bytes);
}

/** The parent of two nodes in a Merkle tree. */
export function hashPair(left: Uint8Array, right: Uint8Array): Uint8Array {
  return sha256(concatBytes([left, right]));
}

/** The next level of a Merkle tree, above an even number of nodes. */
export function parentsOf(nodes: Uint8Array): Uint8Array {
  const parents = new Uint8Array(nodes.length / 2);
  hashPairs(nodes, parents);
  return parents;
}

function sha256Hex<T extends string>(bytes: Uint8Array): T {
  if (native !== undefined && bytes.length >= NATIVE_BYTES_MIN) return native.sha256Hex(bytes) as T;
  return toHex<T>(digest(bytes));
}

/** Headers are immutable and each is hashed many times, so their hashes are cached. */
const headerHashes = new WeakMap<BlockHeader, BlockHash>();

/** A block's hash covers only its header: SHA-256(tag ‖ encoding). It excludes justification and body, but includes `bodyRoot`. */
export function hashHeader(header: BlockHeader): BlockHash {
  let hash = headerHashes.get(header);
  if (hash === undefined) {
    hash = hashTagged<BlockHash>(TAGS.header, blockHeaderCodec.encode(header));
    headerHashes.set(header, hash);
  }
  return hash;
}

/** A transaction's hash is the plain SHA-256 of its whole encoding, signature included. The bytes are opaque here. */
export function hashTransaction(bytes: Uint8Array): TransactionHash {
  return sha256Hex(bytes);
}

/** A received list is immutable, and both the network and the ingress need its hashes, so they are cached. */
const listHashes = new WeakMap<readonly Uint8Array[], HashColumn>();

/** SP2: the hashes of encoded transactions, as a column. */
export function hashEach(transactions: readonly Uint8Array[]): HashColumn {
  let hashes = listHashes.get(transactions);
  if (hashes === undefined) {
    hashes = new HashColumn(native?.sha256Each(transactions) ?? concatBytes(transactions.map((bytes) => digest(bytes))));
    listHashes.set(transactions, hashes);
  }
  return hashes;
}

/** Gives `hashEach` the result that another thread has computed for this list. */
export function noteHashes(transactions: readonly Uint8Array[], hashes: HashColumn): void {
  listHashes.set(transactions, hashes);
}

/** Whether `hashEach` has its result for this list already. */
export const isHashed = (transactions: readonly Uint8Array[]): boolean => listHashes.has(transactions);

/** D5: SHA-256(tag ‖ the hashes of a batch's transactions). So the id binds their order and every byte, signatures included. */
export function batchIdOf(hashes: HashColumn): BatchId {
  return hashTagged(TAGS.batch, hashes.bytes);
}

/** Binary Merkle root over transaction hashes, padded with zero leaves to the next power of two, then hashed with the count
 *  (uint64, little-endian, in 32 bytes), as SSZ does for lists. The count fixes the depth, so no inner node can pose as a leaf.
 *  The empty body is SHA-256 of 64 zero bytes. Source: consensus-specs `ssz/simple-serialize.md`, merkleization. */
export function bodyRootOf(named: Sequence<TransactionHash>): BodyRoot {
  if (named.length === 0) return EMPTY_BODY_ROOT;
  const hashes = columnOf(named);
  let root = bodyRoots.get(hashes);
  if (root === undefined) {
    root = computeBodyRoot(hashes);
    bodyRoots.set(hashes, root);
  }
  return root;
}

const EMPTY_BODY_ROOT = toHex<BodyRoot>(digest(new Uint8Array(PAIR_BYTES)));

/** A proposal's hash list is immutable, and both consensus and the body store need its root, so roots are cached. */
const bodyRoots = new WeakMap<HashColumn, BodyRoot>();

function computeBodyRoot(hashes: HashColumn): BodyRoot {
  assert(hashes.length <= BLOCK_TRANSACTIONS_MAX, "a body has at most BLOCK_TRANSACTIONS_MAX transactions");
  const rootAndCount = new Uint8Array(PAIR_BYTES);
  rootAndCount.set(merkleRoot(hashes));
  new DataView(rootAndCount.buffer).setUint32(HASH_BYTES, hashes.length, true);
  return toHex<BodyRoot>(digest(rootAndCount));
}

/** The root of a block's inclusion lists, signatures included: SHA-256(tag ‖ compact form), or ZERO_HASH if there are none. The lists
 *  must be of one view and ascend by validator, as decoding guarantees. */
export function listsRootOf(lists: readonly InclusionList[]): ListsRoot {
  return lists.length === 0 ? ZERO_LISTS_ROOT : hashTagged<ListsRoot>(TAGS.lists, inclusionListsCodec.encode(lists));
}

const bidHashes = new WeakMap<Bid, BidHash>();

/** The hash of a bid, bundle and signature included: SHA-256(tag ‖ encoding). NO_BID for a block that its proposer built. */
export function bidHashOf(bid: Bid | undefined): BidHash {
  if (bid === undefined) return NO_BID;
  let hash = bidHashes.get(bid);
  if (hash === undefined) {
    hash = hashTagged<BidHash>(TAGS.bidHash, bidCodec.encode(bid));
    bidHashes.set(bid, hash);
  }
  return hash;
}

/** Hashes a validator set (R13) and sums its weights, once per epoch. */
export function validatorSetContext(set: ValidatorSet): ValidatorSetContext {
  return { set, hash: hashTagged(TAGS.validatorSet, validatorSetCodec.encode(set)), totalWeight: totalWeightOf(set) };
}

/** The chain id is the hash of the whole genesis: nodes with different genesis files cannot exchange a signature. */
export function chainIdOf(genesis: Genesis): ChainId {
  return hashTagged(TAGS.genesis, genesisCodec.encode({ ...genesis, plan: hashedPlanOf(genesis.plan) }));
}

/** Genesis has no header. Its block hash is SHA-256(header tag ‖ chain id), which no header can collide with, since the lengths differ. */
export function genesisBlockHash(chainId: ChainId): BlockHash {
  return hashTagged(TAGS.header, fromHex(chainId));
}

function hashTagged<T extends string>(tag: Uint8Array, bytes: Uint8Array): T {
  return sha256Hex(concatBytes([tag, bytes]));
}

/** Roots of all-zero subtrees by depth; depth 0 is a zero leaf. */
const ZERO_ROOTS: readonly Uint8Array[] = zeroRoots(Math.log2(BLOCK_TRANSACTIONS_MAX));

function zeroRoots(depthMax: number): Uint8Array[] {
  assert(Number.isInteger(depthMax), "BLOCK_TRANSACTIONS_MAX is a power of two");
  const roots: Uint8Array[] = [new Uint8Array(HASH_BYTES)];
  for (let depth = 1; depth <= depthMax; depth++) {
    const below = roots[depth - 1] as Uint8Array;
    roots.push(digest(concatBytes([below, below])));
  }
  return roots;
}

function merkleRoot(hashes: HashColumn): Uint8Array {
  if (hashes.length === 0) return new Uint8Array(HASH_BYTES);
  let level = new Uint8Array(roundUpToEven(hashes.length) * HASH_BYTES);
  level.set(hashes.bytes);
  let count = hashes.length;
  for (let depth = 0; count > 1; depth++) {
    if (count % 2 === 1) level.set(ZERO_ROOTS[depth] as Uint8Array, count * HASH_BYTES);
    count = Math.ceil(count / 2);
    const above = new Uint8Array(roundUpToEven(count) * HASH_BYTES);
    hashPairs(level.subarray(0, count * PAIR_BYTES), above.subarray(0, count * HASH_BYTES));
    level = above;
  }
  return level.subarray(0, HASH_BYTES);
}

function roundUpToEven(count: number): number {
  return count + (count % 2);
}
