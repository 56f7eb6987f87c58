/** Chooses the library that hashes the state tree (L13). */

import { messageOf } from "../../command/failure.ts";
import type { PairHasher } from "../../ledger/tables/pair_hasher.ts";
import { wasmPairHasher } from "../../ledger/tables/pair_hasher_wasm.ts";
import type { Logger } from "../operator/logger.ts";

/** The native hasher where it loads; the portable one gives the same roots more slowly. */
export async function loadPairHasher(log: Pick<Logger, "warn">): Promise<PairHasher> {
  try {
    return (await import("../../ledger/tables/pair_hasher_native.ts")).nativePairHasher;
  } catch (error) {
    log.warn({ reason: messageOf(error) }, "native hashing (hashtree) does not load; the portable hasher is used");
    return wasmPairHasher;
  }
}
