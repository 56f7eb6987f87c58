/** DA6: runs of chunks as bytes, between nodes, on disk and to clients. Each is its start (2), its count (2), the chunks and the proof. */

import { concatBytes } from "../../../../types/bytes.ts";
import { VALIDATORS_MAX } from "../../../../types/limits.ts";
import { CHUNK_BYTES_MAX, CHUNKS_MAX, type Commitment, chunkBytesOf, DATA_CHUNKS } from "../wire/layout.ts";
import { type ChunkTree, proofBytesOf, provenTreeOf, type Run, type Shape } from "./chunk_tree.ts";

const HEAD_BYTES = 4;
const PROOF_BYTES_MAX = 2 * 12 * 32;
/** In one message: more than a node has peers. */
const RUNS_MAX = 4 * VALIDATORS_MAX;
export const RUNS_BYTES_MAX = CHUNKS_MAX * CHUNK_BYTES_MAX + RUNS_MAX * (HEAD_BYTES + PROOF_BYTES_MAX);
/** Of a response of the routes that read. */
export const SERVED_BYTES_MAX = DATA_CHUNKS * CHUNK_BYTES_MAX + RUNS_MAX * (HEAD_BYTES + PROOF_BYTES_MAX);

export const encodeRuns = (runs: readonly Run[]): Uint8Array =>
  concatBytes(runs.flatMap(({ start, count, data, proof }) => [Uint8Array.of(start, start >> 8, count, count >> 8), data, proof]));

/** The runs are views, and not proven yet. Undefined if the bytes are malformed. */
export function decodeRuns(shape: Shape, bytes: Uint8Array): readonly Run[] | undefined {
  const runs: Run[] = [];
  const uint16At = (at: number): number => (bytes[at] ?? 0) + 256 * (bytes[at + 1] ?? 0);
  for (let at = 0; at < bytes.length;) {
    const range = { start: uint16At(at), count: uint16At(at + 2) };
    const dataAt = at + HEAD_BYTES;
    const proofAt = dataAt + range.count * chunkBytesOf(shape.size);
    at = proofAt + proofBytesOf(shape, range);
    if (runs.length === RUNS_MAX || range.count === 0 || at > bytes.length) return undefined;
    runs.push({ ...range, data: bytes.subarray(dataAt, proofAt), proof: bytes.subarray(proofAt, at) });
  }
  return runs;
}

/** Undefined unless all runs are well-formed and chunks of this blob. */
export function provenRunsOf(blob: Commitment, bytes: Uint8Array): readonly ChunkTree[] | undefined {
  const trees = decodeRuns(blob, bytes)?.map((run) => provenTreeOf(blob, run));
  return trees?.every((tree) => tree !== undefined) ? trees : undefined;
}

/** DA5: whether `run` is the blob's chunk of this index. */
export const isSampleOf = (blob: Commitment, index: number, run: Run | undefined): boolean =>
  run?.start === index && run.count === 1 && provenTreeOf(blob, run) !== undefined;

/** Parts of the runs that do not overlap and have the first DATA_CHUNKS of their chunks, or all if they have fewer. */
export function distinctRunsOf(trees: readonly ChunkTree[]): readonly Run[] {
  const runs: Run[] = [];
  let [end, missing] = [0, DATA_CHUNKS];
  for (const tree of trees.toSorted((left, right) => left.start - right.start)) {
    const start = Math.max(end, tree.start);
    const count = Math.min(missing, tree.start + tree.count - start);
    if (count <= 0) continue;
    runs.push(tree.slice({ start, count }));
    [end, missing] = [start + count, missing - count];
  }
  return runs;
}

export const countOf = (runs: readonly Run[]): number => runs.reduce((sum, { count }) => sum + count, 0);
