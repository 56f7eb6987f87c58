/** OL13: a gateway passes an order link on to one of its nodes, unread. It proves nothing on it. */

import { AddressShares, addressOfHost } from "../../types/collections/address_shares.ts";
import { LINK_CLOSE_CODES, LINK_MESSAGE_BYTES_MAX } from "../../types/rpc/order_link.ts";
import { openWebSocket } from "../loopback.ts";
import { socketUrlOf } from "./send.ts";

/** What the WebSockets of Deno, Cloudflare Workers and the package `ws` have in common. */
export interface ClientSocket {
  binaryType: string;
  readonly readyState: number;
  readonly bufferedAmount?: number;
  send(data: ArrayBuffer): void;
  close(code?: number, reason?: string): void;
  addEventListener(type: "message", listener: (event: { readonly data: unknown }) => void): void;
  addEventListener(type: "close" | "error", listener: () => void): void;
}

export interface LinkRelay {
  /** Takes a client's open socket. `address` is the URL or path that the client has asked for, and `clientIp` its IP address. */
  pass(client: ClientSocket, address: string, clientIp?: string): void;
  /** Undefined if the request is no upgrade, or this runtime cannot upgrade within a `fetch` handler. `info` is that handler's second
   *  argument. */
  upgrade(request: Request, info?: unknown): Response | undefined;
}

export const GATEWAY_LINKS_MAX = 512;
/** A side that leaves more unread ends the link. */
const UNSENT_BYTES_MAX = 1024 * 1024;
const OPEN = 1;
/** Standard WebSockets may not close with a code of RFC 6455 other than 1000, so a gateway adds 3000 to them. */
const PRIVATE_CODES = 3_000;

interface Runtime {
  readonly Deno?: { upgradeWebSocket(request: Request): { readonly socket: ClientSocket; readonly response: Response } };
  readonly WebSocketPair?: new () => { readonly 0: unknown; readonly 1: ClientSocket & { accept(): void } };
}

/** `deadlineMs`: for each node's first message. */
export function createLinkRelay(nodes: readonly string[], deadlineMs: number, linksMax = GATEWAY_LINKS_MAX): LinkRelay {
  const urls = nodes.flatMap((node) => socketUrlOf(node) ?? []);
  /** Holds the function that ends each link. */
  const shares = new AddressShares<() => void>();
  let turn = 0;

  function pass(client: ClientSocket, address: string, clientIp = ""): void {
    const source = addressOfHost(clientIp);
    if (shares.size >= linksMax) shares.replaceableBy(source)?.();
    const query = /\?.*/s.exec(address)?.[0] ?? "";
    // Links begin at the nodes in turn, so a client that comes again gets another one.
    const first = turn++ % Math.max(1, urls.length);
    const untried = shares.size < linksMax ? [...urls.slice(first), ...urls.slice(0, first)] : [];
    let node: WebSocket | undefined;
    let deadline: ReturnType<typeof setTimeout> | undefined;
    let [isGreeted, isEnded] = [false, false];
    shares.add(end, source);

    function end(code: number = LINK_CLOSE_CODES.tryAgainLater): void {
      if (isEnded) return;
      isEnded = true;
      shares.delete(end);
      clearTimeout(deadline);
      node?.close();
      if (client.readyState <= OPEN) client.close(PRIVATE_CODES + code);
    }

    function forward(data: unknown, to: Pick<ClientSocket, "readyState" | "bufferedAmount" | "send">): void {
      if (!(data instanceof ArrayBuffer)) end(LINK_CLOSE_CODES.malformed);
      else if (to.readyState !== OPEN || (to.bufferedAmount ?? 0) > UNSENT_BYTES_MAX) end();
      else to.send(data);
    }

    function tryNext(): void {
      const [last, url] = [node, untried.shift()];
      clearTimeout(deadline);
      node = url === undefined ? undefined : connect(`${url}${query}`);
      last?.close();
      const own = node;
      if (own === undefined) return end();
      deadline = setTimeout(tryNext, deadlineMs);
      const onEnd = (): void => (own !== node || isEnded ? undefined : isGreeted ? end() : tryNext());
      own.addEventListener("close", onEnd);
      own.addEventListener("error", onEnd);
      own.addEventListener("message", ({ data }) => {
        if (own !== node || isEnded) return;
        isGreeted = true;
        clearTimeout(deadline);
        forward(data, client);
      });
    }

    client.binaryType = "arraybuffer";
    client.addEventListener("close", () => end());
    client.addEventListener("error", () => end());
    client.addEventListener("message", ({ data }) => {
      shares.noteUsed(end);
      const isTooLong = data instanceof ArrayBuffer && data.byteLength > LINK_MESSAGE_BYTES_MAX;
      if (node === undefined || !isGreeted || isTooLong) end(LINK_CLOSE_CODES.malformed);
      else if (!isEnded) forward(data, node);
    });
    tryNext();
  }

  return { pass, upgrade: (request, info) => (urls.length === 0 ? undefined : upgrade(request, info, pass)) };
}

/** `info` is what `Deno.serve` passes to a handler. */
export const clientIpOf = (info: unknown): string | undefined =>
  (info as { readonly remoteAddr?: { readonly hostname?: string } } | undefined)?.remoteAddr?.hostname;

/** Upgrades within a `fetch` handler, and gives `pass` the open socket. Undefined if the request or the runtime does not allow it. */
export function upgrade(request: Request, info: unknown, pass: LinkRelay["pass"]): Response | undefined {
  if (request.headers.get("upgrade")?.toLowerCase() !== "websocket") return undefined;
  const { Deno, WebSocketPair } = globalThis as unknown as Runtime;
  const { url } = request;
  if (WebSocketPair !== undefined) {
    const { 0: webSocket, 1: client } = new WebSocketPair();
    client.accept();
    // Cloudflare sets this header. Anywhere else a client could.
    pass(client, url, request.headers.get("cf-connecting-ip") ?? undefined);
    return new Response(null, { status: 101, webSocket } as ResponseInit);
  }
  try {
    const clientIp = clientIpOf(info);
    const upgraded = Deno?.upgradeWebSocket(request);
    upgraded?.socket.addEventListener("open" as "close", () => pass(upgraded.socket, url, clientIp));
    return upgraded?.response;
  } catch {
    // The handshake is incomplete, or the request did not come from Deno's own server.
    return undefined;
  }
}

/** Undefined if the runtime refuses the URL. */
function connect(url: string): WebSocket | undefined {
  try {
    return Object.assign(openWebSocket(url), { binaryType: "arraybuffer" });
  } catch {
    return undefined;
  }
}
