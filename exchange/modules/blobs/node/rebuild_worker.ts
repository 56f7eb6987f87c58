/** The thread that rebuilds blobs (DA4). It responds to each task with all chunks, or with null if the blob is void. */

import { parentPort } from "node:worker_threads";
import { useHashPairs } from "../../../../crypto/hashes.ts";
import { assert } from "../../../../types/assert.ts";
import { rebuildBlob } from "../crypto/coding.ts";
import { provenRunsOf } from "../crypto/runs.ts";
import type { Commitment } from "../wire/layout.ts";
import { loadErasureCode } from "./erasure_code.ts";

export interface RebuildTask {
  readonly blob: Commitment;
  /** Enough proven runs, encoded. */
  readonly runs: Uint8Array;
}

const code = await loadErasureCode();
const native = await import("../../../../ledger/tables/pair_hasher_native.ts").catch(() => undefined);
useHashPairs(native?.nativePairHasher.hashPairs);

parentPort?.on("message", ({ blob, runs }: RebuildTask) => {
  const rebuilt = rebuildBlob(code, blob, provenRunsOf(blob, runs) ?? []);
  assert(rebuilt.type !== "tooFewPieces", "the node has gathered enough pieces");
  parentPort?.postMessage(rebuilt.type === "void" ? null : rebuilt.tree.data);
});
