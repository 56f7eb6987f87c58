/** OL9: sends a transaction over its node's order link, if there is one that this runtime and this caller can use. */

import { httpUrlOf } from "../node_address.ts";
import type { RpcOptions } from "../route_caller.ts";
import type { Rpc } from "../rpc.ts";
import { type LinkOffer, linkOffers } from "./offer.ts";
import type { LinkOutcome, LinkSending } from "./outcome.ts";

const UNSENT: LinkOutcome = { type: "unsent" };

/** Undefined: use HTTP. Never rejects. */
export function sendOverLink(
  rpc: Pick<Rpc, "submit" | "transaction">,
  bytes: Uint8Array,
  how: LinkSending,
): Promise<LinkOutcome> | undefined {
  const offer = linkOffers.get(rpc.submit);
  if (offer?.chainId === undefined || offer.transaction !== rpc.transaction) return undefined;
  const patienceMs = Math.min(how.patienceMs, offer.connection.deadlineMs);
  const sending = patienceMs === how.patienceMs ? how : { ...how, patienceMs };
  if (offer.link !== undefined) return offer.link.send(bytes, sending);
  const url = linkUrlOf(offer.connection);
  if (url === undefined) return undefined;
  offer.loading ??= load(offer, url);
  return offer.loading.then((link) => link?.send(bytes, sending) ?? UNSENT);
}

async function load(offer: LinkOffer, url: string): Promise<OrderLink | undefined> {
  // A page may fail to load the chunk.
  const loaded = await import("./order_link.ts").catch(() => undefined);
  if (loaded !== undefined) offer.link = new loaded.OrderLink({ url: `${url}?prices=1`, chainId: () => offer.chainId });
  return offer.link;
}

type OrderLink = NonNullable<LinkOffer["link"]>;

/** Undefined where no link may be used. A caller's `fetch` may lead anywhere, and a WebSocket cannot carry a password. On Cloudflare
 *  Workers, a socket belongs to the request that opened it. */
export function linkUrlOf({ baseUrl, fetch, orderLinks }: Omit<RpcOptions, "deadlineMs">): string | undefined {
  if (orderLinks === false || fetch !== undefined || typeof WebSocket === "undefined" || "WebSocketPair" in globalThis) return undefined;
  return socketUrlOf(baseUrl);
}

export function socketUrlOf(baseUrl: string): string | undefined {
  const page = (globalThis as { readonly location?: { readonly href: string } }).location;
  const url = httpUrlOf(`${baseUrl.replace(/\/+$/, "")}/v1/orders`, page?.href);
  return url?.username === "" && url.password === "" ? url.href.replace(/^http/, "ws") : undefined;
}
