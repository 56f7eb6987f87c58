/** DA1, DA6: the Merkle tree over the chunks of a blob, whole or as far as one run of them and its proof show it. The root is SSZ's, of a
 *  `Vector[ByteVector[piece bytes], pieces]`. */

import { hashPair, parentsOf } from "../../../../crypto/hashes.ts";
import { assert } from "../../../../types/assert.ts";
import { concatBytes, toHex } from "../../../../types/bytes.ts";
import { HASH_BYTES } from "../../../../types/codec.ts";
import { type Commitment, chunkBytesOf, type Range } from "../wire/layout.ts";

/** Consecutive chunks with their proof. From the chunks' roots upwards, the proof has for each level the node to the left of the run if
 *  that starts at an odd position, and then the node to its right if it ends before an odd one. */
export interface Run extends Range {
  readonly data: Uint8Array;
  readonly proof: Uint8Array;
}

export type Shape = Pick<Commitment, "size" | "pieces">;

export interface ChunkTree extends Run {
  readonly root: string;
  /** Any part of the run, with its own proof. The data is a view. */
  slice(range: Range): Run;
}

export const proofBytesOf = (shape: Shape, range: Range): number => HASH_BYTES * siblingsOf(shape, range).length;

export const isWithin = (outer: Range, { start, count }: Range): boolean =>
  count > 0 && start >= outer.start && start + count <= outer.start + outer.count;

/** The tree over all chunks. */
export function wholeTreeOf(shape: Shape, data: Uint8Array): ChunkTree {
  const all = { start: 0, count: shape.pieces };
  const zeroRoots: Uint8Array[] = [new Uint8Array(HASH_BYTES)];
  for (let level = 0; level < depthOf(shape); level++)
    zeroRoots.push(hashPair(zeroRoots[level] as Uint8Array, zeroRoots[level] as Uint8Array));
  return treeOf(shape, { ...all, data, proof: concatBytes(siblingsOf(shape, all).map(({ level }) => zeroRoots[level] as Uint8Array)) });
}

/** Undefined unless the run consists of the blob's chunks at its positions. Never throws. */
export function provenTreeOf(blob: Commitment, run: Run): ChunkTree | undefined {
  if (!isWithin({ start: 0, count: blob.pieces }, run)) return undefined;
  if (run.data.length !== run.count * chunkBytesOf(blob.size) || run.proof.length !== proofBytesOf(blob, run)) return undefined;
  const tree = treeOf(blob, run);
  return tree.root === blob.root ? tree : undefined;
}

const depthOf = ({ pieces }: Shape): number => 32 - Math.clz32(pieces - 1);

function siblingsOf(shape: Shape, { start, count }: Range): readonly { readonly level: number; readonly position: number }[] {
  const siblings = [];
  for (let level = 0; level < depthOf(shape); level++) {
    const [first, last] = [start >> level, (start + count - 1) >> level];
    if (first % 2 === 1) siblings.push({ level, position: first - 1 });
    if (last % 2 === 0) siblings.push({ level, position: last + 1 });
  }
  return siblings;
}

function treeOf(shape: Shape, { start, count, data, proof }: Run): ChunkTree {
  const pieceBytes = chunkBytesOf(shape.size);
  assert(data.length === count * pieceBytes, "a run has whole pieces");
  let nodes = data;
  while (nodes.length > count * HASH_BYTES) nodes = parentsOf(nodes);
  const siblings = siblingsOf(shape, { start, count });
  /** Each starts at an even position. */
  const levels: Uint8Array[] = [];
  for (let level = 0, used = 0; level < depthOf(shape); level++) {
    const parts = [nodes];
    for (; siblings[used]?.level === level; used++) {
      const sibling = proof.subarray(used * HASH_BYTES, (used + 1) * HASH_BYTES);
      if ((siblings[used]?.position as number) % 2 === 0) parts.unshift(sibling);
      else parts.push(sibling);
    }
    levels.push(concatBytes(parts));
    nodes = parentsOf(levels[level] as Uint8Array);
  }

  function slice(range: Range): Run {
    assert(isWithin({ start, count }, range), "a slice is part of its run");
    const sliceProof = siblingsOf(shape, range).map(({ level, position }) => {
      const at = (position - ((start >> level) & ~1)) * HASH_BYTES;
      return (levels[level] as Uint8Array).subarray(at, at + HASH_BYTES);
    });
    const from = (range.start - start) * pieceBytes;
    return {
      start: range.start,
      count: range.count,
      data: data.subarray(from, from + range.count * pieceBytes),
      proof: concatBytes(sliceProof),
    };
  }

  return { start, count, data, proof, root: toHex(nodes), slice };
}
