/** All limits and intervals of a node. `node/DESIGN.md` says what happens when each queue is full. */

import { type DelayBounds, pushedTransactionsMaxFor, resendMsFor } from "../consensus/distance.ts";
import type { ReplicaConfig } from "../engine/replica/config.ts";
import type { SealingConfig } from "../engine/replica/sealing/sealing.ts";
import { NETWORK_LIMITS } from "../p2p/limits.ts";
import type { ChainParameters } from "../types/genesis.ts";
import { Height } from "../types/ids.ts";
import { BLOCK_BODY_BYTES_MAX, BLOCK_TRANSACTIONS_MAX, COMMON_HEIGHTS_APART } from "../types/limits.ts";
import type { NodeConfig } from "./config/config.ts";
import type { InputQueueLimits } from "./driver/input_queue.ts";
import type { UnprovenBlocks } from "./driver/unproven_blocks.ts";
import type { ViewPacing } from "./driver/view_pacing.ts";
import type { AdmissionLimits } from "./ingress/admission_control.ts";
import type { TransactionTrackerLimits } from "./ingress/transaction_tracker.ts";

const KIB = 1024;
const MIB = 1024 * KIB;

export const INPUT_QUEUE_LIMITS: InputQueueLimits = { peerInputsMax: 4_096, peerBytesMax: 32 * MIB };

export const INGRESS_LIMITS: TransactionIngressLimits = { admissionsMax: 16_384, verifiedMax: 65_536, repeatedBytesMax: 16 * MIB };

/** Admission control for open transactions (W1 to W5). */
export const ADMISSION_LIMITS: AdmissionLimits = {
  waitMsMax: 320,
  workUnitBytes: 4_096,
  workPerSecondMin: 1_125,
  rateWindowMs: 2_000,
  blocksAveraged: 1,
  standstillMs: 1_000,
  waitingMax: 65_536,
};

/** W1. A payload has no signature and is not executed, so it costs far less than a transfer, and its bytes are most of that. Most
 *  of a block's time is then that of an empty one, so its estimate matters more. */
export const PAYLOAD_ADMISSION_LIMITS: AdmissionLimits = {
  ...ADMISSION_LIMITS,
  workUnitBytes: 256,
  workPerSecondMin: 20_000,
  blocksAveraged: 3,
};

/** W6. Sealed transactions stay in the backlog until they are opened, which takes about a quarter longer than to become final. The
 *  minimum is low enough for a slow machine whose code is still cold. */
export const SEALED_ADMISSION_LIMITS: AdmissionLimits = { ...ADMISSION_LIMITS, waitMsMax: 400, workPerSecondMin: 80 };

export const TRACKER_LIMITS: TransactionTrackerLimits = { acceptedMax: 65_536, droppedMax: 8_192, waitersMax: 1_024 };

export const SIGNATURE_QUEUE_LIMITS = { checksMax: 16_384, bytesMax: 16 * MIB, batchDeadlineMs: 5_000 } as const;

/** Event subscribers keep their connections open, and may use half of them. */
export const RPC_LIMITS = { requestsMax: 2_048, connectionsMax: 2_048 } as const;

/** Z4: file descriptors that listeners may not use. They are for the store and its indexes (about 300 on a long chain), the runtime, and
 *  peers that we dial. */
export const RESERVED_FILES = 512;

/** Z6: a node is not ready when a block is overdue by this long, in ms. */
export const OVERDUE_MS_MAX = 10_000;

/** SP14, in ms. The pause is half the shortest interval of resends. A wait outlasts the usual heartbeat, which brings the next CC. */
export const PROOF_LIMITS = { pauseMs: 250, waitMsMax: 2_000 } as const;

/** Y4: the number of recent heights that can be listed without reading the store. */
export const RECENT_SUMMARIES_MAX = 256;

/** The number of ordered, unexecuted blocks whose transactions the RPC can locate. */
export const SEALED_PROGRESS_LIMITS = { blocksMax: 256 } as const;

/** The sealed lane. Times in ms, sizes in bytes. */
export const SEALING_CONFIG: SealingConfig = {
  pool: { countMax: 16_384, bytesMax: 32 * MIB, senderCountMax: 1_024 },
  // Below `fewSealed`, the extra hop to an opener costs more than combining the shares everywhere. After `openMs`, every validator
  // combines all shares itself, so an early fallback makes a busy machine busier. Below `offloadMin`, waking a worker costs about
  // as much as the work.
  opening: { fewSealed: 4, offloadMin: 8, openMs: 250 },
  // Gossip usually brings the leader a new transaction well within this time, and its proposal then makes a newer list needless.
  listIntervalMs: 100,
};

/** A builder's limits: the minimum time between bids for one block, in ms; bid bytes per second to one leader, which is half the link's
 *  allowance so that transactions fit too; and searchers' bundles being verified at once, and per second. */
