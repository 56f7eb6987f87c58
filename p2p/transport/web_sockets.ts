/** The transport for `/ws` addresses: that of libp2p, with the bounds and error handling that it lacks (Z2, Z3). It reaches into fields that libp2p does not
 *  document, and a node does not start where one of them is missing. */

import { once } from "node:events";
import { type LookupFunction, Server, type Socket } from "node:net";
import type { Listener, Transport } from "@libp2p/interface";
import { webSockets } from "@libp2p/websockets";
import type { Multiaddr } from "@multiformats/multiaddr";
import { multiaddrToUri } from "@multiformats/multiaddr-to-uri";
import { WebSocketServer } from "ws";
import { assert } from "../../types/assert.ts";
import type { NetworkLimits } from "../limits.ts";
import { GUARDED_OPTIONS, GuardedSocket } from "./guarded_socket.ts";
import { createUnfinishedSockets } from "./unfinished_sockets.ts";

type Limits = Pick<NetworkLimits, "inboundSocketsMax" | "pendingHandshakesMax" | "handshakeDeadlineMs">;

interface Dial {
  readonly signal: AbortSignal;
  readonly lookup: LookupFunction | undefined;
}

/** A message carries at most one noise frame of 64 KiB. The default of `ws` is 100 MiB, which anybody could send before the handshake. */
const SOCKET_OPTIONS = { ...GUARDED_OPTIONS, maxPayload: 256 * 1_024 } as const;

export function guardedWebSockets(limits: Limits, lookup: LookupFunction | undefined): ReturnType<typeof webSockets> {
  return (components) => {
    const transport: Transport & { _connect?: unknown } = webSockets()(components);
    assert(typeof transport._connect === "function", "the transport opens its sockets in _connect");
    transport._connect = (address: Multiaddr, { signal }: Dial) => connect(address, { signal, lookup });
    const createListener = transport.createListener.bind(transport);
    transport.createListener = (options) => guardListener(createListener(options), limits);
    return transport;
  };
}

/** libp2p would take the runtime's own client, which cannot be aborted and on Deno delays small messages by tens of milliseconds. It would also leave the
 *  socket open after the dial's deadline. */
async function connect(address: Multiaddr, { signal, lookup }: Dial): Promise<GuardedSocket> {
  signal.throwIfAborted();
  const socket = new GuardedSocket(multiaddrToUri(address), undefined, { ...SOCKET_OPTIONS, lookup });
  socket.binaryType = "arraybuffer";
  try {
    await once(socket, "open", { signal });
    return socket;
  } catch (error) {
    socket.terminate();
    throw error;
  }
}

function guardListener(listener: Listener, limits: Limits): Listener {
  const { server, wsServer } = listener as { readonly server?: unknown; readonly wsServer?: unknown };
  assert(server instanceof Server, "the listener accepts connections in server");
  assert(wsServer instanceof WebSocketServer, "the listener upgrades connections in wsServer");
  Object.assign(wsServer.options, SOCKET_OPTIONS, { WebSocket: GuardedSocket });
  server.maxConnections = limits.inboundSocketsMax;
  // A connection that could not be accepted is lost, and the server goes on listening.
  server.on("error", () => undefined);
  // libp2p's deadline begins only after the upgrade, and its HTTP server has no timeouts of its own.
  const deadlines = new WeakMap<Socket, ReturnType<typeof setTimeout>>();
  // Z9: nor does its gater see a socket before the upgrade.
  const unfinished = createUnfinishedSockets<Socket>(limits.pendingHandshakesMax, (socket) => socket.destroy());
  const finish = (socket: Socket): void => {
    clearTimeout(deadlines.get(socket));
    unfinished.leave(socket);
  };
  server.prependListener("connection", (socket) => {
    const deadline = setTimeout(() => socket.destroy(), limits.handshakeDeadlineMs).unref();
    deadlines.set(socket, deadline);
    socket.on("error", () => socket.destroy()).once("close", () => finish(socket));
    if (!unfinished.enter(socket, socket.remoteAddress ?? "")) socket.destroy();
  });
  wsServer.on("headers", (_, { socket }) => finish(socket));
  return listener;
}
