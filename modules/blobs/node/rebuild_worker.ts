/** The thread that rebuilds blobs (DA4). It responds to each task with all pieces, or with null if the blob is void. */

import { parentPort } from "node:worker_threads";
import { rebuildBlob } from "../../../crypto/blobs/coding.ts";
import { provenRunsOf } from "../../../crypto/blobs/runs.ts";
import { useHashPairs } from "../../../crypto/hashes.ts";
import { loadErasureCode } from "../../../node/machine/erasure_code.ts";
import { assert } from "../../../types/assert.ts";
import type { Commitment } from "../../../types/blobs/layout.ts";

export interface RebuildTask {
  readonly blob: Commitment;
  /** Enough proven runs, encoded. */
  readonly runs: Uint8Array;
}

const code = await loadErasureCode();
const native = await import("../../../ledger/tables/pair_hasher_native.ts").catch(() => undefined);
useHashPairs(native?.nativePairHasher.hashPairs);

parentPort?.on("message", ({ blob, runs }: RebuildTask) => {
  const rebuilt = rebuildBlob(code, blob, provenRunsOf(blob, runs) ?? []);
  assert(rebuilt.type !== "tooFewPieces", "the node has gathered enough pieces");
  parentPort?.postMessage(rebuilt.type === "void" ? null : rebuilt.tree.data);
});
