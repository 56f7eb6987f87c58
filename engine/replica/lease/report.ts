/** RS12: what a node reports to its signer, in a real node and in the simulator. */

import type { NodeReport } from "../../../types/signer/messages.ts";
import { hasLinkedQuorum } from "../epochs/linked_quorum.ts";
import type { ReplicaStatus } from "../interface.ts";
import type { FaultSample, OwnFault } from "./fault_watch.ts";

/** A node that has more final blocks than this to execute would hold the lease for long before it could take it (RS10). */
const BEHIND_MAX = 256;

export interface ReportSources extends Pick<FaultSample, "validators" | "ownKey" | "linked"> {
  readonly status: Pick<ReplicaStatus, "epoch" | "executedHeight" | "lease">;
  /** A height that an honest validator has executed. */
  readonly vouchedHeight: number;
  readonly isLoadingSnapshot: boolean;
  readonly fault: OwnFault | undefined;
}

/** Only executed blocks count, since a vote needs their roots. Consensus learns of final blocks from their headers alone, so its height
 *  also keeps up in a node that catches up, or whose ledger hangs. */
export function reportOf(sources: ReportSources): NodeReport {
  const { status, vouchedHeight, fault } = sources;
  const { epoch, executedHeight: finalHeight } = status;
  const isFarBehind = sources.isLoadingSnapshot || vouchedHeight > finalHeight + BEHIND_MAX;
  // Silent links stay open for a while, and are no quorum.
  const hasQuorum = fault !== "noPeers" && hasLinkedQuorum(sources.validators, sources);
  return { epoch, finalHeight, hasQuorum, canWork: fault === undefined && (status.lease === "active" || !isFarBehind) };
}
