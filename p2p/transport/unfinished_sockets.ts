/** Z9: accepted sockets that have not finished the encryption. libp2p would refuse everybody once they fill its places, so here the
 *  source address with the most sockets makes room. */

import type { ConnectionGater, MultiaddrConnection } from "@libp2p/interface";

export interface UnfinishedSockets<Socket> {
  /** Returns false if the socket gets no place, and the caller then closes it. */
  enter(socket: Socket, source: string): boolean;
  leave(socket: Socket): void;
}

export function createUnfinishedSockets<Socket>(max: number, evict: (socket: Socket) => void): UnfinishedSockets<Socket> {
  /** Oldest first. */
  const sources = new Map<Socket, string>();

  function makeRoomFor(source: string): boolean {
    const groups = Map.groupBy(sources.keys(), (socket) => sources.get(socket));
    // The sort is stable, so the oldest socket goes on a tie.
    const [busiest = []] = [...groups.values()].sort((left, right) => right.length - left.length);
    const [oldest] = busiest;
    if (oldest === undefined || groups.get(source)?.length === busiest.length) return false;
    sources.delete(oldest);
    evict(oldest);
    return true;
  }

  return {
    enter(socket, source) {
      if (sources.size >= max && !makeRoomFor(source)) return false;
      sources.set(socket, source);
      return true;
    },
    leave: (socket) => void sources.delete(socket),
  };
}

/** libp2p calls the first hook before it reads a byte, and the second when encryption and multiplexer are agreed. */
export function gateUnfinished(max: number): Required<Pick<ConnectionGater, "denyInboundConnection" | "denyInboundUpgradedConnection">> {
  const unfinished = createUnfinishedSockets<MultiaddrConnection>(max, (socket) => socket.abort(new Error("too many unfinished sockets")));
  return {
    denyInboundConnection(socket) {
      socket.addEventListener("close", () => unfinished.leave(socket), { once: true });
      return !unfinished.enter(socket, socket.remoteAddr.getComponents()[0]?.value ?? "");
    },
    denyInboundUpgradedConnection(_, socket) {
      unfinished.leave(socket);
      return false;
    },
  };
}
