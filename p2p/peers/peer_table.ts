/** The table of peers that passed the handshake, and the rule that decides between two connections of one peer or validator key.
 *
 *  Two connections of one validator:
 *  - From one process: the connection that the lower validator index dialed stays while it is alive. The process may have lost it without
 *  our noticing, so it is pinged as below. Of two connections dialed by the same side, the newer stays.
 *  - From two processes: the linked one stays while it is alive. It is pinged, and the new one waits (SB3). If the ping is answered, two
 *  processes run with one key (`twoNodesOneKey`). If it is not answered within `takeoverMs`, the first died silently and the new one
 *  replaces it. A process that exits normally closes its connection and is replaced at once.
 *  So at most one of two processes with the same key has links with a quorum, and neither signs before a quorum has answered it (R16).
 *
 *  Two connections of one peer id that proves no validator: from one process, the newer stays. From two processes, the connected one
 *  stays and the other is refused as `twoNodesOneKey`, or they would displace each other for ever. */

import type { Connection } from "@libp2p/interface";
import type { AccountId, ValidatorIndex } from "../../types/ids.ts";
import type { PeerKey, Sender } from "../../types/sender.ts";
import type { PeerStatus } from "../../types/sync/sync.ts";
import type { NetworkLimits } from "../limits.ts";
import type { DirectLink } from "../links/direct_link.ts";
import type { LinkRole } from "../links/link_roles.ts";
import { createRateLimiter, type RateLimiter } from "../rate_limiter.ts";
import { createFreshProofs } from "../standby/fresh_proofs.ts";
import type { HandshakeRefusal } from "../wire.ts";
import type { ProvenIdentity } from "./handshake.ts";

export interface Peer {
  readonly key: PeerKey;
  readonly connection: Connection;
  readonly identity: ProvenIdentity;
  /** The sender that the node sees for the peer's own messages. */
  readonly sender: Sender;
  /** Undefined if the peer can never have a direct link with us. */
  readonly linkRole: LinkRole | undefined;
  /** Always set between two validators; between a validator and a builder, only while the link is open. */
  link: DirectLink | undefined;
  /** Has this link been reported as up? */
  isAnnounced: boolean;
  status: PeerStatus | undefined;
  /** The validators that this peer says it is linked with or, if it is a full node without a link, connected with. */
  links: Uint8Array | undefined;
  /** Requests in flight: ours to the peer, and the peer's to us. */
  requestsOut: number;
  requestsIn: number;
  readonly requestLimiter: RateLimiter;
  /** Limits the requests that were refused for exceeding the rate. */
  readonly refusalLimiter: RateLimiter;
  /** Pace a full node's requests to a validator, without and with a link. */
  readonly askLimiter: RateLimiter;
  readonly linkedAskLimiter: RateLimiter;
  readonly byteLimiter: RateLimiter;
  readonly gossipLimiter: RateLimiter;
  /** Paces our gossip to a full node that takes us for a stranger. */
  readonly gossipSendLimiter: RateLimiter;
  /** Frames of a throttled validator. */
  readonly frameLimiter: RateLimiter;
  readonly consensusFrameLimiter: RateLimiter;
  /** Limit a builder's link traffic, its refused attempts to open a link, and its requests while it has one. */
  readonly builderFrameLimiter: RateLimiter;
  readonly builderByteLimiter: RateLimiter;
  readonly builderRequestLimiter: RateLimiter;
  /** Limits the builder's transactions that we forward. */
  readonly builderPassLimiter: RateLimiter;
  readonly attemptLimiter: RateLimiter;
  gossipMissingSinceMs: number | undefined;
  /** The number of noise frames received at the last check, and how long there have been no new ones. */
  activity: { readonly frames: number; readonly atMs: number; readonly silentMs: number };
  /** Since when another connection has been trying to replace this one. */
  challengedMs: number | undefined;
  /** SB3: when its link was last pinged for being quiet. */
  probedMs: number | undefined;
}

export interface Candidate {
  readonly key: PeerKey;
  readonly identity: ProvenIdentity;
  readonly isOutbound: boolean;
}

export interface PeerTable {
  readonly all: Iterable<Peer>;
  readonly count: number;
  /** Peers that are neither validators nor builders with a link. */
  readonly strangerCount: number;
  get(key: PeerKey): Peer | undefined;
  ofValidator(validator: ValidatorIndex): Peer | undefined;
  /** Returns why `candidate` is refused. If undefined, it is admitted and replaces any peer that holds its slot. */
  check(candidate: Candidate): HandshakeRefusal | undefined;
  /** SB3: pings another process that is linked with this identity's key. True until that has answered, is gone, or counts as dead. */
  isChallengeOpen(identity: ProvenIdentity): boolean;
  /** SB3: pings the validators that have just become quiet, so that a challenge finds most of `takeoverMs` already spent. */
  pingQuietLinks(): void;
  /** Returns the peers that it displaces, already removed. */
  add(peer: Peer): readonly Peer[];
  /** Does nothing if another connection has replaced the peer. */
  remove(peer: Peer): boolean;
}

