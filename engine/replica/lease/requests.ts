/** RS8: signatures of a remote signer are effects, and the replica never waits for one. RS4: the signer is shown the certificates and
 *  boundary proofs that it needs. RS10: no vote leaves for a block that this node has not stored. */

import type { ConsensusEffect } from "../../../consensus/interface.ts";
import { encodeBlockParts } from "../../../types/blocks/block_parts.ts";
import type { BoundaryProof } from "../../../types/blocks/boundary.ts";
import { concatBytes } from "../../../types/bytes.ts";
import { type MessageRequest, SIGNER_SHOW_VIEWS, SIGNER_UNPROVEN_VIEWS, SIGNER_VIEWS_AHEAD } from "../../../types/signer/messages.ts";
import { namesBlock } from "../../../types/votes/skip.ts";
import type { Certificate, VotePayload } from "../../../types/votes/vote.ts";
import { blockOf } from "../blocks/bodies.ts";
import { type Context, sendRequest } from "../context.ts";
import { type CastVote, isHolder, type Lease } from "./lease.ts";

/** More requests than this are not made while the signer is slow. Each is made again when it is next due. */
const PENDING_MAX = 256;

export interface MessageToSign {
  /** While a request waits, none with the same subject is made. */
  readonly subject: string;
  readonly request: MessageRequest;
  /** Called in a later step, with undefined after a refusal. Never called once the lease is lost. */
  readonly onAnswer: (signature: Uint8Array | undefined) => void;
}

export function requestSignature(context: Context, { subject, request, onAnswer }: MessageToSign): void {
  const { lease, outbox } = context;
  if (lease === undefined || !isHolder(lease) || lease.pending.has(subject) || lease.pending.size >= PENDING_MAX) return;
  if (request.kind === "list") raiseAnchor(context, lease, request.list.view - SIGNER_VIEWS_AHEAD);
  const id = lease.nextId++;
  lease.pending.set(subject, { id, onAnswer });
  outbox.effects.push({ type: "signMessage", id, request });
}

export function acceptSignature({ pending }: Lease, answer: { readonly id: number; readonly signature: Uint8Array | undefined }): void {
  for (const [subject, { id, onAnswer }] of pending) {
    if (id !== answer.id) continue;
    pending.delete(subject);
    return onAnswer(answer.signature);
  }
}

export function requestVote(context: Context, lease: Lease, cast: CastVote): void {
  if (!isHolder(lease)) return;
  const { ballot, isResend } = cast;
  if (lacksBlock(context, ballot)) return holdBack(context, lease, cast);
  // A recorded commit vote may be another node's invention. Consensus fetches the block of a real QC, and then repeats the vote.
  if (ballot.kind === "commit" && isResend && !hasStoredBlock(context, ballot)) return;
  raiseAnchor(context, lease, ballot.kind === "commit" ? ballot.view : ballot.view - SIGNER_UNPROVEN_VIEWS);
  const admittedBy = context.consensus.entryCertificateOf(ballot.view);
  const block = blockToCarry(context, lease, ballot);
  context.outbox.effects.push({ type: "signVote", ballot, isResend, admittedBy, ...(block && { block }) });
}

export function requestProposal(context: Context, lease: Lease, cast: Extract<ConsensusEffect, { type: "castProposal" }>): void {
  if (!isHolder(lease)) return;
  const { view } = cast.header;
  raiseAnchor(context, lease, view - SIGNER_UNPROVEN_VIEWS);
  context.outbox.effects.push({ ...cast, type: "signProposal", admittedBy: context.consensus.entryCertificateOf(view) });
}

/** Call it at the end of each step of the holder. */
export function advanceRequests(context: Context, lease: Lease): void {
  const { consensus, outbox, blocks } = context;
  if (lease.heldBack.length > 0) {
    const current = lease.heldBack.filter(({ ballot }) => ballot.view === consensus.view && !blocks.hasDiverged);
    lease.heldBack = current.filter(({ ballot }) => lacksBlock(context, ballot));
    for (const cast of current) if (!lease.heldBack.includes(cast)) requestVote(context, lease, { ...cast, isResend: true });
  }
  // Behind a vote, the signer verifies the certificates while the others' votes are on their way.
  if (!outbox.effects.some(({ type }) => type === "signVote")) return;
  const { finalCertificate } = consensus;
  if (finalCertificate !== undefined && finalCertificate.ballot.view >= lease.shownFinalView + SIGNER_SHOW_VIEWS) {
    lease.shownFinalView = finalCertificate.ballot.view;
    showCertificate(context, lease, finalCertificate);
  }
  raiseAnchor(context, lease, consensus.view + 1 - SIGNER_UNPROVEN_VIEWS);
}

/** Call it before anything is requested in the next epoch. */
export function showBoundary({ lease, outbox }: Context, proof: BoundaryProof): void {
  if (lease === undefined || !isHolder(lease)) return;
  lease.anchor = proof.closing.view;
  lease.heldBack = [];
  outbox.effects.push({ type: "showSigner", proof: { type: "boundary", proof } });
}

/** RS16: shows the entry certificate of our view, unless the signer's anchor is at `viewMin` already. */
function raiseAnchor(context: Context, lease: Lease, viewMin: number): void {
  const certificate = context.consensus.entryCertificateOf(context.consensus.view);
  if (lease.anchor < viewMin && certificate !== undefined) showCertificate(context, lease, certificate);
}

function showCertificate({ outbox }: Context, lease: Lease, certificate: Certificate): void {
  outbox.effects.push({ type: "showSigner", proof: { type: "certificate", certificate } });
  if (certificate.ballot.view > lease.anchor) lease.anchor = certificate.ballot.view;
}

/** RS19: the encoded block for the request of this vote. Undefined if it needs none, or we have sent it. */
function blockToCarry({ blocks }: Context, lease: Lease, ballot: VotePayload): Uint8Array | undefined {
  const body = ballot.kind === "commit" ? undefined : blocks.bodies.get(ballot.blockHash);
  if (lease.grant === undefined || body?.transactions.isWhole !== true) return undefined;
  if (lease.carried.some(({ blockHash }) => blockHash === ballot.blockHash)) return undefined;
  lease.carried = [...lease.carried.filter(({ view }) => view >= ballot.view), ballot];
  return concatBytes(encodeBlockParts(blockOf(body, "lent")));
}

/** A commit vote follows a QC, so a quorum has its block. */
const lacksBlock = (context: Context, ballot: VotePayload): boolean =>
  ballot.kind !== "commit" && namesBlock(ballot) && !hasStoredBlock(context, ballot);

/** Another node may have had a real hash signed with a wrong view or height. */
function hasStoredBlock({ blocks }: Context, { blockHash, view, height }: VotePayload): boolean {
  const body = blocks.bodies.get(blockHash);
  return body?.isStored === true && body.proposal.header.view === view && body.proposal.header.height === height;
}

/** Consensus repeats the vote while the view lasts, and each repetition asks another peer for the block. */
function holdBack(context: Context, lease: Lease, cast: CastVote): void {
  const { kind, blockHash } = cast.ballot;
  lease.heldBack = [...lease.heldBack.filter(({ ballot }) => ballot.kind !== kind || ballot.blockHash !== blockHash), cast];
  const isAsking = [...context.requests.values()].some(({ request }) => request === lease.blockRequest);
  if (isAsking || context.blocks.bodies.get(blockHash) !== undefined) return;
  lease.blockRequest = { type: "block", hash: blockHash };
  sendRequest(context, { request: lease.blockRequest, candidates: [], blockHash: undefined });
}
