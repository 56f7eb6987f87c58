/** Turns connections into peers: runs the handshake on every connection, registers those that pass, and closes the others within a
 *  deadline. Only a standby's connection may put its handshake off (SB2). */

import { setTimeout as pause } from "node:timers/promises";
import type { Connection, PeerId, Stream } from "@libp2p/interface";
import type { Multiaddr } from "@multiformats/multiaddr";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { PeerKey, PenaltyReason } from "../../types/sender.ts";
import { describeError } from "../errors.ts";
import type { NetworkOptions } from "../options.ts";
import { createDeadline, endStream } from "../requests/stream_io.ts";
import type { WarmHost } from "../standby/warm_host.ts";
import { createWarmSlots } from "../standby/warm_slots.ts";
import type { Host } from "../transport/host.ts";
import { allowValidatorRate } from "../transport/muxer_bounds.ts";
import { HANDSHAKE_PROTOCOL, type HandshakeRefusal, STANDBY_PROTOCOL } from "../wire.ts";
import type { DialResult } from "./dialer.ts";
import {
  type HandshakeContext,
  type HandshakeOutcome,
  type ProvenIdentity,
  sendHolder,
  sendResult,
  shakeHandsAsDialer,
  shakeHandsAsListener,
} from "./handshake.ts";
import type { Candidate, Peer, PeerTable } from "./peer_table.ts";

export interface Sessions {
  /** Call it before the host listens. The first dial of each validator uses its connection of `warm` (SB1). */
  start(warm: WarmHost | undefined): Promise<void>;
  /** SB2: whether some standby has a connection with us. */
  readonly hasWarmConnections: boolean;
  onClose(connection: Connection): void;
  /** Dials and runs the handshake. `expected` is the validator that must respond; undefined accepts any peer. `onAnswer` learns
   *  who is at that address, before the handshake. */
  dial(address: Multiaddr, expected: ValidatorIndex | undefined, onAnswer?: (peer: PeerKey) => void): Promise<DialResult>;
  /** The peer behind a connection, once its handshake is over; undefined when it has none. */
  peerOf(connection: Connection): Promise<Peer | undefined>;
  stop(): void;
}

interface Pending {
  readonly connection: Connection;
  readonly settled: Promise<Peer | undefined>;
  settle(peer: Peer | undefined): void;
  readonly timer: ReturnType<typeof setTimeout>;
}

const END_MS = 1_000;
const CHALLENGE_POLL_MS = 25;
/** RS8: a listener signs before the dialer has proved anything, so strangers get only this part of a remote signer's queue. */
const INBOUND_PROOFS_MAX = 32;

/** Refusals after which redialing soon is pointless. `unexpectedValidator` is not one: a new validator identifies as a full node until it
 *  has executed the validator set selection too. */
const HOPELESS: ReadonlySet<HandshakeRefusal> = new Set<HandshakeRefusal>([
  "wrongChain",
  "wrongValidatorSet",
  "wrongProof",
  "twoNodesOneKey",
  "banned",
]);

