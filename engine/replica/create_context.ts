/** Assembles the replica's components from recovered state. */

import type { ConsensusInput, RecoveredConsensus } from "../../consensus/interface.ts";
import { TimeFloor } from "../../consensus/time_floor.ts";
import { assert } from "../../types/assert.ts";
import type { BlsBackend, VerifyEd25519 } from "../../types/backends.ts";
import type { AccountId, TransactionHash } from "../../types/ids.ts";
import { Height, MonotonicMs, TimestampMs, type ValidatorIndex, View } from "../../types/ids.ts";
import { plainReaderOf } from "../../types/transactions/plain.ts";
import type { SigningDomain } from "../../types/votes/signing.ts";
import type { ValidatorSetContext } from "../../types/votes/validator_set.ts";
import { BatchPool, type BatchPoolOptions } from "../mempool/batch_pool.ts";
import { BatchRows } from "../mempool/batch_rows.ts";
import { Entrance } from "../mempool/entrance.ts";
import { createOpenPool, type OpenPool } from "../mempool/open_pool.ts";
import { PrecheckCache } from "../mempool/precheck_cache.ts";
import { PriorityPool } from "../mempool/priority_pool.ts";
import type { SealedPool } from "../mempool/sealed_pool.ts";
import { Backlog } from "./backlog.ts";
import { recoverHeaderRequests } from "./blocks/awaited_header.ts";
import type { Blocks } from "./blocks/blocks.ts";
import { createBodies } from "./blocks/bodies.ts";
import { createCatchUp } from "./blocks/catch_up_state.ts";
import { createCheckpointWalk } from "./blocks/checkpoint.ts";
import { createExecution } from "./blocks/execution.ts";
import { FastCounts } from "./blocks/fast_counts.ts";
import { createParser } from "./blocks/parse.ts";
import { createPendingWork } from "./blocks/pending_work.ts";
import { laneBlockOf, parseBody, proposalOf, type RecoveredReplica } from "./blocks/recovery.ts";
import { createRepublisher } from "./blocks/republish.ts";
import { createSyncPeers } from "./blocks/sync_peers.ts";
import { createTransactionCache } from "./blocks/transaction_cache.ts";
import { createBuilders } from "./builders/builders.ts";
import { openPoolFees } from "./builders/promises.ts";
import type { ReplicaConfig } from "./config.ts";
import type { Context, Recheck } from "./context.ts";
import { createEpochContext, type EpochContext, type EpochMembership } from "./epoch_context.ts";
import { createEpochs, type EpochOptions, type Epochs, isNewlyNamed, membershipOf } from "./epochs/epochs.ts";
import { createReports } from "./epochs/report_flow.ts";
import { createLease } from "./lease/lease.ts";
import type { LedgerClient } from "./ledger/client.ts";
import { createOutbox } from "./outbox.ts";
import { createSealing, type Sealing, type SealingOptions } from "./sealing/sealing.ts";

export interface ReplicaOptions {
  readonly domain: SigningDomain;
  readonly validators: ValidatorSetContext;
  /** Undefined for an observer. */
  readonly self: ValidatorIndex | undefined;
  readonly bls: BlsBackend;
  readonly verifyEd25519: VerifyEd25519;
  /** Its state is at the final head, as `recoverReplica` leaves it. */
  readonly ledger: LedgerClient;
  /** Undefined on a chain without sealed transactions. */
  readonly sealing: SealingOptions | undefined;
  /** Set if the validator set can change, now or after an upgrade plan. The fields above describe the first epoch, this one the current epoch. */
  readonly epochs?: EpochOptions | undefined;
  readonly config: ReplicaConfig;
  readonly recovered: RecoveredReplica;
  /** R17: the operator confirms that no other process uses our key, and asks to resume signing. */
  readonly resumesSigning?: boolean;
  /** RS8: the keys are in a signer, and all `sign` functions are left out. `self` and `epochs.own` apply while we hold its lease. */
  readonly hasRemoteSigner?: boolean;
}

export function createContext(options: ReplicaOptions, feed: (input: ConsensusInput) => void): Context {
  if (options.hasRemoteSigner !== true) return assemble(options, { feed, lease: undefined });
  // RS9: we begin as a full node. RS8: safety records and the signing stop are the signer's.
  const { self, epochs, recovered } = options;
  const lease = createLease({ self, own: epochs?.own });
  const fullNode = {
    ...options,
    self: undefined,
    epochs: epochs && { ...epochs, own: undefined },
    recovered: { ...recovered, consensus: { ...recovered.consensus, records: [], stop: undefined } },
    resumesSigning: false,
  };
  return assemble(fullNode, { feed, lease });
}