/** The fraction of a peer's rate limit that a full node uses. The margin allows for requests and messages that bunch up in transit. */
const ASKED_SHARE = 0.8;

/** A peer whose handshake has just succeeded. */
export function createPeer(options: {
  readonly connection: Connection;
  readonly identity: ProvenIdentity;
  readonly linkRole: LinkRole | undefined;
  readonly limits: NetworkLimits;
  readonly nowMs: number;
}): Peer {
  const { connection, identity, linkRole, limits, nowMs } = options;
  const { validator } = identity;
  const key = connection.remotePeer.toString() as PeerKey;
  const limiter = (perSecond: number, burst: number): RateLimiter => createRateLimiter({ perSecond, burst, nowMs });
  const gossipRate = validator === undefined ? limits.gossipBytesPerSecondStranger : limits.gossipBytesPerSecondValidator;
  return {
    key,
    connection,
    identity,
    sender: validator === undefined ? { type: "relay", peer: key } : { type: "validator", validator, peer: key },
    linkRole,
    link: undefined,
    isAnnounced: false,
    status: undefined,
    links: undefined,
    requestsOut: 0,
    requestsIn: 0,
    requestLimiter: limiter(limits.strangerRequestsPerSecond, 2 * limits.strangerRequestsPerSecond),
    refusalLimiter: limiter(limits.refusedRequestsPerSecond, 2 * limits.refusedRequestsPerSecond),
    askLimiter: limiter(ASKED_SHARE * limits.strangerRequestsPerSecond, limits.strangerRequestsPerSecond),
    linkedAskLimiter: limiter(ASKED_SHARE * limits.builderRequestsPerSecond, ASKED_SHARE * limits.builderRequestsPerSecond),
    byteLimiter: limiter(limits.strangerBytesPerSecond, 2 * limits.strangerResponseBytesMax),
    gossipLimiter: limiter(gossipRate, gossipRate),
    gossipSendLimiter: limiter(ASKED_SHARE * limits.gossipBytesPerSecondStranger, limits.gossipBytesPerSecondStranger / 2),
    frameLimiter: limiter(limits.throttledFramesPerSecond, limits.throttledFramesPerSecond),
    consensusFrameLimiter: limiter(limits.throttledFramesPerSecond, (limits.throttledFramesPerSecond * limits.throttledRefillMs) / 1_000),
    builderFrameLimiter: limiter(limits.builderFramesPerSecond, limits.builderFramesPerSecond),
    builderByteLimiter: limiter(limits.builderBytesPerSecond, 2 * limits.builderBytesPerSecond),
    builderRequestLimiter: limiter(limits.builderRequestsPerSecond, limits.builderRequestsPerSecond),
    builderPassLimiter: limiter(limits.builderPassedBytesPerSecond, limits.builderPassedBytesPerSecond),
    attemptLimiter: limiter(limits.builderAttemptsPerSecond, 2 * limits.builderAttemptsPerSecond),
    gossipMissingSinceMs: undefined,
    activity: { frames: 0, atMs: nowMs, silentMs: 0 },
    challengedMs: undefined,
    probedMs: undefined,
  };
}

/** A challenge expires if the challenger does not return within this multiple of `takeoverMs`. */
const CHALLENGE_LASTS = 4;
/** SB4: each of its two waits is this multiple of `takeoverMs`. */
const FRESH_PROOF_WAITS = 5;
const QUIET_MS = 250;

/** The time of the ping for being quiet, if nothing at all has arrived since. */
const unansweredProbeMs = ({ probedMs, link }: Peer): number | undefined =>
  probedMs !== undefined && link !== undefined && probedMs > link.lastSeenMs ? probedMs : undefined;

