/** Routes network events: consensus, sealing and builder messages go to the replica, transactions to the ingress, and requests to the
 *  sync server. Never throws and never blocks. */

import type { SharedChecks } from "../../engine/mempool/shared_checks.ts";
import type { ReplicaInput } from "../../engine/replica/interface.ts";
import { inputOfMessage, type ReplicaMessage } from "../../engine/replica/message_input.ts";
import type { DuplicateNode } from "../../p2p/interface.ts";
import type { ParseResult } from "../../types/application.ts";
import type { Bid } from "../../types/blocks/bid.ts";
import type { Proposal } from "../../types/blocks/block.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { Message } from "../../types/message.ts";
import type { Sender } from "../../types/sender.ts";
import { shareGossip } from "../ingress/gossip_share.ts";
import type { TransactionIngress } from "../ingress/transaction_ingress.ts";
import { SIGNATURE_QUEUE_LIMITS } from "../limits.ts";
import type { ActivityLog } from "../operator/activity_log.ts";
import type { ArrivalHandlers } from "./arrivals.ts";
import type { PeerBudgets } from "./peer_budgets.ts";
import type { SyncServer } from "./sync_server.ts";

export function createNetworkHandlers(parts: {
  readonly submit: (input: ReplicaInput) => void;
  readonly ingress: Pick<TransactionIngress, "fromGossip">;
  /** Handles a validator's batch of its own clients' transactions. */
  readonly fromBatch: TransactionIngress["fromGossip"];
  /** Undefined if this node checks every signature, and so ignores attestations. */
  readonly sharedChecks: Pick<SharedChecks, "onAttestation"> | undefined;
  readonly parse: (bytes: Uint8Array) => ParseResult;
  readonly answer: SyncServer;
  readonly budgets: PeerBudgets;
  readonly activity: Pick<ActivityLog, "onNetworkEvent" | "onUnreadable">;
  /** A validator's link came up: it gets our latest messages, which it missed. */
  readonly onLinkUp: (validator: ValidatorIndex) => void;
  /** A validator's link came up or went down. */
  readonly onLinksChanged: () => void;
  readonly onDuplicateNode: (duplicate: DuplicateNode) => void;
  readonly onBid: (bid: Bid) => void;
  /** T6: a builder learns of a proposal before it is queued. */
  readonly onProposal: (proposal: Proposal) => void;
  readonly wantsGossip: () => boolean;
  readonly busyShare: () => number;
}): ArrivalHandlers {
  const { submit, ingress, activity, budgets } = parts;
  const withinShare = shareGossip(
    // On a validator's direct link the sender is the author. With gossip the author is unknown.
    (sender, transactions) => (sender.type === "validator" ? parts.fromBatch : ingress.fromGossip)(sender, transactions),
    SIGNATURE_QUEUE_LIMITS.bytesMax,
  );
  const fromPeer: TransactionIngress["fromGossip"] = (sender, transactions) =>
    budgets.takeTransactions(sender, transactions) ? withinShare(sender, transactions) : Promise.resolve(false);

  const answer: SyncServer = async (request, onSlice) => {
    try {
      return await parts.answer(request, onSlice);
    } catch (error) {
      activity.onUnreadable(error);
      throw error;
    }
  };

  function toReplica(from: Sender, message: ReplicaMessage): void {
    const input = inputOfMessage(from, message);
    if (input !== undefined) submit(input);
  }

  function onMessage(from: Sender, message: Message): void {
    if (message.type === "transactions") return void fromPeer(from, message.transactions);
    if (message.type === "attestation") return parts.sharedChecks?.onAttestation(from, message);
    if (message.type === "list") return budgets.paceList(from, message.list, () => toReplica(from, message));
    if (message.type === "proposal") parts.onProposal(message.proposal);
    if (message.type === "bid") parts.onBid(message.bid);
    toReplica(from, message);
  }

  return {
    onMessage,
    onGossipedTransactions: fromPeer,
    nonceKeyOf(bytes) {
      const parsed = parts.parse(bytes);
      return parsed.ok && parsed.transaction.sender !== "" ? `${parsed.transaction.sender} ${parsed.transaction.nonce}` : undefined;
    },
    onRequest: (from, request) => budgets.paceRequest(from, request, answer),
    onPeerStatus: (peer, status) => submit({ type: "peerStatus", peer, status }),
    onPeerGone: (peer) => submit({ type: "peerGone", peer }),
    onValidatorLink: (validator, isUp) => {
      if (isUp) parts.onLinkUp(validator);
      parts.onLinksChanged();
    },
    onDuplicateNode: parts.onDuplicateNode,
    wantsGossip: parts.wantsGossip,
    busyShare: parts.busyShare,
    onEvent: (event) => activity.onNetworkEvent(event),
  };
}
