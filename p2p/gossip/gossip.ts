/** The two gossip topics: what is published, accepted and forwarded.
 *
 *  gossipsub runs without a mesh: a publisher sends to every connected subscriber, which in a cluster is everybody. Messages are
 *  delivered to the node inside the topic validator, whose result only decides on forwarding: `Accept` forwards to gossipsub's direct
 *  peers, `Ignore` does not forward, and `Reject` is for bytes that no honest node sends. */

import { type Message as GossipMessage, TopicValidatorResult } from "@chainsafe/libp2p-gossipsub";
import type { PeerId } from "@libp2p/interface";
import { toHex } from "../../types/bytes.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { ChainId, ValidatorIndex } from "../../types/ids.ts";
import { decodeMessage, encodeMessage, type Message } from "../../types/message.ts";
import type { PeerKey, PenaltyReason } from "../../types/sender.ts";
import { Signers } from "../../types/votes/validator_set.ts";
import { describeError } from "../errors.ts";
import type { NetworkLimits } from "../limits.ts";
import type { Peer, PeerTable } from "../peers/peer_table.ts";
import { gossipMessageId, type Host } from "../transport/host.ts";
import { directPeersOf } from "../transport/internals.ts";
import { consensusTopic, topicOf, transactionsTopic } from "../wire.ts";
import { createGossipStreams, type GossipStreams } from "./gossip_streams.ts";

export interface Gossip {
  /** Subscribes to the topics. Call it after the host has started. */
  start(): void;
  publishTransactions(transactions: readonly Uint8Array[]): void;
  /** `body` is a frame's type byte and encoding. */
  publishConsensus(body: Uint8Array): void;
  /** Is a full node without a link among the subscribers of the consensus topic? */
  readonly isFullNodeListening: boolean;
  /** Is this peer a full node that has left the transactions' topic, or not joined it yet? */
  isDeaf(peer: Peer): boolean;
  /** Are most peers currently unable to accept data? */
  readonly isCongested: boolean;
  /** Records a frame received over a direct link, so that a gossiped copy is not delivered again. */
  noteDirectFrame(body: Uint8Array): void;
  /** Follows the state of the links: joins or leaves the topics, and sets the peers that need messages forwarded. */
  update(state: {
    readonly isWanted: boolean;
    readonly isRelaying: boolean;
    readonly needsHelp: ReadonlySet<ValidatorIndex>;
    readonly nowMs: number;
  }): void;
  /** Reopens a missing gossip stream, and returns for how many ms this peer has had none from us (Z8). */
  keepStreams(peer: Peer, nowMs: number): number;
}

/** Messages of full nodes must be forwarded to everybody. Forwarding stops this long after their last message. */
const STRANGER_PUBLISHES_MS = 10_000;

const isStrange = (peer: Peer): boolean => peer.identity.validator === undefined;
/** Is gossip the peer's only source of messages? */
const isUnlinked = (peer: Peer): boolean => isStrange(peer) && peer.link === undefined;

export interface GossipOptions {
  readonly host: Host;
  readonly chainId: ChainId;
  readonly self: ValidatorIndex | undefined;
  readonly limits: NetworkLimits;
  readonly peers: PeerTable;
  readonly nowMs: () => number;
  readonly isPoor: (peer: PeerKey) => boolean;
  readonly isCutOff?: ((peer: PeerKey) => boolean) | undefined;
  /** Receives messages of the consensus topic. */
  readonly onMessage: (peer: Peer, message: Message) => void;
  /** Resolves to whether the transactions may be forwarded. */
  readonly onTransactions: (peer: Peer, transactions: readonly Uint8Array[]) => Promise<boolean>;
  readonly penalize: (peer: Peer, reason: PenaltyReason) => void;
  readonly onPublishFailed: (detail: string) => void;
}

