/** Z10: libp2p keeps nothing about a peer that is not connected. A new peer id costs nothing, so whatever outlives a connection grows
 *  without a bound. Like `internals.ts`, this uses fields that libp2p does not document. */

import type { Connection, Libp2p, PeerId } from "@libp2p/interface";
import { assert } from "../../types/assert.ts";

interface Stores {
  readonly peerId: PeerId;
  readonly datastore: { put(key: { toString(): string }, value: Uint8Array): unknown };
  readonly addressManager: { addObservedAddr(address: never): void };
}

/** A map with peer ids as keys, or a set of them. */
interface ByPeer {
  readonly size: number;
  keys(): Iterable<string>;
  delete(id: string): boolean;
}

interface Opening {
  readonly peerId: PeerId;
  readonly connection: Connection;
}

const BY_PEER = ["acceptFromWhitelist", "peerTopicBytes", "idontwants", "control", "gossip"] as const;
const BY_TOPIC = ["topics", "mesh", "fanout", "backoff"] as const;

interface Router extends Record<(typeof BY_PEER)[number], ByPeer>, Record<(typeof BY_TOPIC)[number], Map<string, ByPeer>> {
  readonly peers: ReadonlyMap<string, PeerId>;
  readonly score: {
    readonly peerStats: ByPeer;
    readonly scoreCache: ByPeer;
    readonly peerIPs: Map<string, ByPeer>;
    rejectMessage(...rejection: never[]): void;
  };
  /** Replaced at each start. */
  readonly outboundInflightQueue: { push(opening: Opening): void };
  start(): Promise<void>;
  removePeer(peerId: PeerId): void;
  /** Never rejects. */
  createOutboundStream(peerId: PeerId, connection: Connection): Promise<void>;
  addEventListener(type: "gossipsub:heartbeat", listener: () => void): void;
}

/** A service of libp2p. We dial only addresses and announce only our own, so neither store is ever needed. Deleting a record when its
 *  peer leaves would not do: identify and failed dials write after that. */
export function storeOnlyOwnRecord({ peerId, datastore, addressManager }: Stores): object {
  const ownKey = `/peers/${peerId.toCID()}`;
  const put = datastore.put.bind(datastore);
  datastore.put = (key, value) => (key.toString() === ownKey ? put(key, value) : key);
  // Each address that a peer claims to see us at would enter a filter that only grows.
  addressManager.addObservedAddr = () => undefined;
  return {};
}

/** Call it before the host starts. */
export function forgetDepartedPeers(host: Pick<Libp2p, "addEventListener" | "getPeers">, gossip: unknown): void {
  const router = gossip as Router;
  const { score } = router;
  const maps = [...[...BY_PEER, ...BY_TOPIC].map((name) => router[name]), router.peers, score.peerStats, score.scoreCache, score.peerIPs];
  assert(
    maps.every((map) => map instanceof Map),
    "gossipsub has its maps of peers",
  );
  // libp2p notifies gossipsub only of peers that have a record.
  host.addEventListener("peer:disconnect", ({ detail }) => router.removePeer(detail));
  router.addEventListener("gossipsub:heartbeat", () => sweep(router, new Set(host.getPeers().map(String))));
  // gossipsub would remember each ignored message for two minutes, for scores of topics that we do not use.
  score.rejectMessage = () => undefined;
  const start = router.start.bind(router);
  router.start = async () => {
    await start();
    router.outboundInflightQueue.push = createOpener(router);
  };
}

/** `removePeer` leaves the score for an hour and a backoff for as long as the peer has asked. Frames that are handled after it add more. */
function sweep(router: Router, connected: ReadonlySet<string>): void {
  const { score } = router;
  for (const [id, peerId] of router.peers) if (!connected.has(id)) router.removePeer(peerId);
  const nested = [...BY_TOPIC.map((name) => router[name]), score.peerIPs].flatMap((map) => [...map.values()]);
  for (const byPeer of [...BY_PEER.map((name) => router[name]), score.peerStats, score.scoreCache, ...nested])
    for (const id of byPeer.keys()) if (!connected.has(id)) byPeer.delete(id);
  for (const [address, ids] of score.peerIPs) if (ids.size === 0) score.peerIPs.delete(address);
}

/** Gives each peer a queue of its own for opening gossip streams. In gossipsub's one queue, closed connections would pile up behind a
 *  stranger that does not respond. */
function createOpener(router: Router): (opening: Opening) => void {
  const queues = new Map<string, Set<Connection>>();

  async function openInTurn(peerId: PeerId, queue: Set<Connection>): Promise<void> {
    queues.set(peerId.toString(), queue);
    for (const connection of queue) {
      await router.createOutboundStream(peerId, connection);
      queue.delete(connection);
    }
    queues.delete(peerId.toString());
  }

  return ({ peerId, connection }) => {
    const queue = queues.get(peerId.toString());
    if (queue === undefined) return void openInTurn(peerId, new Set([connection]));
    for (const waiting of queue) if (waiting.status !== "open") queue.delete(waiting);
    queue.add(connection);
  };
}
