/** HG16: the HTTP listener. It is on loopback only, and no web page can use it. */

import { Buffer } from "node:buffer";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse, STATUS_CODES } from "node:http";
import type { AddressInfo } from "node:net";
import { WebSocketServer } from "ws";
import { keepAccepting } from "../../../command/accepting.ts";
import { whyForeignHost } from "../../../node/rpc/http/host_check.ts";
import { readIncomingToEnd } from "../../../node/rpc/http/incoming_body.ts";
import { type ApiVersion, LIMITS, parseJson, Refused } from "./requests.ts";
import { type Api, Session } from "./socket.ts";

export const HOST = "127.0.0.1";
export const V2_PATH = "/v2";

export interface Listener {
  readonly port: number;
  close(): void;
}

type Rejection = readonly [status: number, text: string];

const KINDS: Readonly<Record<string, "info" | "action">> = { "/info": "info", "/exchange": "action" };
const NOT_FOUND: Rejection = [404, "This gateway serves POST /info, POST /exchange and the WebSocket /ws, also under /v2."];
/** Longer than the clients keep an idle connection, so that no order is sent into one that is being closed. */
const KEEP_ALIVE_MS = 600_000;
const REQUEST_MS_MAX = 10_000;

export async function listen(api: Api, port: number): Promise<Listener> {
  const sockets = new WebSocketServer({ noServer: true, maxPayload: LIMITS.requestBytes });
  const server = createServer({ keepAliveTimeout: KEEP_ALIVE_MS, requestTimeout: REQUEST_MS_MAX, headersTimeout: REQUEST_MS_MAX });
  server.maxConnections = LIMITS.connections;
  server.on("request", (request, response) => void serve(api, request, response).catch(() => response.destroy()));
  server.on("upgrade", (request, socket, head) => {
    const isFull = sockets.clients.size >= LIMITS.sockets;
    const full = isFull ? ([429, `This gateway serves at most ${LIMITS.sockets} sockets.`] as const) : undefined;
    const { path, version } = routeOf(request);
    const rejection = whyForeign(request) ?? (path === "/ws" ? full : NOT_FOUND);
    if (rejection === undefined) return sockets.handleUpgrade(request, socket, head, (opened) => new Session(opened, api, version));
    const [status, text] = rejection;
    socket.on("error", () => socket.destroy());
    socket.end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\nContent-Length: ${text.length}\r\n\r\n${text}`, () =>
      socket.destroy(),
    );
  });
  await once(server.listen(port, HOST), "listening");
  keepAccepting(server);
  return {
    port: (server.address() as AddressInfo).port,
    close() {
      for (const socket of sockets.clients) socket.terminate();
      server.close();
      server.closeAllConnections();
    },
  };
}

function routeOf({ url = "" }: IncomingMessage): { readonly path: string; readonly version: ApiVersion } {
  return url.startsWith(`${V2_PATH}/`) ? { path: url.slice(V2_PATH.length), version: 2 } : { path: url, version: 1 };
}

/** The Python SDK's socket sends the gateway's own origin. */
function whyForeign(request: IncomingMessage): Rejection | undefined {
  const foreign = whyForeignHost(request);
  if (foreign !== undefined) return [403, foreign];
  const { host, origin } = request.headers;
  return origin === undefined || origin === `http://${host}` ? undefined : [403, "This gateway does not serve web pages."];
}

function whyRejected(request: IncomingMessage): Rejection | undefined {
  const { method, headers } = request;
  if (!Object.hasOwn(KINDS, routeOf(request).path) || method !== "POST") return NOT_FOUND;
  // A page can send this type only after a preflight, which is refused.
  if (!/^application\/json\s*(;|$)/i.test(headers["content-type"] ?? "")) return [415, "The Content-Type must be application/json."];
  return undefined;
}

async function serve(api: Api, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const reply = (status: number, body: unknown): void => {
    const [type, text] = status === 200 ? ["application/json", JSON.stringify(body)] : ["text/plain; charset=utf-8", String(body)];
    response
      .writeHead(status, { "content-type": type, "content-length": Buffer.byteLength(text), "x-content-type-options": "nosniff" })
      .end(text);
  };
  const foreign = whyForeign(request);
  // Under many host names, a page could otherwise hold all connections.
  if (foreign !== undefined) response.setHeader("connection", "close");
  const rejection = foreign ?? whyRejected(request);
  if (rejection !== undefined) return reply(...rejection);
  const bytes = await readIncomingToEnd(request, LIMITS.requestBytes);
  if (bytes === "tooLarge") return reply(413, `A request has at most ${LIMITS.requestBytes} bytes.`);
  if (typeof bytes === "string") return reply(429, "Too many large requests are arriving. Send this one again.");
  try {
    const { path, version } = routeOf(request);
    const { status, body } = await api.respond(KINDS[path] as "info" | "action", parseJson(Buffer.from(bytes).toString()), version);
    reply(status, body);
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    reply(422, error.message);
  }
}
