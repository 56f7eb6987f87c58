/** The network of one node, over libp2p: direct links between validators and with builders, two gossip topics, requests, scores, and the
 *  dial loop. This file creates those components and connects them. It moves bytes and decides nothing about their meaning. `PROTOCOLS.md`
 *  has the protocols, the handshake and the table of bounds. */

import type { Connection } from "@libp2p/interface";
import { multiaddr } from "@multiformats/multiaddr";
import type { AccountId, ValidatorIndex } from "../types/ids.ts";
import { encodeMessage, isConsensusFrame, type Message } from "../types/message.ts";
import type { PeerKey, PenaltyReason, Sender } from "../types/sender.ts";
import { describeError, NetworkError } from "./errors.ts";
import { createFullNodeRelay, type FullNodeRelay } from "./gossip/full_node_relay.ts";
import { createGossip, type Gossip } from "./gossip/gossip.ts";
import { createTransactionBatcher, type TransactionBatcher } from "./gossip/transaction_batcher.ts";
import { createTransactionSpread } from "./gossip/transaction_spread.ts";
import type { Network, NetworkEvent, PeerAddresses, PeerInfo, UnreachablePeer } from "./interface.ts";
import { type BuilderRelay, createBuilderRelay } from "./links/builder_relay.ts";
import { isCarried, isNeverRelayed, linkRoleOf, readFrame } from "./links/link_roles.ts";
import { createLinks, type Links } from "./links/links.ts";
import { createTurnEnd, type TurnEnd } from "./links/turn_end.ts";
import type { NetworkOptions } from "./options.ts";
import { type AddressExchange, createAddressExchange } from "./peers/address_exchange.ts";
import { createAdmission } from "./peers/admission.ts";
import { type Closed, createClosed } from "./peers/closed.ts";
import { type Contacts, createContacts } from "./peers/contacts.ts";
import { createDialer, type Dialer } from "./peers/dialer.ts";
import { describeIdentity, hasMoved, type ProvenIdentity } from "./peers/handshake.ts";
import { createIsolationWatch } from "./peers/isolation.ts";
import { peerInfoOf } from "./peers/peer_info.ts";
import { createPeer, createPeerTable, type Peer, type PeerTable } from "./peers/peer_table.ts";
import { createPenalties, type Penalties } from "./peers/penalties.ts";
import { createScoreTable, type ScoreTable } from "./peers/scores.ts";
import { createSessions, type Sessions } from "./peers/sessions.ts";
import { silentMs } from "./peers/silence.ts";
import { createSourceReports, type SourceReports } from "./peers/sources.ts";
import { createStatusExchange, type StatusExchange } from "./peers/status_exchange.ts";
import { createExchanges, type Exchanges } from "./requests/exchanges.ts";
import { createInquiries, type Inquiries } from "./requests/inquiries.ts";
import { createRequests, type Requests } from "./requests/requests.ts";
import { assertOptions, gossipHandlersOf } from "./setup.ts";
import type { WarmHost } from "./standby/warm_host.ts";
import { createHost, type Host, startHost, stopHost } from "./transport/host.ts";
import { corkSocketPerTurn, frameCountOf } from "./transport/internals.ts";
import { type HandshakeRefusal, LINK_PROTOCOLS, lengthPrefixed, REQUEST_PROTOCOLS, SESSION_BYTES, SOURCES_PROTOCOL } from "./wire.ts";

const TICK_MS = 250;

/** Starts the network: when the promise resolves it listens, and dials its peers for as long as it runs. Rejects with a NetworkError of
 *  code `start`, for example when an address is taken. `warm` is a standby's host with connections opened in advance. The network owns it
 *  from now on, and stops it if the start fails (SB1). */
export async function createNetwork(options: NetworkOptions & { readonly warm?: WarmHost | undefined }): Promise<Network> {
  const { warm } = options;
  assertOptions(options);
  const scores = createScoreTable(options.limits);
  const isBanned = (peer: PeerKey): boolean => scores.isBanned(peer, options.nowMs());
  try {
    const host = warm?.takeHost(isBanned) ?? (await createHost(options, isBanned));
    const network = new LibP2pNetwork({ options, host, scores });
    await network.start(warm);
    return network;
  } catch (error) {
    await warm?.stop();
    throw new NetworkError({ code: "start", detail: `the network could not start: ${describeError(error)}`, cause: error });
  }
}

