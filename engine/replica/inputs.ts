/** Hands each input of the replica to its flow. */

import { unreachable } from "../../types/assert.ts";
import { acceptTransactions, republish } from "./admission.ts";
import { acceptBarrierInput } from "./barriers/barrier_flow.ts";
import { acceptBatch } from "./batch_admission.ts";
import { acceptHeaderRequest, proveForHeader } from "./blocks/awaited_header.ts";
import { fetchMissing } from "./blocks/body_flow.ts";
import { considerCatchUp, onSyncTimer } from "./blocks/catch_up.ts";
import { drainFinalQueue, resumeExecution } from "./blocks/final_flow.ts";
import { noteProposer, sendDueCopies } from "./blocks/hedges.ts";
import { acceptResponse, failRequest } from "./blocks/responses.ts";
import { acceptBid } from "./builders/bid_flow.ts";
import type { Context } from "./context.ts";
import { isBelowCheckpoint } from "./context.ts";
import { acceptBoundary, askForBoundary, isOfOtherEpoch, notifyEpoch } from "./epochs/epoch_flow.ts";
import { inputFromLink } from "./epochs/index_mapping.ts";
import { advanceReadinessProofs } from "./epochs/readiness_flow.ts";
import type { ReplicaInput } from "./interface.ts";
import { isHolder } from "./lease/lease.ts";
import { acceptLeaseInput } from "./lease/role_flow.ts";
import { acceptDecryptionMessage, onDecryptionTimer, onSeedsFound } from "./sealing/decryption_flow.ts";
import { advanceDuties } from "./sealing/duty_flow.ts";
import { submitDueMessage } from "./sealing/keygen_flow.ts";
import { acceptList, askAgainForMissing, sendListAgain } from "./sealing/list_flow.ts";

/** Maps link ids to validator indices, on chains where they differ. */
export function dispatchInput(context: Context, input: ReplicaInput): void {
  if (context.epochs === undefined) return accept(context, input);
  if (isOfOtherEpoch(context, input)) return;
  const mapped = inputFromLink(context, input);
  if (mapped !== undefined) accept(context, mapped);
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
    case "headerRequest":
      return acceptHeaderRequest(context, input);
    case "barrier":
    case "barrierRequest":
    case "barrierResponse":
      return acceptBarrierInput(context, input);
    case "seedsFound":
      return onSeedsFound(context, input);
    case "proposal":
    case "vote":
    case "certificate":
    case "signatures":
      if (input.type === "proposal") noteProposer(context, input);
      // E25: below the checkpoint, blocks come only by catch-up and nothing is signed.
      return isBelowCheckpoint(context) ? undefined : context.feed(input);
    case "signaturesRequest":
      sendListAgain(context, input.by);
      return context.feed(input);
    case "prove":
      return context.feed(input);
    case "proofsVerified":
      context.blocks.execution.running?.job.noteProofsVerified();
      return resumeExecution(context);
    case "ledger":
      context.ledger.receive(input.reply);
      return resumeExecution(context);
    case "signedVote":
      return isStale(context) ? undefined : context.feed({ type: "vote", from: { type: "self" }, vote: input.vote });
    case "signedProposal":
      return isStale(context) ? undefined : context.feed({ type: "proposal", from: { type: "self" }, proposal: input.proposal });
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
    case "leaseGranted":
    case "leaseLost":
    case "releaseAsked":
    case "messageSigned":
    case "signerBlock":
      return acceptLeaseInput(context, input);
    case "timer":
      return acceptTimer(context, input);
    default:
      return unreachable(input);
  }
}

/** RS11: a signature that comes after the lease is dropped. */
const isStale = ({ lease }: Context): boolean => lease !== undefined && !isHolder(lease);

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
  else if (timer === "keygen") drainFinalQueue(context);
  else if (timer === "header") proveForHeader(context);
  else if (timer === "opening") onDecryptionTimer(context);
  // These only trigger a step; lists are sent, work is reported and a lease is released at the end of every step.
  else if (timer === "lists" || timer === "overdue" || timer === "relay" || timer === "lease" || timer === "quiet" || timer === "barrier")
    return;
  else context.feed({ type: "timer", timer });
}

function onBodiesTimer(context: Context): void {
  fetchMissing(context);
  askAgainForMissing(context);
  drainFinalQueue(context);
}
