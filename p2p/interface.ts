/** The network interface for `node/`: frames to validators and builders, gossip to all, and requests with deadlines. It only moves bytes. */

import type { HashColumn } from "../types/collections/hash_column.ts";
import type { AccountId, ValidatorIndex } from "../types/ids.ts";
import type { Message } from "../types/message.ts";
import type { PeerKey, PenaltyReason, Sender } from "../types/sender.ts";
import type { PeerStatus, SyncResponse } from "../types/sync/sync.ts";
import type { SyncRequest } from "../types/sync/sync_request.ts";
import type { HandshakeRefusal } from "./wire.ts";

/** A question that a node asks each validator once per connection, for its operator to read. */
export interface Inquiry {
  /** `PeerInfo` gets a field of this name: what `read` returned, or undefined while the peer has not answered. */
  readonly name: string;
  readonly protocol: string;
  readonly responseBytes: number;
  /** What this node responds. */
  readonly response: Uint8Array;
  /** Returns undefined for a malformed response. It may return a promise. */
  readonly read: (response: Uint8Array) => unknown;
}

/** NM7: a protocol of requests whose meaning the network does not know. */
export interface Exchange {
  readonly protocol: string;
  /** Of a request, and of a response. */
  readonly bytesMax: number;
  /** A rejection resets the stream. */
  respond(request: Uint8Array): Promise<Uint8Array>;
}

export interface PeerInfo {
  readonly peer: PeerKey;
  /** Present when the handshake proved a validator's key. */
  readonly validator: ValidatorIndex | undefined;
  /** Present when the handshake proved the key of this account, which need not be a registered builder. */
  readonly builder: AccountId | undefined;
  /** Whether the peer has a working direct link with us. */
  readonly isLinked: boolean;
  /** Empty for a closed node (CN3). */
  readonly addresses: readonly string[];
  /** 0 is neutral. Below `scoreMin` the peer is disconnected and temporarily banned. */
  readonly score: number;
  readonly roundTripMs: number | undefined;
  /** How far a validator's wall clock is ahead of ours; undefined until it has responded. */
  readonly clockAheadMs: number | undefined;
  readonly queuedBytes: number;
  readonly status: PeerStatus | undefined;
  /** The validators that it says it has links with; undefined until it has said so. */
  readonly links?: readonly ValidatorIndex[] | undefined;
}

/** A configured validator that we have no link with. */
export interface UnreachablePeer {
  readonly validator: ValidatorIndex;
  /** Time since the first failed dial. */
  readonly forMs: number;
  /** The errors of the last attempt, per address. */
  readonly reason: string;
}

export interface ClosedStatus {
  /** `reason`: why the last dial failed. */
  readonly ownNodes: readonly { readonly address: string; readonly isConnected: boolean; readonly reason: string | undefined }[];
  /** Handshakes that were refused under CN1. */
  readonly refusedCount: number;
}

/** Another process is using our key. `rival`: it tried to link with validator `by`, which refused it. `refused`: `by` refused us because
 *  it is linked with the other process. `address` is the other process's address, or undefined if `by` cannot report it. */
export interface DuplicateNode {
  readonly type: "rival" | "refused";
  readonly by: ValidatorIndex;
  readonly address: string | undefined;
}

