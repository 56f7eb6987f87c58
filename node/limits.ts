/** Every bound and pace of one node in one place; `node/DESIGN.md` says what happens at each queue's bound. */

import type { ReplicaConfig } from "../engine/replica/config.ts";
import type { SealingConfig } from "../engine/replica/sealing/sealing.ts";
import { NETWORK_LIMITS } from "../p2p/limits.ts";
import type { ChainParameters } from "../types/genesis.ts";
import { Height } from "../types/ids.ts";
import { BLOCK_TRANSACTIONS_MAX, COMMON_HEIGHTS_APART } from "../types/limits.ts";
import type { NodeConfig } from "./config/config.ts";
import type { InputQueueLimits } from "./driver/input_queue.ts";
import type { ViewPacing } from "./driver/view_pacing.ts";
import type { AdmissionLimits } from "./ingress/admission_control.ts";
import type { TransactionTrackerLimits } from "./ingress/transaction_tracker.ts";

const KIB = 1024;
const MIB = 1024 * KIB;

export const INPUT_QUEUE_LIMITS: InputQueueLimits = { peerInputsMax: 4_096, peerBytesMax: 32 * MIB };

export const INGRESS_LIMITS: TransactionIngressLimits = { admissionsMax: 16_384, verifiedMax: 65_536, repeatedBytesMax: 16 * MIB };

/** W1 to W5. */
export const ADMISSION_LIMITS: AdmissionLimits = {
  waitMsMax: 320,
  workPerSecondMin: 2_000,
  rateWindowMs: 2_000,
  standstillMs: 1_000,
  waitingMax: 65_536,
};

/** W6. A sealed transaction costs about eight times as much as an open one. */
export const SEALED_ADMISSION_LIMITS: AdmissionLimits = { ...ADMISSION_LIMITS, workPerSecondMin: 250 };

export const TRACKER_LIMITS: TransactionTrackerLimits = { acceptedMax: 65_536, droppedMax: 8_192, waitersMax: 1_024 };

export const SIGNATURE_QUEUE_LIMITS = { checksMax: 16_384, bytesMax: 16 * MIB, batchDeadlineMs: 5_000 } as const;

/** Followers of events keep their connections for good, and may have half of them. */
export const RPC_LIMITS = { requestsMax: 2_048, connectionsMax: 2_048 } as const;

/** Z4: open files that no listener may take: those of the store and its indexes (about 300 on a long chain), of the runtime, and of peers that we dial. */
export const RESERVED_FILES = 512;

/** Z6: a node is not ready when a block is overdue by this long, in ms. */
export const OVERDUE_MS_MAX = 10_000;

/** Y4: heights that are listed without a look into the store. */
export const RECENT_SUMMARIES_MAX = 256;

/** Ordered blocks that wait to be executed, of which the RPC can tell where their transactions stand. */
export const SEALED_PROGRESS_LIMITS = { blocksMax: 256 } as const;

/** The sealed lane. Times in ms, sizes in bytes. */
export const SEALING_CONFIG: SealingConfig = {
  pool: { countMax: 16_384, bytesMax: 32 * MIB, senderCountMax: 1_024 },
  // Up to here the hop to an opener costs more than combining everywhere.
  // The fall-back has everybody combine everything: on a busy machine an early one makes the machine busier.
  opening: { fewSealed: 4, openMs: 250 },
  // What is new after a quiet moment is told at once, whatever this says; each further list costs its leader a check of a hundred entries.
  listIntervalMs: 10,
};

/** A builder: bids for one block are at least so far apart, in ms; bytes of bids to one leader a second, half of what its link may carry so that transactions
 *  find room; bundles of searchers that may be checked at once, and a second. */
export const BUILDER_AGENT_LIMITS = {
  rebidMs: 8,
  bidBytesPerSecond: NETWORK_LIMITS.builderBytesPerSecond / 2,
  bundlesCheckingMax: 256,
  bundlesPerSecond: 500,
} as const;

/** Log lines that wait for whoever reads them, in bytes. */
export const LOG_WAITING_BYTES_MAX = MIB;

/** How long the last log lines are waited for at the end. */
export const LOG_FLUSH_MS = 500;

/** How long a clean stop may take before the process ends anyway. */
export const STOP_DEADLINE_MS = 5_000;

/** E30: what takes longer is asked elsewhere, in ms. */
export const STATE_SYNC_DEADLINE_MS = 5_000;

/** Interval of the summary line in the log. */
export const SUMMARY_INTERVAL_MS = 10_000;

/** Distances between heights; a test that has no time for thousands of them brings its own, the same for all nodes. */
export interface HeightDistances {
  /** Snapshots for our own restarts. */
  readonly snapshotBlocks: number;
  readonly commonHeightsApart: number;
  /** E30: a node this far behind loads a snapshot instead of all blocks; an archive never does if anybody has the blocks. */
  readonly stateSyncLeadMin: number;
  /** A start reads no more of the last blocks, where a test has pruned closer than E33 allows. Left out: all that lanes and leaders depend on. */
  readonly recalledBlocks?: number | undefined;
}

export const HEIGHT_DISTANCES: HeightDistances = {
  snapshotBlocks: 1_024,
  commonHeightsApart: COMMON_HEIGHTS_APART,
  stateSyncLeadMin: 4 * COMMON_HEIGHTS_APART,
};

/** Paces of the machine that are not the chain's business. Times in ms, sizes in bytes. */
export function replicaConfig(
  parameters: ChainParameters,
  chosen: Pick<NodeConfig, "bids" | "newRulesFromHeight" | "returnedLanes" | "checkpoint">,
  { pacing, distances }: { readonly pacing: Pick<ViewPacing, "delayMs">; readonly distances: HeightDistances },
): ReplicaConfig {
  const { bids, returnedLanes: returned } = chosen;
  const newRulesFromHeight = chosen.newRulesFromHeight === undefined ? undefined : Height.of(chosen.newRulesFromHeight);
  const { deltaMsMin, deltaMsMax, heartbeatMs } = parameters;
  return {
    consensus: {
      ...{ deltaMsMin, deltaMsMax, heartbeatMs, newRulesFromHeight, resendMs: Math.max(500, 4 * deltaMsMin) },
      get proposeDelayMs() {
        return pacing.delayMs;
      },
      commonHeightsApart: distances.commonHeightsApart,
    },
    pool: { countMax: 65_536, bytesMax: 32 * MIB, senderCountMax: 4_096 },
    blockBytesMax: 4 * MIB,
    blockTransactionsMax: Math.min(8_192, BLOCK_TRANSACTIONS_MAX),
    snapshotBlocks: distances.snapshotBlocks,
    requestDeadlineMs: 5_000,
    syncDelayMs: 500,
    bodyGraceMs: 10,
    bodyRetryMs: 100,
    observerGraceMs: 250,
    republishMs: 2_000,
    returnedLanes: returned && { fromHeight: Height.of(returned.fromHeight), toHeight: Height.of(returned.toHeight) },
    checkpoint: chosen.checkpoint,
    takesBids: bids,
  };
}

export interface TransactionIngressLimits {
  /** Client transactions that wait for their verdict. */
  readonly admissionsMax: number;
  /** Hashes of transactions whose signature was found valid lately (Y5): not checked again. */
  readonly verifiedMax: number;
  /** Of transactions that came again while they are being checked. */
  readonly repeatedBytesMax: number;
}
