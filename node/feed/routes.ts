/** `GET /v1/feed` (PF1), and the header by which proxies may cache what pages poll without it. */

import { type HttpBindings, upgradeWebSocket } from "@hono/node-server";
import type { MiddlewareHandler } from "hono";
import type { WebSocket } from "ws";
import { feedRoute } from "../../types/feed/route.ts";
import { kindOfTopic } from "../../types/feed/topics.ts";
import { addressOf } from "../ingress/client_addresses.ts";
import { badRequest, busy, failureResponse, notFound } from "../rpc/http/errors.ts";
import { type ServedRoute, serve } from "../rpc/http/serve.ts";
import { connectionOf } from "../rpc/routes/transactions.ts";
import type { NodeFeed } from "./feed.ts";

const NO_UPGRADE = badRequest(
  'the feed is a WebSocket, and needs the headers "Connection: Upgrade" and "Upgrade: websocket"',
  "if a proxy stands in front of the node, let it pass on both; or poll the routes",
);
const OTHER_SPELLING = badRequest("the feed's path has no parameters and no escapes", `connect to ${feedRoute.path}`);
const NO_FEED = notFound('this chain has no ledger, or "rpc.feedMb" of this node is 0', "poll the routes, or ask another node");

export function serveFeed(core: { readonly feed?: NodeFeed | undefined }): ServedRoute {
  return serve(feedRoute, async (_, context, next) => {
    const { feed } = core;
    if (feed === undefined) return failureResponse(NO_FEED);
    const { incoming, outgoing } = (context.env ?? {}) as Partial<HttpBindings>;
    // Only a request that the server did not take for an upgrade has a response object.
    const isPlain = outgoing !== undefined;
    if (isPlain || context.req.header("upgrade")?.toLowerCase() !== "websocket") return failureResponse(NO_UPGRADE);
    // PF7: the server tells the feed's connections by this text. Others would count among the RPC's, and could take all of them.
    if (incoming?.url !== feedRoute.path) return failureResponse(OTHER_SPELLING);
    const address = addressOf(connectionOf(context));
    if (!feed.fanOut.hasRoomFor(address)) return failureResponse(busy("the feed has no room for another connection"));
    return (await upgradeWebSocket(() => ({ onOpen: (_, { raw }) => feed.add(raw as WebSocket, address) }))(context, next)) as Response;
  });
}

/** PF8: only for requests with an `Origin`, so that a bot behind the same proxy never gets a cached book. */
export const allowSharedCaching: MiddlewareHandler = async (context, next) => {
  await next();
  const { url } = context.req;
  const kind = kindOfTopic(url.slice(url.indexOf("/v1/")));
  if (kind?.type !== "public" || !kind.isCacheable || context.res.status !== 200) return;
  context.res.headers.set("cache-control", "max-age=0, s-maxage=1");
  context.res.headers.set("vary", "Origin");
};