export function createGossip(options: GossipOptions): Gossip {
  const { host, self, limits, peers, nowMs } = options;
  const gossip = host.services.gossip;
  const streams = createGossipStreams(gossip);
  const topics = { transactions: transactionsTopic(options.chainId), consensus: consensusTopic(options.chainId) };
  /** Hashes of frames that came directly while we listen to the consensus topic, oldest first. */
  const recent = createBoundedMap<string, true>(limits.recentFramesMax);
  let isSubscribed = false;
  let needsHelp: ReadonlySet<ValidatorIndex> = new Set();
  let strangerPublishedMs: number | undefined;
  let isFullNodeListening = false;
  let takesTransactions: ReadonlySet<string> = new Set();

  const isDeaf = (peer: Peer): boolean => isUnlinked(peer) && !takesTransactions.has(peer.key);

  /** A full node always subscribes, unless it is a builder with a direct link to every validator that it is connected to. */
  function isListeningAnyway(): boolean {
    if (self !== undefined) return false;
    const validators = [...peers.all].filter((peer) => !isStrange(peer));
    return validators.length === 0 || validators.some(({ link }) => link === undefined);
  }

  /** Does any known peer lack a direct link with the sender? */
  function isForwardNeeded(source: Peer): boolean {
    if (options.isCutOff?.(source.key) === true) return false;
    const author = source.identity.validator;
    for (const peer of peers.all) {
      if (peer === source || isDeaf(peer)) continue;
      if (isUnlinked(peer)) return true;
      if (self === undefined) continue;
      if (author === undefined) return true;
      if (peer.links !== undefined && !Signers.has(peer.links, author)) return true;
    }
    return false;
  }

  function refreshDirectPeers(atMs: number): void {
    const direct = directPeersOf(gossip);
    if (direct === undefined) return;
    const isForAll = self !== undefined && strangerPublishedMs !== undefined && atMs - strangerPublishedMs < STRANGER_PUBLISHES_MS;
    direct.clear();
    for (const peer of peers.all) {
      const { validator } = peer.identity;
      if (validator === undefined || isForAll || needsHelp.has(validator)) direct.add(peer.key);
    }
  }

  function refreshListeners(): void {
    takesTransactions = new Set(gossip.getSubscribers(topics.transactions).map(String));
    isFullNodeListening = gossip.getSubscribers(topics.consensus).some((peerId) => {
      const peer = peers.get(peerId.toString() as PeerKey);
      return peer !== undefined && isUnlinked(peer);
    });
  }

  function accept(peerId: PeerId, received: GossipMessage): TopicValidatorResult | Promise<TopicValidatorResult> {
    const peer = peers.get(peerId.toString() as PeerKey);
    if (peer === undefined || (!isStrange(peer) && options.isPoor(peer.key))) return TopicValidatorResult.Ignore;
    const atMs = nowMs();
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
    if (isStrange(peer)) {
      strangerPublishedMs = atMs;
      refreshDirectPeers(atMs);
    }
    if (decoded.message.type === "transactions") return validated(peer, options.onTransactions(peer, decoded.message.transactions));
    if (!recent.has(hashOf(received.data))) options.onMessage(peer, decoded.message);
    return isForwardNeeded(peer) ? TopicValidatorResult.Accept : TopicValidatorResult.Ignore;
  }

  /** Transactions are forwarded only after validation, since the receiver would blame us for invalid ones. */
  function validated(peer: Peer, isWanted: Promise<boolean>): TopicValidatorResult | Promise<TopicValidatorResult> {
    if (!isForwardNeeded(peer)) return TopicValidatorResult.Ignore;
    return isWanted.then((isYes) => (isYes ? TopicValidatorResult.Accept : TopicValidatorResult.Ignore));
  }

  function hashOf(body: Uint8Array): string {
    return recent.size === 0 && !isSubscribed ? "" : toHex(gossipMessageId(topics.consensus, body));
  }

  function publish(topic: string, body: Uint8Array): void {
    gossip.publish(topic, body).catch((error: unknown) => options.onPublishFailed(describeError(error)));
  }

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
      for (const topic of Object.values(topics)) gossip.topicValidators.set(topic, accept);
      gossip.addEventListener("subscription-change", refreshListeners);
      gossip.subscribe(topics.transactions);
      setSubscribed(self === undefined);
    },
    publishTransactions: (transactions) => publish(topics.transactions, encodeMessage({ type: "transactions", transactions })),
    publishConsensus: (body) => publish(topics.consensus, body),
    get isFullNodeListening() {
      return isFullNodeListening;
    },
    isDeaf,
    get isCongested() {
      let congested = 0;
      for (const peer of peers.all) {
        const buffered = streams.outboundOf(peer.connection)?.writeBufferLength ?? 0;
        if (buffered > limits.gossipBufferBytesMax / 4) congested++;
      }
      return congested * 2 > peers.count;
    },
    noteDirectFrame(body) {
      if (!isSubscribed) return;
      recent.set(hashOf(body), true);
    },
    update(state) {
      needsHelp = state.needsHelp;
      const isWanted = state.isWanted || self !== undefined;
      if (isWanted) gossip.subscribe(topics.transactions);
      else gossip.unsubscribe(topics.transactions);
      setSubscribed(isWanted && (isListeningAnyway() || state.isRelaying));
      refreshDirectPeers(state.nowMs);
      refreshListeners();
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
