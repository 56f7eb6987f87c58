/** What a validator does with transactions from a builder: it relays them to the other builders, which have no links with each other, and
 *  to full nodes.
 *
 *  Transactions are relayed only after the node has validated them, at most once within `passedForMs`, at a bounded rate per originating
 *  builder, and never over a link to a validator, so nothing loops. Every validator relays, so that a single one cannot hide transactions
 *  from a builder. The builder uses the first copy of a frame. */

import { createHash } from "node:crypto";
import { createRecentSet } from "../../types/collections/recent_set.ts";
import { encodeMessage } from "../../types/message.ts";
import type { Gossip } from "../gossip/gossip.ts";
import type { NetworkHandlers } from "../interface.ts";
import type { NetworkLimits } from "../limits.ts";
import type { Peer, PeerTable } from "../peers/peer_table.ts";
import { isUnlinked } from "../peers/sources.ts";
import { lengthPrefixed } from "../wire.ts";

export interface BuilderRelay {
  /** Delivers transactions from a builder's link to the node, and forwards them if it accepts them. */
  takeTransactions(source: Peer, transactions: readonly Uint8Array[]): void;
  /** At a builder: did another validator just send the same transactions? */
  isRepeated(body: Uint8Array): boolean;
}

export function createBuilderRelay(options: {
  readonly limits: Pick<NetworkLimits, "passedForMs" | "passedTransactionsMax" | "recentFramesMax">;
  readonly nowMs: () => number;
  readonly peers: Pick<PeerTable, "all">;
  readonly gossip: Pick<Gossip, "subscribers" | "send">;
  readonly handlers: Pick<NetworkHandlers, "onGossipedTransactions">;
}): BuilderRelay {
  const { limits, nowMs, peers, gossip, handlers } = options;
  const passed = createMemory({ countMax: limits.passedTransactionsMax, forMs: limits.passedForMs, nowMs });
  const frames = createMemory({ countMax: limits.recentFramesMax, forMs: limits.passedForMs, nowMs });

  function passTransactions(source: Peer, transactions: readonly Uint8Array[]): void {
    const fresh = transactions.filter((bytes) => !passed.has(bytes));
    if (fresh.length === 0) return;
    const byteCount = fresh.reduce((sum, { length }) => sum + length, 0);
    if (!source.builderPassLimiter.take(byteCount, nowMs())) return;
    for (const bytes of fresh) passed.add(bytes);
    const body = encodeMessage({ type: "transactions", transactions: fresh });
    const frame = lengthPrefixed(body);
    for (const peer of peers.all) {
      if (peer !== source && peer.linkRole === "peerBuilder") peer.link?.queueFrame("transactions", frame);
    }
    gossip.send(gossip.subscribers("transactions").filter(isUnlinked), "transactions", body);
  }

  return {
    takeTransactions(source, transactions) {
      void handlers.onGossipedTransactions(source.sender, transactions).then((isWanted) => {
        if (isWanted) passTransactions(source, transactions);
      });
    },
    isRepeated(body) {
      if (frames.has(body)) return true;
      frames.add(body);
      return false;
    },
  };
}

interface Memory {
  has(bytes: Uint8Array): boolean;
  add(bytes: Uint8Array): void;
}

/** Remembers byte strings for at most `forMs`. A later repetition is taken as deliberate. */
function createMemory(options: { readonly countMax: number; readonly forMs: number; readonly nowMs: () => number }): Memory {
  const recent = createRecentSet<string>(options.countMax);
  let sinceMs = options.nowMs();

  function expire(): void {
    const atMs = options.nowMs();
    if (atMs - sinceMs < options.forMs) return;
    sinceMs = atMs;
    recent.clear();
  }

  return {
    has(bytes) {
      expire();
      return recent.has(hashOf(bytes));
    },
    add: (bytes) => recent.add(hashOf(bytes)),
  };
}

const hashOf = (bytes: Uint8Array): string => createHash("sha256").update(bytes).digest("base64");
