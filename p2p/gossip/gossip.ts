/** The two gossip topics: what is published, accepted and forwarded.
 *
 *  gossipsub runs without a mesh and forwards nothing by itself: we name the recipients of each message. Messages are delivered to the
 *  node inside the topic validator, whose result is `Reject` for bytes that no honest node sends, and `Ignore` for all others. */

import { type Message as GossipMessage, TopicValidatorResult } from "@chainsafe/libp2p-gossipsub";
import type { PeerId } from "@libp2p/interface";
import { toHex } from "../../types/bytes.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { ChainId, ValidatorIndex } from "../../types/ids.ts";
import { decodeMessage, type Message } from "../../types/message.ts";
import type { PeerKey, PenaltyReason } from "../../types/sender.ts";
import { Signers } from "../../types/votes/validator_set.ts";
import { describeError } from "../errors.ts";
import type { NetworkLimits } from "../limits.ts";
import { dependedOn } from "../peers/contacts.ts";
import type { Peer, PeerTable } from "../peers/peer_table.ts";
import { isUnlinked, lacksSource } from "../peers/sources.ts";
import { gossipMessageId, type Host, idOfMessage } from "../transport/host.ts";
import { isPeerClosed } from "../transport/private_addresses.ts";
import { consensusTopic, hasFastPayload, topicOf, transactionsTopic } from "../wire.ts";
import { createCarrier } from "./carried.ts";
import { createGossipStreams, disableSeenCache, type GossipStreams } from "./gossip_streams.ts";
import { createRepetitions } from "./repetitions.ts";

export type Topic = "transactions" | "consensus";

export interface Gossip {
  /** Subscribes to the topics. Call it after the host has started. */
  start(): void;
  subscribers(topic: Topic): readonly Peer[];
  /** Sends a message to these subscribers of its topic. `body` is a frame's type byte and encoding. */
  send(to: readonly Peer[], topic: Topic, body: Uint8Array): void;
  /** Sends our own message to all subscribers of the consensus topic. It is not delivered to us if it comes back. */
  publishConsensus(body: Uint8Array): void;
  /** FN6: sends a full node's request for a header to the validators that it is connected with, or else to all its peers. */
  requestHeader(body: Uint8Array): void;
  /** Are most of the peers that we depend on unable to accept data? A slow listener is not one of them (FN4). */
  readonly isCongested: boolean;
  /** Records a frame received over a direct link, so that a gossiped copy is not delivered again. */
  noteDirectFrame(body: Uint8Array): void;
  /** Joins or leaves the topics. `isRelaying`: a link is missing between two live validators. */
  update(state: { readonly isWanted: boolean; readonly isRelaying: boolean }): void;
  /** Reopens a missing gossip stream, and returns for how many ms this peer has had none from us (Z8). */
  keepStreams(peer: Peer, nowMs: number): number;
}

const isStrange = (peer: Peer): boolean => peer.identity.validator === undefined;

export interface GossipOptions {
  readonly host: Host;
  readonly chainId: ChainId;
  readonly self: ValidatorIndex | undefined;
  readonly limits: NetworkLimits;
  readonly peers: PeerTable;
  readonly nowMs: () => number;
  readonly isPoor: (peer: PeerKey) => boolean;
  readonly hasFastFinality?: (() => boolean) | undefined;
  readonly isCutOff?: ((peer: PeerKey) => boolean) | undefined;
  /** Receives all messages but transactions. */
  readonly onMessage: (peer: Peer, message: Message) => void;
  /** Resolves to whether the transactions may be forwarded. */
  readonly onTransactions: (peer: Peer, transactions: readonly Uint8Array[]) => Promise<boolean>;
  readonly nonceKeyOf: (transaction: Uint8Array) => string | undefined;
  readonly penalize: (peer: Peer, reason: PenaltyReason) => void;
  readonly onDropped: (detail: string) => void;
}