export function createSessions(options: {
  readonly network: NetworkOptions;
  readonly host: Host;
  readonly session: Uint8Array;
  readonly peers: Pick<PeerTable, "ofValidator" | "isChallengeOpen">;
  /** Checks a claimed identity. */
  readonly screen: (candidate: Candidate) => HandshakeRefusal | undefined;
  /** Checks for duplicates, bans and capacity. */
  readonly check: (candidate: Candidate) => HandshakeRefusal | undefined;
  /** The same check at registration time. It counts an admitted peer. */
  readonly admit: (candidate: Candidate) => HandshakeRefusal | undefined;
  readonly register: (connection: Connection, identity: ProvenIdentity) => Peer;
  /** A second process at `address` proved a validator's key. Returns the address of the first. */
  readonly onTwoNodes: (validator: ValidatorIndex, address: string) => string | undefined;
  readonly onRefused: (peer: PeerKey, detail: string, refusal: HandshakeRefusal) => void;
  readonly penalize: (peer: PeerKey, reason: PenaltyReason) => void;
}): Sessions {
  const { network, host } = options;
  const pending = new Map<string, Pending>();
  const registered = new WeakMap<Connection, Peer>();
  /** For refused connections: the address of the process that is already connected with that key. */
  const holders = new WeakMap<Connection, string>();
  const ownNodeKey = ed25519KeyOf(host.peerId);
  const signForStrangers = network.signRemotely && withBudget(network.signRemotely);
  const warmSlots = createWarmSlots(network.limits);
  /** Inbound connections whose handshake has begun. */
  const served = new WeakSet<Connection>();
  let warmHost: WarmHost | undefined;

  async function start(warm: WarmHost | undefined): Promise<void> {
    warmHost = warm;
    await host.handle(HANDSHAKE_PROTOCOL, serve, { maxInboundStreams: 1 });
    if (network.self !== undefined) await host.handle(STANDBY_PROTOCOL, keepWarm, { maxInboundStreams: 2 });
    for (const connection of host.getConnections()) onOpen(connection);
    host.addEventListener("connection:open", ({ detail }) => onOpen(detail));
  }

  /** SB2: the connection stops being pending, so that no stream can wait for its handshake without a deadline. */
  async function keepWarm(stream: Stream, connection: Connection): Promise<void> {
    const isFirst = connection.direction === "inbound" && pending.has(connection.id) && !served.has(connection);
    if (isFirst) settle(connection, undefined);
    if (isFirst || warmSlots.has(connection)) warmSlots.keep(connection);
    await endStream(stream, network.limits.handshakeDeadlineMs);
  }

  function onOpen(connection: Connection): void {
    const { promise, resolve } = Promise.withResolvers<Peer | undefined>();
    const timer = setTimeout(() => {
      settle(connection, undefined);
      connection.abort(new Error("no handshake in time"));
    }, network.limits.handshakeDeadlineMs);
    if (host.getConnections().length >= network.limits.connectionsMax) evictUnproven();
    pending.set(connection.id, { connection, settled: promise, settle: resolve, timer });
  }

  /** CN1: at its limit libp2p would refuse everybody, so the oldest dialer that has proved nothing makes room. */
  function evictUnproven(): void {
    const oldest = [...pending.values()].find(({ connection }) => connection.direction === "inbound")?.connection;
    if (oldest === undefined) return;
    settle(oldest, undefined);
    oldest.abort(new Error("too many connections without a handshake"));
  }

  function settle(connection: Connection, peer: Peer | undefined): void {
    const entry = pending.get(connection.id);
    if (entry === undefined) return;
    pending.delete(connection.id);
    clearTimeout(entry.timer);
    if (peer !== undefined) registered.set(connection, peer);
    entry.settle(peer);
  }

  function contextOf(connection: Connection, expected: ValidatorIndex | undefined): HandshakeContext | undefined {
    const remoteNodeKey = ed25519KeyOf(connection.remotePeer);
    if (remoteNodeKey === undefined || ownNodeKey === undefined) return undefined;
    return {
      ...network,
      ...(connection.direction === "inbound" && { signRemotely: signForStrangers }),
      session: options.session,
      ownNodeKey,
      remoteNodeKey,
      screen: (claimed) => options.screen(candidateOf(connection, claimed)),
      async awaitChallenge(identity) {
        while (pending.has(connection.id) && options.peers.isChallengeOpen(identity)) await pause(CHALLENGE_POLL_MS);
      },
      check(identity) {
        if (expected !== undefined && identity.validator !== expected) return "unexpectedValidator";
        const refusal = options.check(candidateOf(connection, identity));
        if (refusal === "twoNodesOneKey" && identity.validator !== undefined) {
          const holder = options.onTwoNodes(identity.validator, connection.remoteAddr.toString());
          if (holder !== undefined) holders.set(connection, holder);
        }
        return refusal;
      },
    };
  }

  /** Registers the peer if the rule still allows it: other handshakes may have ended in between. */
  function admit(connection: Connection, outcome: HandshakeOutcome): HandshakeOutcome {
    if (!outcome.ok) return outcome;
    if (connection.status !== "open" || !pending.has(connection.id)) return { ok: false, refusal: "duplicate", isOurs: true };
    const refusal = options.admit(candidateOf(connection, outcome.identity));
    if (refusal !== undefined) return { ok: false, refusal, isOurs: true };
    if (outcome.identity.validator !== undefined) allowValidatorRate(connection);
    settle(connection, options.register(connection, outcome.identity));
    return outcome;
  }

  function report(connection: Connection, outcome: HandshakeOutcome): void {
    if (outcome.ok || outcome.refusal === "duplicate") return;
    const key = connection.remotePeer.toString() as PeerKey;
    options.onRefused(key, `${outcome.refusal}, refused by ${outcome.isOurs ? "us" : "the peer"}`, outcome.refusal);
    if (outcome.isOurs && outcome.refusal === "wrongProof") options.penalize(key, "invalidSignature");
    if (outcome.isOurs && outcome.refusal === "malformed") options.penalize(key, "malformedMessage");
  }

  /** libp2p's handler of inbound handshake streams. Never rejects. */
  async function serve(stream: Stream, connection: Connection): Promise<void> {
    served.add(connection);
    if (warmSlots.release(connection)) onOpen(connection);
    const context = contextOf(connection, undefined);
    if (context === undefined || !pending.has(connection.id)) {
      stream.abort(new Error("no handshake is due on this connection"));
      return;
    }
    const deadline = createDeadline(network.limits.handshakeDeadlineMs, "handshake");
    try {
      const outcome = admit(connection, await shakeHandsAsListener(stream, context, deadline.signal));
      report(connection, outcome);
      if (outcome.ok) await sendResult(stream, "accepted", deadline.signal);
      else if (outcome.isOurs) {
        await sendResult(stream, outcome.refusal, deadline.signal);
        const holder = holders.get(connection);
        if (holder !== undefined) await sendHolder(stream, holder, deadline.signal);
      }
      await endStream(stream, END_MS);
      if (!outcome.ok) await closeRefused(connection);
    } catch (error) {
      connection.abort(error instanceof Error ? error : new Error(String(error)));
    } finally {
      deadline.clear();
    }
  }

  async function closeRefused(connection: Connection): Promise<void> {
    settle(connection, undefined);
    await connection.close();
  }

  async function dial(address: Multiaddr, expected: ValidatorIndex | undefined, onAnswer?: (peer: PeerKey) => void): Promise<DialResult> {
    const deadline = createDeadline(network.limits.dialDeadlineMs, "dial");
    let connection: Connection | undefined;
    try {
      connection = await connect(address, expected, deadline.signal);
      onAnswer?.(connection.remotePeer.toString() as PeerKey);
      if (registered.has(connection)) return { ok: true };
      // A handshake now could replace the link that came up meanwhile, and cost it two more round trips.
      if (expected !== undefined && options.peers.ofValidator(expected)?.connection.status === "open")
        throw new Error("it has dialed us meanwhile");
      return await shakeHandsOn(connection, expected, deadline.signal);
    } catch (error) {
      const reason = deadline.signal.aborted ? deadline.signal.reason : error;
      connection?.abort(error instanceof Error ? error : new Error(String(error)));
      return { ok: false, detail: describeError(reason), isHopeless: false };
    } finally {
      deadline.clear();
    }
  }

  async function connect(address: Multiaddr, expected: ValidatorIndex | undefined, signal: AbortSignal): Promise<Connection> {
    const warm = expected === undefined ? undefined : warmHost?.takeConnection(expected);
    const connection = warm ?? (await host.dial(address, { signal }));
    // For an address with a peer id, libp2p returns any connection with that peer. A standby's own must stay for its handshake.
    return warmSlots.has(connection) ? host.dial(address, { signal, force: true }) : connection;
  }

  async function shakeHandsOn(connection: Connection, expected: ValidatorIndex | undefined, signal: AbortSignal): Promise<DialResult> {
    const context = contextOf(connection, expected);
    if (context === undefined) {
      connection.abort(new Error("peer id is not an Ed25519 key"));
      return { ok: false, detail: "peer id is not an Ed25519 key", isHopeless: true };
    }
    const stream = await connection.newStream(HANDSHAKE_PROTOCOL, { signal });
    const outcome = admit(connection, await shakeHandsAsDialer(stream, context, signal));
    await endStream(stream, END_MS);
    report(connection, outcome);
    if (outcome.ok) return { ok: true };
    if (outcome.refusal === "twoNodesOneKey" && !outcome.isOurs && expected !== undefined) {
      network.handlers.onDuplicateNode({ type: "refused", by: expected, address: outcome.holder });
    }
    await closeRefused(connection);
    // RS11: with a remote signer, the other node with our key is about to drop its links.
    const isPassing = outcome.refusal === "twoNodesOneKey" && network.signRemotely !== undefined;
    return { ok: false, detail: `handshake: ${outcome.refusal}`, isHopeless: HOPELESS.has(outcome.refusal) && !isPassing };
  }

  return {
    start,
    get hasWarmConnections() {
      return warmSlots.count > 0;
    },
    onClose(connection) {
      warmSlots.release(connection);
      settle(connection, undefined);
    },
    dial,
    async peerOf(connection) {
      return registered.get(connection) ?? (await pending.get(connection.id)?.settled);
    },
    stop() {
      for (const { timer, settle: resolve } of pending.values()) {
        clearTimeout(timer);
        resolve(undefined);
      }
      pending.clear();
      warmSlots.stop();
    },
  };
}

function withBudget(sign: NonNullable<NetworkOptions["signRemotely"]>): typeof sign {
  let waiting = 0;
  return async (request) => {
    if (waiting >= INBOUND_PROOFS_MAX) return undefined;
    waiting++;
    return sign(request).finally(() => waiting--);
  };
}

function candidateOf(connection: Connection, identity: ProvenIdentity): Candidate {
  return { key: connection.remotePeer.toString() as PeerKey, identity, isOutbound: connection.direction === "outbound" };
}

/** The 32-byte key behind a peer id; undefined for other kinds of keys, which this network does not use. */
function ed25519KeyOf(peerId: PeerId): Uint8Array | undefined {
  return peerId.type === "Ed25519" ? peerId.publicKey.raw : undefined;
}
