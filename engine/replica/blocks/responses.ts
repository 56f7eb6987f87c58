/** Routes responses and failed requests to the flow that sent the request (failure 7). */

import { hashHeader } from "../../../crypto/hashes.ts";
import type { BlockHash } from "../../../types/ids.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { SyncResponse } from "../../../types/sync/sync.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";
import { armTimer, type Context, penalizePeer } from "../context.ts";
import { acceptBoundary } from "../epochs/epoch_flow.ts";
import type { ReplicaInput } from "../interface.ts";
import { acceptBlocks, connectAncestry, isBodyUnderRoot, seekBlocks } from "./block_flow.ts";
import { noteFetched, offerToBodies } from "./body_flow.ts";
import { drainFinalQueue } from "./final_flow.ts";
import { acceptHeaders, failHeaders, seekHeaders } from "./header_flow.ts";
import { endHedge } from "./hedges.ts";
import { parseBody, proposalOf } from "./recovery.ts";
import { armSync } from "./sync_timer.ts";
import { acceptVotedBlock } from "./voted_blocks.ts";

export function acceptResponse(context: Context, input: Extract<ReplicaInput, { type: "response" }>): void {
  const pending = context.requests.get(input.requestId);
  // The transport pairs responses with requests, so an unknown id is a late response, not a fault.
  if (pending === undefined) return;
  context.requests.delete(input.requestId);
  const { request } = pending;
  const { response, from: peer } = input;
  noteUnhelpful(context, request, input.unhelpful);
  if (request.type === "headers" && response.type === "headers") return acceptHeaders(context, request, response, peer);
  if (request.type === "blocks" && response.type === "blocks") {
    if (!acceptBlocks(context, request, response, peer)) return;
    endHedge(context, request);
    connectAncestry(context);
    drainFinalQueue(context);
    return proceed(context);
  }
  if (request.type === "block" && response.type === "block") {
    if (pending.voter !== undefined) return acceptVotedBlock(context, response, { wanted: request.hash, peer, type: "votedBlock" });
    if (request === context.lease?.blockRequest)
      return acceptVotedBlock(context, response, { wanted: request.hash, peer, type: "proposal" });
    return acceptBlock(context, response, request, peer);
  }
  if (request.type === "transactions" && response.type === "transactions") {
    const source = { type: "peer", sender: { type: "relay", peer } } as const;
    const { transactions } = response;
    if (pending.blockHash !== undefined && transactions.length > 0) noteFetched(context, pending.blockHash);
    if (transactions.length > 0) context.outbox.effects.push({ type: "verifyTransactions", source, transactions });
    return;
  }
  if (request.type === "timeoutCertificates" && response.type === "timeoutCertificates") {
    for (const certificate of response.certificates) {
      const { view } = certificate.ballot;
      if (view < request.fromView || view > request.toView) return penalizePeer(context, peer, "wrongResponse");
      context.feed({ type: "certificate", from: { type: "relay", peer }, certificate });
    }
    return endHedge(context, request);
  }
  if (request.type === "boundaries" && response.type === "boundaries") {
    const [first] = response.proofs;
    return first === undefined ? undefined : acceptBoundary(context, first, peer);
  }
  penalizePeer(context, peer, "wrongResponse");
}

/** Sends further requests now that one has finished. */
function proceed(context: Context): void {
  seekHeaders(context);
  seekBlocks(context);
}

/** Handles a certified block that consensus requested by hash, which covers header and body. An invalid signature or justification is
 *  dropped without blame: a peer that got the block by catch-up could not check it. */
function acceptBlock(
  context: Context,
  response: Extract<SyncResponse, { type: "block" }>,
  request: Extract<SyncRequest, { type: "block" }>,
  peer: PeerKey,
): void {
  const { block } = response;
  const wanted = request.hash;
  if (block === undefined) return armTimer(context, "bodies", context.config.bodyRetryMs);
  const transactions = hashHeader(block.header) === wanted && isBodyUnderRoot(block) ? parseBody(context.parse, block) : undefined;
  if (transactions === undefined) return penalizePeer(context, peer, "wrongResponse");
  endHedge(context, request);
  // The block is certified, so a quorum has checked its transactions' signatures.
  context.blocks.transactionCache.keepFetched(transactions);
  if (context.blocks.bodies.get(wanted) !== undefined) offerToBodies(context, transactions);
  // A block that consensus wants gets its body when consensus has accepted the proposal; any other leaves nothing behind.
  context.feed({ type: "fetchedBlock", from: { type: "relay", peer }, proposal: proposalOf(block) });
}

/** A peer that claims heights and does not serve them is asked last. A missing transaction is nobody's fault. */
function noteUnhelpful(context: Context, request: SyncRequest, peers: readonly PeerKey[] | undefined): void {
  if (request.type !== "headers" && request.type !== "blocks") return;
  for (const peer of peers ?? []) context.blocks.syncPeers.noteFailure(peer, context.nowMs);
}

export function failRequest(context: Context, { requestId, unhelpful }: Extract<ReplicaInput, { type: "requestFailed" }>): void {
  const request = context.requests.get(requestId)?.request;
  context.requests.delete(requestId);
  if (request === undefined) return;
  context.hedges.delete(request);
  noteUnhelpful(context, request, unhelpful);
  // Only that peer may send the rest of the block's decryption results, so the block is fetched again from another.
  if (request.type === "blocks" && request.openingsFrom > 0) context.blocks.catchUp.served.delete(request.hashes[0] as BlockHash);
  // A timer retries what is missing, so that an immediate failure does not cause a tight loop.
  if (request.type === "headers") failHeaders(context, request);
  if (request.type === "blocks") armSync(context);
  if (request.type === "block") armTimer(context, "bodies", context.config.bodyRetryMs);
}