function assemble(options: ReplicaOptions, given: Pick<Context, "feed" | "lease">): Context {
  const { ledger, recovered } = options;
  const application = ledger.view;
  const parts = { ...options, timeFloor: new TimeFloor() };
  /** R17: the operator's confirmation covers one start. A later stop lasts until the chain names this store (E24). */
  const nextEpochContext: Epochs["contextOf"] = (membership, before) =>
    createEpochContext(
      { ...parts, resumesSigning: before.consensus.status.isResuming },
      membership,
      recoveredAt(context, before, membership),
    );
  const epochs =
    options.epochs && createEpochs(options.epochs, nextEpochContext, createReports(options, options.epochs.violationReports ?? []));
  const membership = firstMembershipOf(options);
  const epochContext = createEpochContext(parts, membership, recovered.consensus);
  const { config } = epochContext;
  const { finalHead } = recovered.consensus;
  const pools = createPools(options, () => sealing?.pool, {
    limits: config.pool,
    authorCount: membership.validators.set.validators.length,
    onDropped: (hash, refusal) => context.outbox.effects.push({ type: "dropped", hash, refusal }),
  });
  const { pool, batches } = pools;
  pool.expire(Height.next(finalHead.height));
  const bodies = createBodies(batches);
  const sealing = sealingOf({ ...options, ...membership });
  for (const opened of recovered.recentOpenings) sealing?.openings.restoreDecryptions(opened);
  const parse = createParser({ application, keygen: sealing?.keygen });
  const builderOf = (account: AccountId) => application.query("bidder", account);
  const builders = createBuilders({ ...options, ...recovered, builderOf, head: finalHead });
  holdPending({ parse, bodies, sealing, builders }, recovered, membership.domain);
  const blocks = createBlocks(options, { epochContext, epochs, parse, bodies, sealing, ...pools });
  const context: Context = {
    epochContext,
    config,
    verifyEd25519: options.verifyEd25519,
    isObserver: epochContext.self === undefined,
    consensus: epochContext.consensus,
    epochs,
    epochContextOf: (role, known) => createEpochContext(parts, role, known),
    isFinalityProven: (certificate) => context.epochContext.isFinalityProven(certificate),
    isJustified: (block) => context.epochContext.isJustified(block),
    application,
    ledger,
    parse,
    plain: plainReaderOf(application),
    ...pools,
    backlog: new Backlog(() => context),
    blocks,
    sealing,
    builders,
    republisher: createRepublisher({
      intervalMs: config.republishMs,
      countMax: config.pool.countMax,
      find: (hash) => pool.get(hash) ?? sealing?.pool.get(hash) ?? epochs?.answers.get(hash),
    }),
    requests: new Map(),
    hedges: new Map(),
    barriers: { wantedId: undefined, round: undefined, requests: new Map() },
    nextRequestId: 1,
    armed: new Map(),
    outbox: createOutbox(),
    nowMs: MonotonicMs.of(0),
    wallMs: TimestampMs.of(0),
    ...given,
  };
  return context;
}

function createPools(
  { ledger, recovered }: ReplicaOptions,
  sealedPool: () => SealedPool | undefined,
  options: Omit<BatchPoolOptions, "pool">,
): Pick<Context, "pool" | "batches" | "urgent" | "prechecks" | "entrance" | "recheck"> {
  const rows = new BatchRows();
  const prechecks = new PrecheckCache({ ask: (request, onReply) => ledger.ask(request, onReply), height: () => ledger.view.height, rows });
  const urgent = new PriorityPool({
    isPooled: (transaction) => pool.get(transaction.hash) === transaction,
    noncesOf: (sender) => [...pool.noncesOf(sender), ...(batches.rows.noncesOf(sender) ?? [])],
  });
  const pool: OpenPool = createOpenPool(options.limits, openPoolFees({ prechecks, rows, urgent }, sealedPool));
  const batches: BatchPool = new BatchPool({ ...options, pool }, rows);
  // FE7: a peer can repeat these for free, so no module is asked about them.
  const isKnown = ({ hash }: { readonly hash: TransactionHash }): boolean =>
    pool.has(hash) || batches.has(hash) || sealedPool()?.has(hash) === true || recovered.recentlyFinal.has(hash);
  const priceRises = ledger.view.query("priceRises");
  const recheck: Recheck = { volatile: new Set(), priceRises, walkHeight: 0, isAsked: false, isDueAgain: false };
  return { pool, batches, urgent, prechecks, recheck, entrance: new Entrance(prechecks, isKnown) };
}

