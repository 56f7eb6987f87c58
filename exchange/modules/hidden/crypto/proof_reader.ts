/** Reads a proof's elements in order and appends each to the transcript, so that none can be left out of it. A malformed element is
 *  replaced by zero and makes `isWellFormed` false; nothing throws. */

import type { Transcript } from "./merlin.ts";
import { decodePoint, isIdentity, POINT_BYTES, type Point, sumOf } from "./points.ts";
import { parseScalar } from "./scalars.ts";

export interface ProofReader {
  /** Not the identity. */
  point(label: string): Point;
  scalar(label: string): bigint;
  /** Whether every element was canonical, and no byte is left. */
  isWellFormed(): boolean;
}

export function createProofReader(transcript: Transcript, proof: Uint8Array): ProofReader {
  let offset = 0;
  let isCanonical = true;

  function next(label: string): Uint8Array {
    const bytes = proof.subarray(offset, offset + POINT_BYTES);
    offset += POINT_BYTES;
    transcript.append(label, bytes);
    return bytes;
  }

  return {
    point(label) {
      const bytes = next(label);
      const point = isIdentity(bytes) ? undefined : decodePoint(bytes);
      isCanonical &&= point !== undefined;
      return point ?? sumOf([]);
    },
    scalar(label) {
      const scalar = parseScalar(next(label));
      isCanonical &&= scalar !== undefined;
      return scalar ?? 0n;
    },
    isWellFormed: () => isCanonical && offset === proof.length,
  };
}
