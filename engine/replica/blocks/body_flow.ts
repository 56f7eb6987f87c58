/** Turns a proposal's list of hashes into a validation result for its body: collect, fetch what is missing, validate, store. R2/R4: "valid"
 *  is reported in the step that stores the block, so a body that we vote for is durable. Header roots are checked against our own execution
 *  (deferred state root). */

import type { ConsensusEffect } from "../../../consensus/interface.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import type { Proposal } from "../../../types/blocks/block.ts";
import type { BodyValidationResult } from "../../../types/blocks/validation_result.ts";
import type { HashColumn } from "../../../types/collections/hash_column.ts";
import { type BlockHash, View } from "../../../types/ids.ts";
import { BODY_REQUEST_TRANSACTIONS_MAX } from "../../../types/limits.ts";
import type { PeerKey, Sender } from "../../../types/sender.ts";
import { validateBid } from "../builders/bid_flow.ts";
import { notifyBuildable } from "../builders/opportunities.ts";
import {
  armBodyGrace,
  armTimer,
  begunBlockOf,
  type Context,
  isEpochClosing,
  isGraceSkipped,
  isRequested,
  recountWork,
  sendRequest,
} from "../context.ts";
import { isAnyTooEarly } from "../epochs/before_members.ts";
import { isEndRight } from "../epochs/epoch_end.ts";
import { fitsBlockGas } from "../offer_flow.ts";
import { forgetOpened, holdBlock } from "../sealing/decryption_flow.ts";
import { isLaneRight, laneIdsOf, needsLists } from "../sealing/sealing.ts";
import { type Body, blockOf } from "./bodies.ts";
import { ROOTS_KEPT } from "./execution.ts";
import { findListed, isBranchKnown } from "./held.ts";

/** After a fetch that was needed, missing transactions are requested at once for this many views. */
const NO_GRACE_VIEWS = 16;

export function checkBody(context: Context, effect: Extract<ConsensusEffect, { type: "checkBody" }>): void {
  const { blockHash, proposal, from } = effect;
  const find = (hash: ParsedTransaction["hash"]) =>
    context.blocks.transactionCache.find(hash) ?? findListed(context, hash) ?? context.entrance.find(hash);
  noteContent(context, blockHash, proposal);
  const body = context.blocks.bodies.open({ blockHash, proposal, from, find });
  context.blocks.transactionCache.noteOpened(proposal.transactionHashes);
  if (body.state !== "incomplete") return settle(context, body);
  const isSkipped = isGraceSkipped(context, proposal.header.view);
  body.graceEndMs ??= context.nowMs + (isSkipped ? 0 : context.config.bodyGraceMs);
  if (isSkipped) fetchMissing(context);
  else armBodyGrace(context);
}

/** A response has brought transactions of this block. If it still lacks them, somebody keeps them from us, and waiting is of no use. */
export function noteFetched({ blocks }: Context, blockHash: BlockHash): void {
  const body = blocks.bodies.get(blockHash);
  if (body?.state === "incomplete") blocks.noGraceUntilView = View.plus(body.proposal.header.view, NO_GRACE_VIEWS);
}

/** Records a block's transactions, inclusion lists and bid for validating its children, even before its body is complete: without a QC it
 *  gets no child. */
export function noteContent(context: Context, blockHash: BlockHash, { header, transactionHashes, lists, bid }: Proposal): void {
  const { sealing, builders } = context;
  builders.history.note({ blockHash, header, bid });
  if (sealing === undefined) return;
  sealing.lanes.note({ blockHash, header, ids: laneIdsOf(header, transactionHashes), lists });
  if (header.view > sealing.proposedView) sealing.proposedView = header.view;
}

/** Gives verified transactions to the bodies that wait for them. */
export function offerToBodies(context: Context, transactions: readonly ParsedTransaction[]): void {
  for (const transaction of transactions) {
    for (const body of context.blocks.bodies.offer(transaction)) settle(context, body);
  }
}

/** The same for those of these transactions that have rows. */
export function offerRowsToBodies(context: Context, hashes: HashColumn): void {
  for (const body of context.blocks.bodies.offerRows(hashes)) settle(context, body);
}

/** Validates again the complete bodies that waited for an earlier block to arrive or be executed. */
export function settleAwaiting(context: Context): void {
  for (const body of [...context.blocks.awaitingEarlier]) {
    context.blocks.awaitingEarlier.delete(body);
    settle(context, body);
  }
}

/** Requests missing transactions, first from the proposer and then from any peer. A new proposal gets a grace period first. */
export function fetchMissing(context: Context): void {
  const { nowMs, config } = context;
  const incomplete = context.blocks.bodies.incomplete();
  let againMs = config.bodyRetryMs;
  for (const body of incomplete) {
    const graceMs = (body.graceEndMs ?? nowMs) - nowMs;
    if (graceMs > 0) againMs = Math.min(againMs, Math.ceil(graceMs));
    if (graceMs > 0 || isRequested(context, "transactions", body.blockHash)) continue;
    // The whole block is downloaded and waits for its turn. Peers keep the transactions of only their last few blocks in memory.
    if (context.blocks.catchUp.served.has(body.blockHash)) continue;
    const hashes = body.transactions.missing(BODY_REQUEST_TRANSACTIONS_MAX);
    const candidates = body.fetches === 0 ? peersOf(body.from) : [];
    body.fetches++;
    sendRequest(context, { request: { type: "transactions", hashes }, candidates, blockHash: body.blockHash });
  }
  if (incomplete.length > 0) armTimer(context, "bodies", againMs);
}

