/** Checks a network's options, and adapts its handlers to gossip. */

import { assert } from "../types/assert.ts";
import type { createGossip } from "./gossip/gossip.ts";
import type { Network } from "./interface.ts";
import { assertLimits } from "./limits.ts";
import type { NetworkOptions } from "./options.ts";

export function assertOptions(options: NetworkOptions): void {
  assertLimits(options.limits);
  const hasClaim = options.self !== undefined || options.builder !== undefined;
  const sign = options.signHandshake ?? options.signRemotely;
  assert(hasClaim === (sign !== undefined), "validators and builders sign handshakes, other full nodes do not");
  const isBoth = options.self !== undefined && options.builder !== undefined;
  assert(!isBoth || options.numbers !== undefined, "a node is a validator or a builder, not both");
}

type GossipHandlers = Pick<Parameters<typeof createGossip>[0], "onMessage" | "onTransactions" | "nonceKeyOf" | "penalize">;

/** A peer only relays what it gossips, so it is never taken for the author. */
export function gossipHandlersOf(options: NetworkOptions, network: Pick<Network, "penalize">): GossipHandlers {
  return {
    onMessage: (peer, message) => options.handlers.onMessage({ type: "relay", peer: peer.key }, message),
    onTransactions: (peer, transactions) => options.handlers.onGossipedTransactions({ type: "relay", peer: peer.key }, transactions),
    nonceKeyOf: (transaction) => options.handlers.nonceKeyOf?.(transaction),
    penalize: (peer, reason) => network.penalize({ type: "relay", peer: peer.key }, reason),
  };
}
