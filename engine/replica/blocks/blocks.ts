/** The replica's state for the blocks between the last executed one and the tip. */

import type { BlockHeader } from "../../../types/blocks/block.ts";
import type { RecentHashes } from "../../../types/collections/hash_list.ts";
import type { BlockHash, Height, TransactionHash, ValidatorIndex, View } from "../../../types/ids.ts";
import type { Pieces } from "../../../types/pieces.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import type { Bodies, Body } from "./bodies.ts";
import type { CatchUp, HashedHeader } from "./catch_up_state.ts";
import type { CheckpointWalk } from "./checkpoint.ts";
import type { ExecutableFinalBlock, Execution } from "./execution.ts";
import type { FastCounts } from "./fast_counts.ts";
import type { PendingWork } from "./pending_work.ts";
import type { SyncPeers } from "./sync_peers.ts";
import type { TransactionCache } from "./transaction_cache.ts";

/** A block that is final but not yet executed, since its body or an earlier one is missing. */
export interface QueuedFinal {
  readonly blockHash: BlockHash;
  readonly header: BlockHeader;
  readonly certificate: Certificate;
  /** E6: the certificate is of this tail block. */
  readonly tail?: BlockHeader | undefined;
}

/** LT5: our requests in a view that we lead. */
export interface Leading {
  readonly copiesDueMs: number;
  isParentRequested: boolean;
}

/** CL32: the state of awaited_header.ts. */
export interface HeaderRequests {
  /** The last executed block with sealed transactions, from `requestedHeaders` on. */
  sealedHeight: Height;
  /** The same for transactions of any kind. */
  contentHeight: Height;
  /** The highest request of anybody. */
  wantedHeight: Height;
  /** The same without those of our own readers that do not wait. Only these requests count for open transactions. */
  awaitedHeight: Height;
  /** The highest of each that the validators must learn from us. */
  readonly toSend: { wantedHeight: Height; awaitedHeight: Height };
  sentHeight: Height;
  /** When the chain counts as quiet, unless another block is executed before. */
  quietAtMs: number;
}

export interface Blocks {
  readonly bodies: Bodies;
  readonly transactionCache: TransactionCache;
  /** Complete bodies whose validation waits for an earlier block to arrive or be executed. */
  readonly awaitingEarlier: Set<Body>;
  readonly finalQueue: QueuedFinal[];
  /** SP14: final blocks without a checked CC that wait for their decryption or their parent's execution, ascending. */
  readonly unopened: HashedHeader[];
  /** The highest final block, with or without a checked CC. */
  orderedHeight: Height;
  /** CL32: the last executed height for whose header we have had commit votes checked. */
  checkedForHeader?: Height | undefined;
  readonly headerRequests: HeaderRequests;
  readonly execution: Execution;
  /** KG10: the next block to be executed, while the DKG computes it. */
  preparing?: (ExecutableFinalBlock & { readonly pieces: Pieces<void> }) | undefined;
  /** Header of the final head; undefined at genesis. */
  finalHeader: BlockHeader | undefined;
  /** Final bodies kept for peers that are still fetching them, oldest first. */
  readonly retained: BlockHash[];
  /** Recently finalized transaction hashes, so that late gossip does not order them again. */
  readonly recentlyFinal: RecentHashes<TransactionHash>;
  readonly fastCounts: FastCounts;
  readonly work: PendingWork;
  tipView: View;
  /** Missing transactions of blocks up to this view are requested without a grace period. */
  noGraceUntilView?: View | undefined;
  /** `overdueMs`: Δ after it was certified. */
  certifiedTip: { readonly view: View; readonly blockHash: BlockHash; readonly overdueMs: number } | undefined;
  /** Undefined in the views of others. */
  leading?: Leading | undefined;
  /** LT5: the view of the last proposal that came over each validator's link. */
  readonly proposers: Map<ValidatorIndex, { readonly view: View; readonly peer: PeerKey }>;
  /** A quorum certified a state that differs from ours. */
  hasDiverged: boolean;
  /** FE3: what `dropUnderpriced` had seen when it last left nothing underpriced in the pools. */
  repricedAt?: number | undefined;
  readonly catchUp: CatchUp;
  readonly checkpoint: CheckpointWalk;
  readonly syncPeers: SyncPeers;
}
