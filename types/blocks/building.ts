/** What the replica reports to a builder: which block may be built next, what it can be built from, and what became of a bundle. Types
 *  only; the rules B1 to B11 are in `engine/builder/SPEC.md`. */

import type { GroupResult, ParsedTransaction } from "../application.ts";
import type { AccountId, BidHash, BlockHash, Height, TransactionHash, ValidatorIndex, View } from "../ids.ts";
import type { ProtocolRules } from "../protocol_rules.ts";
import type { SealingKey } from "../sealing/sealing.ts";
import type { Proposal } from "./block.ts";

/** A block that a builder may bid for. A node that follows the chain can ask for it, and is notified as soon as the parent's body is
 *  validated or its view is over. */
export interface Opportunity {
  readonly height: Height;
  readonly parentHash: BlockHash;
  /** The view in which the block would be proposed, and its expected leader. */
  readonly view: View;
  readonly leader: ValidatorIndex;
  /** T6: the parent and those of its ancestors that the replica may not have processed yet, the parent first. Absent in the replica's own
   *  notices. */
  readonly unprocessed?: readonly UnprocessedBlock[];
}

/** A proposal that its view's leader has signed. Nothing else about it is verified. */
export interface UnprocessedBlock {
  readonly blockHash: BlockHash;
  readonly proposal: Proposal;
}

/** Why a proposer built its block itself. `noBid`: it had no bid for this parent. `tailMissing`: it lacked a transaction of the best bid.
 *  `unusable`: the best bid broke another condition of B9. `empty`: the block could carry nothing. */
export type SelfBuildReason = "noBid" | "tailMissing" | "unusable" | "empty";

/** What a builder needs to know of an opportunity. */
export interface BuildingMaterial {
  /** The replica's executed state. */
  readonly executedHeight: Height;
  /** The protocol rules that the block is expected to follow (R15). */
  readonly rules: ProtocolRules;
  /** What the builder's bond still covers for this block; 0 when it may not build it. */
  readonly spendable: bigint;
  readonly feeRecipient: AccountId;
  /** The key to seal a bundle to; undefined if no bundle can be sealed. */
  readonly key: SealingKey | undefined;
  /** Pending open transactions that no ancestor contains, best first, as our own proposal would take them. */
  readonly transactions: readonly ParsedTransaction[];
  /** Bids in the parent and its ancestors above `executedHeight`. Only their builders know what their bundles contain. */
  readonly ancestorBids: readonly BidHash[];
}

/** A group of a decrypted bundle, with its result. `unfit`: one of its transactions is not a correctly signed open transaction of this
 *  chain. */
export interface BundleGroup {
  readonly hashes: readonly TransactionHash[];
  readonly result: GroupResult | "unfit";
}
