/** Bounds the connections of the RPC's server (Z3). At the limit a new connection replaces the one that has waited longest for a request. */

import type { Server } from "node:http";
import type { Socket } from "node:net";

export interface Connections {
  /** Marks a connection that carries a WebSocket: it is never replaced. */
  keep(socket: Socket): void;
  /** Unlike the server's own method, this also closes connections that have asked for an upgrade. */
  closeAll(): void;
}

export function limitConnections(server: Server, connectionsMax: number): Connections {
  const open = new Set<Socket>();
  /** Connections without a request under way, oldest first. */
  const idle = new Set<Socket>();

  function close(socket: Socket): void {
    open.delete(socket);
    idle.delete(socket);
    socket.destroy();
  }

  server.on("connection", (socket: Socket) => {
    open.add(socket);
    idle.add(socket);
    const onEnd = (): void => close(socket);
    // node:http forgets a connection that asks for an upgrade: after a refusal it would stay until the client closes it.
    socket.once("finish", onEnd).once("close", onEnd).on("error", onEnd);
    if (open.size > connectionsMax) close(idle.values().next().value ?? socket);
  });
  server.prependListener("request", ({ socket }, response) => {
    idle.delete(socket);
    response.on("finish", () => {
      if (open.has(socket)) idle.add(socket);
    });
  });
  return {
    keep: (socket) => void idle.delete(socket),
    closeAll() {
      for (const socket of open) close(socket);
    },
  };
}
