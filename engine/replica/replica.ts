/** The composed machine: consensus, pool, bodies, execution and catch-up behind one `step`. Pure: what it needs from the
 *  outside comes in as inputs, what it wants done goes out as durable writes and effects. R1–R12 and R14 live in
 *  `consensus/`; here they meet bodies and the ledger. */

import type { ConsensusEffect, ConsensusInput } from "../../consensus/interface.ts";
import { assert, unreachable } from "../../types/assert.ts";
import { Height, type Moment, type TransactionHash, View } from "../../types/ids.ts";
import { acceptTransactions, refusalOf, republish } from "./admission.ts";
import { acceptBatch } from "./batch_admission.ts";
import { abandonBodies, checkBody, fetchMissing } from "./blocks/body_flow.ts";
import { considerCatchUp, onBehind, onSyncTimer } from "./blocks/catch_up.ts";
import { diverge, drainFinalQueue, executeCommitted, queueFinal } from "./blocks/final_flow.ts";
import { fetchCertified, noteLeader, noteProposer, sendDueCopies, sendHedged, sendPriorityCopies } from "./blocks/hedges.ts";
import { acceptResponse, failRequest } from "./blocks/responses.ts";
import { fetchVotedBlock } from "./blocks/voted_blocks.ts";
import { WorkRelay } from "./blocks/work_relay.ts";
import { acceptBid, isBundleWaiting } from "./builders/bid_flow.ts";
import { buildBlock, resumeBuild } from "./builders/build_flow.ts";
import { materialFor, notifyBuildable, opportunityAfter } from "./builders/opportunities.ts";
import type { Context } from "./context.ts";
import { armTimer, isBelowCheckpoint, isRequested, recountWork } from "./context.ts";
import { createContext, type ReplicaOptions } from "./create_context.ts";
import { checkingContextOf } from "./epochs/attested.ts";
import { acceptBoundary, askForBoundary, beginNextEpoch, isOfOtherEpoch, notifyEpoch } from "./epochs/epoch_flow.ts";
import { inputFromLink, mapEffectsToLinks } from "./epochs/index_mapping.ts";
import { advanceReadinessProofs } from "./epochs/readiness_flow.ts";
import { noteEvidence } from "./epochs/report_flow.ts";
import type { Replica, ReplicaInput, Step } from "./interface.ts";
import { createOutbox, toStep } from "./outbox.ts";
import { priorityCapacityFor } from "./priority_flow.ts";
import { acceptDecryptionMessage, advanceDecryptions, onDecryptionTimer, onSeedsFound } from "./sealing/decryption_flow.ts";
import { advanceDuties } from "./sealing/duty_flow.ts";
import { submitDueMessage } from "./sealing/keygen_flow.ts";
import { acceptList, askAgainForMissing, refreshList, sendListAfter, sendListAgain, sendListOnEntry } from "./sealing/list_flow.ts";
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
    takeIn(context, input);
    this.#drain();
    this.#advanceSealing();
    this.#notifyWork();
    this.#workRelay.advance(context, { hasWork: this.#isWorkReported });
    sendPriorityCopies(context);
    context.blocks.transactionCache.endStep();
    return goOut(context);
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

  get urgentTotal(): number {
    return this.#context.urgent.totals.admitted;
  }

  get sealingKey(): Replica["sealingKey"] {
    return this.#context.sealing?.keygen.live;
  }

  readonly answer: Replica["answer"] = (request) => answer(this.#context, request);
  readonly heldBlock: Replica["heldBlock"] = (blockHash) => heldBlock(this.#context, blockHash);
  readonly isJustified: Replica["isJustified"] = (block) => this.#context.isJustified(block);
  readonly noteSaved: Replica["noteSaved"] = () => this.#context.batches.noteSaved();
  readonly isPending: Replica["isPending"] = (hash) => {
    const { batches, pool, sealing } = this.#context;
    return batches.has(hash) || (pool.count > 0 && pool.has(hash)) || sealing?.pool.has(hash) === true;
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

  #drain(): void {
    const context = this.#context;
    const inputs = this.#inputs;
    for (let input = inputs.shift(); input !== undefined; input = inputs.shift()) {
      for (const effect of context.consensus.step(input, context)) perform(context, effect);
    }
    const ended = context.epochs?.ended;
    if (context.epochs === undefined || ended === undefined) return;
    // E8: the queued inputs were for the core that has ended.
    inputs.length = 0;
    this.#isWorkReported = false;
    beginNextEpoch(context, context.epochs, ended);
    this.#drain();
  }

  /** Sealing work at the end of a step: a block may have become executable, a build may resume, a list may be due. */
  #advanceSealing(): void {
    const context = this.#context;
    const { sealing } = context;
    if (sealing === undefined) return;
    while (sealing.isNewDecryption) {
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
      isYoung || work.isAvailable(waiting) || (work.mayCarry && (isPaused || isBundleWaiting(context) || isFinalityOverdue(context)));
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

/** Maps link ids to validator indices, on chains where they differ. */
function takeIn(context: Context, input: ReplicaInput): void {
  if (context.epochs === undefined) return accept(context, input);
  if (isOfOtherEpoch(context, input)) return;
  const mapped = inputFromLink(context, input);
  if (mapped !== undefined) accept(context, mapped);
}

function goOut(context: Context): Step {
  if (context.epochs !== undefined) mapEffectsToLinks(context);
  return toStep(context.outbox);
}

function accept(context: Context, input: ReplicaInput): void {
  switch (input.type) {
    case "start":
      if (context.epochs !== undefined && context.application.query("candidates").activation !== undefined) notifyEpoch(context);
      submitDueMessage(context);
      advanceDuties(context);
      return context.feed(input);
    case "sealing":
      return acceptSealing(context, input);
    case "seedsFound":
      return onSeedsFound(context, input);
    case "proposal":
    case "vote":
    case "certificate":
    case "signatures":
      if (input.type === "proposal") noteProposer(context, input);
      if (!isBelowCheckpoint(context)) return context.feed(input);
      // E25: below the checkpoint, blocks come only by catch-up and nothing is signed.
      if (input.type === "signatures" && input.held === undefined && input.from.type === "validator")
        context.blocks.catchUp.olderValidators.set(input.from.validator, input.from);
      return;
    case "signaturesAsked":
      sendListAgain(context, input.by);
      return context.feed(input);
    case "prove":
      return context.feed(input);
    case "proofsVerified":
      context.blocks.awaitingResult = undefined;
      return drainFinalQueue(context);
    case "signedVote":
      return context.feed({ type: "vote", from: { type: "self" }, vote: input.vote });
    case "signedProposal":
      return context.feed({ type: "proposal", from: { type: "self" }, proposal: input.proposal });
    case "bid":
      return acceptBid(context, input.from, input.offered);
    case "transactions":
      return acceptTransactions(context, input);
    case "batch":
      return acceptBatch(context, input);
    case "response":
      return acceptResponse(context, input);
    case "requestFailed":
      return failRequest(context, input);
    case "boundary":
      return input.from.type === "self" ? undefined : acceptBoundary(context, input.proof, input.from.peer);
    case "peerStatus":
      context.blocks.syncPeers.noteStatus(input.peer, input.status);
      if (input.status.epoch > context.epochContext.domain.epoch) askForBoundary(context, input.peer);
      return considerCatchUp(context);
    case "peerGone":
      return context.blocks.syncPeers.forget(input.peer);
    case "validatorLinks":
      if (context.epochs === undefined) return;
      context.epochs.linked = new Set(input.keys);
      return context.epochs.machine.next === undefined ? undefined : advanceReadinessProofs(context);
    case "timer":
      return acceptTimer(context, input);
    default:
      return unreachable(input);
  }
}

function acceptSealing(context: Context, { from, message }: Extract<ReplicaInput, { type: "sealing" }>): void {
  if (message.type === "list") acceptList(context, from, message.list);
  else acceptDecryptionMessage(context, from, message);
}

function acceptTimer(context: Context, input: Extract<ReplicaInput, { type: "timer" }>): void {
  const { timer } = input;
  context.armed.delete(timer);
  if (timer === "sync") onSyncTimer(context);
  else if (timer === "bodies") onBodiesTimer(context);
  else if (timer === "republish") republish(context);
  else if (timer === "hedge") sendDueCopies(context);
  else if (timer === "opening") onDecryptionTimer(context);
  // These only trigger a step; lists are sent and work is reported at the end of every step.
  else if (timer === "lists" || timer === "overdue" || timer === "relay") return;
  else context.feed({ type: "timer", timer });
}

function onBodiesTimer(context: Context): void {
  fetchMissing(context);
  askAgainForMissing(context);
  drainFinalQueue(context);
}

function perform(context: Context, effect: ConsensusEffect): void {
  const { effects, durable } = context.outbox;
  switch (effect.type) {
    case "persistRecord":
      durable.records.push(effect.record);
      return;
    case "persistEvidence":
      durable.evidence.push(effect.evidence);
      return noteEvidence(context, effect.evidence);
    case "persistBeaten":
      durable.beaten = [...(durable.beaten ?? []), effect.proof];
      return;
    case "persistStop":
      durable.stop = effect.change;
      effects.push({ type: "signingStop", change: effect.change });
      return;
    case "castVote":
      return castVote(context, effect);
    case "castProposal":
      if (!context.blocks.hasDiverged) effects.push({ ...effect, type: "signProposal" });
      return;
    case "forwardCertificate":
      effects.push({ type: "broadcastCertificate", certificate: effect.certificate });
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
      return fetchVotedBlock(context, effect);
    case "fetchTimeoutCertificates": {
      if (isRequested(context, "timeoutCertificates", undefined)) return;
      const { fromView, toView } = effect;
      return sendHedged(context, { request: { type: "timeoutCertificates", fromView, toView }, candidates: [], blockHash: undefined });
    }
    case "committed":
      context.blocks.fastCounts.note([effect], undefined);
      return executeCommitted(context, effect);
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
    case "askSignatures":
    case "tellSignatures":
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
function castVote(context: Context, { ballot, isResend }: Extract<ConsensusEffect, { type: "castVote" }>): void {
  if (context.blocks.hasDiverged) return;
  context.outbox.effects.push({ type: "signVote", ballot, isResend });
  if (context.sealing !== undefined && ballot.kind !== "commit") sendListAfter(context, ballot.view);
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
