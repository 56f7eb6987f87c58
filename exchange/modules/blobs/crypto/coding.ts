/** DA1: extending a blob to all its chunks. DA4: rebuilding it from any DATA_CHUNKS of them. The caller brings the erasure code. */

import { assert } from "../../../../types/assert.ts";
import { concatBytes } from "../../../../types/bytes.ts";
import { BLOB_BYTES_MAX, type Commitment, chunkBytesOf, DATA_CHUNKS } from "../wire/layout.ts";
import { type ChunkTree, type Run, wholeTreeOf } from "./chunk_tree.ts";
import { countOf, distinctRunsOf } from "./runs.ts";

export interface CodeShape {
  readonly pieceBytes: number;
  readonly dataPieces: number;
  readonly parityPieces: number;
}

/** A systematic code: the data's chunks come first, then the parity. */
export interface ErasureCode {
  parityOf(shape: CodeShape, data: Uint8Array): Uint8Array;
  /** The data, from `dataPieces` chunks with these ascending indices. */
  restore(shape: CodeShape, pieces: Uint8Array, indices: Uint16Array): Uint8Array;
}

export type Rebuilt =
  /** `tree` has all chunks. */
  | { readonly type: "blob"; readonly data: Uint8Array; readonly tree: ChunkTree }
  /** The chunks under the root are no encoding of any blob. The runs that were given prove it. */
  | { readonly type: "void" }
  | { readonly type: "tooFewPieces" };

/** The tree's `data` is all chunks, which a node takes, and its `root` is what the sender announces. */
export function encodeBlob(code: ErasureCode, data: Uint8Array, pieces: number): ChunkTree {
  return wholeTreeOf({ size: data.length, pieces }, extend(code, data, pieces));
}

/** `trees` are proven against the blob's root, as by `provenRunsOf`. */
export function rebuildBlob(code: ErasureCode, blob: Commitment, trees: readonly ChunkTree[]): Rebuilt {
  const runs = distinctRunsOf(trees);
  if (countOf(runs) < DATA_CHUNKS) return { type: "tooFewPieces" };
  const data = decode(code, blob, runs);
  const tree = encodeBlob(code, data, blob.pieces);
  return tree.root === blob.root ? { type: "blob", data, tree } : { type: "void" };
}

const codeShapeOf = (size: number, pieces: number): CodeShape => ({
  pieceBytes: chunkBytesOf(size),
  dataPieces: DATA_CHUNKS,
  parityPieces: pieces - DATA_CHUNKS,
});

function extend(code: ErasureCode, data: Uint8Array, pieces: number): Uint8Array {
  assert(data.length > 0 && data.length <= BLOB_BYTES_MAX, "a blob has 1 to BLOB_BYTES_MAX bytes");
  assert(pieces > DATA_CHUNKS, "a blob has parity");
  const shape = codeShapeOf(data.length, pieces);
  const all = new Uint8Array(pieces * shape.pieceBytes);
  all.set(data);
  const paddedBytes = DATA_CHUNKS * shape.pieceBytes;
  all.set(code.parityOf(shape, all.subarray(0, paddedBytes)), paddedBytes);
  return all;
}

function decode(code: ErasureCode, { size, pieces }: Commitment, runs: readonly Run[]): Uint8Array {
  const indices = Uint16Array.from(runs.flatMap(({ start, count }) => Array.from({ length: count }, (_, offset) => start + offset)));
  const given = concatBytes(runs.map(({ data }) => data));
  const hasParity = indices.at(-1) !== DATA_CHUNKS - 1;
  return (hasParity ? code.restore(codeShapeOf(size, pieces), given, indices) : given).subarray(0, size);
}