export function createGossip(options: GossipOptions): Gossip {
  const { host, self, limits, peers, nowMs } = options;
  const gossip = host.services.gossip;
  const streams = createGossipStreams(gossip);
  const repetitions = createRepetitions(limits);
  const topics = { transactions: transactionsTopic(options.chainId), consensus: consensusTopic(options.chainId) };
  /** Hashes of frames that came directly while we listen to the consensus topic, oldest first. */
  const recent = createBoundedMap<string, true>(limits.recentFramesMax);
  const toCarry = createCarrier({ bytesPerSecond: limits.carriedBytesPerSecond, nowMs, nonceKeyOf: options.nonceKeyOf });
  let isSubscribed = false;
  let subscribed: Readonly<Record<Topic, ReadonlySet<string>>> = { transactions: new Set(), consensus: new Set() };
  let dropped = 0;

  const subscribers = (topic: Topic): readonly Peer[] => [...peers.all].filter(({ key }) => subscribed[topic].has(key));
  const bufferedFor = ({ connection }: Peer): number => streams.outboundOf(connection)?.writeBufferLength ?? 0;

  /** A full node always subscribes, unless it is a builder with a direct link to every validator that it is connected to. */
  function isListeningAnyway(): boolean {
    if (self !== undefined) return false;
    const validators = [...peers.all].filter((peer) => !isStrange(peer));
    return validators.length === 0 || validators.some(({ link }) => link === undefined);
  }

  function refreshSubscribers(): void {
    const of = (topic: Topic) => new Set(gossip.getSubscribers(topics[topic]).map(String));
    subscribed = { transactions: of("transactions"), consensus: of("consensus") };
  }

  /** FN4: transactions leave half of the buffer to proposals and certificates, and a full node that takes us for a stranger gets no more
   *  than it accepts from one. */
  function hasRoom(peer: Peer, topic: Topic, bytes: number): boolean {
    if (topic === "transactions" && bufferedFor(peer) > limits.gossipBufferBytesMax / 2) return false;
    const isUnknownThere = self === undefined || (peer.links !== undefined && !Signers.has(peer.links, self));
    return !isUnlinked(peer) || !isUnknownThere || peer.gossipSendLimiter.take(bytes, nowMs());
  }

  function send(to: readonly Peer[], topic: Topic, body: Uint8Array): void {
    const ready = to.filter((peer) => hasRoom(peer, topic, body.length));
    dropped += to.length - ready.length;
    if (ready.length > 0) streams.send(new Set(ready.map(({ key }) => key)), { topic: topics[topic], data: body });
  }

  /** Apart from `carry`, only a validator forwards to validators. */
  function forward(source: Peer, topic: Topic, body: Uint8Array): void {
    if (options.isCutOff?.(source.key) === true) return;
    const lacking = subscribers(topic).filter((peer) => (self !== undefined || isStrange(peer)) && lacksSource(peer, source));
    send(lacking, topic, body);
  }

  /** CN4: we are an own node of each closed validator that is connected, and other full nodes have no other way to it. */
  function carry(source: Peer, transactions: readonly Uint8Array[]): void {
    if (self !== undefined || !isStrange(source) || options.isCutOff?.(source.key) === true) return;
    const owners = subscribers("transactions").filter((peer) => !isStrange(peer) && isPeerClosed(peer.connection));
    if (owners.length === 0) return;
    const body = toCarry(transactions);
    if (body === "over budget") dropped += owners.length;
    else if (body !== "nothing new") send(owners, "transactions", body);
  }

  function accept(peerId: PeerId, received: GossipMessage): TopicValidatorResult {
    const peer = peers.get(peerId.toString() as PeerKey);
    if (peer === undefined || (!isStrange(peer) && options.isPoor(peer.key))) return TopicValidatorResult.Ignore;
    const atMs = nowMs();
    const id = toHex(idOfMessage(received));
    if (repetitions.isCopy(id, peer.key, atMs)) return TopicValidatorResult.Ignore;
    if (!peer.gossipLimiter.take(received.data.length, atMs)) {
      options.penalize(peer, "flood");
      return TopicValidatorResult.Ignore;
    }
    const decoded = decodeMessage(received.data);
    const topic = decoded.ok ? topicOf(decoded.message) : undefined;
    if (!decoded.ok || topic === undefined || topics[topic] !== received.topic) {
      options.penalize(peer, "malformedMessage");
      return TopicValidatorResult.Reject;
    }
    const { isHandedOver, isForwarded } = repetitions.take(id, { from: peer.key, isVote: decoded.message.type === "vote", nowMs: atMs });
    if (decoded.message.type === "transactions") {
      const { transactions } = decoded.message;
      // FN3: the receiver would blame us for invalid ones.
      void options.onTransactions(peer, transactions).then((isValid) => {
        if (!isValid) return;
        if (isForwarded) forward(peer, topic, received.data);
        carry(peer, transactions);
      });
    } else if (decoded.message.type === "headerRequest") {
      // FN6: the replica passes it on.
      options.onMessage(peer, decoded.message);
    } else {
      // A direct frame cancels only one copy: consensus may have dropped it, as it does an early keep (FF12), and needs the repetition.
      if (isHandedOver && !recent.delete(id)) options.onMessage(peer, decoded.message);
      if (isForwarded && (!hasFastPayload(decoded.message) || options.hasFastFinality?.() === true)) forward(peer, topic, received.data);
    }
    return TopicValidatorResult.Ignore;
  }

  const hashOf = (body: Uint8Array): string => toHex(gossipMessageId(topics.consensus, body));

  function setSubscribed(isWanted: boolean): void {
    if (isWanted === isSubscribed) return;
    isSubscribed = isWanted;
    if (isWanted) gossip.subscribe(topics.consensus);
    else {
      gossip.unsubscribe(topics.consensus);
      recent.clear();
    }
  }

  return {
    start() {
      disableSeenCache(gossip);
      for (const topic of Object.values(topics)) gossip.topicValidators.set(topic, accept);
      gossip.addEventListener("subscription-change", refreshSubscribers);
      gossip.subscribe(topics.transactions);
      setSubscribed(self === undefined);
    },
    subscribers,
    send,
    publishConsensus(body) {
      repetitions.noteOwn(hashOf(body), nowMs());
      gossip.publish(topics.consensus, body).catch((error: unknown) => options.onDropped(describeError(error)));
    },
    requestHeader(body) {
      if (self !== undefined) return;
      const all = subscribers("transactions");
      send(all.every(isStrange) ? all : all.filter((peer) => !isStrange(peer)), "transactions", body);
    },
    get isCongested() {
      const chosen = dependedOn(peers.all, self);
      return chosen.filter((peer) => bufferedFor(peer) > limits.gossipBufferBytesMax / 4).length * 2 > chosen.length;
    },
    noteDirectFrame(body) {
      if (!isSubscribed) return;
      recent.set(hashOf(body), true);
    },
    update(state) {
      const isWanted = state.isWanted || self !== undefined;
      if (isWanted) gossip.subscribe(topics.transactions);
      else gossip.unsubscribe(topics.transactions);
      setSubscribed(isWanted && (isListeningAnyway() || state.isRelaying));
      refreshSubscribers();
      if (dropped > 0) options.onDropped(`${dropped} messages: their recipients are slow, or accept no more`);
      dropped = 0;
    },
    keepStreams: (peer, atMs) => keepStreams(streams, peer, atMs),
  };
}

function keepStreams(streams: GossipStreams, peer: Peer, atMs: number): number {
  const stream = streams.outboundOf(peer.connection);
  // On a new connection gossipsub has until the next call to open the stream itself.
  if (stream !== undefined || peer.gossipMissingSinceMs !== undefined) streams.repair(peer.connection);
  peer.gossipMissingSinceMs = stream === undefined ? (peer.gossipMissingSinceMs ?? atMs) : undefined;
  return peer.gossipMissingSinceMs === undefined ? 0 : atMs - peer.gossipMissingSinceMs;
}
