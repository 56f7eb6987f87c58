/** The state that the replica's flows share: its components, the current step, and the inputs queued for consensus. Flows never call the
 *  consensus core; they `feed` it, and the replica drains the queue in order. */

import type { Consensus, ConsensusInput, ConsensusTimer, RecoveredConsensus } from "../../consensus/interface.ts";
import type { ParsedTransaction } from "../../types/application.ts";
import type { ApplicationView } from "../../types/application_view.ts";
import type { VerifyEd25519 } from "../../types/backends.ts";
import type { Block } from "../../types/blocks/block.ts";
import { isClosing } from "../../types/blocks/block.ts";
import type { BlockHash, Height, MonotonicMs, TimestampMs, View } from "../../types/ids.ts";
import { BLOCK_TIME_DRIFT_MS_MAX } from "../../types/limits.ts";
import type { PeerKey, PenaltyReason } from "../../types/sender.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import type { PlainReader } from "../../types/transactions/plain.ts";
import type { Certificate } from "../../types/votes/vote.ts";
import type { Writable } from "../../types/writable.ts";
import type { BatchPool } from "../mempool/batch_pool.ts";
import type { Entrance } from "../mempool/entrance.ts";
import type { OpenPool } from "../mempool/open_pool.ts";
import type { PrecheckCache } from "../mempool/precheck_cache.ts";
import type { PriorityPool } from "../mempool/priority_pool.ts";
import type { BacklogTracker } from "../mempool/waiting.ts";
import type { Barriers } from "./barriers/interface.ts";
import type { Blocks } from "./blocks/blocks.ts";
import type { ParseTransaction } from "./blocks/bodies.ts";
import type { FinalPosition } from "./blocks/execution.ts";
import type { Republisher } from "./blocks/republish.ts";
import type { Builders } from "./builders/builders.ts";
import type { ReplicaConfig } from "./config.ts";
import type { EpochContext, EpochMembership } from "./epoch_context.ts";
import type { Epochs } from "./epochs/epochs.ts";
import type { ReplicaTimer } from "./interface.ts";
import type { Lease } from "./lease/lease.ts";
import type { LedgerClient } from "./ledger/client.ts";
import type { Outbox } from "./outbox.ts";
import type { Sealing } from "./sealing/sealing.ts";

export interface Query {
  readonly request: SyncRequest;
  readonly blockHash: BlockHash | undefined;
  /** FF7: the block is not certified, and only this peer was asked for it. */
  readonly voter?: PeerKey | undefined;
  /** The peers to ask, in turn. If there are none, the driver chooses. */
  readonly candidates: readonly PeerKey[];
}

/** A request that is repeated while it is open: see `hedges.ts`. */
export interface Hedge {
  readonly query: Query;
  copies: number;
  waitMs: number;
  dueMs: number;
  /** LT5: the last view whose proposer got a copy. */
  proposerView?: View;
}

/** The state of recheck_flow.ts, which rechecks pooled transactions after each block (M12). */
export interface Recheck {
  /** Pooled transactions whose prechecks hold for one height. */
  readonly volatile: Set<ParsedTransaction>;
  /** The application's count of price rises, as of the last block. */
  priceRises: number;
  /** The height at which all pools are next scanned for outdated prechecks. */
  walkHeight: number;
  /** Whether a recheck waits for the ledger's replies. */
  isAsked: boolean;
  /** Whether another block was executed meanwhile, so that another recheck follows at once. */
  isDueAgain: boolean;
}

export interface Context {
  /** The current epoch. `config`, `consensus` and the certificate checks belong to it: see `moveTo`. */
  readonly epochContext: EpochContext;
  /** Undefined if the validator set can never change. */
  readonly epochs: Epochs | undefined;
  /** Undefined with local keys. */
  readonly lease: Lease | undefined;
  /** RS10, RS11: makes the context of another role in the current epoch. */
  readonly epochContextOf: (membership: EpochMembership, recovered: RecoveredConsensus) => EpochContext;
  readonly config: ReplicaConfig;
  readonly verifyEd25519: VerifyEd25519;
  /** It follows the chain and never signs. */
  readonly isObserver: boolean;
  /** The state after the last executed block, as far as the ledger reports it (EL2). */
  readonly application: ApplicationView;
  readonly ledger: LedgerClient;
  readonly parse: ParseTransaction;
  readonly plain: Pick<PlainReader, "read" | "signatureOf">;
  /** Undefined on a chain without sealed transactions. */
  readonly sealing: Sealing | undefined;
  /** Kept on every chain, since an upgrade plan may allow bids at any height. */
  readonly builders: Builders;
  readonly pool: OpenPool;
  readonly prechecks: PrecheckCache;
  readonly entrance: Entrance;
  readonly recheck: Recheck;
  readonly batches: BatchPool;
  readonly urgent: PriorityPool;
  readonly backlog: BacklogTracker;
  readonly blocks: Blocks;
  readonly barriers: Barriers;
  readonly republisher: Republisher;
  readonly consensus: Consensus;
  readonly isFinalityProven: (certificate: Certificate) => boolean;
  /** Verifies the signature, the parent's certificate and the shape of the justification, none of which the block's hash covers. */
  readonly isJustified: (block: Block) => boolean;
  readonly requests: Map<number, Query>;
  readonly hedges: Map<SyncRequest, Hedge>;
  /** When each armed timer is due. */
  readonly armed: Map<ReplicaTimer, number>;
  nextRequestId: number;
  /** The output of the current step. */
  outbox: Outbox;
  nowMs: MonotonicMs;
  wallMs: TimestampMs;
  readonly feed: (input: ConsensusInput) => void;
}

