/** FF7: fetches a block that only a fast vote names. Its voter may be Byzantine, so consensus gets the block as a proposal, and the
 *  transactions that we lack are requested and verified like those of any proposal. */

import type { ConsensusEffect } from "../../../consensus/interface.ts";
import { hashHeader } from "../../../crypto/hashes.ts";
import type { BlockHash } from "../../../types/ids.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { SyncResponse } from "../../../types/sync/sync.ts";
import { type Context, isRequested, penalizePeer, sendRequest } from "../context.ts";
import { proposalOf } from "./recovery.ts";

export function fetchVotedBlock(context: Context, { blockHash, from }: Extract<ConsensusEffect, { type: "fetchVotedBlock" }>): void {
  if (from.type === "self" || isRequested(context, "block", blockHash, from.peer)) return;
  sendRequest(context, { request: { type: "block", hash: blockHash }, candidates: [from.peer], blockHash, voter: from.peer });
}

export function acceptVotedBlock(
  context: Context,
  { block }: Extract<SyncResponse, { type: "block" }>,
  wanted: BlockHash,
  peer: PeerKey,
): void {
  if (block === undefined) return;
  if (hashHeader(block.header) !== wanted) return penalizePeer(context, peer, "wrongResponse");
  context.feed({ type: "votedBlock", from: { type: "relay", peer }, proposal: proposalOf(block) });
}
