/** A network that can be reopened while its users keep running. A node reopens it when its own link number or its role changes,
 *  because it must then prove a different key, or none. */

import { setTimeout as pause } from "node:timers/promises";
import type { Network } from "../../p2p/interface.ts";
import type { ValidatorIndex } from "../../types/ids.ts";

export interface RenewableNetwork extends Network {
  /** SB1: the link numbers of the validators that keep a warm connection with this standby. */
  readonly warm: readonly ValidatorIndex[];
  /** Resolves when the network listens and dials again. `onClosed` is called earlier, when the old connections are gone.
   *  Calls share a renewal that has not begun yet, since a lease may come and go faster than a network opens. */
  renew(onClosed?: () => void): Promise<void>;
}

/** Another socket may hold the port for a moment, such as an outgoing connection that drew it. */
const OPEN_ATTEMPTS = 10;
const OPEN_PAUSE_MS = 200;

/** `open` gets the addresses of the network that it replaces. `beside` outlives a renewal, and is renumbered and stopped with the network. */
export async function openRenewable(
  open: (before: readonly string[]) => Promise<Network>,
  beside?: Pick<Network, "renumber" | "stop"> & { readonly connected: readonly ValidatorIndex[] },
): Promise<RenewableNetwork> {
  let current = await open([]);
  let renewal: Promise<void> = Promise.resolve();
  /** The `onClosed` of each call whose renewal has not begun. */
  const waiting: ((() => void) | undefined)[] = [];
  let isStopped = false;

  async function replace(): Promise<void> {
    const callers = waiting.splice(0);
    if (isStopped) return;
    const { addresses } = current;
    await current.stop();
    for (const onClosed of callers) onClosed?.();
    for (let attempt = 1; !isStopped; attempt++) {
      try {
        current = await open(addresses);
        return;
      } catch (error) {
        if (attempt === OPEN_ATTEMPTS) throw error;
        await pause(OPEN_PAUSE_MS);
      }
    }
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
    get warm() {
      return beside?.connected ?? [];
    },
    get unreachable() {
      return current.unreachable;
    },
    get validatorSeenMs() {
      return current.validatorSeenMs;
    },
    get closed() {
      return current.closed;
    },
    broadcast: (message, except) => current.broadcast(message, except),
    send: (validator, message) => current.send(validator, message),
    publishTransactions: (...published) => current.publishTransactions(...published),
    request: (peer, request, options) => current.request(peer, request, options),
    exchange: (...request) => current.exchange(...request),
    penalize: (sender, reason) => current.penalize(sender, reason),
    renumber(peers) {
      current.renumber(peers);
      beside?.renumber(peers);
    },
    renew(onClosed) {
      waiting.push(onClosed);
      if (waiting.length === 1) renewal = renewal.then(replace);
      return renewal;
    },
    async stop() {
      isStopped = true;
      await renewal.catch(() => undefined);
      await Promise.all([current.stop(), beside?.stop()]);
    },
  };
}
