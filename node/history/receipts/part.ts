/** X59, X60: the node part that records and proves receipts while the markets are not loaded. */

import { MARKETS_INDEXES, RECEIPTS_FILE, RECEIPTS_REWINDING } from "../../../storage/indexes/receipt_file.ts";
import { resultProofRoute } from "../../../types/rpc/receipt_proof.ts";
import type { NodeModule } from "../../modules/interface.ts";
import type { ModuleService, ServiceContext } from "../../modules/service.ts";
import { serveStored } from "../../rpc/http/serve_stored.ts";
import { openKeeper } from "../keeper.ts";
import { activeSince } from "../recording.ts";
import { type Entry, RECEIPTS_KEEPER } from "./keeper.ts";
import { createProofWaits } from "./proof_waits.ts";
import { createResultProofs, type ReceiptReads, type ReceiptSource } from "./route.ts";

/** What a block counts in a queue. */
const BLOCK_BYTES = 2_048;

export const RECEIPT_FILES: Pick<NodeModule, "databases" | "recorded"> = {
  databases: [RECEIPTS_FILE],
  recorded: { isDue: ({ hasReceiptHistory }) => hasReceiptHistory, rewinding: RECEIPTS_REWINDING, indexes: Object.values(MARKETS_INDEXES) },
};

export const receiptsNode: NodeModule<ModuleService & ReceiptSource> = {
  ...RECEIPT_FILES,
  fileKinds: ["markets"],
  start,
  routes(view) {
    const prove = createResultProofs(view.core);
    return [serveStored(view.core, resultProofRoute, (wanted, { req }) => prove({ ...wanted, signal: req.raw.signal }, view.service))];
  },
};

function start(context: ServiceContext): ModuleService & ReceiptSource {
  const { ledger, certified } = context;
  const waits = createProofWaits(context);
  const kept = context.keepsHistory ? openKeeper(RECEIPTS_KEEPER, context.chainId, context) : undefined;
  let isStopped = false;
  const history = kept && {
    // A request that waited while the markets took the file over must not open it again.
    proveReceipt: (...given: Parameters<ReceiptReads["proveReceipt"]>) => (isStopped ? undefined : kept.ask.proveReceipt(...given)),
    get first() {
      return isStopped ? ledger.height : kept.ask.firstHeight();
    },
  };
  let edge: Entry["edge"];
  return {
    beforeBlock() {
      edge = kept && ledger.query("historyEdge");
    },
    onExecuted({ height, timeMs }, { events }) {
      if (events === undefined) return;
      const entries = [{ eventsRoot: events.eventsRoot, receiptsRoot: events.receiptsRoot, edge }];
      kept?.tell(BLOCK_BYTES).note({ height, since: edge && activeSince(ledger.modules.active), timeMs, entries, bytes: BLOCK_BYTES });
    },
    beforeSnapshot: () => kept?.call.sync(),
    onFinal() {
      kept?.tell(0).noteFinal();
      waits.noteFinal();
    },
    stop() {
      isStopped = true;
      waits.stop();
      kept?.call.stop();
    },
    waitForProof: waits.wait,
    get receipts() {
      return ledger.query("historyEdge") && { history, certified };
    },
    get gaps() {
      return kept?.gaps ?? [];
    },
    get bytes() {
      return kept?.bytes ?? 0;
    },
  };
}
