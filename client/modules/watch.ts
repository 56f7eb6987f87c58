/** The client's event stream: `followEvents` over all nodes of the right chain. */

import type { Height } from "../../types/ids.ts";
import { type ChainEvent, type EventSource, type FollowEventsOptions, followEventsOf } from "../events.ts";
import { orThrow } from "./errors.ts";
import { unanswered } from "./failures.ts";
import type { Endpoint } from "./nodes.ts";
import { chainOf } from "./reads.ts";
import { idOf, type Session } from "./session.ts";

export type WatchedEvent = Exclude<ChainEvent, { readonly type: "refused" }>;

export interface WatchOptions extends Pick<FollowEventsOptions, "types" | "market" | "signal"> {
  /** Limits receipts to transactions that this account sent or that name it, and market events to its orders. */
  readonly account?: string | undefined;
  /** The first height. Default: the next block when the loop begins. */
  readonly from?: number | undefined;
}

/** Throws ClientError if no node answers at the start, or if every node refuses the stream. Later outages are waited out. */
export async function* watch(session: Session, options: WatchOptions = {}): AsyncGenerator<WatchedEvent, void, undefined> {
  const account = options.account === undefined ? undefined : idOf(options.account, "account");
  const filter = { ...options, account, from: options.from as Height | undefined, fetch: session.options.fetch };
  await chainOf(session);
  for await (const event of followEventsOf(session.nodes.inOrder().map(sourceOf), filter))
    yield event.type === "refused" ? orThrow<never>(unanswered(event.failure), { what: "The event stream ended" }) : event;
}

const sourceOf = ({ baseUrl, connect }: Endpoint): EventSource => ({
  baseUrl,
  async check() {
    const node = await connect();
    if (node.ok) return undefined;
    return "failure" in node ? node.failure : { type: "malformed", message: node.advice };
  },
});
