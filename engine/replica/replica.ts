/** The composed machine: consensus, pool, bodies, execution and catch-up behind one `step`. Pure: what it needs from the
 *  outside comes in as inputs, what it wants done goes out as durable writes and effects. R1–R12 and R14 live in
 *  `consensus/`; here they meet bodies and the ledger. */

import type { ConsensusEffect, ConsensusInput } from "../../consensus/interface.ts";
import { assert, unreachable } from "../../types/assert.ts";
import { Height, type Moment, type TransactionHash, View } from "../../types/ids.ts";
import { refusalOf } from "./admission.ts";
import { advanceBarriers } from "./barriers/barrier_flow.ts";
import { isHeaderDue, sendHeaderRequest } from "./blocks/awaited_header.ts";
import { abandonBodies, checkBody } from "./blocks/body_flow.ts";
import { onBehind } from "./blocks/catch_up.ts";
import {
  acceptCommitted,
  blocksBehindOf,
  diverge,
  drainFinalQueue,
  executeOpened,
  isDescendantNeeded,
  queueFinal,
} from "./blocks/final_flow.ts";
import { fetchCertified, noteLeader, sendHedged, sendPriorityCopies } from "./blocks/hedges.ts";
import { relayProposal } from "./blocks/proposal_relay.ts";
import { askFastVoters, fetchVotedBlock } from "./blocks/voted_blocks.ts";
import { WorkRelay } from "./blocks/work_relay.ts";
import { isBundleWaiting } from "./builders/bid_flow.ts";
import { buildBlock, resumeBuild } from "./builders/build_flow.ts";
import { materialFor, notifyBuildable, opportunityAfter } from "./builders/opportunities.ts";
import type { Context } from "./context.ts";
import { armTimer, isRequested, recountWork } from "./context.ts";
import { createContext, type ReplicaOptions } from "./create_context.ts";
import { checkingContextOf } from "./epochs/attested.ts";
import { beginNextEpoch } from "./epochs/epoch_flow.ts";
import { mapEffectsToLinks } from "./epochs/index_mapping.ts";
import { noteEvidence } from "./epochs/report_flow.ts";
import { dispatchInput } from "./inputs.ts";
import type { Replica, ReplicaInput, Step } from "./interface.ts";
import { isHolder } from "./lease/lease.ts";
import { advanceRequests, requestProposal, requestVote } from "./lease/requests.ts";
import { advanceRole } from "./lease/role_flow.ts";
import { advanceSignerBlocks } from "./lease/signer_blocks.ts";
import { createOutbox, toStep } from "./outbox.ts";
import { priorityCapacityFor } from "./priority_flow.ts";
import { advanceDecryptions } from "./sealing/decryption_flow.ts";
import { refreshList, sendListAfter, sendListOnEntry } from "./sealing/list_flow.ts";
import { isLanePaused } from "./sealing/sealing.ts";
import { answer, heldBlock, statusOf } from "./status.ts";

export type { ReplicaOptions } from "./create_context.ts";

export function createReplica(options: ReplicaOptions): Replica {
  return new Machine(options);
}

class Machine implements Replica {
  /** What waits for consensus within a step. */
  readonly #inputs: ConsensusInput[] = [];
  readonly #context: Context;
  readonly #workRelay: WorkRelay;
  #isWorkReported = false;
  #isStarted = false;
  /** Admission control asks for each transaction, and only a step changes the response. */
  #waiting: Replica["waiting"] | undefined;

  constructor(options: ReplicaOptions) {
    this.#context = createContext(options, (input) => this.#inputs.push(input));
    this.#workRelay = new WorkRelay(options.verifyEd25519);
  }

