/** Relays the connections between validators through loopback ports, one for each dialer and target. So a connection can be reset, left
 *  half-open, frozen or delayed from its first byte on, which faults at the message port cannot do. */

import { createServer, type Server, Socket } from "node:net";
import { loopbackHost } from "../network/loopback.ts";
import { type Clock, type DelayLine, type Distance, NO_DISTANCE, openLines } from "./delay_line.ts";

/** `from` dials `to`. */
export interface Pair {
  readonly from: number;
  readonly to: number;
}

export interface Relay {
  /** The port where `from` reaches `to`, which itself listens on `port`. A later call redirects it to the new port. */
  route(pair: Pair, port: number, distance?: Distance): Promise<number>;
  /** Resets every connection between the two, whoever dialed. Both ends notice. Returns their number. */
  reset(pair: Pair): number;
  /** Ends every connection between the two for `from` only. `to` does not notice, and whatever it sends is lost. Returns their number. */
  halfOpen(pair: Pair): number;
  /** Stalls traffic from the first to the second of exactly these pairs. Their connections stay open. */
  stall(pairs: readonly Pair[]): void;
  /** The connections in which data of these pairs was held back since their stall began. */
  countHeld(pairs: readonly Pair[]): number;
  close(): void;
}

interface Connection extends Pair {
  /** The dialer's socket, and the target's. */
  readonly near: Socket;
  readonly far: Socket;
  readonly out: DelayLine;
  readonly back: DelayLine;
  isOrphan: boolean;
}

export function createRelay(clock?: Clock): Relay {
  const routes = new Map<string, { readonly server: Server; readonly own: number; port: number }>();
  const connections = new Set<Connection>();
  /** By stalled pair: the sockets whose data is held back. */
  let stalled = new Map<string, Set<Socket>>();

  function accept(pair: Pair, near: Socket, distance: Distance): void {
    const port = routes.get(keyOf(pair))?.port;
    if (port === undefined) return void near.destroy();
    const far = new Socket({ allowHalfOpen: true });
    const connection: Connection = { ...pair, near, far, ...openLines(distance, clock), isOrphan: false };
    connections.add(connection);
    far.connect({ port, host: loopbackHost() });
    for (const [socket, other, line, way] of waysOf(connection)) {
      socket.setNoDelay(true);
      socket.on("data", (chunk: Buffer) => {
        if (connection.isOrphan) return;
        const held = stalled.get(keyOf(way));
        // A stall pauses a socket only at its first data, since Deno does not show whether a paused one has any.
        if (held !== undefined) {
          held.add(socket);
          return socket.pause().unshift(chunk);
        }
        line.carry(chunk.length, () => {
          if (connection.isOrphan) return;
          if (other.writable) other.write(chunk);
          flow(connection);
        });
        if (line.isFull) socket.pause();
      });
      socket.on("drain", () => flow(connection));
      socket.on("end", () => (connection.isOrphan ? socket.end() : line.carry(0, () => other.end())));
      // "close" follows, and ends the other side the same way.
      socket.on("error", () => undefined);
      socket.on("close", (hadError) => {
        if (!connection.isOrphan) line.carry(0, () => closeSocket(other, hadError));
        if (near.destroyed && far.destroyed) connections.delete(connection);
      });
    }
    flow(connection);
  }

  /** Reads from each end unless it is stalled, or its line or the other end is full. */
  function flow(connection: Connection): void {
    for (const [socket, other, line, way] of waysOf(connection)) {
      if (stalled.get(keyOf(way))?.has(socket) === true || line.isFull || other.writableNeedDrain) socket.pause();
      else socket.resume();
    }
  }

  const between = ({ from, to }: Pair): readonly Connection[] =>
    [...connections].filter((each) => (each.from === from && each.to === to) || (each.from === to && each.to === from));

  return {
    async route(pair, port, distance = NO_DISTANCE) {
      const known = routes.get(keyOf(pair));
      if (known !== undefined) {
        known.port = port;
        return known.own;
      }
      const server = createServer({ allowHalfOpen: true }, (socket) => accept(pair, socket, distance));
      await new Promise<void>((resolve, reject) => {
        server.once("error", reject);
        server.listen({ port: 0, host: loopbackHost() }, resolve);
      });
      const address = server.address();
      const own = typeof address === "object" && address !== null ? address.port : 0;
      routes.set(keyOf(pair), { server, own, port });
      return own;
    },
    reset(pair) {
      return countClosed(between(pair), ({ near, far }) => {
        closeSocket(near, true);
        closeSocket(far, true);
      });
    },
    halfOpen(pair) {
      return countClosed(between(pair), (connection) => {
        if (connection.isOrphan) return;
        connection.isOrphan = true;
        const [gone, left] = connection.from === pair.from ? [connection.near, connection.far] : [connection.far, connection.near];
        closeSocket(gone, true);
        left.resume();
      });
    },
    stall(pairs) {
      stalled = new Map(pairs.map(keyOf).map((key) => [key, stalled.get(key) ?? new Set()]));
      for (const connection of connections) if (!connection.isOrphan) flow(connection);
    },
    countHeld: (pairs) => [...new Set(pairs.map(keyOf))].reduce((sum, key) => sum + (stalled.get(key)?.size ?? 0), 0),
    close() {
      for (const { server } of routes.values()) server.close();
      for (const { near, far } of connections) {
        near.destroy();
        far.destroy();
      }
    },
  };
}

/** For each direction: the socket that is read, the one that is written, the line between them, and who sends to whom. */
const waysOf = ({ from, to, near, far, out, back }: Connection): readonly (readonly [Socket, Socket, DelayLine, Pair])[] => [
  [near, far, out, { from, to }],
  [far, near, back, { from: to, to: from }],
];

/** The number of intact connections of which `close` has closed a socket. */
function countClosed(connections: readonly Connection[], close: (connection: Connection) => void): number {
  const isIntact = ({ near, far }: Connection): boolean => !near.destroyed && !far.destroyed;
  const intact = connections.filter(isIntact);
  for (const connection of connections) close(connection);
  // A socket that still connects is reset once it has connected.
  return intact.filter((connection) => !isIntact(connection)).length;
}

const keyOf = ({ from, to }: Pair): string => `${from}>${to}`;

/** With `isReset` the peer sees a reset rather than an orderly close, which follows the data that is still unsent. */
export function closeSocket(socket: Socket, isReset: boolean): void {
  if (!isReset) socket.end(() => socket.destroy());
  // Node cannot reset a socket during its shutdown. It would never close it, and the thread could not end.
  else if (socket.writableEnded && !socket.writableFinished) socket.destroy();
  else socket.resetAndDestroy();
}
