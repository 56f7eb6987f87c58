/** How the state's parts hash together (L9), shared by the state, snapshots and verifiers of proofs. Pure and small: a browser can
 *  run it. SSZ: Container { accounts, senders, pendings, assets, meta, builders, markets, history }; the first
 *  four and the builders are lists of ByteVector[128]. */

import { SHARDS_MAX } from "../../types/markets/root_limits.ts";
import { ZERO_ROOTS } from "../tables/pair_hasher.ts";

export type HashPair = (left: Uint8Array, right: Uint8Array) => Uint8Array;

/** Field roots of the container, in order. */
export interface FieldRoots {
  readonly accounts: Uint8Array;
  readonly senders: Uint8Array;
  readonly pendings: Uint8Array;
  readonly assets: Uint8Array;
  readonly meta: Uint8Array;
  readonly builders: Uint8Array;
  /** X8: on a chain without markets, this field and the next are 32 zero bytes, as SSZ pads a container. */
  readonly markets: Uint8Array;
  readonly history: Uint8Array;
}

/** Root of the container. */
export function rootOfFields(fields: FieldRoots, hashPair: HashPair): Uint8Array {
  const tables = hashPair(hashPair(fields.accounts, fields.senders), hashPair(fields.pendings, fields.assets));
  return hashPair(tables, rootOfMetaSide(fields, hashPair));
}

/** The right half of the container. */
export function rootOfMetaSide(
  { meta, builders, markets, history }: Pick<FieldRoots, "meta" | "builders" | "markets" | "history">,
  hashPair: HashPair,
): Uint8Array {
  return hashPair(hashPair(meta, builders), hashPair(markets, history));
}

/** The root of a module's field: that of its only table, or that of a container of six tables, a record and its partitions (MK34). */
export function rootOfModuleField(
  tables: readonly Uint8Array[],
  meta: Uint8Array | undefined,
  hashPair: HashPair,
  partitions: readonly Uint8Array[] = [],
): Uint8Array {
  return rootOfLeaves(
    meta === undefined ? tables : [...tables, recordRoot(meta, hashPair), rootOfPartitions(partitions, hashPair)],
    hashPair,
  );
}

/** MK34: zero without partitions. Otherwise the root of 16 leaves by number, of which the first and the unused ones are zero. */
export function rootOfPartitions(roots: readonly Uint8Array[], hashPair: HashPair): Uint8Array {
  return roots.length === 0 ? (ZERO_ROOTS[0] as Uint8Array) : rootOfLeaves(partitionLeavesOf(roots), hashPair);
}

export const siblingsOfPartition = (roots: readonly Uint8Array[], number: number, hashPair: HashPair): readonly Uint8Array[] =>
  siblingsIn(partitionLeavesOf(roots), number, hashPair);

/** The Merkle path of one leaf. The number of leaves is a power of two. */
export function siblingsIn(leaves: readonly Uint8Array[], index: number, hashPair: HashPair): readonly Uint8Array[] {
  const siblings: Uint8Array[] = [];
  for (let level = leaves, at = index; level.length > 1; level = parentsOf(level, hashPair), at >>>= 1)
    siblings.push(level[at ^ 1] as Uint8Array);
  return siblings;
}

const partitionLeavesOf = (roots: readonly Uint8Array[]): readonly Uint8Array[] =>
  Array.from({ length: SHARDS_MAX }, (_, number) => roots[number - 1] ?? (ZERO_ROOTS[0] as Uint8Array));

const parentsOf = (level: readonly Uint8Array[], hashPair: HashPair): readonly Uint8Array[] =>
  level.flatMap((node, index) => (index % 2 === 0 ? [hashPair(node, level[index + 1] as Uint8Array)] : []));

function rootOfLeaves(leaves: readonly Uint8Array[], hashPair: HashPair): Uint8Array {
  let level = leaves;
  while (level.length > 1) level = parentsOf(level, hashPair);
  return level[0] as Uint8Array;
}

/** Root of one 128-byte record. */
export function recordRoot(record: Uint8Array, hashPair: HashPair): Uint8Array {
  const low = hashPair(record.subarray(0, 32), record.subarray(32, 64));
  return hashPair(low, hashPair(record.subarray(64, 96), record.subarray(96, 128)));
}

/** From the root of a subtree of `fromDepth` at the left edge up to the list's limit, then the length is mixed in. */
export function listRoot(
  subtreeRoot: Uint8Array,
  { fromDepth, depth, count }: { readonly fromDepth: number; readonly depth: number; readonly count: number },
  hashPair: HashPair,
): Uint8Array {
  let root = subtreeRoot;
  for (let level = fromDepth; level < depth; level++) root = hashPair(root, ZERO_ROOTS[level] as Uint8Array);
  return hashPair(root, lengthChunk(count));
}

/** Depth of the smallest full tree over `count` leaves. */
export function depthOf(count: number): number {
  return count <= 1 ? 0 : 32 - Math.clz32(count - 1);
}

/** SSZ mixes a list's length in as a little-endian number in 32 bytes. */
function lengthChunk(count: number): Uint8Array {
  const chunk = new Uint8Array(32);
  for (let at = 0, rest = count; rest > 0; at++, rest = Math.floor(rest / 256)) chunk[at] = rest % 256;
  return chunk;
}
