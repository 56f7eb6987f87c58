/** Chooses how a node's own transactions are sent. FN1: a peer with a direct link gets them over it, in the turn's single write, and between
 *  validators on their own stream (D7). Subscribers without a link get them by gossip. Only a node that lacks a link with a live validator
 *  gossips them to all, so that others forward them.
 *
 *  A full node sends no faster than validators accept from one, so that its clients cannot make it look like a flooder. */

import type { HashColumn } from "../../types/collections/hash_column.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import { encodeMessage } from "../../types/message.ts";
import type { NetworkLimits } from "../limits.ts";
import type { Links } from "../links/links.ts";
import { dependedOn } from "../peers/contacts.ts";
import type { Peer, PeerTable } from "../peers/peer_table.ts";
import type { StatusExchange } from "../peers/status_exchange.ts";
import { createBudget } from "../rate_limiter.ts";
import { batchFrame, lengthPrefixed } from "../wire.ts";
import type { Gossip } from "./gossip.ts";

export interface TransactionSpread {
  publish(transactions: readonly Uint8Array[], hashes: HashColumn, priority?: "urgent"): void;
  /** Are most validators unable to accept data now, or would we exceed the rate that they accept from us? */
  readonly isCongested: boolean;
  /** Would even priority transactions exceed that rate? */
  readonly isOverdrawn: boolean;
}

/** FE6: a full node's priority transactions may run this far ahead of its rate. Ordinary ones then wait longer. */
const PRIORITY_DEBT_MS_MAX = 100;

export function createTransactionSpread(options: {
  readonly peers: PeerTable;
  readonly gossip: Pick<Gossip, "subscribers" | "send" | "isCongested">;
  readonly statuses: () => Pick<StatusExchange, "isGoingAround">;
  readonly links: () => Pick<Links, "noteBatch">;
  /** Undefined for a full node. */
  readonly self: ValidatorIndex | undefined;
  readonly nowMs: () => number;
  readonly limits: Pick<NetworkLimits, "queueBytesMax" | "fullNodeTransactionBytesPerSecond">;
}): TransactionSpread {
  const { peers, gossip, statuses, self, nowMs, limits } = options;
  const perSecond = limits.fullNodeTransactionBytesPerSecond;
  const budget = self === undefined ? createBudget({ perSecond, nowMs: nowMs() }) : undefined;

  function isMostlyFull(): boolean {
    const chosen = dependedOn(peers.all, self);
    const full = chosen.filter(({ link }) => link !== undefined && link.queue.bytes + link.batches.bytes > limits.queueBytesMax / 8);
    return full.length * 2 > chosen.length;
  }

  function sendByGossip(to: readonly Peer[], transactions: readonly Uint8Array[]): void {
    if (to.length > 0) gossip.send(to, "transactions", encodeMessage({ type: "transactions", transactions }));
  }

  return {
    publish(transactions, hashes, priority) {
      for (const { length } of transactions) budget?.spend(length, nowMs());
      const subscribers = gossip.subscribers("transactions");
      if (statuses().isGoingAround) return sendByGossip(subscribers, transactions);
      let batch: Uint8Array | undefined;
      let frame: Uint8Array | undefined;
      for (const { link } of peers.all) {
        if (link?.batches.isOpen === true) {
          batch ??= batchFrame(transactions);
          link.queueBatch(batch, priority);
        } else if (link !== undefined) {
          frame ??= lengthPrefixed(encodeMessage({ type: "transactions", transactions }));
          link.queueFrame("transactions", frame);
        }
      }
      if (batch !== undefined) options.links().noteBatch(hashes);
      const listeners = subscribers.filter(({ link }) => link === undefined);
      sendByGossip(listeners, transactions);
    },
    get isOverdrawn() {
      return (budget?.waitMs(nowMs()) ?? 0) > PRIORITY_DEBT_MS_MAX;
    },
    get isCongested() {
      return (budget?.waitMs(nowMs()) ?? 0) > 0 || gossip.isCongested || isMostlyFull();
    },
  };
}
