/** KG10: the DKG computes what a final block does to it before the block goes to the ledger, in as many steps as that takes. Messages
 *  and timers are handled in between, and see the DKG as it was before the block. */

import { KEYGEN_STEP_POINTS_MAX } from "../../sealing/keygen/interface.ts";
import { armTimer, type Context } from "../context.ts";
import { keygenBlockOf } from "./apply_block.ts";
import type { ExecutableFinalBlock } from "./execution.ts";
import { laterBlocksOf } from "./later_blocks.ts";

/** Begins the block's execution, at once unless the DKG has much to compute. */
export function beginWhenPrepared(context: Context, block: ExecutableFinalBlock): void {
  const pieces = context.sealing?.keygen.prepare(keygenBlockOf(block));
  if (pieces === undefined) return begin(context, block);
  context.blocks.preparing = { ...block, pieces };
  continuePreparation(context);
}

export function continuePreparation(context: Context): void {
  const { blocks, outbox } = context;
  if (blocks.preparing === undefined || context.armed.has("keygen")) return;
  const { pieces, ...block } = blocks.preparing;
  while (outbox.keygenPoints < KEYGEN_STEP_POINTS_MAX) {
    const piece = pieces.next();
    if (piece.done === true) {
      blocks.preparing = undefined;
      return begin(context, block);
    }
    outbox.keygenPoints += piece.value;
  }
  armTimer(context, "keygen", 0);
}

function begin(context: Context, block: ExecutableFinalBlock): void {
  context.blocks.execution.begin(block, (countMax) => laterBlocksOf(context, block.header, countMax));
}
