/** DA5: checks that a blob is available by drawing a few of its chunks at random. It needs no erasure code, and runs in browsers. */

import { type Answer, malformed } from "../../../../client/http.ts";
import type { CallRoute } from "../../../../client/route_caller.ts";
import { decodeRuns, isSampleOf } from "../crypto/runs.ts";
import type { Announcement } from "../wire/announcement.ts";
import { chunkBytesOf, sampleCountOf } from "../wire/layout.ts";
import { sampleRoute } from "../wire/routes.ts";

/** One chunk that a node has sent. */
export interface BlobSample {
  readonly index: number;
  /** Whether it is the chunk of that index under the blob's root. */
  readonly isValid: boolean;
}

export interface SampleOptions {
  /** Is called, and awaited, as each chunk has been checked. */
  readonly onSample?: ((sample: BlobSample) => unknown) | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A sampling that passed: all chunks that were drawn verify. */
export interface Sampling {
  readonly blob: Announcement;
  readonly indices: readonly number[];
  /** Of the chunks and their proofs. */
  readonly bytes: number;
}

/** A start and count, and two nodes on each level of the tree. */
const OVERHEAD_BYTES_MAX = 4 + 2 * 12 * 32;
const DRAWS = 2 ** 16;

/** Draw once for a sampling, and ask every node for the same indices. Each new draw gives a withheld blob one more chance. */
export function drawIndices({ pieces }: Pick<Announcement, "pieces">): readonly number[] {
  const indices: number[] = [];
  while (indices.length < sampleCountOf(pieces)) {
    const [drawn = DRAWS] = crypto.getRandomValues(new Uint16Array(1));
    if (drawn < DRAWS - (DRAWS % pieces)) indices.push(drawn % pieces);
  }
  return indices;
}

/** Asks one node. `blob` must be proven. A wrong or missing chunk is the failure "malformed". */
export async function askSamples(
  call: CallRoute,
  { blob, indices }: Omit<Sampling, "bytes">,
  { onSample, signal }: SampleOptions,
): Promise<Answer<Sampling>> {
  const bytesMax = indices.length * (chunkBytesOf(blob.size) + OVERHEAD_BYTES_MAX);
  const answer = await call(sampleRoute, { number: blob.number, indices: indices.join(",") }, { bytesMax, read: asBytes, signal });
  if (!answer.ok) return answer;
  const runs = decodeRuns(blob, answer.value) ?? [];
  for (const [at, index] of indices.entries()) {
    const isValid = isSampleOf(blob, index, runs[at]);
    await onSample?.({ index, isValid });
    if (!isValid) return malformed(`it did not send piece ${index} of blob ${blob.number}`);
  }
  return { ok: true, value: { blob, indices, bytes: answer.value.length } };
}

export const asBytes = (body: unknown): Uint8Array | undefined => (body instanceof Uint8Array ? body : undefined);
