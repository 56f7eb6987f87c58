/** Followers over WebSocket. Each message is a JSON list of events with their `type`. Where no block event does so, `upTo` gives the last
 *  complete height. */

import type { WebSocket } from "ws";
import type { Connection, Following, Format } from "./followers.ts";

const encoder = new TextEncoder();
const markOf = (upTo: number): string => `{"type":"upTo","height":${upTo}}`;

export const SOCKET_FORMAT: Format = {
  name: "socket",
  encode(events, upTo) {
    const texts = events.map(({ type, json }) => `{"type":"${type}",${json.slice(1)}`);
    return encoder.encode(`[${[...texts, ...(upTo === undefined ? [] : [markOf(upTo)])].join()}]`);
  },
};

/** The WebSocket close codes that say why a client is disconnected. */
const CLOSE_CODES = { unsupported: 1003, tryAgainLater: 1013 } as const;

/** The socket accepts a write once the previous one has left this process. Clients may send only pings and pongs. */
export function followSocket(socket: WebSocket, join: (connection: Connection) => Following): void {
  let isReady = true;
  let isAlive = true;
  const write = (bytes: Uint8Array): void => {
    isReady = false;
    socket.send(bytes, { binary: false }, (error) => {
      isReady = error === undefined || error === null;
      if (isReady) following.wake();
    });
  };
  const following = join({
    get isReady() {
      return isReady;
    },
    write,
    keepAlive(upTo) {
      if (!isAlive) return socket.terminate();
      isAlive = false;
      socket.ping();
      write(encoder.encode(`[${markOf(upTo)}]`));
    },
    end: () => socket.close(CLOSE_CODES.tryAgainLater, "too slow, the node is full, or the next height is no longer held: come again"),
  });
  socket.on("pong", () => {
    isAlive = true;
  });
  socket.on("message", () => socket.close(CLOSE_CODES.unsupported, "this connection accepts no messages"));
  socket.on("close", following.leave);
  socket.on("error", following.leave);
}
