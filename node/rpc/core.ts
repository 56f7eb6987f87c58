/** The interface through which the RPC reads the node. Handlers use nothing else, so tests run them against a fake. */

import type { SharedChecks } from "../../engine/mempool/shared_checks.ts";
import type { FinalityEntry, OperationEntry, ReplicaStatus } from "../../engine/replica/interface.ts";
import type { StateSyncProgress } from "../../engine/replica/state_sync/interface.ts";
import type { ModulesReader } from "../../ledger/modules/reader.ts";
import type { TableSize } from "../../ledger/tables/table_sizes.ts";
import type { Network, PeerInfo } from "../../p2p/interface.ts";
import type { Store } from "../../storage/interface.ts";
import type { Refusal } from "../../types/application.ts";
import type { Block } from "../../types/blocks/block.ts";
import type { Sequence } from "../../types/collections/sequence.ts";
import type { Genesis, GenesisAsset } from "../../types/genesis.ts";
import type { AccountId, BlockHash, ChainId, Height, TransactionHash } from "../../types/ids.ts";
import type { BarrierOutcome } from "../../types/rpc/barrier.ts";
import type { accountRoute } from "../../types/rpc/chain.ts";
import type { Progress } from "../../types/rpc/progress.ts";
import type { ResponseOf } from "../../types/rpc/route.ts";
import type { VotingState } from "../../types/rpc/status.ts";
import type { FastChoice } from "../../types/rpc/values.ts";
import type { PeerKey } from "../../types/sender.ts";
import type { BuiltBlockTotals } from "../builder/built_blocks.ts";
import type { BuilderCore } from "../builder/interface.ts";
import type { Proofs } from "../driver/unproven_blocks.ts";
import type { ViewLog, ViewRecord } from "../driver/view_log.ts";
import type { NodeFeed } from "../feed/feed.ts";
import type { ReadContents } from "../history/contents.ts";
import type { HistoryIndexer } from "../history/indexer.ts";
import type { Asked } from "../history/keeper.ts";
import type { SubmitResult } from "../ingress/refusals.ts";
import type { SignatureWorkers } from "../ingress/signature_workers.ts";
import type { WaitOptions } from "../ingress/transaction_tracker.ts";
import type { RemoteSigner } from "../lease/interface.ts";
import type { EpochsCore } from "../machine/epochs.ts";
import type { MeterReadings } from "../machine/meters.ts";
import type { UnreachableValidator } from "../network/validator_links.ts";
import type { OrderLinkHost } from "../orders/interface.ts";
import type { BusyTimes } from "../threads/busy_time.ts";
import type { Prefetcher } from "../threads/prefetch.ts";
import type { BlockSummary } from "./readers/block_summaries.ts";
import type { CommitCertificates } from "./readers/commit_certificates.ts";
import type { DiskUsage } from "./readers/disk_usage.ts";
import type { HistogramSnapshot } from "./readers/histogram.ts";
import type { SealedProgress } from "./readers/sealed_progress.ts";
import type { SealingAnswer } from "./readers/sealing_response.ts";

export type TransactionStatus =
  /** `refusal`: why it recently left this node's pool, if the node remembers. */
  | { readonly status: "unknown"; readonly refusal: Refusal | undefined }
  /** `expiryHeight`: the last height at which it may be ordered. */
  | { readonly status: "pending"; readonly expiryHeight?: Height | undefined }
  /** Its position is final, and this node has yet to decrypt and execute it. */
  | { readonly status: "ordered"; readonly height: Height; readonly index: number }
  | {
      readonly status: "final";
      readonly height: Height;
      /** Among the block's transactions. Those of its bundle are numbered after them. */
      readonly index: number;
      readonly place: LanePosition;
      readonly blockHash: BlockHash;
      readonly code: number;
      readonly operationCodes: readonly number[];
    };

/** A transaction's position in its block, and who built the block. */
export interface LanePosition {
  readonly lane: "sealed" | "bundle" | "open";
  /** In the lane, from 0. */
  readonly position: number;
  /** Undefined: the proposer built the block. */
  readonly builder: AccountId | undefined;
  /** What the builder paid for the block. */
  readonly paid: bigint;
}

