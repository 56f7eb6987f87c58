/** The hasher of simulated ledgers, chosen as a node chooses it. L13: all give the same bytes, so no run depends on the choice. */

import type { PairHasher } from "../../ledger/tables/pair_hasher.ts";
import { wasmPairHasher } from "../../ledger/tables/pair_hasher_wasm.ts";

export const pairHasher: PairHasher = await import("../../ledger/tables/pair_hasher_native.ts").then(
  ({ nativePairHasher }) => nativePairHasher,
  () => wasmPairHasher,
);
