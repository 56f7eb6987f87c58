/** Keeps gossipsub's streams on the connection that a peer is registered with (Z8), and sends to chosen peers, which `publish` cannot. Like
 *  `internals.ts`, this uses fields that gossipsub does not document.
 *
 *  gossipsub has one stream in each direction for a peer id, on whichever connection was identified first, and never opens a lost one again. When two nodes
 *  dial each other at once, that may be the connection which the handshake then closes as the duplicate. */

import type { Connection, PeerId, Stream } from "@libp2p/interface";
import type { Multiaddr } from "@multiformats/multiaddr";
import { assert } from "../../types/assert.ts";

export interface GossipStreams {
  /** The open stream on this connection over which gossipsub sends; undefined when there is none. */
  outboundOf(connection: Connection): Stream | undefined;
  /** Begins to open what is missing on this connection. */
  repair(connection: Connection): void;
  /** Encodes the message once and writes it to the streams of these peer ids. A peer without a stream is skipped. */
  send(to: Set<string>, message: TopicMessage): void;
}

interface TopicMessage {
  readonly topic: string;
  readonly data: Uint8Array;
}

interface Router {
  readonly seenCache: { has(id: string): boolean };
  readonly streamsOutbound: Map<string, { readonly rawStream: Stream; close(): Promise<void> }>;
  readonly streamsInbound: ReadonlyMap<string, unknown>;
  addPeer(peerId: PeerId, direction: Connection["direction"], address: Multiaddr): void;
  /** Never throws. */
  sendRpcInBatch(to: Set<string>, rpc: { readonly subscriptions: readonly never[]; readonly messages: readonly TopicMessage[] }): void;
  /** Never rejects. */
  createOutboundStream(peerId: PeerId, connection: Connection): Promise<void>;
}

/** GR1: makes gossipsub publish and validate equal bytes each time. Even with a lifetime of 0 it would drop them until its next heartbeat. */
export function disableSeenCache(gossip: unknown): void {
  const { seenCache } = gossip as Router;
  assert(typeof seenCache.has === "function", "gossipsub asks its cache whether it has seen a message");
  seenCache.has = () => false;
}

export function createGossipStreams(gossip: unknown): GossipStreams {
  const router = gossip as Router;
  assert(router.streamsOutbound instanceof Map && router.streamsInbound instanceof Map, "gossipsub has maps of its streams");
  assert(typeof router.addPeer === "function" && typeof router.createOutboundStream === "function", "gossipsub can open a stream");
  assert(typeof router.sendRpcInBatch === "function", "gossipsub can send to chosen peers");
  const opening = new WeakSet<Connection>();

  function outboundOf(connection: Connection): Stream | undefined {
    const stream = router.streamsOutbound.get(connection.remotePeer.toString())?.rawStream;
    return stream?.status === "open" && connection.streams.includes(stream) ? stream : undefined;
  }

  /** When any stream of a peer fails, gossipsub forgets the peer's subscriptions. The peer sends them again only on a new stream. */
  function resetForgottenInbound(connection: Connection): void {
    if (router.streamsInbound.has(connection.remotePeer.toString())) return;
    for (const stream of connection.streams)
      if (stream.direction === "inbound" && stream.protocol.startsWith("/meshsub/")) stream.abort(new Error("its subscriptions are lost"));
  }

  return {
    outboundOf,
    send: (to, message) => router.sendRpcInBatch(to, { subscriptions: [], messages: [message] }),
    repair(connection) {
      resetForgottenInbound(connection);
      if (opening.has(connection) || connection.status !== "open" || outboundOf(connection) !== undefined) return;
      const { remotePeer, direction, remoteAddr } = connection;
      void router.streamsOutbound.get(remotePeer.toString())?.close();
      router.streamsOutbound.delete(remotePeer.toString());
      router.addPeer(remotePeer, direction, remoteAddr);
      // Not through gossipsub's queue: there it may wait behind another connection of this peer that does not respond.
      opening.add(connection);
      void router.createOutboundStream(remotePeer, connection).finally(() => opening.delete(connection));
    },
  };
}