/** Calls into the node. None may throw; none is awaited unless it returns a promise. */
export interface NetworkHandlers {
  /** A decoded frame from a direct stream or the consensus topic. Malformed ones never get here. */
  onMessage(from: Sender, message: Message): void;
  /** Transactions that the network may have to forward: from a gossip topic, from a builder's link, or from a validator's link if a full
   *  node depends on us for them. Resolves to whether it may. Never rejects. */
  onGossipedTransactions(from: Sender, transactions: readonly Uint8Array[]): Promise<boolean>;
  /** CN4: a text that is the same for transactions with one sender and nonce, and undefined for one that has no sender. */
  nonceKeyOf?(transaction: Uint8Array): string | undefined;
  onRequest(from: Sender, request: SyncRequest): Promise<SyncResponse>;
  onPeerStatus(peer: PeerKey, status: PeerStatus): void;
  onPeerGone(peer: PeerKey): void;
  onValidatorLink(validator: ValidatorIndex, isUp: boolean): void;
  onDuplicateNode(duplicate: DuplicateNode): void;
  /** Is this account registered as a builder now? Cheap: asked when a link is opened and on every tick while it is there. */
  isBuilder(account: AccountId): boolean;
  /** Our own status, for peers that ask or that just connected. */
  currentStatus(): PeerStatus;
  /** False while a full node has no use for proposals or transactions (E30). Called on every tick, so it must be cheap. */
  wantsGossip(): boolean;
  /** The recent fraction of time that consensus and execution kept the main thread busy (E29). */
  busyShare(): number;
  /** For the log: one event with a literal code and details. */
  onEvent(event: NetworkEvent): void;
}

export interface NetworkEvent {
  readonly code:
    | "listening"
    | "listenFailed"
    | "noPeers"
    | "peerUp"
    | "peerDown"
    | "builderUp"
    | "builderDown"
    | "peerRefused"
    | "peerBanned"
    | "frameDropped"
    | "dialFailed"
    | "peerUnreachable";
  /** For the log only. */
  readonly detail: string;
  readonly peer: PeerKey | undefined;
  /** With `peerRefused`: why the handshake was refused. */
  readonly refusal?: HandshakeRefusal;
}

export interface Network {
  readonly self: PeerKey;
  readonly addresses: readonly string[];
  readonly peers: readonly PeerInfo[];
  readonly unreachable: readonly UnreachablePeer[];
  /** RS13: when bytes last arrived on a present link with a validator, by the clock `nowMs`. Negative infinity without such a link. */
  readonly validatorSeenMs: number;
  /** Undefined for a node that admits everybody. */
  readonly closed?: ClosedStatus | undefined;
  /** Queues `message` for every direct link that carries its kind; a proposal leaves at once (V9), other frames at the turn's end.
   *  The links with the validators in `except` are left out. */
  broadcast(message: Message, except?: ReadonlySet<ValidatorIndex>): void;
  /** Nothing is queued where there is no link, or for a link that does not carry this kind (`link_roles.ts`). */
  send(validator: ValidatorIndex, message: Message): void;
  /** Spreads transactions to all, on direct links or by gossip; in batches under load, at once when idle. Giving their `hashes`
   *  saves computing them. FE6: priority transactions leave in batches of their own, ahead of all others. */
  publishTransactions(transactions: readonly Uint8Array[], hashes?: HashColumn, priority?: "urgent"): void;
  /** Sends a request to `peer`. Rejects with a NetworkError whose `code` says why (deadline, gone, refused, invalid, busy).
   *
   *  `deadlineMs` applies until the response begins. After that it may take longer, as long as it progresses at
   *  `responseBytesPerSecondMin` (`limits.ts`). So a caller must not add a shorter deadline of its own, or send the same request to
   *  another peer meanwhile. If the error has `receivedBytes`, the connection was too slow or broke: request less next time. */
  request(
    peer: PeerKey,
    request: SyncRequest,
    options: { readonly deadlineMs: number; readonly signal: AbortSignal },
  ): Promise<SyncResponse>;
  /** Sends a request of one of the `exchanges` in the options. Rejects with a NetworkError, at the latest after 10 s. */
  exchange(peer: PeerKey, protocol: string, request: Uint8Array): Promise<Uint8Array>;
  penalize(sender: Sender, reason: PenaltyReason): void;
  /** Validator numbers have changed (E12). Dials these peers, and repeats the handshake with any peer whose number changed. */
  renumber(peers: readonly PeerAddresses[]): void;
  stop(): Promise<void>;
}

/** Where a validator of the set can be reached. */
export interface PeerAddresses {
  readonly validator: ValidatorIndex;
  /** Multiaddrs, `/tcp/…` or `/tcp/…/ws`; a trailing `/p2p/…` is optional (the handshake proves who answers). */
  readonly addresses: readonly string[];
}
