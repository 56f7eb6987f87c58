/** Read-only views of the replica: its status for operators, and responses to peers from memory. */

import type { ConsensusStatus } from "../../consensus/interface.ts";
import { unreachable } from "../../types/assert.ts";
import type { Block } from "../../types/blocks/block.ts";
import { type BlockHash, Height, type TransactionHash } from "../../types/ids.ts";
import { RANGE_BYTES_MAX } from "../../types/limits.ts";
import { LATEST_RULES } from "../../types/protocol_rules.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import { blockOf } from "./blocks/bodies.ts";
import { LEAD_AT_ONCE } from "./blocks/catch_up.ts";
import { findListed } from "./blocks/held.ts";
import { type Context, isPassedByClaims, isRequested, keyHeightOf } from "./context.ts";
import type { ReplicaStatus, SealingStatus } from "./interface.ts";
import { leaseStatusOf } from "./lease/lease.ts";
import { keyIdAt } from "./sealing/sealing.ts";

/** Final blocks that a node in step may lack. Peers report their heights only periodically, and a ledger may lag under load. */
export const BEHIND_MAX = 32;

export function statusOf(context: Context): ReplicaStatus {
  const { status } = context.consensus;
  const { final, proven } = context.blocks.execution;
  const obstacle = context.blocks.checkpoint.obstacleAt(final.height, context.wallMs);
  const isCatchingUp = obstacle !== undefined || isSeekingHeaders(context) || isTakingBlocks(context) || isFarBehind(context);
  return {
    epoch: status.epoch,
    finalHeight: status.finalHeight,
    executedHeight: final.height,
    executedHash: final.blockHash,
    provenHeight: proven.height,
    provenHash: proven.blockHash,
    stateRoot: context.application.root,
    rules: context.blocks.finalHeader?.rules ?? LATEST_RULES,
    blockTimeMs: context.blocks.finalHeader?.timeMs,
    view: status.view,
    leader: status.leader,
    poolTransactions: context.batches.total.count,
    poolBytes: context.batches.total.bytes,
    urgent: { waiting: context.urgent.count, ...context.urgent.totals },
    votesHeld: status.votesHeld,
    selfBuilt: { ...context.builders.selfBuilt },
    fastFinality: context.blocks.fastCounts.totals,
    isCatchingUp,
    checkpointPages: context.blocks.checkpoint.pages,
    hasDiverged: context.blocks.hasDiverged,
    hasStoppedSigning: status.hasStoppedSigning,
    stop: status.stop,
    resumesAbove: status.resumesAbove,
    isResuming: status.isResuming,
    sealing: sealingStatusOf(context),
    deltaMs: status.deltaMs,
    proposalWaitMs: status.proposalWaitMs,
    leaders: status.leaders,
    consecutiveTimeouts: status.consecutiveTimeouts,
    heardFrom: status.heardFrom,
    awaitedVotes: status.awaitedVotes,
    isAwaitingLedger: context.ledger.isAwaited,
    awaitedTimeMs: status.awaitedTimeMs,
    waitingFor: waitingForOf(context, status, isCatchingUp),
    ...(context.lease === undefined ? {} : { lease: leaseStatusOf(context.lease) }),
    ...(obstacle === undefined ? {} : { obstacle }),
  };
}

/** EL6: blocks that are downloaded count until they are executed. */
function isTakingBlocks(context: Context): boolean {
  const { finalQueue, catchUp } = context.blocks;
  return finalQueue.length > LEAD_AT_ONCE && (catchUp.served.size > 0 || isRequested(context, "blocks", undefined));
}

/** It also holds between two requests. */
function isFarBehind(context: Context): boolean {
  const { execution, finalQueue, catchUp, syncPeers } = context.blocks;
  const near = Height.of(execution.final.height + BEHIND_MAX);
  const proven = [finalQueue.at(-1)?.header.executedHeight, catchUp.commit?.ballot.height, catchUp.final?.certificate.ballot.height];
  if (proven.some((height) => height !== undefined && height > near)) return true;
  return isPassedByClaims(context, near) && syncPeers.claimedHeight(context.nowMs) > near;
}

/** Below a certificate, or because enough peers claim more. A few liars make us ask, and are no reason to call ourselves behind. */
function isSeekingHeaders(context: Context): boolean {
  for (const { request } of context.requests.values()) {
    if (request.type === "headers") return request.last !== undefined || isPassedByClaims(context, context.blocks.execution.final.height);
  }
  return false;
}

function waitingForOf(
  context: Context,
  { waitingFor, hasStoppedSigning }: ConsensusStatus,
  isCatchingUp: boolean,
): ReplicaStatus["waitingFor"] {
  if (context.blocks.hasDiverged || hasStoppedSigning) return "stopped";
  if (isCatchingUp) return "catchUp";
  if (waitingFor === "proposal" && context.sealing?.waitingBuild !== undefined) return "lists";
  if (waitingFor !== "idle") return waitingFor;
  const isUnopened = context.sealing?.openings.status().some(({ isFinal }) => isFinal) === true;
  return isUnopened ? "openings" : waitingFor;
}

function sealingStatusOf(context: Context): SealingStatus | undefined {
  const { sealing } = context;
  if (sealing === undefined) return undefined;
  return {
    keygen: sealing.keygen.status,
    keyId: keyIdAt(sealing, keyHeightOf(context)),
    waiting: sealing.pool.count,
    waitingBytes: sealing.pool.bytes,
    lists: sealing.inclusion.count,
    openings: sealing.openings.status(),
  };
}

export function answer(context: Context, request: SyncRequest): SyncResponse | undefined {
  switch (request.type) {
    case "transactions":
      return { type: "transactions", transactions: findTransactions(context, request.hashes) };
    case "timeoutCertificates": {
      const countMax = request.toView - request.fromView + 1;
      return { type: "timeoutCertificates", certificates: context.consensus.timeoutCertificates({ ...request, countMax }) };
    }
    case "status":
    case "headers":
    case "blocks":
    case "block":
    case "boundaries":
    case "snapshot":
    case "parts":
    case "keygen":
      return undefined;
    default:
      return unreachable(request);
  }
}

export function heldBlock(context: Context, blockHash: BlockHash): Block | undefined {
  const body = context.blocks.bodies.get(blockHash);
  return body?.state === "valid" && body.transactions.isWhole ? blockOf(body, "copied") : undefined;
}

function findTransactions(context: Context, hashes: readonly TransactionHash[]): readonly Uint8Array[] {
  const found: Uint8Array[] = [];
  let bytes = 0;
  for (const hash of hashes) {
    const transaction = findListed(context, hash);
    if (transaction === undefined) continue;
    bytes += transaction.bytes.length;
    if (bytes > RANGE_BYTES_MAX) break;
    found.push(transaction.bytes);
  }
  return found;
}
