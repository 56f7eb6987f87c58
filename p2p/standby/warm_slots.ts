/** SB2: the warm connections that a validator keeps for standbys. They have proved nothing, so they are bounded, shared among source
 *  addresses as in Z9, and closed unless they are renewed. */

import type { Connection } from "@libp2p/interface";
import type { NetworkLimits } from "../limits.ts";
import { createUnfinishedSockets } from "../transport/unfinished_sockets.ts";

export interface WarmSlots {
  readonly count: number;
  has(connection: Connection): boolean;
  /** Gives the connection a slot or renews it. Aborts a connection that gets none. */
  keep(connection: Connection): void;
  /** Frees the slot, and leaves the connection open. Returns false if it had none. */
  release(connection: Connection): boolean;
  stop(): void;
}

/** Under a low limit of open files, most sockets must remain for peers. */
const SOCKETS_SHARE = 1 / 4;

export function createWarmSlots(limits: Pick<NetworkLimits, "inboundSocketsMax" | "linkSilenceMs">): WarmSlots {
  const deadlines = new Map<Connection, ReturnType<typeof setTimeout>>();
  const slots = createUnfinishedSockets(Math.floor(SOCKETS_SHARE * limits.inboundSocketsMax), close);

  function release(connection: Connection): boolean {
    clearTimeout(deadlines.get(connection));
    slots.leave(connection);
    return deadlines.delete(connection);
  }

  function close(connection: Connection): void {
    release(connection);
    connection.abort(new Error("the warm connection has no slot"));
  }

  return {
    get count() {
      return deadlines.size;
    },
    has: (connection) => deadlines.has(connection),
    keep(connection) {
      release(connection);
      if (!slots.enter(connection, connection.remoteAddr.getComponents()[0]?.value ?? "")) return close(connection);
      const deadline = setTimeout(() => close(connection), limits.linkSilenceMs);
      deadlines.set(connection, deadline);
    },
    release,
    stop() {
      for (const connection of deadlines.keys()) release(connection);
    },
  };
}
