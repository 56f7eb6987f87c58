/** Records the history of margin accounts behind execution: a block is only queued, and a timer writes it. The file is synced before each
 *  snapshot, so whatever a crash loses is produced again when the blocks after that snapshot are replayed (X233). */

import { messageOf } from "../../../node/command/failure.ts";
import { type Kept, openKeeper } from "../../../node/history/keeper.ts";
import type { ModuleService, ServiceContext } from "../../../node/modules/service.ts";
import { createBlockNotes } from "./block_notes.ts";
import { history as keeper, type MarginKeeper, rowsOf } from "./keeper.ts";

export interface MarginNodeService extends ModuleService {
  readonly ledger: ServiceContext["ledger"];
  readonly history: Pick<Kept<MarginKeeper>, "ask" | "call">;
}

const ROW_BYTES = 1_024;

/** Undefined if the node keeps no history, or the file cannot be made: a validator works without it. */
export function startMargin(context: ServiceContext): MarginNodeService | undefined {
  if (!context.keepsHistory) return undefined;
  try {
    return record(openKeeper(keeper, context.chainId, context), context);
  } catch (error) {
    context.log.warn({ reason: messageOf(error) }, "no history of margin accounts is kept: its file cannot be made");
    return undefined;
  }
}

function record(history: Kept<MarginKeeper>, { ledger }: ServiceContext): MarginNodeService {
  const notes = createBlockNotes(ledger);
  // Blocks that are replayed at a start may be in the file already.
  const recordedHeight = history.call.heights.height;
  return {
    ledger,
    history,
    beforeBlock: (height) => (height > recordedHeight ? notes.begin(height) : undefined),
    onExecuted(block, result) {
      const noted = block.height > recordedHeight ? notes.end(block, result) : undefined;
      if (noted !== undefined) history.tell(ROW_BYTES * rowsOf(noted)).note(noted);
    },
    beforeSnapshot: () => history.call.sync(),
    get gaps() {
      return history.gaps;
    },
    get bytes() {
      return history.bytes;
    },
    stop: () => history.call.stop(),
  };
}
