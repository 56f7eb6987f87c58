/** The RPC at the dashboard's address. Requests, event streams and WebSockets are passed on to one live validator, unread.
 *
 *  TN16 The first URL that a testnet prints is an RPC address too. */

import { type IncomingHttpHeaders, type IncomingMessage, request as requestOf, type ServerResponse } from "node:http";
import { connect, type Socket } from "node:net";
import { type Duplex, pipeline } from "node:stream";
import { RPC_LIMITS } from "../../node/limits.ts";

export interface RpcProxyOptions {
  readonly validators: number;
  /** A validator's RPC address, or undefined if it is not serving. */
  readonly rpcOf: (validator: number) => string | undefined;
  /** False for a validator that should not be asked while there is a better one, such as one on the small side of a partition. */
  readonly isHealthy?: ((validator: number) => boolean) | undefined;
  /** Requests wait for this promise, if it is given. */
  readonly started?: Promise<void> | undefined;
}

/** Both methods resolve to false, with nothing sent to the client, if no validator accepts a connection. */
export interface RpcProxy {
  forward(request: IncomingMessage, response: ServerResponse, path: string): Promise<boolean>;
  /** Proxies an upgrade. `head` is the bytes already read after the request. The caller handles errors of `client`. `validator` is for
   *  the dashboard's own page, which chooses its validator and needs no entry in that one's `rpc.origins`. */
  tunnel(
    request: IncomingMessage,
    upgrade: { readonly client: Duplex; readonly head: Uint8Array; readonly path: string; readonly validator?: number | undefined },
  ): Promise<boolean>;
  /** Moves to a healthy validator if the current one is not, and ends the old one's streams so that their clients reconnect. */
  review(): void;
}

const RPC_PATH = /^\/(?:v1\/|(?:metrics|health|ready)(?:\?|$))/;
/** Hop-by-hop headers (RFC 9110, 7.6.1), and `expect`, which our server has already answered. */
const HOP_HEADERS: ReadonlySet<string> = new Set(["connection", "keep-alive", "upgrade", "http2-settings", "te", "trailer", "expect"]);

/** The path to request from a validator. Undefined if the request is not for the RPC. */
export function rpcPathOf({ url = "/", headers: { accept = "" } }: IncomingMessage): string | undefined {
  // The printed address ends with a slash, and scripts append "/v1/…" to it.
  const path = url.replace(/^\/+/, "/");
  // Before there was a dashboard, the first printed URL was that of a status.
  if (path === "/" && accept.includes("application/json") && !accept.includes("text/html")) return "/v1/status";
  return RPC_PATH.test(path) ? path : undefined;
}

export function createRpcProxy({ validators, rpcOf, isHealthy = () => true, started }: RpcProxyOptions): RpcProxy {
  /** The proxy stays with one validator while it is healthy, so that clients read their own writes and heights do not fall when another
   *  validator returns. */
  let current = 0;
  /** Each request takes a connection to a validator, and one client can pipeline any number of them. */
  let openRequests = 0;

  const upstreams = new Map<Socket, number>();

  /** The current validator first, and the unhealthy ones last. */
  function candidates(): readonly number[] {
    const serving = Array.from({ length: validators }, (_, step) => (current + step) % validators).filter((each) => rpcOf(each));
    return [...serving.filter(isHealthy), ...serving.filter((each) => !isHealthy(each))];
  }

  function moveTo(validator: number): void {
    if (validator === current) return;
    current = validator;
    for (const [socket, owner] of upstreams) if (owner !== validator && !isHealthy(owner)) socket.destroy();
  }

  /** Connects before reading any of the request, so that the next validator can get all of it if this one is down. */
  async function connectToLive(): Promise<Socket | undefined> {
    await started;
    for (const validator of candidates()) {
      const rpc = rpcOf(validator);
      const socket = rpc === undefined ? undefined : await connectTo(new URL(rpc));
      if (socket === undefined) continue;
      moveTo(validator);
      upstreams.set(socket, validator);
      return socket.once("close", () => upstreams.delete(socket));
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
    async tunnel({ method, headers }, { client, head, path, validator }) {
      const chosen = validator === undefined ? undefined : rpcOf(validator);
      const upstream = await (validator === undefined ? connectToLive() : chosen === undefined ? undefined : connectTo(new URL(chosen)));
      if (upstream === undefined) return false;
      const passed = Object.entries(headers).filter(([name]) => validator === undefined || name !== "origin");
      const lines = passed.map(([name, value]) => `${name}: ${String(value)}\r\n`);
      upstream.write(`${method} ${path} HTTP/1.1\r\n${lines.join("")}\r\n`, "latin1");
      upstream.write(head);
      pipeline(client, upstream, () => upstream.destroy());
      pipeline(upstream, client, () => client.destroy());
      return true;
    },
    review() {
      const [best] = isHealthy(current) ? [] : candidates();
      if (best !== undefined && isHealthy(best)) moveTo(best);
    },
  };
}

/** Undefined if nothing listens there. */
function connectTo({ hostname, port }: URL): Promise<Socket | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host: hostname.replace(/^\[|\]$/g, ""), port: Number(port), noDelay: true }, () => resolve(socket));
    socket.on("error", () => resolve(undefined));
  });
}

/** Resolves when the response has ended, complete or not. Rejects if the validator sent none. */
function exchange(
  request: IncomingMessage,
  response: ServerResponse,
  { upstream, path }: { readonly upstream: Socket; readonly path: string },
): Promise<void> {
  return new Promise((resolve, reject) => {
    const outgoing = requestOf({ createConnection: () => upstream, method: request.method, path, headers: endToEnd(request.headers) });
    response.once("close", resolve);
    // A response that is queued behind another on its connection gets no close event.
    const { socket } = request;
    socket.once("close", resolve);
    response.once("close", () => socket.off("close", resolve));
    outgoing.on("error", (error) => response.headersSent || reject(error));
    outgoing.once("response", (incoming) => {
      response.writeHead(incoming.statusCode ?? 502, endToEnd(incoming.headers));
      // An event stream may have no data yet.
      response.flushHeaders();
      pipeline(incoming, response, () => resolve());
    });
    // A validator may refuse a request without reading it. The client sees that response only if its upload is drained.
    outgoing.once("close", () => request.unpipe(outgoing).resume());
    request.pipe(outgoing);
  });
}

const endToEnd = (headers: IncomingHttpHeaders): IncomingHttpHeaders =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !HOP_HEADERS.has(name)));