export interface StoredBlock {
  readonly blockHash: BlockHash;
  readonly block: Block;
  readonly finality: FinalityEntry;
  readonly operation: OperationEntry | undefined;
}

/** An executed block without its body. */
export interface BlockOutline extends Pick<BlockSummary, "blockHash" | "header" | "bid">, Pick<StoredBlock, "finality" | "operation"> {}

/** Without the fields that modules add. */
export interface AccountQuery {
  readonly account: AccountId;
  readonly asset: number;
  /** They name a pending transfer of the account. */
  readonly pendingNonce?: number | undefined;
  readonly pendingIndex?: number;
}

export type AccountResponse = Omit<ResponseOf<typeof accountRoute>, "builder">;

export interface NodeCore {
  readonly chainId: ChainId;
  readonly genesis: Genesis;
  /** One result for each transaction, in order. Never rejects. `known`, if given, has the positions of those accepted earlier. */
  submit(
    transactions: readonly Uint8Array[],
    connection?: string,
  ): Promise<Sequence<SubmitResult> & { readonly known?: ReadonlySet<number> }>;
  /** W2: why admission control rejects this client's large requests without reading them; undefined while it accepts them. */
  closedTo(connection: string): Refusal | undefined;
  /** W7: priority transactions since the start that were admitted although admission control refused them. */
  urgentPastLimit(): number;
  transaction(hash: TransactionHash): TransactionStatus;
  /** When a client submitted it to this node, on the monotonic clock; undefined if none did, or the node no longer remembers. */
  acceptedAtMs(hash: TransactionHash): number | undefined;
  readonly sealedTimesOf: SealedProgress["timesOf"];
  /** Resolves when the transaction is final here, or after `waitMs`, or on abort; undefined when too many wait already. */
  waitForFinal(hash: TransactionHash, options: WaitOptions): Promise<void> | undefined;
  /** CL75: an executed height that includes every block that was final at the call. */
  barrier(): Promise<BarrierOutcome>;
  /** TH7: where the engine is on another thread, `transaction` without blocking, after an optional wait. Undefined: too many wait. */
  readonly lookUp?: ((hash: TransactionHash, wait?: WaitOptions) => Promise<TransactionStatus | undefined>) | undefined;
  /** TH10. Undefined where the engine is on this thread. */
  readonly createPrefetcher?: (() => Prefetcher) | undefined;
  /** TH12: for how long the engine's event loop has not turned. Undefined where the engine is on this thread. */
  readonly engineSilentMs?: (() => number) | undefined;
  /** CL43: for the headers of every response. It never calls the engine. Undefined where the application is no ledger. */
  readonly progress?: (() => Progress) | undefined;
  /** OL1. Undefined where the application is no ledger. */
  readonly orderLinks: OrderLinkHost | undefined;
  /** What is pushed to pages. Undefined where the application is no ledger. */
  readonly feed?: NodeFeed | undefined;
  readonly proofs: Proofs;
  /** SP14: the newest final blocks may be missing here, unless `proofs.whenStored` was awaited. */
  blockAt(height: Height): StoredBlock | undefined;
  readonly commitCertificates: CommitCertificates;
  readonly beatenProof: Store["beatenProof"];
  /** FF15: 0 means from genesis. Undefined while fast finality is off. */
  readonly fastFromHeight: Height | undefined;
  /** The chain's revision (RV1). */
  readonly revision: () => number;
  /** Y4: the cached summary of a recent block; undefined: read it with `blockAt`. */
  recentSummary(height: Height): BlockSummary | undefined;
  /** Y4: likewise, for a proof, which needs no body. */
  recentOutline(height: Height): BlockOutline | undefined;
  heightOf(hash: BlockHash): Height | undefined;
  /** The views that led to a height, as far as this node saw them and remembers. */
  viewsOf(height: Height): readonly ViewRecord[] | undefined;
  readonly views: Pick<ViewLog, "latestFrom" | "executedAtMs" | "transactionCount" | "sealedCount">;
  /** Undefined where the application has no accounts. */
  account(query: AccountQuery, choice?: FastChoice): AccountResponse | Promise<AccountResponse> | undefined;
  /** Up to `count` assets by ascending number, from the number `from` on. Undefined where the application has none. */
  assets(page: { readonly from: number; readonly count: number }): readonly GenesisAsset[] | undefined;
  /** Undefined on a chain whose validator set cannot change. */
  readonly epochs?: EpochsCore | undefined;
  /** Decodes the transactions of a block. Undefined where the application has no accounts. */
  readonly contents: ReadContents | undefined;
  /** Undefined if this node keeps no history of accounts. */
  readonly history: Asked<Pick<HistoryIndexer, "find" | "height">> | undefined;
  /** Declared modules and upgrade plans; undefined where the application is no ledger. */
  readonly declared: ModulesReader | undefined;
  describeCode(code: number): string;
  /** Does this result say that a sealed transaction paid and had no content that could run? */
  isFailedContent(code: number): boolean;
  sealing(): SealingAnswer;
  /** Undefined on a chain that takes no builders. */
  readonly builtBlocks: BuiltBlockTotals | undefined;
  /** Undefined if this node is not a builder. */
  readonly builder: BuilderCore | undefined;
  /** SP11: undefined if this node is configured to check every signature. */
  readonly sharedChecks: Pick<SharedChecks, "isTrusting" | "checked" | "attested" | "attestationCount"> | undefined;
  /** ET5: undefined if this node is configured without tables for busy keys. */
  readonly signatureTables?: SignatureWorkers["tables"];
  readonly checkCounts?: SignatureWorkers["counts"] | undefined;
  readonly threads?: BusyTimes | undefined;
  readonly replica: ReplicaStatus;
  /** R14: how far the last executed block is dated ahead of the engine's clock. */
  readonly blockTimeAheadMs: number;
  /** Z20: by validator, whether its prepare votes arrive here in time. `votingOf` makes the measure of it. */
  readonly voteArrivals: readonly VotingState[];
  /** Z20: the validators whose votes are missing too often for a restart of this node to rely on them. */
  readonly intermittentVoters: readonly number[];
  /** Undefined with local keys. */
  readonly remoteSigner?: Pick<RemoteSigner, "connection" | "hasQuorum"> | undefined;
  readonly oldestHeight: Height;
  /** E36: URLs of archive nodes, for clients that ask for a pruned height. */
  readonly archives?: readonly string[] | undefined;
  /** The progress of state sync. */
  readonly stateSync: { readonly progress: StateSyncProgress };
  readonly peers: readonly PeerInfo[];
  /** NM7. `peerOf` takes the Ed25519 public key of a validator of the last, present or next set, and is undefined unless it is connected. */
  readonly exchanges: { readonly ask: Network["exchange"]; peerOf(key: string): PeerKey | undefined };
  /** Whether a module says that others still need this node, so that it may not stop (NM8). */
  readonly isNeededByModule: () => boolean;
  readonly unreachable: readonly UnreachableValidator[];
  readonly network?: Pick<Network, "closed">;
  /** Ed25519 public keys of the validators, present or next, with a working direct link. */
  readonly linkedKeys: readonly string[];
  /** The time from arrival at this node to finality, for open and for sealed transactions. */
  readonly finality: HistogramSnapshot;
  readonly sealedFinality: HistogramSnapshot;
  /** The time from finality to decryption, for sealed transactions. */
  readonly opening: HistogramSnapshot;
  readonly identity: ReportedIdentity;
  readonly usage: UsageCore;
}

/** Measurements of the node's disk and ledger. */
export interface UsageCore {
  readonly meters: MeterReadings;
  disk(): Promise<DiskUsage | undefined>;
  /** Ascending. */
  snapshotHeights(): readonly Height[];
  /** Undefined where the application is no ledger. */
  readonly tableSizes: (() => readonly TableSize[]) | undefined;
}

export interface ReportedIdentity {
  readonly applicationName: string;
  readonly runtime: string;
  /** Undefined for an observer. */
  readonly validator: number | undefined;
  readonly epoch: number;
  readonly version: string;
  readonly startedAtMs: number;
}
