/** CH8: the WebSocket listener of a provider or a tower. */

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { type WebSocket, WebSocketServer } from "ws";
import { keepAccepting } from "../../../../command/accepting.ts";
import { whyForeignHost } from "../../../../node/rpc/http/host_check.ts";
import { MESSAGE_BYTES_MAX } from "../wire/messages.ts";

export interface ListenerOptions {
  readonly host: string;
  readonly port: number;
  /** One more connection replaces the one that has been silent for longest. */
  readonly connectionsMax: number;
  readonly handle: (request: unknown) => Promise<unknown>;
  /** Gets what `handle` rejects with. */
  readonly onFailure: (error: unknown) => void;
}

export interface Listener {
  readonly url: string;
  /** Ends all connections, and waits for the requests under way. */
  close(): Promise<void>;
}

/** For each connection, and for all. A provider sends the states of all its channels to a tower over one. */
const [WAITING_MAX, ALL_WAITING_MAX] = [1_024, 16_384];
const UNSENT_BYTES_MAX = 2 ** 20;
const HANDSHAKE_MS_MAX = 10_000;

export async function listen({ host, port, connectionsMax, handle, onFailure }: ListenerOptions): Promise<Listener> {
  const server = createServer({ headersTimeout: HANDSHAKE_MS_MAX, requestTimeout: HANDSHAKE_MS_MAX }, (request, response) => {
    const foreign = whyForeignHost(request, host);
    const text = foreign ?? "This is a provider or a watchtower of channels. Connect by WebSocket.";
    response.writeHead(foreign === undefined ? 426 : 403, { connection: "close" }).end(`${text}\n`);
  });
  server.maxConnections = 2 * connectionsMax;
  await once(server.listen(port, host), "listening");
  keepAccepting(server);
  const upgrades = new WebSocketServer({
    server,
    maxPayload: MESSAGE_BYTES_MAX,
    clientTracking: false,
    verifyClient({ req }, decide) {
      const foreign = whyForeignHost(req, host);
      decide(foreign === undefined, 403, foreign);
    },
  }).on("error", onFailure);
  /** The most recently active is last. */
  const sockets = new Set<WebSocket>();
  const running = new Set<Promise<unknown>>();
  const end = (socket: WebSocket): void => {
    sockets.delete(socket);
    socket.terminate();
  };
  upgrades.on("connection", (socket) => {
    const [silent] = sockets;
    if (silent !== undefined && sockets.size >= connectionsMax) end(silent);
    sockets.add(socket);
    let waiting = 0;
    socket.on("error", () => end(socket)).on("close", () => sockets.delete(socket));
    socket.on("message", (data) => {
      const request = requestOf((data as Buffer).toString());
      const isFlood = waiting >= WAITING_MAX || running.size >= ALL_WAITING_MAX || socket.bufferedAmount > UNSENT_BYTES_MAX;
      if (!sockets.delete(socket) || request === undefined || isFlood) return end(socket);
      sockets.add(socket);
      waiting++;
      const responding: Promise<unknown> = handle(request)
        .then((response) => socket.send(JSON.stringify({ id: request.id, ...(response as object) })))
        .catch(onFailure)
        .finally(() => {
          waiting--;
          running.delete(responding);
        });
      running.add(responding);
    });
  });
  return {
    url: `ws://${host.includes(":") ? `[${host}]` : host}:${(server.address() as AddressInfo).port}`,
    async close() {
      upgrades.close();
      server.close();
      for (const socket of sockets) end(socket);
      server.closeAllConnections();
      await Promise.all(running);
    },
  };
}

function requestOf(text: string): { readonly id: number } | undefined {
  try {
    const json = JSON.parse(text) as { readonly id: number } | null;
    return json !== null && Number.isSafeInteger(json.id) ? json : undefined;
  } catch {
    return undefined;
  }
}
