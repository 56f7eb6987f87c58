/** A node's in-memory records for the RPC, the log, and validators that reconnect. */

import { createBuiltBlocks } from "./builder/built_blocks.ts";
import { createBusyShare } from "./driver/busy_share.ts";
import { createLatestMessages } from "./driver/latest_messages.ts";
import { createViewLog } from "./driver/view_log.ts";
import { createTransactionTracker } from "./ingress/transaction_tracker.ts";
import { RECENT_SUMMARIES_MAX, SEALED_PROGRESS_LIMITS, TRACKER_LIMITS } from "./limits.ts";
import { createPeerBudgets } from "./network/peer_budgets.ts";
import { createRecentSummaries } from "./rpc/readers/block_summaries.ts";
import { createSealedProgress } from "./rpc/readers/sealed_progress.ts";

export function createRecords() {
  const busy = createBusyShare();
  return {
    tracker: createTransactionTracker(TRACKER_LIMITS),
    sealed: createSealedProgress(SEALED_PROGRESS_LIMITS),
    built: createBuiltBlocks(),
    latest: createLatestMessages(),
    views: createViewLog(),
    busy,
    budgets: createPeerBudgets(busy),
    summaries: createRecentSummaries(RECENT_SUMMARIES_MAX),
  };
}
