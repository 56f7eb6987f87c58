/** Serves the RPC over HTTP/1.1 on one address, the same way on Node and Deno (node:http; measured 76 and 61 µs a request).
 *  Z1 Whatever a client sends or leaves out ends at most its own connection. */

import { IncomingMessage, type Server } from "node:http";
import { type Http2Bindings, type HttpBindings, serve } from "@hono/node-server";
import { Hono } from "hono";
import { cors } from "hono/cors";
import { WebSocketServer } from "ws";
import { keepAccepting } from "../../../command/accepting.ts";
import { CommandFailure, messageOf, systemCodeOf } from "../../../command/failure.ts";
import { GUARDED_OPTIONS, GuardedSocket } from "../../../p2p/transport/guarded_socket.ts";
import { FEED_PATH } from "../../../types/feed/messages.ts";
import { LINK_MESSAGE_BYTES_MAX, orderLinkRoute } from "../../../types/rpc/order_link.ts";
import { PROGRESS_HEADERS } from "../../../types/rpc/progress.ts";
import { allowSharedCaching } from "../../feed/routes.ts";
import { limitConnections } from "./connections.ts";
import { failureResponse, type RpcFailure } from "./errors.ts";
import { whyForeignHost } from "./host_check.ts";
import { answerUnreadRequests } from "./unread_requests.ts";

export interface RpcServerOptions {
  readonly app: Hono;
  readonly host: string;
  readonly port: number;
  /** The origins that CORS allows; "*" allows any. */
  readonly origins: readonly string[];
  readonly connectionsMax: number;
}

export interface RpcServer {
  /** `http://host:port`, with the port that was actually bound. */
  readonly url: string;
  /** Refuses new connections and ends those that are open. */
  stop(): Promise<void>;
}

/** Z2: node:http hands every request that offers an upgrade to the WebSocket listener, and from then on neither answers nor watches it. Java's client and
 *  `curl --http2` offer `h2c` with each request. Here only a WebSocket counts as an upgrade; any other offer is ignored, as RFC 9110, 7.8 allows.
 *  The accessors also rewrite the target (CL53), which `shouldUpgradeCallback` could do only for upgrades. */
export class RpcRequest extends IncomingMessage {
  /** No `#` field: the constructor of the base class already sets `upgrade`. */
  declare offersUpgrade: boolean | null;

  get upgrade(): boolean {
    if (this.offersUpgrade !== true || this.method !== "GET" || this.headers.upgrade?.toLowerCase() !== "websocket") return false;
    // hono answers a bad address with 500 in an upgrade, and with 400 in a plain request.
    return URL.canParse(this.url ?? "", `http://${this.headers.host}`);
  }

  set upgrade(isOffered: boolean | null) {
    // CL53: the parser sets this after the target. A client that takes this server for its proxy sends a whole URL (RFC 9112, 3.2.2).
    if (this.url?.startsWith("http://") === true) this.url = this.url.replace(/^http:\/\/(localhost|[\d.]+|\[::1\])(:\d+)?(?=\/)/, "");
    this.offersUpgrade = isOffered;
  }
}

/** Times in ms, sizes in bytes. */
const SERVER_OPTIONS = {
  IncomingMessage: RpcRequest,
  maxHeaderSize: 8 * 1024,
  headersTimeout: 10_000,
  requestTimeout: 30_000,
  // How often the two timeouts above are checked.
  connectionsCheckingInterval: 2_000,
  // Proxies reuse a connection for 60 s, and answer 502 when we close it first.
  keepAliveTimeout: 75_000,
} as const;
/** A connection on which no byte moves for this long is closed: its client does not read. Longer than a wait for finality, and than keep-alive. */
const STALLED_MS_MAX = 90_000;
/** How long a browser may cache a CORS preflight response. */
const PREFLIGHT_SECONDS = 600;
/** The types of `ws` and of hono's adapter disagree about `send`. */
type SocketServer = NonNullable<Parameters<typeof serve>[0]["websocket"]>["server"];
/** Followers of events only listen, and the commands of the feed are short. */
const SOCKET_MESSAGE_BYTES_MAX = 1_024;
const SOCKET_OPTIONS = { ...GUARDED_OPTIONS, WebSocket: GuardedSocket, noServer: true } as const;

/** hono takes one server of WebSockets, and a server has one bound on messages. So this one hands order links to a second (OL7). */
class RpcSockets extends WebSocketServer {
  readonly #links = new WebSocketServer({ ...SOCKET_OPTIONS, maxPayload: LINK_MESSAGE_BYTES_MAX });

