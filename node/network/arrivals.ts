/** Buffers network events, in order, until their consumers exist. The consumers need the network, which listens and dials as soon as it
 *  is created, a few milliseconds before the last of them.
 *
 *  Messages beyond `MESSAGES_WAITING_MAX` are dropped; the protocol repeats or fetches all that matters. The other events are link
 *  updates and requests, which the network bounds. */

import type { NetworkHandlers } from "../../p2p/interface.ts";
import { assert } from "../../types/assert.ts";

/** All handlers except the queries that the network needs answered synchronously. */
export type ArrivalHandlers = Omit<NetworkHandlers, "isBuilder" | "currentStatus">;

export interface Arrivals {
  /** The handlers to pass to the network. */
  readonly handlers: ArrivalHandlers;
  /** Delivers the buffered events to `receiver`, before any newer ones. Call once. */
  deliverTo(receiver: ArrivalHandlers): void;
}

const MESSAGES_WAITING_MAX = 1_024;

export function createArrivals(): Arrivals {
  const waiting: ((to: ArrivalHandlers) => void)[] = [];
  let receiver: ArrivalHandlers | undefined;
  let messagesWaiting = 0;

  function notify(act: (to: ArrivalHandlers) => void): void {
    if (receiver === undefined) waiting.push(act);
    else act(receiver);
  }

  const ask = <T>(act: (to: ArrivalHandlers) => Promise<T>): Promise<T> =>
    receiver === undefined ? new Promise((resolve) => waiting.push((to) => resolve(act(to)))) : act(receiver);

  return {
    handlers: {
      onMessage(from, message) {
        if (receiver === undefined && messagesWaiting++ >= MESSAGES_WAITING_MAX) return;
        notify((to) => to.onMessage(from, message));
      },
      onGossipedTransactions: (from, transactions) => ask((to) => to.onGossipedTransactions(from, transactions)),
      nonceKeyOf: (transaction) => receiver?.nonceKeyOf?.(transaction),
      onRequest: (from, request) => ask((to) => to.onRequest(from, request)),
      onPeerStatus: (peer, status) => notify((to) => to.onPeerStatus(peer, status)),
      onPeerGone: (peer) => notify((to) => to.onPeerGone(peer)),
      onValidatorLink: (validator, isUp) => notify((to) => to.onValidatorLink(validator, isUp)),
      onDuplicateNode: (duplicate) => notify((to) => to.onDuplicateNode(duplicate)),
      wantsGossip: () => receiver?.wantsGossip() ?? true,
      busyShare: () => receiver?.busyShare() ?? 0,
      onEvent: (event) => notify((to) => to.onEvent(event)),
    },
    deliverTo(handlers) {
      assert(receiver === undefined, "the network has one receiver");
      // Events that a handler causes meanwhile are appended to the list.
      for (const act of waiting) act(handlers);
      waiting.length = 0;
      receiver = handlers;
    },
  };
}
