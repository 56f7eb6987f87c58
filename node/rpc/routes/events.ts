/** `GET /v1/events`: everything that becomes final, from any height on and without gaps, as server-sent events or over a WebSocket. */

import { type HttpBindings, upgradeWebSocket } from "@hono/node-server";
import type { WebSocket } from "ws";
import { type AccountId, Height } from "../../../types/ids.ts";
import { eventsRouteOf } from "../../../types/rpc/events.ts";
import { parameter } from "../../../types/rpc/route.ts";
import { eventPositionParameter, type FastChoice, parseEventPosition } from "../../../types/rpc/values.ts";
import { type Connection, createFollowers, type Follower, type Following, type Format } from "../../events/followers.ts";
import { followSocket, SOCKET_FORMAT } from "../../events/socket.ts";
import { CHAIN_EVENT_TYPES, createEventSource } from "../../events/source.ts";
import { openStream, STREAM_FORMAT } from "../../events/stream.ts";
import { addressOf } from "../../ingress/client_addresses.ts";
import { type HostedModule, triggersOf } from "../../modules/interface.ts";
import type { NodeCore } from "../core.ts";
import { badRequest, busy, failureResponse, notFound, pruned } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import { connectionOf } from "./transactions.ts";

/** The limit for event streams and WebSockets together. */
export const FOLLOWERS_MAX = 1_024;

const STREAM_HEADERS = { "content-type": "text/event-stream", "cache-control": "no-store", "x-accel-buffering": "no" };
const NO_UPGRADE = badRequest(
  'a request for a WebSocket needs the header "Connection: Upgrade"',
  "if a proxy stands in front of the node, let it pass on Connection as well as Upgrade",
);
const TWO_MODULES = badRequest("types names events of two modules, whose ids would be ambiguous", "open one stream for each module");

/** OL15: why the events of triggers cannot begin at this height, if they cannot. */
export function refusalOfTriggers(modules: readonly HostedModule[], from: Height): Response | undefined {
  const triggers = triggersOf(modules);
  if (triggers.at(from, undefined) !== undefined) return undefined;
  const first = triggers.first();
  if (from >= first) return failureResponse(busy("this node's history of triggers is not at the height of its state"));
  return failureResponse(notFound(`this node knows triggers from height ${first} on`, "begin there, or ask another node"));
}

/** The route's event types and filters depend on the node's modules. */
function routeFor(modules: readonly HostedModule[]) {
  const topics = modules.flatMap(({ node }) => node.topics ?? []);
  const ofTriggers = modules.some(({ node }) => node.orderEvents !== undefined || node.triggerEvents !== undefined) ? ["trigger"] : [];
  return eventsRouteOf([...CHAIN_EVENT_TYPES, ...topics.flatMap(({ types }) => types), ...ofTriggers], {
    after: parameter(eventPositionParameter, { isOptional: true }),
    ...Object.fromEntries(topics.flatMap(({ filters = {} }) => Object.entries(filters))),
  });
}

interface Query extends FastChoice {
  readonly from?: number | undefined;
  readonly after?: string | undefined;
  readonly types: string;
  readonly account?: AccountId | undefined;
}

type Beginning = Pick<Follower, "from" | "filter" | "isHeld">;

/** Returns a function that makes the route for the modules that are loaded then. All such routes share their followers. */
export function serveEvents(core: NodeCore, modules: readonly HostedModule[], followersMax: number): () => ServedRoute {
  const heights = () => ({ executedHeight: core.replica.provenHeight, oldestHeight: core.oldestHeight });
  const source = createEventSource(core, modules, () => followers.wake());
  const followers = createFollowers({ source, heights, followersMax });
  // SP14: events are made from stored blocks, and carry their certificates.
  core.proofs.checkEachWhile(() => followers.count > 0);
  const joinWith =
    (format: Format, beginning: Beginning, address: string) =>
    (connection: Connection): Following =>
      followers.add({ ...beginning, format, connection, address });

  return () =>
    serve(routeFor(modules), async (query, context, next) => {
      const beginning = beginningOf(query, context.req.header("last-event-id"), { core, modules });
      if (beginning instanceof Response) return beginning;
      const address = addressOf(connectionOf(context));
      if (!followers.hasRoomFor(address)) return failureResponse(busy(`${followersMax} programs follow this node already`));
      // Nobody would read this stream, and it would count as a follower.
      if (context.req.method === "HEAD") return new Response(null, { headers: { ...STREAM_HEADERS } });
      if (context.req.header("upgrade")?.toLowerCase() === "websocket") {
        // Only a request that the server did not take for an upgrade has a response object.
        if ((context.env as Partial<HttpBindings> | undefined)?.outgoing !== undefined) return failureResponse(NO_UPGRADE);
        const join = joinWith(SOCKET_FORMAT, beginning, address);
        return (await upgradeWebSocket(() => ({ onOpen: (_, { raw }) => followSocket(raw as WebSocket, join) }))(
          context,
          next,
        )) as Response;
      }
      return new Response(openStream(joinWith(STREAM_FORMAT, beginning, address)), { headers: { ...STREAM_HEADERS } });
    });
}

/** `lastId` is the header with which a browser reconnects. It takes precedence over `from` and `after`. */
function beginningOf(
  { from: wanted, after: afterText, types: typesText, account, fast, ...ofModules }: Query,
  lastId: string | undefined,
  { core, modules }: { readonly core: NodeCore; readonly modules: readonly HostedModule[] },
): Beginning | Response {
  if (lastId !== undefined && !/^(0|[1-9]\d{0,14})(\.\d{1,7})?$/.test(lastId))
    return failureResponse(badRequest("Last-Event-ID must be the id of an event", "leave it out to begin with the next block"));
  const position = lastId ?? afterText;
  const after = position?.includes(".") === true ? parseEventPosition(position) : undefined;
  const from = after?.height ?? Height.of(lastId === undefined ? (wanted ?? core.replica.executedHeight + 1) : Number(lastId) + 1);
  const types = typesText.split(",");
  const [owner, second] = modules.filter(({ node }) => node.topics?.types.some((type) => types.includes(type)));
  const wantsTriggers = types.includes("trigger");
  // OL15: triggers have their positions among the events of orders.
  const isMixed = wantsTriggers && owner !== undefined && owner.node.orderEvents === undefined;
  if (second !== undefined || isMixed) return failureResponse(TWO_MODULES);
  const firstHeight = () => owner?.node.topics?.firstHeight(owner.service, types) ?? from;
  const first = firstHeight();
  if (first instanceof Response) return first;
  if (from < core.oldestHeight && core.oldestHeight > 1) return failureResponse(pruned(from, core));
  if (from < first)
    return failureResponse(notFound(`this node knows ${owner?.name} from height ${first} on`, "begin there, or ask another node"));
  const hasTriggers = (height: Height): boolean => !wantsTriggers || triggersOf(modules).at(height, account) !== undefined;
  const refusal = wantsTriggers ? refusalOfTriggers(modules, from) : undefined;
  if (refusal !== undefined) return refusal;
  const isHeld = (height: Height): boolean => {
    const held = firstHeight();
    return !(held instanceof Response) && height >= held && hasTriggers(height);
  };
  return { from, isHeld, filter: { types, account, filters: Object.entries(ofModules), after, fast } };
}