  step(input: ReplicaInput, { nowMs, wallMs }: Moment): Step {
    const context = this.#context;
    this.#waiting = undefined;
    context.outbox = createOutbox();
    context.nowMs = nowMs;
    context.wallMs = wallMs;
    this.#isStarted ||= input.type === "start";
    dispatchInput(context, input);
    this.#settle();
    const { lease } = context;
    if (lease !== undefined && this.#isStarted) {
      advanceRole(context, lease, () => this.#settle());
      advanceSignerBlocks(context, lease, () => this.#settle());
    }
    this.#notifyWork();
    if (lease !== undefined && isHolder(lease)) advanceRequests(context, lease);
    this.#workRelay.advance(context, { hasWork: this.#isWorkReported });
    sendPriorityCopies(context);
    askFastVoters(context);
    sendHeaderRequest(context);
    advanceBarriers(context);
    context.blocks.transactionCache.endStep();
    return finishStep(context);
  }

  get status(): Replica["status"] {
    return statusOf(this.#context);
  }

  get deltaMs(): number {
    return this.#context.consensus.deltaMs;
  }

  get checkingContext(): Replica["checkingContext"] {
    return checkingContextOf(this.#context);
  }

  get waiting(): Replica["waiting"] {
    this.#waiting ??= this.#context.backlog.waiting;
    return this.#waiting;
  }

  get waitingSealed(): Replica["waitingSealed"] {
    return this.#context.sealing?.pool ?? { count: 0, bytes: 0 };
  }

  get prechecks(): Replica["prechecks"] {
    return this.#context.prechecks;
  }

  get urgentTotal(): number {
    return this.#context.urgent.totals.admitted;
  }

  get sealingKey(): Replica["sealingKey"] {
    return this.#context.sealing?.keygen.live;
  }

  readonly answer: Replica["answer"] = (request) => answer(this.#context, request);
  readonly heldBlock: Replica["heldBlock"] = (blockHash) => heldBlock(this.#context, blockHash);
  readonly bodyStateOf: Replica["bodyStateOf"] = (blockHash) => this.#context.blocks.bodies.get(blockHash)?.state;
  readonly isJustified: Replica["isJustified"] = (block) => this.#context.isJustified(block);
  readonly noteSaved: Replica["noteSaved"] = () => this.#context.batches.noteSaved();
  readonly isPending: Replica["isPending"] = (hash) => {
    const { batches, pool, sealing } = this.#context;
    return batches.has(hash) || (pool.count > 0 && pool.has(hash)) || sealing?.pool.has(hash) === true;
  };
  readonly priorityKinds: Replica["priorityKinds"] = () => this.#context.application.query("priorityKinds");
  readonly isEntering: Replica["isEntering"] = (hash) => {
    const { batches, entrance } = this.#context;
    return batches.rows.isHeld(batches.rows.rowOf(hash)) || entrance.find(hash) !== undefined;
  };
  readonly isPendingAt: Replica["isPendingAt"] = (hashes, position) => {
    const { batches, pool, sealing } = this.#context;
    if (pool.count + (sealing?.pool.count ?? 0) > 0) return this.isPending(hashes.at(position) as TransactionHash);
    return batches.rows.isWaiting(batches.rows.rowAt(hashes, position));
  };
  readonly expiryOf: Replica["expiryOf"] = (hash) => {
    const { batches, pool, sealing } = this.#context;
    if (batches.has(hash)) return batches.rows.expiryOf(batches.rows.rowOf(hash));
    return (pool.get(hash) ?? sealing?.pool.get(hash))?.expiryHeight;
  };
  readonly waitingNoncesOf: Replica["waitingNoncesOf"] = (sender) => {
    const { batches, pool, sealing } = this.#context;
    const nonces = [...pool.noncesOf(sender), ...(batches.rows.noncesOf(sender) ?? []), ...(sealing?.pool.noncesOf(sender) ?? [])];
    return nonces.sort((left, right) => left - right);
  };
  readonly parse: Replica["parse"] = (bytes) => this.#context.parse(bytes);
  readonly refusalOf: Replica["refusalOf"] = (transaction) => refusalOf(this.#context, transaction);
  readonly priorityCapacityFor: Replica["priorityCapacityFor"] = (transaction) => priorityCapacityFor(this.#context, transaction);
  readonly opportunityAfter: Replica["opportunityAfter"] = (proposal, current) => opportunityAfter(this.#context, proposal, current);
  readonly materialFor: Replica["materialFor"] = (builder, opportunity) => materialFor(this.#context, builder, opportunity);

  #settle(): void {
    this.#drain();
    this.#advanceSealing();
  }

  #drain(): void {
    const context = this.#context;
    const inputs = this.#inputs;
    for (let input = inputs.shift(); input !== undefined; input = inputs.shift()) {
      // A new core knows of no work.
      if (input.type === "start") this.#isWorkReported = false;
      for (const effect of context.consensus.step(input, context)) perform(context, effect);
    }
    const ended = context.epochs?.ended;
    if (context.epochs === undefined || ended === undefined) return;
    // E8: the queued inputs were for the core that has ended.
    inputs.length = 0;
    beginNextEpoch(context, context.epochs, ended);
    this.#drain();
  }

  /** Sealing work at the end of a step: a block may have become executable, a build may resume, a list may be due. */
  #advanceSealing(): void {
    const context = this.#context;
    const { sealing } = context;
    if (sealing === undefined) return;
    while (sealing.isNewDecryption || executeOpened(context)) {
      sealing.isNewDecryption = false;
      drainFinalQueue(context);
      this.#drain();
    }
    if (sealing.isNewEntry) {
      sealing.isNewEntry = false;
      sendListOnEntry(context, context.consensus.view);
    }
    refreshList(context);
    const { domain, self } = context.epochContext;
    resumeBuild(context, self === undefined ? undefined : { domain, self });
    this.#drain();
    advanceDecryptions(context);
  }

  #notifyWork(): void {
    const context = this.#context;
    const { execution, tipView, work } = context.blocks;
    // A new chain orders its first block at once, so that users see that the network is live.
    const isYoung = this.#isStarted && execution.final.height === Height.ZERO && tipView === View.ZERO;
    const waiting = { open: context.batches.total.count + (context.epochs?.answers.size ?? 0), sealed: context.sealing?.pool.count ?? 0 };
    // E3: only more blocks end the pause of the sealed lane.
    const isPaused = isLanePaused(context.sealing, execution.final.height);
    const isAvailable =
      isYoung ||
      work.isAvailable(waiting) ||
      (work.mayCarry &&
        (isPaused || isBundleWaiting(context) || isFinalityOverdue(context) || isDescendantNeeded(context) || isHeaderDue(context)));
    if (isAvailable === this.#isWorkReported) return;
    this.#isWorkReported = isAvailable;
    context.feed({ type: "work", isAvailable });
    this.#drain();
  }
}

/** True if certified content is not final Δ after the highest QC; until then a timer is armed. Its view gets no CC if too many timed out
 *  just before the QC, and only a descendant can then make it final. */
function isFinalityOverdue(context: Context): boolean {
  const { certifiedTip, work } = context.blocks;
  if (certifiedTip === undefined || !work.hasUnfinalContent(certifiedTip.view)) return false;
  const { overdueMs } = certifiedTip;
  if (overdueMs > context.nowMs) armTimer(context, "overdue", Math.ceil(overdueMs - context.nowMs));
  return overdueMs <= context.nowMs;
}

function finishStep(context: Context): Step {
  if (context.epochs !== undefined) mapEffectsToLinks(context);
  const step = toStep(context.outbox);
  const blocksBehind = blocksBehindOf(context);
  return blocksBehind > 0 ? { ...step, blocksBehind } : step;
}

function perform(context: Context, effect: ConsensusEffect): void {
  const { effects, durable } = context.outbox;
  switch (effect.type) {
    case "persistRecord":
      // RS8: a remote signer keeps the records and the stop.
      if (context.lease === undefined) durable.records.push(effect.record);
      return;
    case "persistEvidence":
      durable.evidence.push(effect.evidence);
      return noteEvidence(context, effect.evidence);
    case "persistNoFcProof":
      durable.beaten = [...(durable.beaten ?? []), effect.proof];
      return;
    case "persistStop":
      if (context.lease === undefined) durable.stop = effect.change;
      effects.push({ type: "signingStop", change: effect.change });
      return;
    case "castVote":
      return castVote(context, effect);
    case "castProposal":
      if (context.blocks.hasDiverged) return;
      if (context.lease === undefined) effects.push({ ...effect, type: "signProposal" });
      else requestProposal(context, context.lease, effect);
      return;
    case "build": {
      const { domain, self } = context.epochContext;
      assert(self !== undefined, "an observer never builds");
      return buildBlock(context, effect, { domain, self });
    }
    case "checkBody":
      return checkBody(context, effect);
    case "fetchBlock":
      return fetchCertified(context, effect.blockHash);
    case "fetchVotedBlock":
      return effect.from.type === "self" ? undefined : fetchVotedBlock(context, effect.blockHash, effect.from.peer);
    case "fetchTimeoutCertificates": {
      if (isRequested(context, "timeoutCertificates", undefined)) return;
      const { fromView, toView } = effect;
      return sendHedged(context, { request: { type: "timeoutCertificates", fromView, toView }, candidates: [], blockHash: undefined });
    }
    case "committed":
      context.blocks.fastCounts.note([effect], undefined);
      return acceptCommitted(context, effect);
    case "finalize":
      context.blocks.fastCounts.note(effect.blocks, effect.certificate);
      return queueFinal(context, effect);
    case "behind":
      return onBehind(context, effect.certificate);
    case "abandon":
      return abandonBodies(context, effect.blockHashes);
    case "certified":
      return onCertified(context, effect);
    case "enteredView":
      return onEnteredView(context, effect);
    case "broadcastCertificate":
    case "sendCertificate":
    case "broadcastSignaturesRequest":
    case "sendSignatures":
    case "penalize":
    case "setTimer":
    case "cancelTimer":
      effects.push(effect);
      return;
    default:
      return unreachable(effect);
  }
}

/** Every vote and timeout takes our list for the next view along. SL3: no share leaves with a commit vote. */
function castVote(context: Context, cast: Extract<ConsensusEffect, { type: "castVote" }>): void {
  const { ballot, isResend } = cast;
  if (context.blocks.hasDiverged) return;
  if (context.lease === undefined) context.outbox.effects.push({ type: "signVote", ballot, isResend });
  else requestVote(context, context.lease, cast);
  if (context.sealing !== undefined && ballot.kind !== "commit") sendListAfter(context, ballot.view);
  if (!isResend) relayProposal(context, ballot);
}

function onCertified(context: Context, effect: Extract<ConsensusEffect, { type: "certified" }>): void {
  context.outbox.effects.push(effect);
  if (context.blocks.certifiedTip === undefined || effect.view > context.blocks.certifiedTip.view)
    context.blocks.certifiedTip = { view: effect.view, blockHash: effect.blockHash, overdueMs: context.nowMs + context.consensus.deltaMs };
  if (effect.view >= context.blocks.tipView) {
    context.blocks.tipView = effect.view;
    context.blocks.work.setTip(effect.blockHash);
    recountWork(context);
  }
  const body = context.blocks.bodies.get(effect.blockHash);
  if (body?.state === "invalid") diverge(context, body.proposal.header);
}

function onEnteredView(context: Context, effect: Extract<ConsensusEffect, { type: "enteredView" }>): void {
  context.outbox.effects.push(effect);
  noteLeader(context, effect.leader);
  if (context.sealing !== undefined) context.sealing.isNewEntry = true;
  if (effect.by !== "TC") return;
  // The view was lost: its proposal, if any, no longer counts as carrying our transactions.
  const tip = context.blocks.certifiedTip ?? {
    view: context.blocks.execution.final.view,
    blockHash: context.blocks.execution.final.blockHash,
  };
  context.blocks.tipView = tip.view;
  context.blocks.work.setTip(tip.blockHash);
  context.blocks.work.noteViewLost(View.previous(effect.view));
  recountWork(context);
  const { final } = context.blocks.execution;
  const parentHeight = tip.blockHash === final.blockHash ? final.height : context.blocks.bodies.get(tip.blockHash)?.proposal.header.height;
  if (parentHeight !== undefined) notifyBuildable(context, { parentHash: tip.blockHash, parentHeight, view: effect.view });
}
