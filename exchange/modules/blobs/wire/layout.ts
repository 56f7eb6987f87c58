/** DA1: how a blob is cut into chunks, and which validator holds which. DA5: how many a sampler draws. */

import { VALIDATORS_MAX } from "../../../../types/limits.ts";

/** The chunks of the blob itself. Any so many of all chunks rebuild it. */
export const DATA_CHUNKS = 1_024;
export const CHUNK_BYTES_MIN = 64;
export const CHUNK_BYTES_MAX = 1_024;
export const BLOB_BYTES_MAX = DATA_CHUNKS * CHUNK_BYTES_MAX;
/** Three chunks for each of the blob's, and one for each validator by rounding up. */
export const CHUNKS_MAX = 3 * DATA_CHUNKS + VALIDATORS_MAX;
export const VALIDATORS_MIN = 4;
/** A blob that cannot be rebuilt passes a sampling at most once in 2 to this power. */
export const SAMPLING_BITS = 30;
/** In one request. */
export const SAMPLES_MAX = 64;

/** What the chunks of a blob are checked against. */
export interface Commitment {
  readonly root: string;
  /** Of the blob, in bytes. */
  readonly size: number;
  /** How many it is extended to. */
  readonly pieces: number;
}

/** Consecutive chunks. */
export interface Range {
  readonly start: number;
  readonly count: number;
}

export const chunkBytesOf = (size: number): number =>
  Math.max(CHUNK_BYTES_MIN, 2 ** (32 - Math.clz32(Math.max(0, size - 1))) / DATA_CHUNKS);

/** Each validator's chunks, in the order of the set. */
export function rangesOf(validators: readonly { readonly weight: number }[]): readonly Range[] {
  const total = validators.reduce((sum, { weight }) => sum + weight, 0);
  const honestWeight = Math.floor((2 * total) / 3) + 1 - Math.floor((total - 1) / 3);
  let start = 0;
  return validators.map(({ weight }) => {
    const count = Math.ceil((DATA_CHUNKS * weight) / honestWeight);
    start += count;
    return { start: start - count, count };
  });
}

export const chunksOf = (validators: readonly { readonly weight: number }[]): number =>
  rangesOf(validators).reduce((sum, { count }) => sum + count, 0);

/** How many indices a sampler draws, each uniformly below `pieces`. */
export const sampleCountOf = (pieces: number): number => Math.ceil(SAMPLING_BITS / Math.log2(pieces / DATA_CHUNKS));

/** A blob's size with its padding, which validators store too. */
export const paddedKibOf = (size: number): number => (chunkBytesOf(size) * DATA_CHUNKS) / 1_024;

/** The fee of an announcement. */
export const feeOf = (size: number, feePerKib: bigint): bigint => BigInt(paddedKibOf(size)) * feePerKib;

/** DA12: 56 GiB, of which each of four validators stores half. That fits the default `blobsGb`. */
export const KEPT_KIB_MAX = 56 * 2 ** 20;
