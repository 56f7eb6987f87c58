/** The part of `NodeCore` that the engine's half of a node gives: its replica, store, network and ingress (TH7). */

import type { Replica } from "../../engine/replica/interface.ts";
import type { StateSyncProgress } from "../../engine/replica/state_sync/interface.ts";
import type { Network } from "../../p2p/interface.ts";
import { receiptAt } from "../../storage/indexes/receipt_positions.ts";
import type { Store } from "../../storage/interface.ts";
import type { ApplicationView } from "../../types/application_view.ts";
import { NO_BID } from "../../types/blocks/bid.ts";
import type { Height, TransactionHash } from "../../types/ids.ts";
import { ANY_STORE } from "../../types/members/members.ts";
import type { BuiltBlocks } from "../builder/built_blocks.ts";
import type { NodeIdentity } from "../config/identity.ts";
import type { UnprovenBlocks } from "../driver/unproven_blocks.ts";
import type { ViewLog } from "../driver/view_log.ts";
import type { VoteArrivals } from "../driver/vote_arrivals.ts";
import type { AdmissionControl } from "../ingress/admission_control.ts";
import { addressOf } from "../ingress/client_addresses.ts";
import type { ClientBatches } from "../ingress/client_batches.ts";
import { createClientRequests } from "../ingress/client_requests.ts";
import type { TransactionIngress } from "../ingress/transaction_ingress.ts";
import type { TransactionTracker } from "../ingress/transaction_tracker.ts";
import { type EpochsCore, type NodeEpochs, unlessFixed } from "../machine/epochs.ts";
import type { MeterReadings } from "../machine/meters.ts";
import { linkedKeysOf } from "../network/linked_validators.ts";
import { currentValidators, peerOfValidator, unreachableValidators } from "../network/validator_links.ts";
import type { BlockOutline, NodeCore, StoredBlock, TransactionStatus } from "./core.ts";
import { blockTimeAheadMsOf } from "./diagnostics/clock_message.ts";
import type { BlockSummary, RecentSummaries } from "./readers/block_summaries.ts";
import { COMMIT_WAIT_LIMITS, createCommitCertificates } from "./readers/commit_certificates.ts";
import { createLanePositions, positionIn } from "./readers/lane_positions.ts";
import type { SealedProgress } from "./readers/sealed_progress.ts";
import { createSealingResponse } from "./readers/sealing_response.ts";
import { runtimeName, softwareVersion } from "./software.ts";

/** What node_core.ts adds beside the ledger. */
type OfLedger =
  | "revision"
  | "progress"
  | "fastFromHeight"
  | "account"
  | "assets"
  | "epochs"
  | "proofs"
  | "contents"
  | "history"
  | "builder"
  | "declared"
  | "describeCode"
  | "isFailedContent"
  | "archives"
  | "isNeededByModule"
  | "usage"
  | "feed"
  | "orderLinks";

export interface EngineCore extends Omit<NodeCore, OfLedger> {
  readonly waitingNoncesOf: Replica["waitingNoncesOf"];
  readonly epochState: Pick<EpochsCore, "machine" | "own"> | undefined;
  readonly boundary: EpochsCore["boundary"];
  readonly whenStored: UnprovenBlocks["whenStored"];
  readonly diskMeters: Pick<MeterReadings, "saves" | "syncs" | "writtenBytes">;
  readonly snapshotHeights: () => readonly Height[];
}

interface NodeParts {
  readonly identity: NodeIdentity;
  readonly application: ApplicationView;
  readonly store: Store;
  readonly unproven: UnprovenBlocks;
  readonly replica: Replica;
  readonly network: Network;
  readonly ingress: TransactionIngress;
  readonly admissionControl: Pick<AdmissionControl, "refusalFor" | "admissionRequest">;
  readonly clientBatches: ClientBatches;
  readonly tracker: TransactionTracker;
  readonly barrier: NodeCore["barrier"];
  readonly sealed: SealedProgress;
  readonly built: BuiltBlocks;
  readonly views: ViewLog;
  readonly voteArrivals: Pick<VoteArrivals, "statesAt" | "intermittentAt">;
  readonly epochs: NodeEpochs | undefined;
  readonly remoteSigner: NodeCore["remoteSigner"];
  readonly summaries: RecentSummaries;
  readonly meters: MeterReadings;
  readonly sharedChecks: NodeCore["sharedChecks"];
  readonly threads?: NodeCore["threads"];
  readonly checkCounts?: NodeCore["checkCounts"];
  readonly signatureTables: NodeCore["signatureTables"];
  readonly stateSync: { readonly progress: StateSyncProgress };
}