  constructor() {
    super({ ...SOCKET_OPTIONS, maxPayload: SOCKET_MESSAGE_BYTES_MAX });
  }

  override handleUpgrade(...upgrade: Parameters<WebSocketServer["handleUpgrade"]>): void {
    if (upgrade[0].url?.split("?")[0] === orderLinkRoute.path) this.#links.handleUpgrade(...upgrade);
    else super.handleUpgrade(...upgrade);
  }
}

export async function startRpcServer(options: RpcServerOptions): Promise<RpcServer> {
  const { host, port } = options;
  const { app } = options;
  const front = admitOrigins(app, options.origins);
  function answer(request: Request, env: HttpBindings | Http2Bindings): Response | Promise<Response> {
    const foreign = whyForeignHost(env.incoming as IncomingMessage, host);
    if (foreign !== undefined) return foreignName(foreign);
    // Only browsers send `Origin`. Other requests skip the CORS layer, which would add a third to the cost of a read.
    return env.incoming.headers.origin === undefined ? app.fetch(request, env) : front.fetch(request, env);
  }
  const sockets = new RpcSockets();
  const { server, taken } = await new Promise<{ server: Server; taken: number }>((resolve, reject) => {
    const starting = serve(
      { fetch: answer, hostname: host, port, serverOptions: SERVER_OPTIONS, websocket: { server: sockets as unknown as SocketServer } },
      (info) => resolve({ server: starting as Server, taken: info.port }),
    );
    // The listener stays: a later error is a connection that could not be accepted, and the server goes on.
    starting.on("error", (cause: unknown) => reject(listenError(cause, host, port)));
  });
  server.timeout = STALLED_MS_MAX;
  keepAccepting(server);
  answerUnreadRequests(server);
  const connections = limitConnections(server, options.connectionsMax);
  sockets.on("connection", (_, { socket, url }) => (url === FEED_PATH ? connections.exempt(socket) : connections.keep(socket)));
  return {
    url: `http://${host.includes(":") ? `[${host}]` : host}:${taken}`,
    stop: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        connections.closeAll();
      }),
  };
}

function admitOrigins(app: Hono, origins: readonly string[]): Hono {
  const front = new Hono();
  const origin = origins.includes("*") ? "*" : [...origins];
  // Browsers do not apply CORS to WebSockets, so the server must check the origin itself.
  front.use(async ({ req }, next) => {
    const from = req.header("upgrade") === undefined ? undefined : req.header("origin");
    // OL1: the node's own dashboard may post transactions, and so it may open a link.
    const isOwnLink = req.path === orderLinkRoute.path && URL.parse(from ?? "")?.host === req.header("host");
    if (from !== undefined && origin !== "*" && !origin.includes(from) && !isOwnLink) return failureResponse(foreignPage(from));
    return next();
  });
  front.use(allowSharedCaching);
  if (origins.length > 0)
    front.use(
      cors({
        origin,
        allowMethods: ["GET", "POST"],
        allowHeaders: ["Content-Type", "Last-Event-ID"],
        exposeHeaders: ["Retry-After", ...PROGRESS_HEADERS],
        maxAge: PREFLIGHT_SECONDS,
      }),
    );
  front.all("*", (context) => app.fetch(context.req.raw, context.env));
  return front;
}

/** Under many host names, a page could hold all connections unless each is closed. */
function foreignName(message: string): Response {
  const advice = 'see "Behind a proxy" in the manual';
  const response = failureResponse({ status: 403, code: "foreignName", message, canRetry: false, advice });
  response.headers.set("connection", "close");
  return response;
}

function foreignPage(from: string): RpcFailure {
  const advice = 'the node\'s operator can list it in "rpc.origins" of the configuration';
  return { status: 403, code: "foreignPage", message: `pages of ${from.slice(0, 80)} may not follow this node`, canRetry: false, advice };
}

function listenError(cause: unknown, host: string, port: number): CommandFailure {
  const code = systemCodeOf(cause);
  if (code === "EADDRINUSE") {
    return new CommandFailure("environment", `rpc.port ${port} on ${host} is in use; stop the other process or set another port (0: any)`, {
      cause,
    });
  }
  // Deno reports EINVAL.
  if (code === "EADDRNOTAVAIL" || code === "EINVAL")
    return new CommandFailure("environment", `rpc.host ${host} is no address of this machine; use 127.0.0.1`, { cause });
  return new CommandFailure("environment", `the RPC cannot listen on ${host}:${port} (${messageOf(cause)})`, { cause });
}
