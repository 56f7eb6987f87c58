/** `GET /v1/orders`: opens an order link (OL1). */

import { type HttpBindings, upgradeWebSocket } from "@hono/node-server";
import type { WebSocket } from "ws";
import type { AccountId, Height } from "../../../types/ids.ts";
import { orderLinkRoute } from "../../../types/rpc/order_link.ts";
import { type HostedModule, triggersOf, viewOf } from "../../modules/interface.ts";
import type { LinkRequest } from "../../orders/interface.ts";
import type { NodeCore } from "../core.ts";
import { badRequest, busy, failureResponse, notFound } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import { refusalOfTriggers } from "./events.ts";
import { connectionOf } from "./transactions.ts";

const NO_UPGRADE = badRequest(
  'an order link is a WebSocket, and needs the headers "Connection: Upgrade" and "Upgrade: websocket"',
  "if a proxy stands in front of the node, let it pass on both; or use POST /v1/transactions",
);
const NO_LEDGER = notFound("order links need a chain with a ledger", "use POST /v1/transactions");
const NO_ACCOUNT = badRequest("from needs an account", "name the account whose events you want, or leave out from");

/** Z4: links may use a quarter of `connectionsMax`. */
export function serveOrders(core: NodeCore, modules: readonly HostedModule[], connectionsMax: number): ServedRoute {
  const fees = modules.find(({ node }) => node.feeQuote !== undefined);
  const feeQuote = () => fees?.node.feeQuote?.(viewOf(fees, core));
  return serve(orderLinkRoute, async ({ account, from, acks, prices, heights, triggers }, context, next) => {
    const links = core.orderLinks;
    if (links === undefined) return failureResponse(NO_LEDGER);
    if (account === undefined && from !== undefined) return failureResponse(NO_ACCOUNT);
    const feed = account && feedOf(modules, { account, from });
    if (feed instanceof Response) return feed;
    const triggersAt = triggers === 1 ? triggersOf(modules).at : undefined;
    const refusal = from === undefined || triggersAt === undefined ? undefined : refusalOfTriggers(modules, from);
    if (refusal !== undefined) return refusal;
    const linksMax = Math.min(links.limits.linksMax, Math.floor(connectionsMax / 4));
    const connection = connectionOf(context);
    if (!links.hasRoomFor(connection, linksMax)) return failureResponse(busy(`${linksMax} order links are open already`));
    // Only a request that the server did not take for an upgrade has a response object.
    const isPlain = (context.env as Partial<HttpBindings> | undefined)?.outgoing !== undefined;
    if (isPlain || context.req.header("upgrade")?.toLowerCase() !== "websocket") return failureResponse(NO_UPGRADE);
    const request = {
      connection,
      wantsAcks: acks === 1,
      feed: feed && { ...feed, wantsEachHeight: heights === 1, triggersAt },
      feeQuote: prices === 1 ? feeQuote : undefined,
    };
    return (await upgradeWebSocket(() => ({ onOpen: (_, { raw }) => links.add(raw as WebSocket, request, linksMax) }))(
      context,
      next,
    )) as Response;
  });
}

function feedOf(
  modules: readonly HostedModule[],
  { account, from }: { readonly account: AccountId; readonly from: Height | undefined },
): LinkRequest["feed"] | Response {
  const hosted = modules.find(({ node }) => node.orderEvents !== undefined);
  const source = hosted?.node.orderEvents?.(hosted.service);
  if (source === undefined) return failureResponse(notFound("this chain has no markets", "leave out account"));
  if (from !== undefined && from < source.first)
    return failureResponse(
      notFound(`this node has the events of orders from height ${source.first} on`, "begin there, or ask another node"),
    );
  return { account, from, eventsAt: (height) => source.at(height) };
}
