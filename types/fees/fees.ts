/** The declaration of the fees module: floors, targets and the state of the prices (modules/fees/SPEC.md). */

import { defineModule } from "../modules/declaration.ts";
import { t } from "../schema/index.ts";
import { FEE_DIMENSIONS, LOWEST_BLOCKS } from "./prices.ts";

export const WEIGHT_LIST_BYTES_MAX = 900;

/** Congestion fees. The module has no operations: a plan sets its parameters, and the kernel reports each block's use to it. */
export const fees = defineModule({
  id: 13,
  name: "fees",
  version: 1,
  maturity: "beta",
  /** Floors are in the smallest unit of the fee asset. Targets are use per second, and 0 keeps a price at its floor. `weights` gives
   *  operations more gas than their slots, as in "markets.place=4,margin.hookStep=20". */
  parameters: {
    transactionFloor: t.u32,
    transactionTarget: t.u32,
    gasFloor: t.u32,
    gasTarget: t.u32,
    sealedFloor: t.u32,
    sealedTarget: t.u32,
    blobFloor: t.u32,
    blobTarget: t.u32,
    weights: t.text(WEIGHT_LIST_BYTES_MAX),
  },
  tables: {
    dimensions: {
      key: { dimension: t.enum(...FEE_DIMENSIONS) },
      value: {
        floor: t.u32,
        target: t.u32,
        /** In thousandths. */
        excess: t.u64,
        /** FE15: the lowest floor before the last plan. */
        earlierFloor: t.u32,
        /** The price steps of the last blocks, oldest first. The last is that of the next block. */
        steps: t.bytes(LOWEST_BLOCKS),
      },
      depth: 5,
      ordered: true,
    },
    /** The time of the last block. FE15: for `graceBlocks` more blocks the earlier floors count, or the fixed fees if `wasFixed`. */
    clock: { key: {}, value: { timeMs: t.u64, graceBlocks: t.u32, wasFixed: t.bool }, depth: 4 },
  },
  rows: { dimensions: "operator" },
});
