/** What the RPC asks of the node. Handlers know nothing else, so they are tested against a fake of this. */

import type { BundleId, BundleStatus } from "../../engine/builder/bundle.ts";
import type { BuilderStatus } from "../../engine/builder/interface.ts";
import type { EpochMachine } from "../../engine/replica/epochs/epoch_machine.ts";
import type { OwnKeys } from "../../engine/replica/epochs/epochs.ts";
import type { FinalityEntry, OperationEntry, ReplicaStatus } from "../../engine/replica/interface.ts";
import type { StateSyncProgress } from "../../engine/replica/state_sync/interface.ts";
import type { TableSize } from "../../ledger/tables/table_sizes.ts";
import type { PeerInfo } from "../../p2p/interface.ts";
import type { Refusal } from "../../types/application.ts";
import type { Block } from "../../types/blocks/block.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import type { Builder } from "../../types/blocks/builder.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { AccountId, BlockHash, ChainId, Epoch, Height, TransactionHash } from "../../types/ids.ts";
import type { SlashRecord } from "../../types/members/member_table.ts";
import type { Member } from "../../types/members/members.ts";
import type { accountRoute } from "../../types/rpc/chain.ts";
import type { ResponseOf } from "../../types/rpc/route.ts";
import type { LastBid } from "../builder/agent.ts";
import type { BuiltBlockTotals } from "../builder/built_blocks.ts";
import type { BuilderStanding } from "../builder/standing.ts";
import type { ViewLog, ViewRecord } from "../driver/view_log.ts";
import type { ReadContents } from "../history/contents.ts";
import type { HistoryIndexer } from "../history/indexer.ts";
import type { BundleRequest, SubmitBundleResult } from "../ingress/bundle_ingress.ts";
import type { MeterReadings } from "../machine/meters.ts";
import type { UnreachableValidator } from "../network/validator_links.ts";
import type { BlockSummary } from "./readers/block_summaries.ts";
import type { DiskUsage } from "./readers/disk_usage.ts";
import type { HistogramSnapshot } from "./readers/histogram.ts";
import type { SealedProgress } from "./readers/sealed_progress.ts";
import type { SealingAnswer } from "./readers/sealing_response.ts";

/** A transaction that did not parse has no hash. */
export type SubmitResult =
  | { readonly hash: TransactionHash; readonly refusal: undefined }
  | { readonly hash: TransactionHash | undefined; readonly refusal: Refusal };

export type TransactionStatus =
  /** `refusal`: why it left the pool of this node lately, where that is remembered. */
  | { readonly status: "unknown"; readonly refusal: Refusal | undefined }
  /** `expiryHeight`: the last one at which it may be ordered. */
  | { readonly status: "pending"; readonly expiryHeight?: Height | undefined }
  /** Its place is final; it waits to be opened and executed here. */
  | { readonly status: "ordered"; readonly height: Height; readonly index: number }
  | {
      readonly status: "final";
      readonly height: Height;
      /** Of the block's transactions; what its bundle executed is counted from their number on. */
      readonly index: number;
      readonly place: LanePlace;
      readonly blockHash: BlockHash;
      readonly code: number;
      readonly operationCodes: readonly number[];
    };

/** Where in its block a transaction stands, and who built that part of it. */
export interface LanePlace {
  readonly lane: "sealed" | "bundle" | "open";
  /** In the lane, from 0. */
  readonly position: number;
  /** Undefined: the proposer built the block. */
  readonly builder: AccountId | undefined;
  /** What the builder paid for the block. */
  readonly paid: bigint;
}

/** A builder's own part of its node. */
export interface BuilderCore {
  readonly account: AccountId;
  /** Undefined: not registered. */
  readonly registered: (Pick<Builder, "bond" | "feeRecipient" | "endpoint"> & { readonly isActive: boolean }) | undefined;
  /** Why it builds, or does not. */
  readonly standing: BuilderStanding;
  readonly status: BuilderStatus;
  readonly lastBid: LastBid | undefined;
  /** Validators that take bids from us now. */
  readonly links: number;
  submitBundle(request: BundleRequest): Promise<SubmitBundleResult>;
  bundle(id: BundleId): BundleStatus | undefined;
}

export interface StoredBlock {
  readonly blockHash: BlockHash;
  readonly block: Block;
  readonly finality: FinalityEntry;
  readonly operation: OperationEntry | undefined;
}