/** Drops what can no longer become final. */
export function abandonBodies(context: Context, blockHashes: readonly BlockHash[]): void {
  for (const blockHash of blockHashes) {
    const body = context.blocks.bodies.get(blockHash);
    if (body === undefined || blockHash === begunBlockOf(context)?.blockHash) continue;
    context.blocks.awaitingEarlier.delete(body);
    context.blocks.bodies.delete(blockHash);
    context.sealing?.lanes.forget(blockHash);
    context.builders.history.forget(blockHash);
  }
  forgetOpened(context, blockHashes);
}

function peersOf(sender: Sender): readonly PeerKey[] {
  return sender.type === "self" ? [] : [sender.peer];
}

function settle(context: Context, body: Body): void {
  if (body.state === "incomplete") return;
  const { blockHash } = body;
  if (body.proposal.header.height <= context.blocks.execution.final.height) {
    // The block is already executed or on a dead fork. Consensus may still wait to learn that its root's body is held.
    if (context.blocks.retained.includes(blockHash)) context.feed({ type: "bodyChecked", blockHash, isValid: true });
    return;
  }
  const verdict = validateBody(context, body);
  const { header, bid } = body.proposal;
  if (header.transactionCount > 0 || bid !== undefined) context.outbox.effects.push({ type: "validated", blockHash, header, verdict });
  if (verdict === "later") context.blocks.awaitingEarlier.add(body);
  if (verdict === "tooMuchGas") context.feed({ type: "bodyRefused", blockHash });
  if (verdict !== "valid" && verdict !== "invalid") return;
  const isValid = verdict === "valid";
  if (!isValid) body.state = "invalid";
  else {
    storeBody(context, body);
    holdBlock(context, body);
  }
  if (isValid && body.proposal.header.view >= context.blocks.tipView) {
    context.blocks.tipView = body.proposal.header.view;
    context.blocks.work.setTip(blockHash);
    recountWork(context);
  }
  context.feed({ type: "bodyChecked", blockHash, isValid });
  if (!isValid || body.proposal.header.view < context.blocks.tipView) return;
  const { height: parentHeight, view } = body.proposal.header;
  notifyBuildable(context, { parentHash: blockHash, parentHeight, view: View.next(view) });
}

/** FF13: every check reads only the block, its ancestors, and the state at the header's executed height. */
function validateBody(context: Context, body: Body): BodyValidationResult {
  const { header } = body.proposal;
  if (body.state === "invalid" || isAnyTooEarly(context.application, body.transactions.objects, body.proposal.header)) return "invalid";
  if (isEpochClosing(context)) return "later";
  const root = validateRoot(context, body);
  if (root !== "valid") return root;
  if (isBranchAwaited(context, body)) return "later";
  const changes = context.application.query("changesAt", header.executedHeight);
  if (!isEndRight(context, header) || !isLaneRight(context.sealing, body, changes)) return "invalid";
  const built = validateBid(context, body);
  if (built !== "valid") return built === "unknown" ? "skipped" : built;
  return fitsBlockGas(context.blocks.execution.gasCounterAt(header.executedHeight), body.transactions) ? "valid" : "tooMuchGas";
}

/** SL2 and B2 depend on the contents of the ancestors. */
function isBranchAwaited(context: Context, { proposal: { header, bid } }: Body): boolean {
  return (needsLists(header) || bid !== undefined) && !isBranchKnown(context, header.parentHash);
}

/** Hands a complete body to storage, once. */
export function storeBody(context: Context, body: Body): void {
  if (body.isStored) return;
  body.isStored = true;
  context.outbox.durable.blocks.push({ blockHash: body.blockHash, block: blockOf(body, "lent") });
}

/** later: we have not executed and proven that height yet. skipped: we never will, because we started from a snapshot above it (E31), and we leave
 *  the vote to others. A root at the parent's executed height is compared with the parent's. */
export function validateRoot(context: Context, body: Body): BodyValidationResult {
  const { header } = body.proposal;
  // SP14: a block may only name what we can prove final. Otherwise a validator that lacks those commit votes could never vote again.
  if (header.executedHeight > context.blocks.execution.proven.height) {
    if (header.executedHeight <= context.blocks.execution.final.height) context.feed({ type: "prove", height: header.executedHeight });
    return "later";
  }
  const ours = context.blocks.execution.rootAt(header.executedHeight);
  if (ours !== undefined) return ours === header.executedRoot ? "valid" : "invalid";
  const parent = context.blocks.bodies.get(header.parentHash)?.proposal.header ?? context.blocks.finalHeader;
  const isUnchanged = parent?.executedHeight === header.executedHeight && parent.executedRoot === header.executedRoot;
  if (isUnchanged) return "valid";
  // Had we executed so recent a height, we would still know its root.
  return context.blocks.execution.final.height - header.executedHeight < ROOTS_KEPT ? "skipped" : "invalid";
}
