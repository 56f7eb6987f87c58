/** The libp2p node: transports, noise, yamux, identify, gossipsub, and the settings that a cluster needs (`PROTOCOLS.md` says why). */

import { createHash } from "node:crypto";
import { type Message as GossipMessage, type GossipSub, gossipsub, StrictNoSign } from "@chainsafe/libp2p-gossipsub";
import { noise } from "@chainsafe/libp2p-noise";
import { privateKeyFromRaw } from "@libp2p/crypto/keys";
import { identify } from "@libp2p/identify";
import type { ComponentLogger, Libp2p, Logger } from "@libp2p/interface";
import { tcp } from "@libp2p/tcp";
import { yamux } from "@libp2p/yamux";
import { type Multiaddr, multiaddr } from "@multiformats/multiaddr";
import { createLibp2p, type Libp2pOptions } from "libp2p";
import { ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";
import { asciiBytes, concatBytes } from "../../types/bytes.ts";
import { FRAME_BYTES_MAX } from "../../types/limits.ts";
import type { PeerKey } from "../../types/sender.ts";
import type { NetworkOptions } from "../options.ts";
import { consensusTopic, transactionsTopic } from "../wire.ts";
import { closeLockChannelOnDeno } from "./deno_fixes.ts";
import { forgetDepartedPeers, storeOnlyOwnRecord } from "./departed_peers.ts";
import { leanMuxer } from "./internals.ts";
import { createListeners, type Listeners } from "./listeners.ts";
import { boundedMuxer } from "./muxer_bounds.ts";
import { noiseOptions } from "./noise_crypto.ts";
import { AGENTS, createAddressFilter, watchAgents } from "./private_addresses.ts";
import { gateUnfinished } from "./unfinished_sockets.ts";

interface Listener {
  listen(addresses: Multiaddr[]): Promise<void>;
}

export interface HostServices extends Record<string, unknown> {
  readonly identify: unknown;
  readonly gossip: GossipSub;
  readonly listener: Listener;
}

export interface Host extends Libp2p<HostServices> {
  /** Like `getMultiaddrs`, which is empty for a closed node (CN3). */
  ownAddresses(): readonly string[];
  readonly listeners: Pick<Listeners, "eventsOf">;
}

/** Makes the node without starting it, so that handlers are in place before the first connection. */
export async function createHost(
  options: NetworkOptions & { readonly listensLater?: true },
  isBanned: (peer: PeerKey) => boolean,
): Promise<Host> {
  const { limits } = options;
  const isClosed = options.closed !== undefined;
  const filter = createAddressFilter({ isClosed });
  // libp2p passes these on to `net.connect`, although its type lacks `lookup`.
  const dialOpts: object = { lookup: options.lookup };
  const listeners = createListeners(options);
  closeLockChannelOnDeno();
  const settings: Libp2pOptions<HostServices> = {
    start: false,
    // Passes the public key too: the library would take as long as a hundred signatures to derive it.
    privateKey: privateKeyFromRaw(concatBytes([options.nodeSeed, ed25519PublicKeyOf(options.nodeSeed)])),
    ...(isLibraryLogWanted() ? {} : { logger: SILENT }),
    addresses: {
      listen: options.listensLater ? [] : [...options.listen],
      announce: [...options.announce],
      announceFilter: filter.announce,
    },
    transports: [
      tcp({ dialOpts, outboundSocketInactivityTimeout: 0, inboundSocketInactivityTimeout: 0, maxConnections: limits.inboundSocketsMax }),
      ...(await webSocketTransports(options)),
    ].map(listeners.watch),
    connectionEncrypters: [noise(noiseOptions())],
    streamMuxers: [boundedMuxer(leanMuxer(yamuxOf(limits)), limits)],
    connectionManager: {
      maxConnections: limits.connectionsMax,
      // Z9: the gater bounds these.
      maxIncomingPendingConnections: Number.MAX_SAFE_INTEGER,
      inboundConnectionThreshold: options.isLocalCluster ? Number.MAX_SAFE_INTEGER : limits.inboundConnectionsPerSecond,
      inboundUpgradeTimeout: limits.handshakeDeadlineMs,
      // NR9: peers that drop packets hold their dials until the deadline.
      maxParallelDials: limits.connectionsMax,
      dialTimeout: limits.dialDeadlineMs,
      addressDialTimeout: limits.dialDeadlineMs,
      connectionCloseTimeout: CLOSE_MS,
      reconnectRetries: 0,
    },
    connectionMonitor: { enabled: false },
    connectionGater: {
      ...gateUnfinished(limits.pendingHandshakesMax),
      denyInboundEncryptedConnection: (peer) => isBanned(peer.toString() as PeerKey),
      denyDialMultiaddr: () => false,
    },
    nodeInfo: { userAgent: isClosed ? AGENTS.closed : AGENTS.open },
    services: { identify: identify(), gossip: gossipService(options), listener: listenerService, stores: storeOnlyOwnRecord },
  };
  const host = await createLibp2p(settings);
  watchAgents(host);
  forgetDepartedPeers(host, host.services.gossip);
  return Object.assign(host, { ownAddresses: () => filter.ownOf(host), listeners });
}

/** SB1: a standby's host runs already, and only begins to listen. */
export async function startHost(host: Host, { listen }: Pick<NetworkOptions, "listen">): Promise<void> {
  if (host.status === "started") await host.services.listener.listen(listen.map((address) => multiaddr(address)));
  else await host.start();
}

/** libp2p gives its transport manager only to services. */
const listenerService = ({ transportManager }: { readonly transportManager: Listener }): Listener => ({
  listen: (addresses) => transportManager.listen(addresses),
});

/** A frozen peer never confirms the end of its connection, so without `stopMsMax` it costs the whole deadline. */
export async function stopHost(host: Host, { stopMsMax }: Pick<NetworkOptions, "stopMsMax">): Promise<void> {
  const connections = host.getConnections();
  const abortAll = (): void => {
    for (const connection of connections) connection.abort(new Error("the network stops"));
  };
  const timer = stopMsMax === undefined ? undefined : setTimeout(abortAll, stopMsMax);
  try {
    await host.stop();
  } finally {
    clearTimeout(timer);
  }
}

/** One handshake, one or two consensus streams, gossip and identify in both directions, requests. */
const STREAMS_PER_CONNECTION_MAX = 64;
const CLOSE_MS = 500;

function yamuxOf(limits: NetworkOptions["limits"]): ReturnType<typeof yamux> {
  return yamux({
    maxInboundStreams: STREAMS_PER_CONNECTION_MAX,
    maxOutboundStreams: STREAMS_PER_CONNECTION_MAX,
    maxEarlyStreams: STREAMS_PER_CONNECTION_MAX,
    streamOptions: { maxReadBufferLength: limits.streamBufferBytesMax, maxStreamWindowSize: limits.streamWindowBytesMax },
  });
}

/** libp2p logs through the `DEBUG` variable; without it, formatting its log lines is work for nothing. */
function isLibraryLogWanted(): boolean {
  return (process.env.DEBUG ?? "").includes("libp2p");
}

const silentLogger: Logger = Object.assign(() => undefined, {
  error: () => undefined,
  trace: () => undefined,
  enabled: false,
  newScope: () => silentLogger,
});
const SILENT: ComponentLogger = { forComponent: () => silentLogger };

/** Loaded only where an address asks for it. */
async function webSocketTransports(options: NetworkOptions): Promise<NonNullable<Libp2pOptions["transports"]>> {
  const { listen, peers, contacts = [], closed } = options;
  const addresses = [...listen, ...peers.flatMap((peer) => peer.addresses), ...contacts, ...(closed?.ownNodes ?? [])];
  if (!addresses.some((address) => /\/wss?(\/|$)/.test(address))) return [];
  const { guardedWebSockets } = await import("./web_sockets.ts");
  return [guardedWebSockets(options.limits, options.lookup)];
}

/** SHA-256 of topic and data, truncated to 20 bytes. Senders are not authenticated, so the id must bind the content. */
export function gossipMessageId(topic: string, data: Uint8Array): Uint8Array {
  return createHash("sha256").update(asciiBytes(topic)).update(data).digest().subarray(0, 20);
}

const messageIds = new WeakMap<GossipMessage, Uint8Array>();

/** Hashes a message once, for gossipsub and for us. */
export function idOfMessage(message: GossipMessage): Uint8Array {
  const id = messageIds.get(message) ?? gossipMessageId(message.topic, message.data);
  messageIds.set(message, id);
  return id;
}

function gossipService(options: NetworkOptions): ReturnType<typeof gossipsub> {
  const { chainId, limits } = options;
  return gossipsub({
    globalSignaturePolicy: StrictNoSign,
    msgIdFn: idOfMessage,
    allowedTopics: [transactionsTopic(chainId), consensusTopic(chainId)],
    fallbackToFloodsub: false,
    floodPublish: true,
    batchPublish: true,
    emitSelf: false,
    doPX: false,
    tagMeshPeers: false,
    allowPublishToZeroTopicPeers: true,
    ignoreDuplicatePublishError: true,
    // No mesh: `gossip/gossip.ts` chooses the recipients of each message.
    D: 0,
    Dlo: 0,
    Dhi: 0,
    Dscore: 0,
    Dout: 0,
    Dlazy: 0,
    gossipFactor: 0,
    idontwantMinDataSize: Number.MAX_SAFE_INTEGER,
    directConnectTicks: Number.MAX_SAFE_INTEGER,
    // Nobody asks for old messages, so they are not kept longer than one short heartbeat.
    mcacheLength: 1,
    mcacheGossip: 1,
    heartbeatInterval: 500,
    // `gossip/repetitions.ts` replaces this cache.
    seenTTL: 0,
    maxInboundStreams: 4,
    maxOutboundStreams: 4,
    maxOutboundBufferSize: limits.gossipBufferBytesMax,
    maxInboundDataLength: FRAME_BYTES_MAX + 1_024,
    maxTopicBytesPerPeer: 8 * 1_024,
    decodeRpcLimits: {
      maxSubscriptions: 8,
      maxMessages: 64,
      maxIhaveMessageIDs: 0,
      maxIwantMessageIDs: 0,
      maxControlMessages: 8,
      maxIdontwantMessageIDs: 0,
      maxPeerInfos: 0,
    },
    // The IP colocation score would punish full nodes behind one address. Our own limits count connections.
    scoreParams: { IPColocationFactorWeight: 0 },
  });
}
