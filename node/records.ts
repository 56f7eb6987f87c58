/** A node's in-memory records for the RPC, the log, and validators that reconnect. */

import { createBuiltBlocks } from "./builder/built_blocks.ts";
import { createBusyShare } from "./driver/busy_share.ts";
import { createLatestMessages } from "./driver/latest_messages.ts";
import { createViewLog } from "./driver/view_log.ts";
import { createVoteArrivals } from "./driver/vote_arrivals.ts";
import { createTransactionTracker } from "./ingress/transaction_tracker.ts";
import { RECENT_SUMMARIES_MAX, SEALED_PROGRESS_LIMITS, TRACKER_LIMITS } from "./limits.ts";
import type { Machine } from "./machine/machine.ts";
import { createPeerBudgets } from "./network/peer_budgets.ts";
import { indexOfLink } from "./network/validator_links.ts";
import { createRecentSummaries } from "./rpc/readers/block_summaries.ts";
import { createSealedProgress } from "./rpc/readers/sealed_progress.ts";

export type NodeRecords = ReturnType<typeof createRecords>;

export function createRecords({ identity, epochs }: Pick<Machine, "identity" | "epochs">) {
  const busy = createBusyShare();
  return {
    tracker: createTransactionTracker(TRACKER_LIMITS),
    sealed: createSealedProgress(SEALED_PROGRESS_LIMITS),
    built: createBuiltBlocks(),
    latest: createLatestMessages(),
    views: createViewLog(),
    voteArrivals: createVoteArrivals({
      heartbeatMs: identity.genesis.parameters.heartbeatMs,
      currentSet: () => epochs?.machine.state.set ?? identity.genesis,
      indexOfLink: (link) => indexOfLink(epochs, link),
    }),
    busy,
    budgets: createPeerBudgets(busy),
    summaries: createRecentSummaries(RECENT_SUMMARIES_MAX),
  };
}