export function createEngineCore(parts: NodeParts): EngineCore {
  const { identity, application, store, replica, network, ingress, tracker, sealed } = parts;
  return {
    chainId: identity.chainId,
    genesis: identity.genesis,
    submit: createClientRequests({ batches: parts.clientBatches, ingress, admissionControl: parts.admissionControl }),
    closedTo: (connection) => parts.admissionControl.refusalFor(addressOf(connection)),
    urgentPastLimit: () => ingress.urgent?.pastLimitCount ?? 0,
    transaction: createStatusReader(parts),
    sealedTimesOf: sealed.timesOf,
    acceptedAtMs: (hash) => tracker.acceptedAtMs(hash),
    waitForFinal: (hash, options) => tracker.wait(hash, options),
    barrier: parts.barrier,
    views: parts.views,
    viewsOf: (height) => parts.views.viewsOf(height),
    stateSync: parts.stateSync,
    ...storeReadersOf(parts),
    waitingNoncesOf: (sender) => replica.waitingNoncesOf(sender),
    get epochState() {
      const epochs = unlessFixed(parts.epochs);
      return epochs && epochStateOf(epochs);
    },
    network,
    threads: parts.threads,
    checkCounts: parts.checkCounts,
    sharedChecks: parts.sharedChecks,
    signatureTables: parts.signatureTables,
    sealing: createSealingResponse({ replica, store, suite: identity.genesis.parameters.sealingSuite }),
    get builtBlocks() {
      return application.takesBids ? parts.built.totals : undefined;
    },
    get replica() {
      return replica.status;
    },
    get blockTimeAheadMs() {
      return blockTimeAheadMsOf(replica.status);
    },
    get voteArrivals() {
      return parts.voteArrivals.statesAt(performance.now());
    },
    get intermittentVoters() {
      return parts.voteArrivals.intermittentAt(performance.now());
    },
    remoteSigner: parts.remoteSigner,
    get oldestHeight() {
      return store.oldestHeight;
    },
    get peers() {
      return currentValidators(parts, network.peers).peers;
    },
    exchanges: { ask: (...request) => network.exchange(...request), peerOf: (key) => peerOfValidator(parts, network.peers, key) },
    get unreachable() {
      return unreachableValidators(unlessFixed(parts.epochs), network.unreachable);
    },
    get linkedKeys() {
      return linkedKeysOf(parts, network.peers);
    },
    get finality() {
      return tracker.finality;
    },
    get sealedFinality() {
      return tracker.sealedFinality;
    },
    get opening() {
      return sealed.opening;
    },
    identity: reportedIdentity(identity, application),
    diskMeters: parts.meters,
  };
}

function storeReadersOf({ store, unproven: proofs, summaries }: NodeParts) {
  const certificateAt = (height: Height) => store.finality(height)?.certificate;
  return {
    whenStored: () => proofs.whenStored(),
    boundary: (epoch) => store.boundary(epoch),
    snapshotHeights: () => store.snapshots.heights,
    blockAt: (height) => blockAt(store, height),
    commitCertificates: createCommitCertificates({ ...COMMIT_WAIT_LIMITS, certificateAt, proofs }),
    beatenProof: (epoch, view) => store.beatenProof(epoch, view),
    recentSummary: summaries.at,
    recentOutline: (height) => outlineOf(store, summaries.at(height)),
    heightOf: (hash) => store.heightOf(hash),
  } satisfies Partial<EngineCore>;
}

/** The status of a transaction that the store does not have. */
function unstoredStatus(parts: NodeParts, hash: TransactionHash): TransactionStatus {
  const { sealed, replica, tracker } = parts;
  const unproven = unprovenStatus(parts, hash);
  if (unproven !== undefined) return unproven;
  const ordered = sealed.locate(hash);
  if (ordered !== undefined) return { status: "ordered", ...ordered };
  if (!replica.isPending(hash)) return { status: "unknown", refusal: tracker.droppedBecause(hash) };
  return { status: "pending", expiryHeight: replica.expiryOf(hash) };
}

/** SP14: the result of a transaction whose block is not stored as final yet. */
function unprovenStatus({ unproven, store }: NodeParts, hash: TransactionHash): TransactionStatus | undefined {
  const found = unproven.locate(hash);
  const receipt = found?.block.receipts.at(found.index);
  if (found === undefined || receipt === undefined) return undefined;
  const { index } = found;
  const { blockHash, header } = found.block;
  const bid = header.bidHash === NO_BID ? undefined : store.blockByHash(blockHash)?.bid;
  const place = positionIn({ ...header, builder: bid?.builder, paid: bid?.value ?? 0n }, index);
  return { status: "final", height: header.height, index, place, blockHash, code: receipt.code, operationCodes: receipt.operationCodes };
}

const epochStateOf = ({ machine: { state, next, validators }, own }: NodeEpochs): EngineCore["epochState"] => ({
  machine: { state, next, validators },
  // `validator rotate` takes the id from here, so a node that has not reached its signer shows none.
  own: own?.store === ANY_STORE ? undefined : own,
});

function reportedIdentity({ self, genesis }: NodeIdentity, application: ApplicationView): NodeCore["identity"] {
  const what = { applicationName: application.name, runtime: runtimeName(), version: softwareVersion() };
  return { ...what, validator: self, epoch: genesis.epoch, startedAtMs: performance.now() };
}

function blockAt(store: Store, height: Height): StoredBlock | undefined {
  if (height < store.oldestHeight) return undefined;
  const finality = store.finality(height);
  const block = store.blockAt(height);
  if (finality === undefined || block === undefined) return undefined;
  return { blockHash: finality.blockHash, block, finality, operation: store.operation(height) };
}

function outlineOf(store: Store, summary: BlockSummary | undefined): BlockOutline | undefined {
  if (summary === undefined || summary.header.height < store.oldestHeight) return undefined;
  const { blockHash, header, bid } = summary;
  const finality = store.finality(header.height);
  const operation = store.operation(header.height);
  return finality && operation && { blockHash, header, bid, finality, operation };
}

function createStatusReader(parts: NodeParts): NodeCore["transaction"] {
  const { store } = parts;
  const lanes = createLanePositions(parts.store, parts.summaries.at);
  return (hash: TransactionHash): TransactionStatus => {
    // The store is asked first, because the replica also keeps the bodies of the newest final blocks for a while.
    const location = store.locate(hash);
    const finality = location === undefined ? undefined : store.finality(location.height);
    const operation = location === undefined ? undefined : store.operation(location.height);
    const receipt = location === undefined || operation === undefined ? undefined : receiptAt(operation, location.index);
    const place = location === undefined ? undefined : lanes.positionOf(location);
    if (location === undefined || finality === undefined || receipt === undefined || place === undefined)
      return unstoredStatus(parts, hash);
    const { code, operationCodes } = receipt;
    return { status: "final", ...location, place, blockHash: finality.blockHash, code, operationCodes };
  };
}
