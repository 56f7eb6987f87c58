/** OR2: the root of a batch's calls as an SSZ `List[ByteVector[256], 192]`, and the proof of one call. */

import { hashPair, parentsOf } from "../../../../crypto/hashes.ts";
import { concatBytes, toHex } from "../../../../types/bytes.ts";
import { CALL_BYTES } from "../wire/terms.ts";

const DEPTH = 8;
/** The call, and a sibling for each level. */
export const CALL_PROOF_BYTES = CALL_BYTES + DEPTH * 32;

/** The levels from the calls' roots up, each without the zero subtrees behind the last pair; and the root above them. */
function levelsOf(calls: Uint8Array): { readonly levels: readonly Uint8Array[]; readonly top: Uint8Array } {
  const levels: Uint8Array[] = [];
  let zero: Uint8Array = new Uint8Array(32);
  let level = calls.length === 0 ? zero : rootsOf(calls);
  for (let depth = 0; depth < DEPTH; depth++) {
    if (level.length % 64 !== 0) level = concatBytes([level, zero]);
    levels.push(level);
    level = parentsOf(level);
    zero = hashPair(zero, zero);
  }
  return { levels, top: level };
}

const rootsOf = (calls: Uint8Array): Uint8Array => parentsOf(parentsOf(parentsOf(calls)));

function withCount(top: Uint8Array, count: number): string {
  const length = new Uint8Array(32);
  length[0] = count;
  return toHex(hashPair(top, length));
}

export const callsRootOf = (calls: Uint8Array): string => withCount(levelsOf(calls).top, calls.length / CALL_BYTES);

export function proveCall(calls: Uint8Array, index: number): Uint8Array {
  const siblings = levelsOf(calls).levels.map((level, depth) => level.subarray(32 * ((index >> depth) ^ 1)).subarray(0, 32));
  return concatBytes([calls.subarray(index * CALL_BYTES, (index + 1) * CALL_BYTES), ...siblings]);
}

/** The call with which `proof` begins, if it is the one at `index` of the batch. */
export function provenCall(
  proof: Uint8Array,
  index: number,
  batch: { readonly calls: number; readonly callsRoot: string },
): Uint8Array | undefined {
  if (proof.length < CALL_PROOF_BYTES) return undefined;
  const call = proof.subarray(0, CALL_BYTES);
  let node = rootsOf(call);
  for (let depth = 0; depth < DEPTH; depth++) {
    const sibling = proof.subarray(CALL_BYTES + 32 * depth).subarray(0, 32);
    node = (index >> depth) & 1 ? hashPair(sibling, node) : hashPair(node, sibling);
  }
  return withCount(node, batch.calls) === batch.callsRoot ? call : undefined;
}
