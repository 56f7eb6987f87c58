/** The network as `node/` sees it: frames to validators and builders, gossip to all, requests with deadlines. Moves bytes, decides nothing. */

import type { AccountId, ValidatorIndex } from "../types/ids.ts";
import type { Message } from "../types/message.ts";
import type { PeerKey, PenaltyReason, Sender } from "../types/sender.ts";
import type { PeerStatus, SyncResponse } from "../types/sync/sync.ts";
import type { SyncRequest } from "../types/sync/sync_request.ts";

/** A question that a node asks each validator once per connection, for its operator to read. */
export interface Inquiry {
  /** `PeerInfo` gets a field of this name: what `read` returned, or "olderRelease" if the peer lacks the protocol. */
  readonly name: string;
  readonly protocol: string;
  readonly responseBytes: number;
  /** What this node responds. */
  readonly response: Uint8Array;
  /** Returns undefined for a response that makes no sense. */
  readonly read: (response: Uint8Array) => unknown;
}

export interface PeerInfo {
  readonly peer: PeerKey;
  /** Present when the handshake proved a validator's key. */
  readonly validator: ValidatorIndex | undefined;
  /** Present when the handshake proved the key of this account, which need not be a registered builder. */
  readonly builder: AccountId | undefined;
  /** Has it a direct link with us that works? */
  readonly isLinked: boolean;
  readonly addresses: readonly string[];
  /** 0 is neutral; below a stated bound the peer is disconnected and banned for a stated time. */
  readonly score: number;
  readonly roundTripMs: number | undefined;
  /** How far a validator's wall clock is ahead of ours; undefined while it has not said. */
  readonly clockAheadMs: number | undefined;
  readonly queuedBytes: number;
  readonly status: PeerStatus | undefined;
}

/** A configured validator that we have no link with. */
export interface UnreachablePeer {
  readonly validator: ValidatorIndex;
  /** Since the first dial that failed. */
  readonly forMs: number;
  /** What the last attempt met, address by address. */
  readonly reason: string;
}

/** Two processes prove our key. rival: another one tried to be linked with validator `by`, which refused it. refused: `by` refused us, since
 *  another one is linked with it. `address`: where that one comes from; undefined where `by` cannot tell. */
export interface DuplicateNode {
  readonly type: "rival" | "refused";
  readonly by: ValidatorIndex;
  readonly address: string | undefined;
}

/** Calls into the node. None may throw; none is awaited unless it returns a promise. */
export interface NetworkHandlers {
  /** A decoded frame from a direct stream or the consensus topic. Malformed ones never get here. */
  onMessage(from: Sender, message: Message): void;
  /** Transactions from a gossip topic or, at a validator, from a builder's link. Resolves to whether they may be passed on; the network does so only then. Never rejects. */
  onGossipedTransactions(from: Sender, transactions: readonly Uint8Array[]): Promise<boolean>;
  onRequest(from: Sender, request: SyncRequest): Promise<SyncResponse>;
  onPeerStatus(peer: PeerKey, status: PeerStatus): void;
  onPeerGone(peer: PeerKey): void;
  onValidatorLink(validator: ValidatorIndex, isUp: boolean): void;
  /** A validator's link came up whose release cannot tell what it holds of our signatures (R16). */
  onOldRelease(from: Sender): void;
  onDuplicateNode(rival: DuplicateNode): void;
  /** Is this account registered as a builder now? Cheap: asked when a link is opened and on every tick while it is there. */
  isBuilder(account: AccountId): boolean;
  /** Our own status, for peers that ask or that just connected. */
  currentStatus(): PeerStatus;
  /** E30: false while a full node could do nothing with proposals or transactions. Cheap: asked on every tick. */
  wantsGossip(): boolean;
  /** E29: for what share of the time consensus and execution have lately kept the main thread busy. */
  busyShare(): number;
  /** For the log: one event with a literal code and details. */
  onEvent(event: NetworkEvent): void;
}

export interface NetworkEvent {
  readonly code:
    | "listening"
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
  readonly detail: string;
  readonly peer: PeerKey | undefined;
}

export interface Network {
  readonly self: PeerKey;
  readonly addresses: readonly string[];
  readonly peers: readonly PeerInfo[];
  readonly unreachable: readonly UnreachablePeer[];
  /** Queues `message` for every direct link that carries its kind; a proposal leaves at once (V9), other frames at the turn's end. */
  broadcast(message: Message): void;
  /** Nothing is queued where there is no link, or for a link that does not carry this kind (`link_roles.ts`). */
  send(validator: ValidatorIndex, message: Message): void;
  /** Spreads transactions to all, on direct links or by gossip; in batches under load, at once when idle. */
  publishTransactions(transactions: readonly Uint8Array[]): void;
  /** Asks `peer`; rejects with a NetworkError whose `code` says why (deadline, gone, refused, invalid, busy).
   *
   *  `deadlineMs` is for an answer that does not come. One that has begun may take longer, as long as it makes progress at
   *  `responseBytesPerSecondMin` (`limits.ts`): a caller must not set a shorter deadline of its own around this one, nor ask the same of
   *  somebody else meanwhile. Where the error has `receivedBytes`, the line was too slow or broke on the way: ask for less next time. */
  request(
    peer: PeerKey,
    request: SyncRequest,
    options: { readonly deadlineMs: number; readonly signal: AbortSignal },
  ): Promise<SyncResponse>;
  penalize(sender: Sender, reason: PenaltyReason): void;
  /** Validators have other numbers now (E12): these are dialed, and whoever is known by another one shakes hands anew. */
  renumber(peers: readonly PeerAddresses[]): void;
  stop(): Promise<void>;
}

/** Where a validator of the set can be reached. */
export interface PeerAddresses {
  readonly validator: ValidatorIndex;
  /** Multiaddrs, `/tcp/…` or `/tcp/…/ws`; a trailing `/p2p/…` is optional (the handshake proves who answers). */
  readonly addresses: readonly string[];
}
