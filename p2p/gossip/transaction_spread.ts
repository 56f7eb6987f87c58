/** Chooses how transactions are sent. While every subscribed peer has a direct link and no link is missing between live validators, they
 *  use the direct links, in the turn's single write, at a fraction of the cost of gossip. Between validators they
 *  have their own stream (D7). Once a full node subscribes, or a missing link must be bypassed, they are gossiped to all.
 *
 *  A full node sends no faster than validators accept from one, so that its clients cannot make it look like a flooder. */

import type { ValidatorIndex } from "../../types/ids.ts";
import { encodeMessage } from "../../types/message.ts";
import type { NetworkLimits } from "../limits.ts";
import type { PeerTable } from "../peers/peer_table.ts";
import type { StatusExchange } from "../peers/status_exchange.ts";
import { createBudget } from "../rate_limiter.ts";
import { batchFrame, lengthPrefixed } from "../wire.ts";
import type { Gossip } from "./gossip.ts";

export interface TransactionSpread {
  publish(transactions: readonly Uint8Array[]): void;
  /** Are most peers unable to accept data now, or would we exceed the rate that they accept from us? */
  readonly isCongested: boolean;
}

export function createTransactionSpread(options: {
  readonly peers: PeerTable;
  readonly gossip: Pick<Gossip, "publishTransactions" | "isFullNodeListening" | "isDeaf" | "isCongested">;
  readonly statuses: () => Pick<StatusExchange, "isGoingAround">;
  /** Undefined for a full node. */
  readonly self: ValidatorIndex | undefined;
  readonly nowMs: () => number;
  readonly limits: Pick<NetworkLimits, "queueBytesMax" | "fullNodeTransactionBytesPerSecond">;
}): TransactionSpread {
  const { peers, gossip, statuses, self, nowMs, limits } = options;
  const perSecond = limits.fullNodeTransactionBytesPerSecond;
  const budget = self === undefined ? createBudget({ perSecond, nowMs: nowMs() }) : undefined;

  function isDirectEnough(): boolean {
    if (statuses().isGoingAround || gossip.isFullNodeListening) return false;
    return [...peers.all].every((peer) => peer.link !== undefined || gossip.isDeaf(peer));
  }

  function isMostlyFull(): boolean {
    let full = 0;
    for (const { link } of peers.all) {
      if (link !== undefined && link.queue.bytes + link.batches.bytes > limits.queueBytesMax / 8) full++;
    }
    return full * 2 > peers.count;
  }

  return {
    publish(transactions) {
      for (const { length } of transactions) budget?.spend(length, nowMs());
      if (!isDirectEnough()) return gossip.publishTransactions(transactions);
      let batch: Uint8Array | undefined;
      let frame: Uint8Array | undefined;
      for (const { link } of peers.all) {
        if (link?.batches.isOpen === true) {
          batch ??= batchFrame(transactions);
          link.queueBatch(batch);
        } else {
          frame ??= lengthPrefixed(encodeMessage({ type: "transactions", transactions }));
          link?.queueFrame("transactions", frame);
        }
      }
    },
    get isCongested() {
      return (budget?.waitMs(nowMs()) ?? 0) > 0 || gossip.isCongested || isMostlyFull();
    },
  };
}
