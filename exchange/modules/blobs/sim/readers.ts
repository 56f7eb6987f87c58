/** DA11: without any f validators, all readers of a certified blob get its bytes, or all get `void`. */

import type { Stream } from "../../../../chaos/trace/streams.ts";
import { bytesEqual } from "../../../../types/bytes.ts";
import { totalWeightOf, type ValidatorSet } from "../../../../types/votes/validator_set.ts";
import { type ErasureCode, rebuildBlob } from "../crypto/coding.ts";
import { provenRunsOf } from "../crypto/runs.ts";
import type { Blob } from "../node/chain.ts";
import type { SimulatedHolder } from "./holders.ts";

export interface PutBlob {
  readonly blob: Blob;
  readonly set: ValidatorSet;
  /** Undefined if the sender has encoded it badly. */
  readonly data: Uint8Array | undefined;
}

/** One reader, from whom validators of the greatest weight below a third withhold their runs. Returns what is wrong with its result. */
export function readWithoutFaulty(
  { blob, set, data }: PutBlob,
  { holders, code, stream }: { readonly holders: readonly SimulatedHolder[]; readonly code: ErasureCode; readonly stream: Stream },
): string | undefined {
  let withheld = 0;
  const trees = stream.shuffled(set.validators).flatMap(({ ed25519PublicKey, weight }) => {
    const run = holders.find(({ key }) => key === ed25519PublicKey)?.synced.get(blob.number);
    if (run === undefined) return [];
    if (3 * (withheld + weight) >= totalWeightOf(set)) return provenRunsOf(blob, run) ?? [];
    withheld += weight;
    return [];
  });
  const rebuilt = rebuildBlob(code, blob, trees);
  const isRight = data === undefined ? rebuilt.type === "void" : rebuilt.type === "blob" && bytesEqual(rebuilt.data, data);
  const expected = data === undefined ? "void" : "what was put";
  return isRight ? undefined : `DA11: a reader of blob ${blob.number} does not get ${expected}, but the result "${rebuilt.type}"`;
}