/** Without the fields that modules add. */
export type AccountResponse = Omit<ResponseOf<typeof accountRoute>, "builder">;

/** The state of a validator set that can change. */
export interface EpochsCore {
  readonly machine: Pick<EpochMachine, "state" | "next" | "validators">;
  /** The candidates after the last executed block. */
  readonly members: readonly Member[];
  readonly convictions: readonly SlashRecord[];
  /** Undefined: this node follows the chain and never signs. */
  readonly own: Omit<OwnKeys, "sign"> | undefined;
  boundary(epoch: Epoch): BoundaryProof | undefined;
}

export interface NodeCore {
  readonly chainId: ChainId;
  readonly genesis: Genesis;
  /** One result for each transaction, in order. Never rejects. */
  submit(transactions: readonly Uint8Array[], connection?: string): Promise<readonly SubmitResult[]>;
  /** W2: why large requests are refused unread; undefined: they are read. */
  readonly closed: Refusal | undefined;
  transaction(hash: TransactionHash): TransactionStatus;
  /** When a client gave it to this node, on the monotonic clock; undefined: none did, or it is forgotten. */
  acceptedAtMs(hash: TransactionHash): number | undefined;
  readonly sealedTimesOf: SealedProgress["timesOf"];
  /** Resolves when the transaction is final here, or after `waitMs`, or on abort; undefined when too many wait already. */
  waitForFinal(hash: TransactionHash, options: { readonly waitMs: number; readonly signal: AbortSignal }): Promise<void> | undefined;
  blockAt(height: Height): StoredBlock | undefined;
  /** Y4; undefined: `blockAt` knows. */
  recentSummary(height: Height): BlockSummary | undefined;
  heightOf(hash: BlockHash): Height | undefined;
  /** The views that led to a height, as far as this node saw them and remembers. */
  viewsOf(height: Height): readonly ViewRecord[] | undefined;
  readonly views: Pick<ViewLog, "latestFrom" | "executedAtMs" | "transactionCount" | "sealedCount">;
  /** Undefined where the application has no accounts. */
  account(query: { readonly account: AccountId; readonly asset: number }): AccountResponse | undefined;
  /** Undefined on a chain with one validator set for good. */
  readonly epochs?: EpochsCore | undefined;
  /** What transactions said. Undefined where the application has no accounts. */
  readonly contents: ReadContents | undefined;
  /** Undefined where this node keeps none. */
  readonly history: Pick<HistoryIndexer, "find" | "height"> | undefined;
  describeCode(code: number): string;
  /** Does this result say that a sealed transaction paid and had no content that could run? */
  isFailedContent(code: number): boolean;
  sealing(): SealingAnswer;
  /** Undefined on a chain that takes no builders. */
  readonly builtBlocks: BuiltBlockTotals | undefined;
  /** Undefined where this node is no builder's. */
  readonly builder: BuilderCore | undefined;
  readonly replica: ReplicaStatus;
  readonly oldestHeight: Height;
  /** E36: URLs of archives, for whoever asks for less than that. */
  readonly archives?: readonly string[] | undefined;
  /** How far a snapshot of others is loaded. */
  readonly joining: { readonly progress: StateSyncProgress };
  readonly peers: readonly PeerInfo[];
  readonly unreachable: readonly UnreachableValidator[];
  /** Ed25519 public keys of the validators, present or next, with a working direct link. */
  readonly linkedKeys: readonly string[];
  /** From arrival here to a certain order, of open transactions and of sealed ones. */
  readonly finality: HistogramSnapshot;
  readonly sealedFinality: HistogramSnapshot;
  /** From a certain order to opened, of sealed transactions. */
  readonly opening: HistogramSnapshot;
  readonly identity: NodeIdentity;
  readonly usage: UsageCore;
}

/** What the node's disk and ledger do and hold. */
export interface UsageCore {
  readonly meters: MeterReadings;
  disk(): Promise<DiskUsage | undefined>;
  /** Ascending. */
  snapshotHeights(): readonly Height[];
  /** Undefined where the application is no ledger. */
  readonly tableSizes: (() => readonly TableSize[]) | undefined;
}

export interface NodeIdentity {
  readonly applicationName: string;
  readonly runtime: string;
  /** Undefined for an observer. */
  readonly validator: number | undefined;
  readonly epoch: number;
  readonly version: string;
  readonly startedAtMs: number;
}
