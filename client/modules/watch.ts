/** The client's event stream: `followEvents` over all nodes of the right chain. */

import type { Height } from "../../types/ids.ts";
import {
  type ChainEvent,
  type EventSource,
  type FollowEventsOptions,
  followEventsOf,
  type ModuleEvent,
  type ModuleEvents,
} from "../events.ts";
import { linkOffers } from "../links/offer.ts";
import { linkUrlOf } from "../links/send.ts";
import { orThrow } from "./errors.ts";
import { type Failure, unanswered } from "./failures.ts";
import type { Endpoint, Node } from "./nodes.ts";
import { chainOf } from "./reads.ts";
import { idOf, type Session } from "./session.ts";

export type WatchedEvent = Exclude<ChainEvent, { readonly type: "refused" }>;

export interface WatchOptions<Event extends ModuleEvent = never>
  extends Pick<FollowEventsOptions<Event>, "types" | "market" | "onHeight" | "signal"> {
  /** Limits receipts to transactions that this account sent or that name it, and market events to its orders. */
  readonly account?: string | undefined;
  /** The first height. Default: the next block when the loop begins. */
  readonly from?: number | undefined;
}

/** Throws ClientError if no node answers at the start, or if every node refuses the stream. Later outages are waited out. */
export async function* watch<Event extends ModuleEvent = never>(
  session: Session,
  options: WatchOptions<Event> = {},
  ofModules?: ModuleEvents<Event>,
): AsyncGenerator<WatchedEvent | Event, void, undefined> {
  const account = options.account === undefined ? undefined : idOf(options.account, "account");
  const filter = { ...options, account, from: options.from as Height | undefined, fetch: session.options.fetch };
  const { heartbeatMs } = (await chainOf(session)).genesis.parameters;
  await session.checkProgress(options.signal);
  const sources = session.nodes.inOrder().map((endpoint) => ({
    ...sourceOf(endpoint),
    heartbeatMs,
    openLink: linkOpenerOf(endpoint, ofModules?.linkFor?.(filter), options.signal),
  }));
  for await (const event of followEventsOf(sources, filter, ofModules))
    yield isRefusal(event) ? orThrow<never>(unanswered(event.failure), { what: "The event stream ended" }) : event;
}

function linkOpenerOf(
  { connect }: Endpoint,
  open: ReturnType<NonNullable<ModuleEvents<ModuleEvent>["linkFor"]>>,
  signal: AbortSignal | undefined,
): EventSource["openLink"] {
  if (open === undefined) return undefined;
  return async (from) => {
    const node = await connect();
    const url = node.ok ? linkUrlOf(node.connection) : undefined;
    const status = node.ok && url !== undefined ? await node.rpc.status({ signal }) : undefined;
    return url === undefined || status?.ok !== true || !isOffered(node) ? undefined : open(url, from);
  };
}

const isRefusal = (event: ChainEvent | ModuleEvent): event is Exclude<ChainEvent, WatchedEvent> => event.type === "refused";

const isOffered = (node: Node | Failure): boolean => node.ok && linkOffers.get(node.rpc.submit)?.chainId === node.chain.chainId;

const sourceOf = ({ baseUrl, connect }: Endpoint): EventSource => ({
  baseUrl,
  async check() {
    const node = await connect();
    if (node.ok) return undefined;
    return "failure" in node ? node.failure : { type: "malformed", message: node.advice };
  },
});
