/** Idle connections to a test's own listener on 127.0.0.1, which come from other loopback addresses. */

import { once } from "node:events";
import { connect, type Socket } from "node:net";
import type { Test } from "tap";

/** One after the other, from 127.0.0.N for each N. Undefined where the system or the runtime cannot choose a source address. */
export async function openIdleSockets(t: Test, port: number, sources: readonly number[]): Promise<Socket[] | undefined> {
  const sockets: Socket[] = [];
  for (const source of sources) {
    const localAddress = `127.0.0.${source}`;
    const socket = connect({ host: "127.0.0.1", port, localAddress });
    socket.on("error", () => undefined).resume();
    t.teardown(() => void socket.destroy());
    const failure = await once(socket, "connect").then(
      () => undefined,
      (error) => error.code,
    );
    if (failure === "EADDRNOTAVAIL" || (socket.localAddress ?? localAddress) !== localAddress) return undefined;
    sockets.push(socket);
  }
  return sockets;
}

export const NO_SOURCES = { skip: "sockets cannot come from other loopback addresses here" };