/** The next epoch begins (E8), or our role changes (RS10, RS11). */
export function moveTo(context: Writable<Context>, epochContext: EpochContext): void {
  context.epochContext = epochContext;
  context.config = epochContext.config;
  context.isObserver = epochContext.self === undefined;
  context.batches.setAuthorCount(epochContext.validators.set.validators.length);
  context.consensus = epochContext.consensus;
}

/** Recounts the contents of the blocks in flight. */
export function recountWork(context: Context): void {
  context.blocks.work.recount({ executedHeight: context.blocks.execution.final.height, finalHeight: context.blocks.orderedHeight });
}

/** The last block that a CC proves, executed or not. */
export function finalHeadOf({ blocks: { finalQueue, execution } }: Context): FinalPosition {
  const last = finalQueue.at(-1);
  return last === undefined ? execution.proven : { height: last.header.height, blockHash: last.blockHash, view: last.header.view };
}

/** EL4: true while the ledger has a closing block. The epoch machine and the sealing key are then of the next epoch, and all else is not. */
export const isEpochClosing = ({ blocks: { execution } }: Context): boolean =>
  execution.running !== undefined && isClosing(execution.running.header);

/** EL4: the last height that the DKG has taken. Its key is the one to seal to. */
export const keyHeightOf = ({ blocks: { execution } }: Context): Height => (execution.running?.header ?? execution.final).height;

/** The final block whose contents are all here, and whose execution has begun. */
export const begunBlockOf = ({ blocks }: Context): { readonly blockHash: BlockHash } | undefined =>
  blocks.execution.running ?? blocks.preparing;

/** E25: below the checkpoint a certificate alone proves nothing. */
export const isBelowCheckpoint = (context: Context): boolean => context.blocks.checkpoint.isAbove(finalHeadOf(context).height);

/** True if peers claim to be beyond this height. Anybody can claim heights under many identities, so claims count only when our last
 *  block is not recent. */
export function isPassedByClaims({ wallMs, blocks: { syncPeers, finalHeader } }: Context, height: Height): boolean {
  const isFresh = finalHeader !== undefined && Math.abs(wallMs - finalHeader.timeMs) <= BLOCK_TIME_DRIFT_MS_MAX;
  return !isFresh && syncPeers.isPassed(height);
}

/** Sends a request; the response or failure comes back under its id. */
export function sendRequest(context: Context, query: Query): void {
  const requestId = context.nextRequestId++;
  context.requests.set(requestId, query);
  const { requestDeadlineMs: deadlineMs } = context.config;
  context.outbox.effects.push({ type: "request", requestId, candidates: query.candidates, request: query.request, deadlineMs });
}

/** Is such a request under way already? */
export function isRequested(context: Context, type: SyncRequest["type"], blockHash: BlockHash | undefined, voter?: PeerKey): boolean {
  for (const pending of context.requests.values()) {
    if (pending.request.type === type && pending.blockHash === blockHash && pending.voter === voter) return true;
  }
  return false;
}

/** Arms a timer of the replica's own unless it is armed; consensus timers have their own rule. */
export function armTimer(context: Context, timer: Exclude<ReplicaTimer, ConsensusTimer | "opening">, afterMs: number): void {
  if (context.armed.has(timer)) return;
  context.armed.set(timer, context.nowMs + afterMs);
  context.outbox.effects.push({ type: "setTimer", timer, afterMs });
}

/** Makes the timer of missing bodies fire within `bodyGraceMs`, also if it waits for the retry of an earlier request. */
export function armBodyGrace(context: Context): void {
  const { bodyGraceMs } = context.config;
  if ((context.armed.get("bodies") ?? 0) > context.nowMs + bodyGraceMs) context.armed.delete("bodies");
  armTimer(context, "bodies", bodyGraceMs);
}

/** True if what is missing for this view is requested at once, because gossip has just failed to bring a transaction. */
export const isGraceSkipped = ({ isObserver, blocks }: Context, view: View): boolean =>
  !isObserver && view <= (blocks.noGraceUntilView ?? -1);

export function penalizePeer(context: Context, peer: PeerKey, reason: PenaltyReason): void {
  context.outbox.effects.push({ type: "penalize", sender: { type: "relay", peer }, reason });
}
