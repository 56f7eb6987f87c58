/** What a node passes on from its direct links to full nodes and builders.
 *
 *  FN2: each of them gets a validator's proposals, certificates and transactions from us unless it gets them from that validator itself.
 *  FN3: transactions are passed on only after the node has validated them, and a certificate not if we have sent one for its vote
 *  payload. */

import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import { encodeMessage, type Message } from "../../types/message.ts";
import type { PeerKey, Sender } from "../../types/sender.ts";
import type { Certificate } from "../../types/votes/vote.ts";
import type { NetworkHandlers } from "../interface.ts";
import type { Peer, PeerTable } from "../peers/peer_table.ts";
import { isUnlinked, lacksSource } from "../peers/sources.ts";
import { hasFastPayload, lengthPrefixed } from "../wire.ts";
import type { Gossip } from "./gossip.ts";

export interface FullNodeRelay {
  /** Sends our own proposal or certificate to the full nodes that have no link, or our request for a header (FN6). */
  publish(message: Message, body: Uint8Array): void;
  /** Passes on a proposal or certificate that came over the link with `source`, a validator. */
  passOn(source: Peer, message: Message, body: Uint8Array): void;
  /** Delivers transactions from the link with `source`, a validator, to the node, and passes them on if the node accepts them. */
  takeTransactions(source: Peer, from: Sender, transactions: readonly Uint8Array[]): void;
}

/** Other validators' certificates for a vote arrive within a few views of ours. */
const VOTE_PAYLOADS_MAX = 256;

export function createFullNodeRelay(options: {
  readonly peers: Pick<PeerTable, "all">;
  readonly gossip: Pick<Gossip, "subscribers" | "send" | "requestHeader">;
  readonly handlers: Pick<NetworkHandlers, "onMessage" | "onGossipedTransactions">;
  readonly hasFastFinality?: (() => boolean) | undefined;
  readonly isCutOff?: ((peer: PeerKey) => boolean) | undefined;
}): FullNodeRelay {
  const { peers, gossip, handlers } = options;
  const ownVotePayloads = createBoundedMap<string, true>(VOTE_PAYLOADS_MAX);

  function recipientsOf(source: Peer, topic: "transactions" | "consensus"): readonly Peer[] {
    const builders = [...peers.all].filter(({ linkRole, link }) => linkRole === "peerBuilder" && link !== undefined);
    const lacking = [...builders, ...gossip.subscribers(topic).filter(isUnlinked)].filter((peer) => lacksSource(peer, source));
    return lacking.length > 0 && options.isCutOff?.(source.key) === true ? [] : lacking;
  }

  function relay(source: Peer, type: Message["type"], body: Uint8Array): void {
    const topic = type === "transactions" ? type : "consensus";
    const recipients = recipientsOf(source, topic);
    let frame: Uint8Array | undefined;
    for (const { link } of recipients) {
      if (link === undefined) continue;
      frame ??= lengthPrefixed(body);
      link.queueFrame(type, frame);
    }
    gossip.send(recipients.filter(isUnlinked), topic, body);
  }

  return {
    publish(message, body) {
      if (message.type === "headerRequest") return gossip.requestHeader(body);
      if (message.type === "certificate") ownVotePayloads.set(payloadOf(message.certificate), true);
      else if (message.type !== "proposal") return;
      gossip.send(gossip.subscribers("consensus").filter(isUnlinked), "consensus", body);
    },
    passOn(source, message, body) {
      if (hasFastPayload(message) && options.hasFastFinality?.() !== true) return;
      const isUpdate =
        message.type === "proposal" || (message.type === "certificate" && !ownVotePayloads.has(payloadOf(message.certificate)));
      if (isUpdate) relay(source, message.type, body);
    },
    takeTransactions(source, from, transactions) {
      const message = { type: "transactions", transactions } as const;
      if (recipientsOf(source, "transactions").length === 0) return handlers.onMessage(from, message);
      void handlers.onGossipedTransactions(from, transactions).then((isValid) => {
        if (isValid) relay(source, message.type, encodeMessage(message));
      });
    },
  };
}

const payloadOf = ({ ballot }: Certificate): string => `${ballot.kind} ${ballot.epoch} ${ballot.view}`;
