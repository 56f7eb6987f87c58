/** A network that can be reopened while its users keep running. A node reopens it when its own link number changes, because it must then
 *  prove a different key, or none. */

import type { Network } from "../../p2p/interface.ts";

export interface RenewableNetwork extends Network {
  /** Resolves when the network listens and dials again. */
  renew(): Promise<void>;
}

export async function openRenewable(open: () => Promise<Network>): Promise<RenewableNetwork> {
  let current = await open();
  let renewal: Promise<void> = Promise.resolve();
  let isStopped = false;

  async function replace(): Promise<void> {
    if (isStopped) return;
    await current.stop();
    current = await open();
  }

  return {
    get self() {
      return current.self;
    },
    get addresses() {
      return current.addresses;
    },
    get peers() {
      return current.peers;
    },
    get unreachable() {
      return current.unreachable;
    },
    broadcast: (message) => current.broadcast(message),
    send: (validator, message) => current.send(validator, message),
    publishTransactions: (...published) => current.publishTransactions(...published),
    request: (peer, request, options) => current.request(peer, request, options),
    exchange: (...request) => current.exchange(...request),
    penalize: (sender, reason) => current.penalize(sender, reason),
    renumber: (peers) => current.renumber(peers),
    renew() {
      renewal = renewal.then(replace);
      return renewal;
    },
    async stop() {
      isStopped = true;
      await renewal.catch(() => undefined);
      await current.stop();
    },
  };
}
