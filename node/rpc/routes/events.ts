/** `GET /v1/events`: what becomes final, from any height on and without a gap: as server-sent events, which a browser's EventSource reads, and over a
 *  WebSocket to whoever asks for one. */

import { type HttpBindings, upgradeWebSocket } from "@hono/node-server";
import type { Context, Hono } from "hono";
import type { WebSocket } from "ws";
import * as z from "zod";
import { marketNumber, NO_HISTORY, placeOf, placeText } from "../../../modules/markets/node/routes.ts";
import { Height } from "../../../types/ids.ts";
import { type Connection, createFollowers, type Following, type Format } from "../../events/followers.ts";
import { followSocket, SOCKET_FORMAT } from "../../events/socket.ts";
import { createEventSource, EVENT_TYPES, type EventType, MARKET_EVENTS, type Wish } from "../../events/source.ts";
import { openStream, STREAM_FORMAT } from "../../events/stream.ts";
import type { NodeCore } from "../core.ts";
import { badRequest, busy, failureResponse, notFound, pruned } from "../http/errors.ts";
import { accountText, heightFrom, readParameters } from "../http/parameters.ts";

/** Over both kinds of connection together. */
export const FOLLOWERS_MAX = 1_024;

const STREAM_HEADERS = { "content-type": "text/event-stream", "cache-control": "no-store", "x-accel-buffering": "no" };
const NO_UPGRADE = badRequest(
  'a request for a WebSocket needs the header "Connection: Upgrade"',
  "if a proxy stands in front of the node, let it pass on Connection as well as Upgrade",
);
const TYPES = `types must be some of ${EVENT_TYPES.join(", ")}`;
const isType = (name: string): name is EventType => (EVENT_TYPES as readonly string[]).includes(name);

export const eventParameters = {
  query: z.object({
    from: heightFrom(1, "from must be a height from 1 on").optional(),
    after: placeText.optional(),
    types: z
      .string()
      .refine((text) => text.split(",").every(isType), { error: TYPES })
      .transform((text) => text.split(",").filter(isType))
      .default(["block", "receipt"])
      .meta({
        override: { type: "string", pattern: `^(${EVENT_TYPES.join("|")})(,(${EVENT_TYPES.join("|")}))*$`, default: "block,receipt" },
      }),
    account: accountText("account must be 64 lower-case hex digits").optional(),
    market: marketNumber.optional(),
  }),
};

interface Beginning {
  readonly from: Height;
  readonly wish: Wish;
}

export function addEventRoute(app: Hono, core: NodeCore, followersMax: number): void {
  const heights = () => ({ executedHeight: core.replica.executedHeight, oldestHeight: core.oldestHeight });
  const followers = createFollowers({ source: createEventSource(core), heights });
  const joinWith =
    (format: Format, beginning: Beginning) =>
    (connection: Connection): Following =>
      followers.add({ ...beginning, format, connection });

  app.get("/v1/events", async (context, next) => {
    const beginning = beginningOf(context, core);
    if (beginning instanceof Response) return beginning;
    if (followers.count >= followersMax) return failureResponse(busy(`${followersMax} programs follow this node already`));
    // Nobody would read this stream, and it would count as a follower.
    if (context.req.method === "HEAD") return new Response(null, { headers: { ...STREAM_HEADERS } });
    if (context.req.header("upgrade")?.toLowerCase() === "websocket") {
      // Only a request that the server did not take for an upgrade has a response object.
      if ((context.env as Partial<HttpBindings> | undefined)?.outgoing !== undefined) return failureResponse(NO_UPGRADE);
      const join = joinWith(SOCKET_FORMAT, beginning);
      return upgradeWebSocket(() => ({ onOpen: (_, { raw }) => followSocket(raw as WebSocket, join) }))(context, next);
    }
    return new Response(openStream(joinWith(STREAM_FORMAT, beginning)), { headers: { ...STREAM_HEADERS } });
  });
}

/** A browser that connects again names the last event that it has seen. */
function beginningOf(context: Context, core: NodeCore): Beginning | Response {
  const asked = readParameters(context, eventParameters, "for example ?from=1&types=block; leave out from to begin with the next block");
  if (asked instanceof Response) return asked;
  const { types, account, market } = asked;
  const seen = context.req.header("last-event-id");
  if (seen !== undefined && !/^(0|[1-9]\d{0,14})(\.\d{1,7})?$/.test(seen))
    return failureResponse(badRequest("Last-Event-ID must be the id of an event", "leave it out to begin with the next block"));
  const after =
    seen?.includes(".") === true ? placeOf(seen) : seen === undefined && asked.after !== undefined ? placeOf(asked.after) : undefined;
  const from =
    after?.height ?? (seen === undefined ? (asked.from ?? Height.next(core.replica.executedHeight)) : Height.of(Number(seen) + 1));
  const isOfMarkets = types.some((type) => MARKET_EVENTS.some((each) => each === type));
  const history = core.markets?.history;
  if (isOfMarkets && history === undefined) return failureResponse(NO_HISTORY);
  if (from < core.oldestHeight && core.oldestHeight > 1) return failureResponse(pruned(from, core));
  const first = history?.first ?? from;
  if (isOfMarkets && from < first)
    return failureResponse(notFound(`this node knows markets from height ${first} on`, "begin there, or ask another node"));
  return { from, wish: { types, account, market, after } };
}
