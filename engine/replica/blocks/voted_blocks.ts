/** FF7: fetches a block that only a fast vote names. Its voter may be Byzantine, so consensus gets the block as a proposal, and the
 *  transactions that we lack are requested and verified like those of any proposal. Its proposer may never respond, so the
 *  voters are asked for those too. */

import type { ConsensusEffect } from "../../../consensus/interface.ts";
import { hashHeader } from "../../../crypto/hashes.ts";
import type { BlockHash } from "../../../types/ids.ts";
import { BODY_REQUEST_TRANSACTIONS_MAX } from "../../../types/limits.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { SyncResponse } from "../../../types/sync/sync.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";
import { type Context, isRequested, penalizePeer, sendRequest } from "../context.ts";
import { proposalOf } from "./recovery.ts";

export function fetchVotedBlock(context: Context, { blockHash, from }: Extract<ConsensusEffect, { type: "fetchVotedBlock" }>): void {
  const body = context.blocks.bodies.get(blockHash);
  if (from.type === "self" || (body !== undefined && body.state !== "incomplete")) return;
  const request: SyncRequest =
    body === undefined
      ? { type: "block", hash: blockHash }
      : { type: "transactions", hashes: body.transactions.missing(BODY_REQUEST_TRANSACTIONS_MAX) };
  if (isRequested(context, request.type, blockHash, from.peer)) return;
  sendRequest(context, { request, candidates: [from.peer], blockHash, voter: from.peer });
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
