/** Tracks each peer's chain status and links, and derives from them when gossip is needed.
 *
 *  Linked peers send each other their status and links when the link comes up, when something changed (checked once per interval), and
 *  after a longer interval in any case. A full node polls the validators that it has no link with, and its bootstrap contacts. So does a
 *  validator if the set can change: after a long absence it may disagree with its peers on who is a validator, and then no link comes up
 *  (E11). The links determine when messages must also be gossiped (`relay.ts`). A builder's status is used only to serve it: nobody syncs
 *  from builders. */

import { bytesEqual } from "../../types/bytes.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { Message } from "../../types/message.ts";
import type { PeerKey } from "../../types/sender.ts";
import type { PeerStatus, SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import { Signers } from "../../types/votes/validator_set.ts";
import { NetworkError } from "../errors.ts";
import type { Gossip } from "../gossip/gossip.ts";
import type { NetworkHandlers } from "../interface.ts";
import type { NetworkLimits } from "../limits.ts";
import { createLasting, hasOwnGap, type LinkView, peersWithGap } from "../links/relay.ts";
import { type LinkStatus, topicOf } from "../wire.ts";
import { isChosen } from "./contacts.ts";
import type { Peer, PeerTable } from "./peer_table.ts";

export interface StatusExchange {
  onPeer(peer: Peer): void;
  onLinkUp(peer: Peer): void;
  onStatus(peer: Peer, status: LinkStatus): void;
  tick(nowMs: number): void;
  /** Is a link missing between two live validators, so that messages have to go around it? */
  readonly isGoingAround: boolean;
  /** Must our own message also be gossiped to validators? */
  isGossipNeeded(message: Message): boolean;
}

export function createStatusExchange(options: {
  readonly limits: NetworkLimits;
  readonly self: ValidatorIndex | undefined;
  readonly validatorCount: () => number;
  readonly canSetChange: boolean;
  readonly peers: PeerTable;
  readonly gossip: Gossip;
  readonly handlers: NetworkHandlers;
  readonly nowMs: () => number;
  readonly request: (
    peer: PeerKey,
    request: SyncRequest,
    bounds: { readonly deadlineMs: number; readonly signal: AbortSignal },
  ) => Promise<SyncResponse>;
}): StatusExchange {
  const { limits, self, peers, gossip, handlers } = options;
  const ownGap = createLasting({ delayMs: limits.gapDelayMs, lingerMs: limits.gapLingerMs });
  const anyGap = createLasting({ delayMs: limits.gapDelayMs, lingerMs: limits.gapLingerMs });
  const never = new AbortController().signal;
  let isGoingAround = false;
  let sent: LinkStatus | undefined;
  let sentMs = 0;
  let lookedMs = 0;

  function ownStatus(): LinkStatus {
    const linked: ValidatorIndex[] = [];
    for (const { link, identity } of peers.all) {
      if (link?.isUp === true && identity.validator !== undefined) linked.push(identity.validator);
    }
    return { status: handlers.currentStatus(), links: Signers.of(linked) };
  }

  function exchange(nowMs: number): void {
    const current = ownStatus();
    const isDue = nowMs - sentMs >= limits.statusRepeatMs;
    if (!isDue && sent !== undefined && isSame(sent, current)) return;
    sent = current;
    for (const { link } of peers.all) {
      link?.queueStatus(current);
      if (isDue) link?.queuePing();
    }
    if (isDue) sentMs = nowMs;
  }

  function updateRelay(nowMs: number): void {
    const views: LinkView[] = [];
    for (const { link, identity, links } of peers.all) {
      if (link?.isUp === true && identity.validator !== undefined) views.push({ validator: identity.validator, links });
    }
    const isOwn = hasOwnGap({ self, count: options.validatorCount(), views });
    isGoingAround = ownGap.update(isOwn, nowMs);
    // A builder's missing links affect only its own transactions. Validators relay for each other.
    const isGap = self !== undefined && (isOwn || peersWithGap(views).size > 0);
    gossip.update({ isWanted: handlers.wantsGossip(), isRelaying: anyGap.update(isGap, nowMs) });
  }

  /** Full nodes poll for statuses. The request layer already accounts for a peer that does not respond. */
  async function poll(peer: Peer): Promise<void> {
    try {
      const response = await options.request(peer.key, { type: "status" }, { deadlineMs: limits.statusRepeatMs, signal: never });
      if (response.type === "status") take(peer, response.status);
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
    }
  }

  function take(peer: Peer, status: PeerStatus): void {
    peer.status = status;
    handlers.onPeerStatus(peer.key, status);
  }

  function pollAll(): void {
    for (const peer of peers.all) {
      if (isChosen(peer) && peer.link === undefined && peer.requestsOut === 0) void poll(peer);
    }
  }

  /** Without any link, peers that proved a key are polled too, since they may be current validators. */
  function pollUnlinked(): void {
    const isAlone = ![...peers.all].some(({ link, identity }) => link?.isUp === true && identity.validator !== undefined);
    for (const peer of peers.all) {
      const isAsked = isChosen(peer) || (isAlone && peer.identity.key !== undefined);
      if (isAsked && peer.link?.isUp !== true && peer.requestsOut === 0) void poll(peer);
    }
  }

  return {
    onPeer(peer) {
      if (self === undefined && isChosen(peer)) void poll(peer);
    },
    onLinkUp(peer) {
      peer.link?.queueStatus(ownStatus());
      peer.link?.queuePing();
      // Peers learn of the new link at the next status check.
      lookedMs = 0;
    },
    onStatus(peer, { status, links }) {
      peer.links = links;
      if (peer.identity.validator === undefined) peer.status = status;
      else take(peer, status);
    },
    tick(nowMs) {
      if (nowMs - lookedMs >= limits.statusIntervalMs) {
        lookedMs = nowMs;
        if (self === undefined) pollAll();
        else if (options.canSetChange) pollUnlinked();
        exchange(nowMs);
      }
      updateRelay(nowMs);
    },
    get isGoingAround() {
      return isGoingAround;
    },
    isGossipNeeded: (message) => self !== undefined && isGoingAround && topicOf(message) === "consensus",
  };
}

function isSame(left: LinkStatus, right: LinkStatus): boolean {
  const isSameStatus =
    left.status.epoch === right.status.epoch &&
    left.status.view === right.status.view &&
    left.status.finalHeight === right.status.finalHeight &&
    left.status.finalHash === right.status.finalHash &&
    left.status.oldestHeight === right.status.oldestHeight;
  return isSameStatus && bytesEqual(left.links, right.links);
}