export const BUILDER_AGENT_LIMITS = {
  rebidMs: 8,
  bidBytesPerSecond: NETWORK_LIMITS.builderBytesPerSecond / 2,
  bundlesCheckingMax: 256,
  bundlesPerSecond: 500,
} as const;

/** The size of the buffer for unread log lines, in bytes. */
export const LOG_WAITING_BYTES_MAX = MIB;

/** How long shutdown waits for the last log lines to be written. */
export const LOG_FLUSH_MS = 500;

/** How long a clean stop may take before the process ends anyway. */
export const STOP_DEADLINE_MS = 5_000;

/** E30: a state sync request that takes longer, in ms, goes to another peer. */
export const STATE_SYNC_DEADLINE_MS = 5_000;

/** Interval of the summary line in the log. */
export const SUMMARY_INTERVAL_MS = 10_000;

/** Intervals in blocks. A test that cannot wait for thousands of blocks sets its own, the same for all nodes. */
export interface HeightDistances {
  /** The interval between snapshots for our own restarts. */
  readonly snapshotBlocks: number;
  readonly commonHeightsApart: number;
  /** E30: a node this far behind uses state sync instead of fetching all blocks. An archive node never does if any peer has the blocks. */
  readonly stateSyncLeadMin: number;
  /** Limits how many recent blocks a start reads, for tests that prune more than E33 allows. Default: all that lanes and leader selection
   *  depend on. */
  readonly recalledBlocks?: number | undefined;
}

export const HEIGHT_DISTANCES: HeightDistances = {
  snapshotBlocks: 1_024,
  commonHeightsApart: COMMON_HEIGHTS_APART,
  stateSyncLeadMin: 4 * COMMON_HEIGHTS_APART,
};

export type BlockLimits = Pick<ReplicaConfig, "blockBytesMax" | "blockTransactionsMax">;

/** SP26: the most that a leader puts into a block's unencrypted part. A ledger's budget of work is reckoned for half of the protocol's
 *  block, which also leaves room for the sealed lane. Raw bytes have neither. */
export function blockLimitsOf(application: string): BlockLimits {
  return application === "null"
    ? { blockBytesMax: BLOCK_BODY_BYTES_MAX, blockTransactionsMax: BLOCK_TRANSACTIONS_MAX }
    : { blockBytesMax: 4 * MIB, blockTransactionsMax: 8_192 };
}

/** The replica's local settings, on which nodes need not agree. Times in ms, sizes in bytes. */
export function replicaConfig(
  parameters: ChainParameters,
  chosen: Pick<NodeConfig, "bids" | "newRulesFromHeight" | "returnedLanes" | "checkpoint" | "signer">,
  {
    pacing,
    unproven,
    distances,
    distance,
    application,
  }: {
    readonly application: string;
    readonly distance: { readonly roundTripMs: number };
    readonly pacing: Pick<ViewPacing, "delayMs">;
    readonly unproven: Pick<UnprovenBlocks, "delayMs">;
    readonly distances: HeightDistances;
  },
): ReplicaConfig {
  const { bids, returnedLanes: returned } = chosen;
  const newRulesFromHeight = chosen.newRulesFromHeight === undefined ? undefined : Height.of(chosen.newRulesFromHeight);
  const { deltaMsMin, deltaMsMax, heartbeatMs } = parameters;
  const bounds = (): DelayBounds => ({ deltaMsMin, deltaMsMax, roundTripMs: distance.roundTripMs });
  return {
    consensus: {
      deltaMsMin,
      deltaMsMax,
      heartbeatMs,
      newRulesFromHeight,
      disownedView: chosen.signer?.disownedView,
      get roundTripMs() {
        return distance.roundTripMs;
      },
      get resendMs() {
        return resendMsFor(bounds());
      },
      get proposeDelayMs() {
        return pacing.delayMs;
      },
      get proofDelayMs() {
        return unproven.delayMs;
      },
      commonHeightsApart: distances.commonHeightsApart,
    },
    pool: { countMax: 65_536, bytesMax: 32 * MIB, senderCountMax: 4_096 },
    ...blockLimitsOf(application),
    get pushedTransactionsMax() {
      return pushedTransactionsMaxFor(bounds());
    },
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
  /** Client transactions that wait for their validation result. */
  readonly admissionsMax: number;
  /** The number of recently verified transaction hashes that are cached to avoid a second check (Y5). */
  readonly verifiedMax: number;
  /** The total size of duplicate transactions that wait for a running check. */
  readonly repeatedBytesMax: number;
}

/** V8's default would let each busy thread keep about 100 MB of garbage. */
export const THREAD_RESOURCE_LIMITS = { maxYoungGenerationSizeMb: 24 } as const;
