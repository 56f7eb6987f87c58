/** Routes network events: consensus, sealing and builder messages go to the replica, transactions to the ingress, and requests to the
 *  sync server. Never throws and never blocks. */

import type { SharedChecks } from "../../engine/mempool/shared_checks.ts";
import type { ReplicaInput } from "../../engine/replica/interface.ts";
import type { DuplicateNode } from "../../p2p/interface.ts";
import type { ParseResult } from "../../types/application.ts";
import { unreachable } from "../../types/assert.ts";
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

  function onMessage(from: Sender, message: Message): void {
    switch (message.type) {
      case "proposal":
        parts.onProposal(message.proposal);
        return submit({ type: "proposal", from, proposal: message.proposal });
      case "vote":
        return submit({ type: "vote", from, vote: message.vote });
      case "certificate":
        return submit({ type: "certificate", from, certificate: message.certificate });
      case "transactions":
        void fromPeer(from, message.transactions);
        return;
      case "bid": {
        const { bid, tailHashes } = message;
        parts.onBid(bid);
        return submit({ type: "bid", from, offered: { bid, tailHashes } });
      }
      case "signatures":
        return submit({ type: "signatures", from, held: message.held });
      case "boundary":
        return submit({ type: "boundary", from, proof: message.proof });
      case "headerRequest":
        return submit({ type: "headerRequest", from, height: message.height });
      case "attestation":
        return parts.sharedChecks?.onAttestation(from, message);
      case "signaturesRequest":
        if (from.type === "validator") submit({ type: "signaturesAsked", by: from.validator });
        return;
      case "list":
        return budgets.paceList(from, message.list, () => submit({ type: "sealing", from, message }));
      case "shares":
      case "seeds":
      case "openingRequest":
      case "proofRequest":
      case "proofs":
        return submit({ type: "sealing", from, message });
      default:
        return unreachable(message);
    }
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
    onOldRelease: (from) => submit({ type: "signatures", from, held: undefined }),
    onDuplicateNode: parts.onDuplicateNode,
    wantsGossip: parts.wantsGossip,
    busyShare: parts.busyShare,
    onEvent: (event) => activity.onNetworkEvent(event),
  };
}