function firstMembershipOf({ epochs, domain, validators, self }: ReplicaOptions): EpochMembership {
  return epochs === undefined ? { domain, validators, self, start: undefined } : membershipOf(epochs, domain.chainId);
}

function createBlocks(
  { ledger, recovered, verifyEd25519, validators }: ReplicaOptions,
  {
    epochContext,
    epochs,
    parse,
    bodies,
    pool,
    batches,
    sealing,
    prechecks,
  }: Pick<Context, "prechecks" | "epochContext" | "epochs" | "parse" | "pool" | "batches" | "sealing"> & Pick<Blocks, "bodies">,
): Blocks {
  const { config } = epochContext;
  const application = ledger.view;
  const { finalHead, recentFinalHeaders } = recovered.consensus;
  return {
    bodies,
    transactionCache: createTransactionCache(),
    awaitingEarlier: new Set(),
    finalQueue: [],
    unopened: [],
    orderedHeight: finalHead.height,
    headerRequests: recoverHeaderRequests(recentFinalHeaders, application),
    execution: createExecution({
      parts: {
        application,
        keygen: sealing?.keygen,
        epochs: epochs?.machine,
        parse,
        verifyEd25519: verifyEd25519,
        validators: validators.set,
      },
      ledger,
      senders: prechecks.senders,
      hasWaiting: (sender) =>
        batches.rows.noncesOf(sender) !== undefined || [pool, sealing?.pool, sealing?.listed].some((each) => each?.hasSender(sender)),
      final: finalHead,
      roots: recovered.roots,
      snapshotBlocks: config.snapshotBlocks,
      commonHeightsApart: config.consensus.commonHeightsApart,
    }),
    finalHeader: recentFinalHeaders.at(-1),
    retained: [],
    recentlyFinal: recovered.recentlyFinal,
    work: createPendingWork({
      bodies,
      rows: batches.rows,
      isPooled: (hash, which) =>
        (which === "open" ? pool : sealing?.pool)?.has(hash) === true || (which === "open" && epochs?.answers.has(hash) === true),
    }),
    fastCounts: new FastCounts(() => application.query("fastFromHeight")),
    tipView: View.ZERO,
    certifiedTip: undefined,
    proposers: new Map(),
    hasDiverged: false,
    catchUp: createCatchUp(finalHead.height),
    checkpoint: createCheckpointWalk(config.checkpoint),
    syncPeers: createSyncPeers({ pauseMs: config.syncDelayMs }),
  };
}

/** E8: the starting state of the next epoch's core. This store has no signatures for it; the startup double-sign check asks the peers
 *  (R16). */
function recoveredAt({ blocks, application }: Context, { consensus }: EpochContext, membership: EpochMembership): RecoveredConsensus {
  const { finalHeader, execution } = blocks;
  assert(finalHeader !== undefined && finalHeader.height === application.height, "the closing block was executed last");
  const finalHead = { ...finalHeader, blockHash: execution.final.blockHash };
  const stop = isNewlyNamed(membership) ? undefined : consensus.status.stop;
  return { records: [], finalHead, finalCertificate: undefined, proposals: [], recentFinalHeaders: [], stop };
}

function sealingOf(options: ReplicaOptions): Sealing | undefined {
  const { recentLanes: executed, consensus } = options.recovered;
  if (options.sealing === undefined) return undefined;
  return createSealing({ ...options, ...options.sealing, executed, head: consensus.finalHead.blockHash });
}

/** Loads stored unfinalized blocks. Most that we voted for are not validated again, but validating their children needs them. */
function holdPending(
  { parse, bodies, sealing, builders }: Pick<Context, "parse" | "sealing" | "builders"> & Pick<Blocks, "bodies">,
  { pendingBlocks }: RecoveredReplica,
  { epoch }: SigningDomain,
): void {
  for (const { blockHash, block } of pendingBlocks) {
    if (block.header.epoch !== epoch) continue;
    const transactions = parseBody(parse, block);
    assert(transactions !== undefined, "a stored block parses");
    const byHash = new Map(transactions.map((transaction) => [transaction.hash, transaction]));
    const body = bodies.open({ blockHash, proposal: proposalOf(block), from: { type: "self" }, find: (hash) => byHash.get(hash) });
    body.isStored = true;
    sealing?.lanes.note(laneBlockOf(blockHash, block));
    builders.history.note({ blockHash, header: block.header, bid: block.bid });
  }
}
