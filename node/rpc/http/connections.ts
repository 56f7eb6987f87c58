/** Bounds the connections of the RPC's server (Z3). At the limit a new connection replaces the one that has waited longest for a request,
 *  unless one address holds too many. */

import type { Server } from "node:http";
import type { Socket } from "node:net";
import { AddressShares, addressOfHost } from "../../../types/collections/address_shares.ts";
import { discardIncoming } from "./incoming_body.ts";

export interface Connections {
  /** Marks a connection that carries a WebSocket: it never counts as idle. */
  keep(socket: Socket): void;
  /** Stops counting a connection of the feed, which has a limit of its own (PF7). */
  exempt(socket: Socket): void;
  /** Unlike the server's own method, this also closes connections that have asked for an upgrade. */
  closeAll(): void;
}

/** An address with more than this share of the connections makes room before any other does. So do idle ones, if they are as many. */
const HEAVY_SHARE = 1 / 8;

export function limitConnections(server: Server, connectionsMax: number): Connections {
  const open = new Set<Socket>();
  const shares = new AddressShares<Socket>();
  /** Connections without a complete request under way, oldest first. */
  const idle = new Set<Socket>();
  const exempted = new Set<Socket>();

  function close(socket: Socket): void {
    open.delete(socket);
    shares.delete(socket);
    idle.delete(socket);
    exempted.delete(socket);
    socket.destroy();
  }

  /** Undefined if the new connection is to be refused. */
  function replacedBy(address: string): Socket | undefined {
    const { largest } = shares;
    const among = largest.size > HEAVY_SHARE * connectionsMax ? largest : open;
    for (const socket of idle) if (among.has(socket)) return socket;
    // A proxy may have a request under way on all of its connections, and must not lose them to others' idle ones.
    return idle.size > HEAVY_SHARE * connectionsMax ? idle.values().next().value : shares.replaceableBy(address);
  }

  server.on("connection", (socket: Socket) => {
    const address = addressOfHost(socket.remoteAddress ?? "");
    const replaced = open.size >= connectionsMax ? (replacedBy(address) ?? socket) : undefined;
    shares.add(socket, address);
    open.add(socket);
    idle.add(socket);
    const onEnd = (): void => close(socket);
    // node:http forgets a connection that asks for an upgrade: after a refusal it would stay until the client closes it.
    socket.once("finish", onEnd).once("close", onEnd).on("error", onEnd);
    if (replaced !== undefined) close(replaced);
  });
  server.prependListener("request", (request, response) => {
    const { socket, headers, method } = request;
    idle.delete(socket);
    shares.noteUsed(socket);
    if (open.has(socket) && ("transfer-encoding" in headers || Number(headers["content-length"]) > 0)) {
      // Until its body is complete, a connection still waits for its request (Z11).
      idle.add(socket);
      request.once("end", () => response.writableEnded || idle.delete(socket));
      // No route reads this body, so it would stay in the stream's buffer while the response lasts.
      if (method !== "POST") discardIncoming(request);
      else response.prependListener("finish", () => request.readableFlowing === null && discardIncoming(request));
    }
    response.on("finish", () => {
      if (open.has(socket)) idle.add(socket);
    });
  });
  return {
    keep: (socket) => void idle.delete(socket),
    exempt(socket) {
      if (open.delete(socket)) exempted.add(socket);
      shares.delete(socket);
      idle.delete(socket);
    },
    closeAll() {
      for (const socket of [...open, ...exempted]) close(socket);
    },
  };
}
