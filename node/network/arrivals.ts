/** What the network brings, on its way to the parts that take it. These need the network, which listens and dials from its first moment: until the
 *  last of them is made, a few milliseconds later, everything waits here in order.
 *
 *  Bound: messages beyond `MESSAGES_WAITING_MAX` are dropped; the protocol repeats or fetches all that matters. The rest is news of links
 *  and requests, which the network bounds. */

import type { NetworkHandlers } from "../../p2p/interface.ts";
import { assert } from "../../types/assert.ts";

/** All but what the network has to know at once. */
export type ArrivalHandlers = Omit<NetworkHandlers, "isBuilder" | "currentStatus">;

export interface Arrivals {
  /** For the network. */
  readonly handlers: ArrivalHandlers;
  /** What waits goes to `receiver` before anything newer. Called once. */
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
      onRequest: (from, request) => ask((to) => to.onRequest(from, request)),
      onPeerStatus: (peer, status) => notify((to) => to.onPeerStatus(peer, status)),
      onPeerGone: (peer) => notify((to) => to.onPeerGone(peer)),
      onValidatorLink: (validator, isUp) => notify((to) => to.onValidatorLink(validator, isUp)),
      onOldRelease: (from) => notify((to) => to.onOldRelease(from)),
      onDuplicateNode: (rival) => notify((to) => to.onDuplicateNode(rival)),
      wantsGossip: () => receiver?.wantsGossip() ?? true,
      busyShare: () => receiver?.busyShare() ?? 0,
      onEvent: (event) => notify((to) => to.onEvent(event)),
    },
    deliverTo(handlers) {
      assert(receiver === undefined, "the network has one receiver");
      // What a handler brings about meanwhile comes last in the list.
      for (const act of waiting) act(handlers);
      waiting.length = 0;
      receiver = handlers;
    },
  };
}
