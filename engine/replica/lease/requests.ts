/** RS8: signatures of a remote signer are effects, and the replica never waits for one. RS4: the signer is shown the certificates and
 *  boundary proofs that it needs. RS10: no vote leaves for a block that this node has not stored. */

import type { ConsensusEffect } from "../../../consensus/interface.ts";
import type { BoundaryProof } from "../../../types/blocks/boundary.ts";
import type { View } from "../../../types/ids.ts";
import { type MessageRequest, SIGNER_SHOW_VIEWS, SIGNER_VIEWS_AHEAD } from "../../../types/signer/messages.ts";
import { namesBlock } from "../../../types/votes/skip.ts";
import type { VotePayload } from "../../../types/votes/vote.ts";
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

export function requestSignature({ lease, outbox }: Context, { subject, request, onAnswer }: MessageToSign): void {
  if (lease === undefined || !isHolder(lease) || lease.pending.has(subject) || lease.pending.size >= PENDING_MAX) return;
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
  showIfBeyondWindow(context, lease, ballot.view);
  // A recorded fast vote forbids the timeout (FF4). If its block were lost in a power cut, the view could never end.
  const awaitsWrite = ballot.kind === "fastVote" && !isResend;
  const admittedBy = context.consensus.admittedTo(ballot.view);
  context.outbox.effects.push({ type: "signVote", ballot, isResend, admittedBy, ...(awaitsWrite && { awaitsWrite }) });
}

export function requestProposal(context: Context, lease: Lease, cast: Extract<ConsensusEffect, { type: "castProposal" }>): void {
  if (!isHolder(lease)) return;
  const { view } = cast.header;
  showIfBeyondWindow(context, lease, view);
  context.outbox.effects.push({ ...cast, type: "signProposal", admittedBy: context.consensus.admittedTo(view) });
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
  if (consensus.view > lease.anchor + SIGNER_SHOW_VIEWS && outbox.effects.some(({ type }) => type === "signVote"))
    showCertificates(context, lease);
}

/** Call it before anything is requested in the next epoch. */
export function showBoundary({ lease, outbox }: Context, proof: BoundaryProof): void {
  if (lease === undefined || !isHolder(lease)) return;
  lease.anchor = proof.closing.view;
  lease.heldBack = [];
  outbox.effects.push({ type: "showSigner", proof: { type: "boundary", proof } });
}

function showIfBeyondWindow(context: Context, lease: Lease, view: View): void {
  if (view > lease.anchor + SIGNER_VIEWS_AHEAD) showCertificates(context, lease);
}

/** The last CC or FC raises the signer's floor, and the certificate of our view its anchor. */
function showCertificates({ consensus, outbox }: Context, lease: Lease): void {
  for (const certificate of new Set([consensus.finalCertificate, consensus.admittedTo(consensus.view)])) {
    if (certificate === undefined) continue;
    outbox.effects.push({ type: "showSigner", proof: { type: "certificate", certificate } });
    if (certificate.ballot.view > lease.anchor) lease.anchor = certificate.ballot.view;
  }
}

/** A commit vote follows a QC, so a quorum has its block. */
const lacksBlock = ({ blocks }: Context, ballot: VotePayload): boolean =>
  ballot.kind !== "commit" && namesBlock(ballot) && blocks.bodies.get(ballot.blockHash)?.isStored !== true;

/** Consensus repeats the vote while the view lasts, and each repetition asks another peer for the block. */
function holdBack(context: Context, lease: Lease, cast: CastVote): void {
  const { kind, blockHash } = cast.ballot;
  lease.heldBack = [...lease.heldBack.filter(({ ballot }) => ballot.kind !== kind || ballot.blockHash !== blockHash), cast];
  const isAsking = [...context.requests.values()].some(({ request }) => request === lease.blockRequest);
  if (isAsking || context.blocks.bodies.get(blockHash) !== undefined) return;
  lease.blockRequest = { type: "block", hash: blockHash };
  sendRequest(context, { request: lease.blockRequest, candidates: [], blockHash: undefined });
}
