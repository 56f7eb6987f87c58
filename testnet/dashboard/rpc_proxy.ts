/** The RPC at the dashboard's address. Requests, event streams and WebSockets are passed on to one live validator, unread.
 *
 *  TN16 The first URL that a testnet prints is an RPC address too. */

import { type IncomingHttpHeaders, type IncomingMessage, request as requestOf, type ServerResponse } from "node:http";
import { connect, type Socket } from "node:net";
import { type Duplex, pipeline } from "node:stream";
import { RPC_LIMITS } from "../../node/limits.ts";

export interface RpcProxyOptions {
  readonly validators: number;
  /** Where a validator answers; undefined: it does not. */
  readonly rpcOf: (validator: number) => string | undefined;
  /** Requests wait for this; left out: they do not wait. */
  readonly started?: Promise<void> | undefined;
}

/** Both resolve with false when no validator takes a connection; nothing has been answered then. */
export interface RpcProxy {
  forward(request: IncomingMessage, response: ServerResponse, path: string): Promise<boolean>;
  /** For an upgrade. `head`: what has been read behind the request. The caller listens for errors of `client`. */
  tunnel(
    request: IncomingMessage,
    upgrade: { readonly client: Duplex; readonly head: Uint8Array; readonly path: string },
  ): Promise<boolean>;
}

const RPC_PATH = /^\/(?:v1\/|(?:metrics|health|ready)(?:\?|$))/;
/** They concern one connection (RFC 9110, 7.6.1); `expect` has been answered by our server. */
const HOP_HEADERS: ReadonlySet<string> = new Set(["connection", "keep-alive", "upgrade", "http2-settings", "te", "trailer", "expect"]);

/** What to ask a validator; undefined: the request is not for the RPC. */
export function rpcPathOf({ url = "/", headers: { accept = "" } }: IncomingMessage): string | undefined {
  // The printed address ends with a slash, and scripts append "/v1/…" to it.
  const path = url.replace(/^\/+/, "/");
  // Before there was a dashboard, the first printed URL was that of a status.
  if (path === "/" && accept.includes("application/json") && !accept.includes("text/html")) return "/v1/status";
  return RPC_PATH.test(path) ? path : undefined;
}

export function createRpcProxy({ validators, rpcOf, started }: RpcProxyOptions): RpcProxy {
  /** It stays in use for as long as it lives, so that a client reads what it has written, and heights do not fall when another one returns. */
  let current = 0;
  /** Each takes a connection to a validator, and one client can pipeline any number of them. */
  let openRequests = 0;

  /** Connects before any byte of the request is read, so that the next validator can have all of it. */
  async function connectToLive(): Promise<Socket | undefined> {
    await started;
    const first = current;
    for (let step = 0; step < validators; step++) {
      const validator = (first + step) % validators;
      const rpc = rpcOf(validator);
      const socket = rpc === undefined ? undefined : await connectTo(new URL(rpc));
      if (socket === undefined) continue;
      current = validator;
      return socket;
    }
    return undefined;
  }

  return {
    async forward(request, response, path) {
      if (openRequests >= RPC_LIMITS.requestsMax) throw new Error(`${RPC_LIMITS.requestsMax} requests are open at this address`);
      openRequests++;
      const upstream = await connectToLive();
      try {
        if (upstream !== undefined && !request.socket.destroyed) await exchange(request, response, { upstream, path });
        return upstream !== undefined;
      } finally {
        openRequests--;
        upstream?.destroy();
      }
    },
    async tunnel({ method, headers }, { client, head, path }) {
      const upstream = await connectToLive();
      if (upstream === undefined) return false;
      const lines = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`);
      upstream.write(`${method} ${path} HTTP/1.1\r\n${lines.join("")}\r\n`, "latin1");
      upstream.write(head);
      pipeline(client, upstream, () => upstream.destroy());
      pipeline(upstream, client, () => client.destroy());
      return true;
    },
  };
}

/** Undefined: nobody listens there. */
function connectTo({ hostname, port }: URL): Promise<Socket | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host: hostname, port: Number(port), noDelay: true }, () => resolve(socket));
    socket.on("error", () => resolve(undefined));
  });
}

/** Resolves when the response is over, whole or not. Rejects when the validator gave none. */
function exchange(
  request: IncomingMessage,
  response: ServerResponse,
  { upstream, path }: { readonly upstream: Socket; readonly path: string },
): Promise<void> {
  return new Promise((resolve, reject) => {
    const outgoing = requestOf({ createConnection: () => upstream, method: request.method, path, headers: endToEnd(request.headers) });
    response.once("close", resolve);
    // A response that is queued behind another one on its connection hears of no close.
    const { socket } = request;
    socket.once("close", resolve);
    response.once("close", () => socket.off("close", resolve));
    outgoing.on("error", (error) => response.headersSent || reject(error));
    outgoing.once("response", (incoming) => {
      response.writeHead(incoming.statusCode ?? 502, endToEnd(incoming.headers));
      // An event stream may have nothing to say yet.
      response.flushHeaders();
      pipeline(incoming, response, () => resolve());
    });
    // A validator may refuse a request without reading it. The client hears that only if it can go on sending.
    outgoing.once("close", () => request.unpipe(outgoing).resume());
    request.pipe(outgoing);
  });
}

const endToEnd = (headers: IncomingHttpHeaders): IncomingHttpHeaders =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !HOP_HEADERS.has(name)));
