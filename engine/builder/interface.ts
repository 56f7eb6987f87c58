/** A builder's inputs and outputs. The types it shares with the replica are in `types/blocks/building.ts`. A final block is described
 *  here only by the fields that a builder reads. */

import type { Receipts, SimulatedGroup, Simulation } from "../../types/application.ts";
import type { OfferedBid } from "../../types/blocks/bid.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { BuiltBlock } from "../../types/blocks/builder.ts";
import type { BuildingMaterial, BundleGroup, Opportunity } from "../../types/blocks/building.ts";
import type { AccountId, BlockHash, Height, TimestampMs } from "../../types/ids.ts";
import type { KeyId, SealingBackend } from "../../types/sealing/sealing.ts";
import type { SigningDomain } from "../../types/votes/signing.ts";
import type { BundleContents, BundleId, BundleStatus } from "./bundle.ts";
import type { AddBundleResult, BundlePoolLimits } from "./bundle_pool.ts";
import type { FileOptions, NotedFailure } from "./file_builder.ts";
import type { Strategy } from "./strategy.ts";
import type { TailLimits } from "./tail.ts";

export interface BuilderLimits {
  /** A bid may be used in the view that it was made for and so many after it. */
  readonly expiryViews: number;
  /** Bids made per height. Proposers check no more than this. */
  readonly bidsMax: number;
  /** No bid is made for heights further above the final one. */
  readonly heightsMax: number;
  /** Bundles that are considered for one block. */
  readonly candidatesMax: number;
  /** Bundles simulated each time a block is considered. */
  readonly measuredMax: number;
  readonly tail: TailLimits;
  readonly bundles: BundlePoolLimits;
}

export interface BuilderOptions {
  /** The registered builder. */
  readonly account: AccountId;
  readonly domain: SigningDomain;
  /** Undefined on a chain without sealing: bids bring no bundle. */
  readonly suite: Pick<SealingBackend, "seal"> | undefined;
  /** Signs with the account's Ed25519 key. */
  readonly sign: (message: Uint8Array) => Uint8Array;
  readonly strategy: Strategy;
  /** A user's file that composes the blocks. The strategy then bids only where the file names no bid. */
  readonly user?: FileOptions | undefined;
  readonly limits: BuilderLimits;
}

export interface ConsiderRequest {
  readonly opportunity: Opportunity;
  readonly material: BuildingMaterial;
  /** The application's simulation, on the state that `material` was taken from. */
  readonly simulate: (simulation: Simulation) => readonly SimulatedGroup[];
  readonly nowMs: TimestampMs;
  /** RANDOMNESS_BYTES fresh bytes: a bundle is sealed with them. */
  readonly randomness: Uint8Array;
}

/** The fields of a final block that a builder reads. The replica's own record satisfies this type. */
export interface FinalOutcome {
  readonly blockHash: BlockHash;
  readonly header: Pick<BlockHeader, "height" | "bidHash">;
  readonly receipts: Receipts;
  readonly built?: BuiltBlock | undefined;
  readonly bundle?: readonly BundleGroup[] | undefined;
}

export interface BuilderStatus {
  readonly account: AccountId;
  readonly strategy: string;
  readonly finalHeight: Height;
  /** Bids made since the start, and bids resent to another leader. */
  readonly bids: number;
  readonly resent: number;
  /** Final blocks that we bid for: built by us, and by others. */
  readonly won: number;
  readonly lost: number;
  /** Losses among the recent blocks, as passed to the strategy. */
  readonly recentLosses: number;
  /** Our bundles that could not be read after decryption. */
  readonly failed: number;
  /** Sum of the values of our final blocks, in the smallest unit of the fee asset. */
  readonly paid: bigint;
  readonly bundles: { readonly count: number; readonly bytes: number };
  /** Bids whose blocks are not final. */
  readonly open: number;
  readonly lastFailure?: NotedFailure | undefined;
}

export interface BlockBuilder {
  submit(contents: BundleContents): AddBundleResult;
  statusOf(id: BundleId): BundleStatus | undefined;
  /** The bid to send to the opportunity's leader now: a new one, or the current one if this leader has not received it. Undefined if
   *  there is none. */
  consider(request: ConsiderRequest): OfferedBid | undefined;
  /** Returns the current bid when only the leader has changed, without repacking. `keyId` is the live key. */
  resend(request: { readonly opportunity: Opportunity; readonly keyId: KeyId | undefined }): OfferedBid | undefined;
  /** Final blocks in order, each once, after they are executed. Those that a catch-up passed over may be left out. */
  onFinal(block: FinalOutcome): void;
  readonly status: BuilderStatus;
}
