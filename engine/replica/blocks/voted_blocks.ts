/** FF7: fetches a block that only a fast vote names. Its voter may be Byzantine, so consensus gets the block as a proposal, and the
 *  transactions that we lack are requested and verified like those of any proposal. Its proposer may never respond, so the
 *  voters are asked for those too. */

import { hashHeader } from "../../../crypto/hashes.ts";
import type { BlockHash } from "../../../types/ids.ts";
import { BODY_REQUEST_TRANSACTIONS_MAX } from "../../../types/limits.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { SyncResponse } from "../../../types/sync/sync.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";
import { type Context, isRequested, penalizePeer, sendRequest } from "../context.ts";
import type { Body } from "./bodies.ts";
import { armHedgeTimer } from "./hedges.ts";
import { proposalOf } from "./recovery.ts";

export function fetchVotedBlock(context: Context, blockHash: BlockHash, voter: PeerKey): void {
  const body = context.blocks.bodies.get(blockHash);
  if (body !== undefined && body.state !== "incomplete") return;
  const request: SyncRequest =
    body === undefined
      ? { type: "block", hash: blockHash }
      : { type: "transactions", hashes: body.transactions.missing(BODY_REQUEST_TRANSACTIONS_MAX) };
  if (isRequested(context, request.type, blockHash, voter)) return;
  sendRequest(context, { request, candidates: [voter], blockHash, voter });
}

/** Asks the fast voters of the current view's block for its missing transactions, while we can still vote for it. One fast vote can rule
 *  out a TC, so waiting for the deadline would cost 3Δ and then need the same request. Call it at the end of every step (FF7). */
export function askFastVoters(context: Context): void {
  const { consensus, nowMs } = context;
  if (context.isObserver) return;
  for (const body of context.blocks.bodies.incomplete()) {
    const { blockHash, graceEndMs, proposal } = body;
    if (graceEndMs === undefined || proposal.header.view !== consensus.view) continue;
    for (const voter of consensus.fastVotersOf(blockHash, proposal.header).slice(body.votersAsked)) {
      // An honest proposer's whole view normally ends within Δ, so no voter is asked in it.
      const firstMs = graceEndMs + (isSenderSilent(context, body) ? 0 : consensus.deltaMs);
      const dueMs = firstMs + (body.votersAsked * consensus.deltaMs) / 2;
      if (nowMs < dueMs) {
        armHedgeTimer(context, dueMs);
        break;
      }
      body.votersAsked++;
      fetchVotedBlock(context, blockHash, voter);
    }
  }
}

/** True if the proposal's sender has not responded yet to our request for the transactions of another block. */
function isSenderSilent({ requests }: Context, { blockHash, from }: Body): boolean {
  if (from.type === "self") return false;
  return [...requests.values()].some(
    (open) =>
      open.request.type === "transactions" &&
      open.blockHash !== undefined &&
      open.blockHash !== blockHash &&
      open.candidates[0] === from.peer,
  );
}

/** proposal: RS10 has asked for the block of a vote that our other node cast. */
export function acceptVotedBlock(
  context: Context,
  { block }: Extract<SyncResponse, { type: "block" }>,
  { wanted, peer, type }: { readonly wanted: BlockHash; readonly peer: PeerKey; readonly type: "votedBlock" | "proposal" },
): void {
  if (block === undefined) return;
  if (hashHeader(block.header) !== wanted) return penalizePeer(context, peer, "wrongResponse");
  context.feed({ type, from: { type: "relay", peer }, proposal: proposalOf(block) });
}
