/** OL3, OL8: sends each link the events of its account's orders. Every link has its own position and pace, so nothing is queued and no
 *  height is skipped. A new block is served at once. Longer work, such as catching up, gets a quarter of the thread. */

import { Height } from "../../types/ids.ts";
import { startStep } from "../threads/blocked_time.ts";
import type { EventFeed, TriggerEvent } from "./interface.ts";
import type { Link } from "./link.ts";
import { writeEvent, writeHeight, writeTrigger } from "./records.ts";

export interface EventFeeds {
  add(link: Link, feed: EventFeed): void;
  remove(link: Link): void;
  /** The link has got all events up to this height. Undefined if it follows no account. */
  completeHeightOf(link: Link): Height | undefined;
  /** Writes what is due, unless the feeds rest. */
  serve(): void;
}

interface Position extends EventFeed {
  next: Height;
  /** The events of that height that the link has got. */
  sentCount: number;
}

/** The index of a market event, or the change of a trigger. */
type OwnEvent = number | TriggerEvent;

const NO_TRIGGERS: readonly TriggerEvent[] = [];
const PACE = { workMs: 4, restFactor: 3 };
/** Caps the rest, so that a step that the operating system interrupted does not delay all fills. */
const REST_MS_MAX = 50;

export function createEventFeeds(executedHeight: () => Height): EventFeeds {
  /** The link that was served longest ago comes first. */
  const positions = new Map<Link, Position>();
  let isResting = false;

  const isDue = (link: Link, { next }: Position): boolean => next <= executedHeight() && !link.hasBacklog && !link.isEnded;

  /** Serves one height, or as much of it as the link takes. */
  function serveHeight(link: Link, position: Position): void {
    const block = position.eventsAt(position.next);
    const triggers = position.triggersAt === undefined ? NO_TRIGGERS : position.triggersAt(position.next, position.account);
    if (block === undefined || triggers === undefined) return link.end("behind");
    const events = merged(block.indicesOf(position.account), triggers);
    for (; position.sentCount < events.length; position.sentCount++) {
      if (!isDue(link, position)) return;
      const event = events[position.sentCount] as OwnEvent;
      if (typeof event === "number") writeEvent(link, block, event);
      else writeTrigger(link, event);
    }
    if (events.length > 0 || position.wantsEachHeight) writeHeight(link, position.next);
    position.next = Height.next(position.next);
    position.sentCount = 0;
  }

  function serve(): void {
    if (isResting || positions.size === 0) return;
    const time = startStep(PACE);
    // A link that is still behind moves to the end, and is met again by this loop.
    for (const [link, position] of positions) {
      if (!isDue(link, position)) continue;
      serveHeight(link, position);
      if (positions.delete(link)) positions.set(link, position);
      if (time.isOver()) return rest(time.restMs());
    }
  }

  function rest(restMs: number): void {
    isResting = true;
    const resume = (): void => {
      isResting = false;
      serve();
    };
    setTimeout(resume, Math.min(REST_MS_MAX, restMs));
  }

  return {
    add: (link, feed) => void positions.set(link, { ...feed, next: feed.from, sentCount: 0 }),
    remove: (link) => void positions.delete(link),
    completeHeightOf(link) {
      const position = positions.get(link);
      return position && Height.previous(position.next);
    },
    serve,
  };
}

function merged(indices: readonly number[], triggers: readonly TriggerEvent[]): readonly OwnEvent[] {
  const rankOf = (event: OwnEvent): number => (typeof event === "number" ? event : event.rank);
  return triggers.length === 0 ? indices : [...indices, ...triggers].sort((left, right) => rankOf(left) - rankOf(right));
}