export function createPeerTable(options: {
  readonly self: ValidatorIndex | undefined;
  readonly limits: Pick<NetworkLimits, "strangersMax" | "builderLinksMax" | "takeoverMs">;
  readonly isBuilder: (account: AccountId) => boolean;
  readonly nowMs: () => number;
}): PeerTable {
  const { limits } = options;
  const byKey = new Map<PeerKey, Peer>();
  const byValidator = new Map<ValidatorIndex, Peer>();
  const freshProofs = createFreshProofs({ waitMs: FRESH_PROOF_WAITS * limits.takeoverMs, nowMs: options.nowMs });

  function strangerCount(): number {
    let count = 0;
    for (const { identity, link } of byKey.values()) if (identity.validator === undefined && link === undefined) count++;
    return count;
  }

  /** Each registered builder account has one reserved slot. */
  function hasBuilderSlot({ identity: { builder } }: Candidate): boolean {
    if (builder === undefined || !options.isBuilder(builder)) return false;
    const accounts = new Set<AccountId>();
    for (const { identity } of byKey.values()) {
      if (identity.builder === builder) return false;
      if (identity.builder !== undefined && options.isBuilder(identity.builder)) accounts.add(identity.builder);
    }
    return accounts.size < limits.builderLinksMax;
  }

  function validateFullNode(candidate: Candidate): HandshakeRefusal | undefined {
    const holder = byKey.get(candidate.key);
    if (holder === undefined) return strangerCount() < limits.strangersMax || hasBuilderSlot(candidate) ? undefined : "full";
    if (holder.identity.validator !== undefined) return "duplicate";
    const isOther = holder.connection.status === "open" && holder.identity.session !== candidate.identity.session;
    return isOther ? "twoNodesOneKey" : undefined;
  }

  function check(candidate: Candidate): HandshakeRefusal | undefined {
    const { validator, session } = candidate.identity;
    if (validator === undefined) return validateFullNode(candidate);
    if (validator === options.self) return "twoNodesOneKey";
    const holder = byValidator.get(validator);
    if (holder === undefined || holder.connection.status !== "open")
      return freshProofs.isKeptFrom(validator, session) ? "duplicate" : undefined;
    if (holder.identity.session === session) return validateSameProcess(holder, candidate, validator);
    const refusal = validateOtherProcess(holder);
    if (refusal === "twoNodesOneKey" && freshProofs.noteRefusal(validator, { holder: holder.identity.session, challenger: session }))
      holder.connection.abort(new Error("it has to prove the validator's key again"));
    return refusal;
  }

  /** Is the connected process alive? It is sent one ping. */
  function challengeState(holder: Peer): "answered" | "silent" | "open" {
    // Whole milliseconds, as pings count them.
    const atMs = Math.trunc(options.nowMs());
    if (holder.challengedMs === undefined || atMs - holder.challengedMs > CHALLENGE_LASTS * limits.takeoverMs) {
      holder.challengedMs = atMs;
      holder.link?.queuePing();
    }
    if ((holder.link?.answeredMs ?? 0) >= holder.challengedMs) return "answered";
    const pingedMs = Math.min(holder.challengedMs, unansweredProbeMs(holder) ?? atMs);
    return atMs - pingedMs >= limits.takeoverMs ? "silent" : "open";
  }

  /** An answer refuses one challenger. The next one causes a new ping. */
  function challenge(holder: Peer): ReturnType<typeof challengeState> {
    const state = challengeState(holder);
    if (state === "answered") holder.challengedMs = undefined;
    return state;
  }

  function validateOtherProcess(holder: Peer): HandshakeRefusal | undefined {
    const outcome = challenge(holder);
    if (outcome === "answered") return "twoNodesOneKey";
    return outcome === "silent" ? undefined : "duplicate";
  }

  function validateSameProcess(holder: Peer, candidate: Candidate, validator: ValidatorIndex): HandshakeRefusal | undefined {
    const isHolderOutbound = holder.connection.direction === "outbound";
    if (isHolderOutbound === candidate.isOutbound || options.self === undefined) return undefined;
    const isLowerOurs = options.self < validator;
    return candidate.isOutbound === isLowerOurs || challenge(holder) === "silent" ? undefined : "duplicate";
  }

  function remove(peer: Peer): boolean {
    if (byKey.get(peer.key) !== peer) return false;
    byKey.delete(peer.key);
    const { validator } = peer.identity;
    if (validator !== undefined && byValidator.get(validator) === peer) byValidator.delete(validator);
    return true;
  }

  return {
    get all() {
      return byKey.values();
    },
    get count() {
      return byKey.size;
    },
    get strangerCount() {
      return strangerCount();
    },
    get: (key) => byKey.get(key),
    ofValidator: (validator) => byValidator.get(validator),
    check,
    isChallengeOpen({ validator, session }) {
      const holder = validator === undefined ? undefined : byValidator.get(validator);
      return holder?.connection.status === "open" && holder.identity.session !== session && challengeState(holder) === "open";
    },
    pingQuietLinks() {
      const atMs = options.nowMs();
      for (const peer of byValidator.values()) {
        if (peer.link?.isUp !== true || atMs - peer.link.lastSeenMs < QUIET_MS || unansweredProbeMs(peer) !== undefined) continue;
        peer.probedMs = atMs;
        peer.link.queuePing();
      }
    },
    add(peer) {
      const gone: Peer[] = [];
      const { validator } = peer.identity;
      const holders = [byKey.get(peer.key), validator === undefined ? undefined : byValidator.get(validator)];
      for (const holder of holders) {
        if (holder !== undefined && remove(holder)) gone.push(holder);
      }
      byKey.set(peer.key, peer);
      if (validator !== undefined) byValidator.set(validator, peer);
      return gone;
    },
    remove,
  };
}
