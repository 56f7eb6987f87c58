/** Records the history of margin accounts behind execution: a block is only queued, and a timer writes it. The file is synced before each
 *  snapshot, so whatever a crash loses is produced again when the blocks after that snapshot are replayed (X233). */

import { messageOf } from "../../../../command/failure.ts";
import { type Kept, openKeeper } from "../../../../node/history/keeper.ts";
import type { ModuleService, ServiceContext } from "../../../../node/modules/service.ts";
import { createBlockNotes } from "./block_notes.ts";
import { history as keeper, type MarginKeeper, rowsOf } from "./keeper.ts";
import { TriggerLog } from "./trigger_log.ts";

export interface MarginNodeService extends ModuleService {
  readonly ledger: ServiceContext["ledger"];
  /** Undefined if the node keeps none, or the file cannot be made: a validator works without it. */
  readonly history: Pick<Kept<MarginKeeper>, "ask" | "call"> | undefined;
  readonly triggers: TriggerLog;
}

const ROW_BYTES = 1_024;

export function startMargin(context: ServiceContext): MarginNodeService {
  const { ledger } = context;
  const history = openHistory(context);
  const triggers = new TriggerLog(ledger, (height) => history?.call.triggerUpdatesAt(height));
  if (history !== undefined) return record(history, triggers, context);
  return { ledger, history, triggers, onExecuted: (block, result) => triggers.note(block, result) };
}

function openHistory(context: ServiceContext): Kept<MarginKeeper> | undefined {
  if (!context.keepsHistory) return undefined;
  try {
    return openKeeper(keeper, context.chainId, context);
  } catch (error) {
    context.log.warn({ reason: messageOf(error) }, "no history of margin accounts is kept: its file cannot be made");
    return undefined;
  }
}

function record(history: Kept<MarginKeeper>, triggers: TriggerLog, { ledger }: ServiceContext): MarginNodeService {
  const notes = createBlockNotes(ledger);
  // Blocks that are replayed at a start may be in the file already.
  const recordedHeight = history.call.heights.height;
  return {
    ledger,
    history,
    triggers,
    beforeBlock: (height) => (height > recordedHeight ? notes.begin(height) : undefined),
    onExecuted(block, result) {
      triggers.note(block, result);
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