class LibP2pNetwork implements Network {
  readonly self: PeerKey;
  /** Set on a closed node, which connects only with validators, builders and its operator's own nodes (CN1). */
  readonly closed: Closed | undefined;
  readonly #options: NetworkOptions;
  readonly #host: Host;
  readonly #scores: ScoreTable;
  readonly #peers: PeerTable;
  readonly #turnEnd: TurnEnd = createTurnEnd();
  readonly #sessions: Sessions;
  readonly #links: Links;
  readonly #dialer: Dialer;
  readonly #contacts: Contacts;
  readonly #addresses: AddressExchange;
  readonly #isNoPeersDue = createIsolationWatch();
  readonly #gossip: Gossip;
  readonly #requests: Requests;
  readonly #batcher: TransactionBatcher;
  readonly #statuses: StatusExchange;
  readonly #inquiries: Inquiries;
  readonly #exchanges: Exchanges;
  readonly #builderRelay: BuilderRelay;
  readonly #fullNodeRelay: FullNodeRelay;
  readonly #sources: SourceReports;
  readonly #penalties: Penalties;
  #ticker: ReturnType<typeof setInterval> | undefined;
  #isStopping = false;

  constructor({ options, host, scores }: { readonly options: NetworkOptions; readonly host: Host; readonly scores: ScoreTable }) {
    const { limits, self, nowMs, isCutOff, hasFastFinality } = options;
    this.#options = options;
    this.#host = host;
    this.#scores = scores;
    this.self = host.peerId.toString() as PeerKey;
    const isBuilder = (account: AccountId): boolean => options.handlers.isBuilder(account);
    this.#peers = createPeerTable({ self, limits, isBuilder, nowMs });
    this.#penalties = this.#createPenalties();
    const isPoor = (peer: PeerKey): boolean => scores.isPoor(peer, nowMs());
    const shared = { self, limits, nowMs, isCutOff, hasFastFinality, peers: this.#peers, isPoor };
    const penalize = (peer: Peer, reason: PenaltyReason) => this.penalize(peer.sender, reason);
    const onDropped = (detail: string): void => this.#report("frameDropped", `gossip: ${detail}`, undefined);
    this.#gossip = createGossip({ ...shared, ...gossipHandlersOf(options, this), host, chainId: options.chainId, onDropped });
    this.#requests = createRequests({
      ...shared,
      penalize,
      busyShare: () => options.handlers.busyShare(),
      onRequest: (peer, request) => options.handlers.onRequest(peer.sender, request),
      onUnanswered: (peer, detail) => this.#report("frameDropped", `request of peer not answered: ${detail}`, peer.key),
    });
    const spread = createTransactionSpread({ ...shared, gossip: this.#gossip, statuses: () => this.#statuses, links: () => this.#links });
    this.#batcher = createTransactionBatcher({ limits, turnEnd: this.#turnEnd, spread });
    this.#statuses = createStatusExchange({
      ...shared,
      canSetChange: options.numbers !== undefined,
      validatorCount: () => options.numbers?.end ?? options.validators.set.validators.length,
      handlers: options.handlers,
      gossip: this.#gossip,
      request: (peer, request, bounds) => this.request(peer, request, bounds),
    });
    this.#inquiries = createInquiries({ ...shared, wallMs: options.wallMs ?? Date.now, inquiries: options.inquiries ?? [] });
    this.#exchanges = createExchanges({ ...shared, exchanges: options.exchanges ?? [] });
    this.#builderRelay = createBuilderRelay({ ...shared, gossip: this.#gossip, handlers: options.handlers });
    this.#fullNodeRelay = createFullNodeRelay({ ...shared, gossip: this.#gossip, handlers: options.handlers });
    this.#sources = createSourceReports({ ...shared, peerOf: (connection) => this.#sessions.peerOf(connection) });
    const drop = (peer: Peer, detail: string): void => this.#drop(peer, detail);
    this.closed = createClosed(options, { peers: this.#peers, dial: (...dialed) => this.#sessions.dial(...dialed), drop });
    const admission = createAdmission({ ...shared, scores, isBuilder, closed: this.closed });
    this.#sessions = createSessions({
      network: options,
      host,
      session: options.randomBytes(SESSION_BYTES),
      ...admission,
      peers: this.#peers,
      register: (connection, identity) => this.#register(connection, identity),
      onTwoNodes: (validator, address) => this.#onTwoNodes(validator, address),
      onRefused: (peer, detail, refusal) => this.#report("peerRefused", detail, peer, refusal),
      penalize: (peer, reason) => this.penalize({ type: "relay", peer }, reason),
    });
    this.#links = createLinks({
      ...shared,
      turnEnd: this.#turnEnd,
      handlers: options.handlers,
      pace: admission.linkPace,
      peerOf: (connection) => this.#sessions.peerOf(connection),
      onFrame: (peer, body) => this.#onFrame(peer, body),
      isRead: (peer, cost) => this.#penalties.isRead(peer, cost),
      onTransactions: (peer, transactions) => this.#fullNodeRelay.takeTransactions(peer, peer.sender, transactions),
      onStatus: (peer, status) => this.#statuses.onStatus(peer, status),
      onUp: (peer) => this.#statuses.onLinkUp(peer),
      penalize: (sender, reason) => this.penalize(sender, reason),
      report: (code, detail, peer) => this.#report(code, detail, peer),
      drop,
    });
    this.#dialer = this.#createDialer();
    this.#contacts = createContacts({ addresses: options.contacts ?? [], peers: this.#peers, sessions: this.#sessions });
    this.#addresses = createAddressExchange(options, { ...shared, host, sessions: this.#sessions, dialer: this.#dialer, penalize });
  }

  get addresses(): readonly string[] {
    return this.#host.ownAddresses();
  }

  get peers(): readonly PeerInfo[] {
    const nowMs = this.#options.nowMs();
    const measured = (peer: Peer) => ({ score: this.#scores.scoreOf(peer.key, nowMs), ...this.#inquiries.answersOf(peer) });
    return [...this.#peers.all].map((peer) => peerInfoOf(peer, measured(peer)));
  }

  get unreachable(): readonly UnreachablePeer[] {
    return this.#dialer.unreachable;
  }

  get validatorSeenMs(): number {
    return Math.max(...[...this.#peers.all].flatMap(({ link, linkRole }) => (linkRole === "peerValidator" && link ? link.lastSeenMs : [])));
  }

  async start(warm: WarmHost | undefined): Promise<void> {
    const host = this.#host;
    // libp2p's limits are set just above ours, so that our refusals, which give a reason, come first.
    await host.handle([...this.#inquiries.protocols], this.#inquiries.serve, { maxInboundStreams: 1 });
    await this.#exchanges.listen(host);
    await host.handle(SOURCES_PROTOCOL, this.#sources.serve, { maxInboundStreams: 1 });
    await host.handle([...LINK_PROTOCOLS], (stream, connection) => this.#links.accept(stream, connection), { maxInboundStreams: 1 });
    await host.handle([...REQUEST_PROTOCOLS], (stream, connection) => this.#requests.serve(stream, connection), {
      maxInboundStreams: this.#options.limits.requestsInPerPeerMax + 1,
    });
    await this.#sessions.start(warm);
    host.addEventListener("connection:close", ({ detail }) => this.#onConnectionClosed(detail));
    await startHost(host, this.#options);
    await this.#addresses.start();
    this.#gossip.start();
    this.#dialer.start();
    this.#ticker = setInterval(() => this.#tick(), TICK_MS);
    for (const { code, detail } of host.listeners.eventsOf(this.self)) this.#report(code, detail, undefined);
  }

  broadcast(message: Message, except?: ReadonlySet<ValidatorIndex>): void {
    const body = this.#encode(message);
    this.#links.broadcast(message, body, except);
    if (this.#statuses.isGossipNeeded(message)) this.#gossip.publishConsensus(body);
    else this.#fullNodeRelay.publish(message, body);
    if (message.type === "proposal") this.#turnEnd.now(); // Followers validate it while the leader stores it (V9).
  }

  send(validator: ValidatorIndex, message: Message): void {
    const peer = this.#peers.ofValidator(validator);
    if (peer?.linkRole === undefined || !isCarried(peer.linkRole, message.type)) return;
    if (peer.link === undefined) return;
    peer.link.queueFrame(message.type, lengthPrefixed(this.#encode(message)));
    if (message.type === "bid") this.#turnEnd.now(); // A bid races the votes, so it leaves at once (V9).
  }

  readonly publishTransactions: Network["publishTransactions"] = (...published) => this.#batcher.push(...published);

  readonly request: Network["request"] = (peer, request, bounds) => this.#requests.request(peer, request, bounds);

  readonly exchange: Network["exchange"] = (...request) => this.#exchanges.ask(...request);

  penalize(sender: Sender, reason: PenaltyReason): void {
    this.#penalties.penalize(sender, reason);
  }

  /** Call when the validator set has changed. A peer whose validator index has changed is dropped, and must shake hands again. */
  renumber(peers: readonly PeerAddresses[]): void {
    this.#addresses.setPeers(peers);
    const moved = [...this.#peers.all].filter(({ identity }) => hasMoved(identity, this.#options.numbers));
    for (const peer of moved) this.#drop(peer, "it is known by another number now");
  }

  async stop(): Promise<void> {
    if (this.#isStopping) return;
    this.#isStopping = true;
    clearInterval(this.#ticker);
    this.#dialer.stop();
    this.#batcher.stop();
    this.#requests.stop();
    this.#sessions.stop();
    for (const peer of this.#peers.all) {
      peer.link?.flush();
      peer.link?.close();
    }
    await stopHost(this.#host, this.#options);
  }

  #createPenalties(): Penalties {
    return createPenalties({
      limits: this.#options.limits,
      scores: this.#scores,
      nowMs: this.#options.nowMs,
      isOwn: (key) => this.closed?.isOwn(key) === true,
      report: (detail, key) => this.#report("peerBanned", detail, key),
      disconnect: (key, detail) => {
        const peer = this.#peers.get(key);
        if (peer !== undefined) this.#drop(peer, detail);
      },
    });
  }

  #createDialer(): Dialer {
    return createDialer({
      ...this.#options,
      isLinked: (validator) => this.#peers.ofValidator(validator)?.connection.status === "open",
      dial: (address, validator) => this.#sessions.dial(multiaddr(address), validator),
      report: (code, detail) => this.#report(code, detail, undefined),
    });
  }

  #encode(message: Message): Uint8Array {
    return (this.#options.encodeFrame ?? encodeMessage)(message);
  }

  #report(code: NetworkEvent["code"], detail: string, peer: PeerKey | undefined, refusal?: HandshakeRefusal): void {
    if (!this.#isStopping) this.#options.handlers.onEvent({ code, detail, peer, ...(refusal && { refusal }) });
  }

  /** Notifies a linked validator that another process proved its key. Returns the linked validator's address. */
  #onTwoNodes(validator: ValidatorIndex, address: string): string | undefined {
    if (validator === this.#options.self) this.#options.handlers.onDuplicateNode({ type: "rival", by: validator, address });
    const holder = this.#peers.ofValidator(validator);
    holder?.link?.queueDuplicateNotice(address);
    return holder?.connection.remoteAddr.toString();
  }

  /** Adds a peer whose handshake has succeeded. The new connection replaces older ones of the same peer. */
  #register(connection: Connection, identity: ProvenIdentity): Peer {
    const { limits, self, builder, nowMs } = this.#options;
    const { validator } = identity;
    const linkRole = linkRoleOf({ own: { validator: self, builder }, peer: identity });
    const peer = createPeer({ connection, identity, linkRole, limits, nowMs: nowMs() });
    const { key } = peer;
    const replaced = this.#peers.add(peer);
    corkSocketPerTurn(connection, this.#turnEnd);
    if (validator !== undefined) {
      this.#penalties.noteValidator(validator, key);
      this.#dialer.onLinked(validator);
    }
    this.#report("peerUp", describeIdentity(identity, this.#options.nameOf), key);
    for (const older of replaced) this.#removePeer(older, "replaced by a newer connection", { isReplaced: true });
    this.#links.onPeer(peer);
    // Frames that an older connection has not sent yet go out on the new one.
    for (const { link } of replaced) if (peer.link !== undefined) link?.queue.moveTo(peer.link.queue);
    this.#statuses.onPeer(peer);
    return peer;
  }

  /** Decodes a frame of a direct link, and hands it to the node or to a relay. A malformed frame ends the connection. */
  #onFrame(peer: Peer, body: Uint8Array): void {
    if (!this.#penalties.isRead(peer, { bytes: body.length, isConsensus: isConsensusFrame(body) })) return;
    const role = peer.linkRole;
    const message = readFrame(body, { role, builder: peer.identity.builder });
    if (typeof message === "string") {
      this.penalize(peer.sender, "malformedMessage");
      return this.#drop(peer, message);
    }
    // A validator may relay another validator's messages to a builder, but decryption messages are always its own.
    const from: Sender = role !== "toValidator" || isNeverRelayed(message.type) ? peer.sender : { type: "relay", peer: peer.key };
    if (message.type !== "transactions") {
      if (role !== "peerBuilder") this.#gossip.noteDirectFrame(body);
      this.#fullNodeRelay.passOn(peer, message, body);
      this.#options.handlers.onMessage(from, message);
    } else if (role === "peerBuilder") this.#builderRelay.takeTransactions(peer, message.transactions);
    else if (role !== "toValidator" || !this.#builderRelay.isRepeated(body))
      this.#fullNodeRelay.takeTransactions(peer, from, message.transactions);
  }

  /** Ends a peer's connection; the rest follows from its `close` event. */
  #drop(peer: Peer, detail: string): void {
    this.#removePeer(peer, detail);
    peer.connection.abort(new Error(detail));
  }

  #onConnectionClosed(connection: Connection): void {
    this.#sessions.onClose(connection);
    const peer = this.#peers.get(connection.remotePeer.toString() as PeerKey);
    if (peer?.connection === connection) this.#removePeer(peer, "connection closed");
  }

  /** Removes a peer from the table and notifies all components, once. `detail` is for the log. `isReplaced`: a newer connection has already
   *  taken the peer's entry in the table, so this older connection is aborted here. */
  #removePeer(peer: Peer, detail: string, { isReplaced } = { isReplaced: false }): void {
    const wasCurrent = this.#peers.remove(peer);
    if (!wasCurrent && !isReplaced) return;
    peer.link?.close();
    if (isReplaced) peer.connection.abort(new Error(detail));
    if (this.#isStopping) return;
    const { handlers } = this.#options;
    const { validator } = peer.identity;
    this.#report("peerDown", detail, peer.key);
    if (peer.isAnnounced && validator !== undefined) handlers.onValidatorLink(validator, false);
    if (peer.isAnnounced && peer.linkRole === "peerBuilder")
      this.#report("builderDown", `builder ${peer.identity.builder}: ${detail}`, peer.key);
    if (this.#peers.get(peer.key) === undefined) handlers.onPeerGone(peer.key);
    if (validator !== undefined && this.#peers.ofValidator(validator) === undefined) this.#dialer.onLost(validator);
  }

  /** Drops dead or stuck connections, and drives the components' timers. */
  #tick(): void {
    const nowMs = this.#options.nowMs();
    const { limits } = this.#options;
    for (const peer of [...this.#peers.all]) {
      peer.link?.check(nowMs);
      const dropped = peer.link?.takeDropped() ?? 0;
      if (dropped > 0) this.#report("frameDropped", `${dropped} frames: the peer is slow`, peer.key);
      const frames = frameCountOf(peer.connection);
      if (frames !== undefined && silentMs(peer, { frames: frames.received, nowMs, pauseMsMax: 2 * TICK_MS }) > limits.linkSilenceMs)
        this.#drop(peer, "peer is silent");
      else if (frames !== undefined && Math.max(frames.sent, frames.received) > limits.connectionFramesMax) this.#renew(peer);
      else if (this.#gossip.keepStreams(peer, nowMs) > limits.gossipStreamMissingMs) this.#drop(peer, "gossip stream is missing");
    }
    if (this.#sessions.hasWarmConnections || this.#options.signRemotely !== undefined) this.#peers.pingQuietLinks();
    const unsent = this.#batcher.takeDropped();
    if (unsent > 0) this.#report("frameDropped", `${unsent} transactions: peers are slow`, undefined);
    this.#links.tick(nowMs);
    this.#statuses.tick(nowMs);
    this.#sources.tick(nowMs);
    this.#inquiries.tick(nowMs);
    this.#contacts.tick(nowMs);
    this.closed?.tick(nowMs);
    this.#addresses.tick(nowMs);
    const isIsolated = this.#peers.count === 0 && this.#options.peers.length > 0;
    if (this.#isNoPeersDue({ isIsolated, nowMs, limits })) this.#report("noPeers", "connected with nobody; dialing goes on", undefined);
  }

  /** Closes the connection gracefully before the cipher's nonces run out. The dial loop reconnects at once. */
  #renew(peer: Peer): void {
    peer.link?.flush();
    this.#removePeer(peer, "connection is renewed after many frames");
    peer.connection.close().catch((error: unknown) => peer.connection.abort(error instanceof Error ? error : new Error(String(error))));
  }
}
