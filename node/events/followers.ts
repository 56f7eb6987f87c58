/** Sends events to followers (subscribers). Each has its own next height and its own pace, so nothing is queued and no height is skipped.
 *  Followers are served in turn, a few milliseconds at a time with pauses between, so consensus never waits for them. With more
 *  followers, each write carries more blocks. */

import { nextTick } from "node:process";
import { AddressShares } from "../../types/collections/address_shares.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import { Height } from "../../types/ids.ts";
import { startStep } from "../threads/blocked_time.ts";
import type { ChainEvent, EventFilter, EventSource } from "./source.ts";

/** The encoding of one kind of connection. Equal events give equal bytes, so followers can share a write. */
export interface Format {
  readonly name: string;
  /** `upTo` is the last complete height. It is given when no block event says so. */
  encode(events: readonly ChainEvent[], upTo: Height | undefined): Uint8Array;
}

export interface Connection {
  /** Whether the client has consumed all earlier writes. */
  readonly isReady: boolean;
  write(bytes: Uint8Array): void;
  /** Sends a keep-alive after a quiet period. `upTo` is as in `Format`. */
  keepAlive(upTo: Height): void;
  /** Disconnects a follower that is too slow or replaced, or whose next height is no longer held. It may reconnect. */
  end(): void;
}

export interface Follower {
  readonly from: Height;
  readonly filter: EventFilter;
  /** For events that the node keeps for a shorter time than blocks: whether it still has those of a height. */
  readonly isHeld?: ((height: Height) => boolean) | undefined;
  readonly format: Format;
  readonly connection: Connection;
  /** The client's address (Z3). */
  readonly address: string;
}

export interface Followers {
  readonly count: number;
  /** Whether a place is free, or `add` can replace a follower of another address. */
  hasRoomFor(address: string): boolean;
  add(follower: Follower): Following;
  /** The source has more. A round begins as soon as the last step's rest is over. */
  wake(): void;
}

export interface Following {
  /** The connection is ready for more. */
  wake(): void;
  /** May be called more than once. */
  leave(): void;
}

const LOOK_INTERVAL_MS = 20;
/** A step ends after this time or this many writes. It then rests for a multiple of its duration, including the work of the sockets. */
const PACE = { workMs: 2, restFactor: 6 };
const STEP_WRITES_MAX = 32;
/** Caps the rest, so that a step that the operating system interrupted does not delay all followers. */
const REST_MS_MAX = 100;
/** Without new blocks, all followers are checked at this interval. */
const IDLE_ROUND_MS = 1_000;
/** The size limit of one write, unless a single height is larger. */
const CHARACTERS_MAX = 64 * 1024;
const HEIGHTS_MAX = 64;
/** Proxies close idle connections. */
const SILENCE_MS_MAX = 15_000;
/** A follower that consumes nothing for this long is disconnected. */
const SLOW_MS_MAX = 30_000;
/** The number of encoded writes cached for other followers. */
const WRITES_KEPT = 32;

interface Subscription extends Follower {
  next: Height;
  writtenMs: number;
}

interface Write {
  readonly bytes: Uint8Array | undefined;
  readonly next: Height;
}

export function createFollowers(options: {
  readonly source: EventSource;
  readonly followersMax: number;
  readonly heights: () => { readonly executedHeight: Height; readonly oldestHeight: Height };
}): Followers {
  const { source, heights, followersMax } = options;
  const shares = new AddressShares<Subscription>();
  const subscriptions = new Set<Subscription>();
  const writes = createBoundedMap<string, Write>(WRITES_KEPT);
  /** The followers still to be served in this round. */
  let round: Iterator<Subscription> | undefined;
  let lastRound = { height: -1, startMs: 0 };
  let isScheduled = false;
  /** Undefined during a step. */
  let timer: ReturnType<typeof setTimeout> | undefined;
  let restsUntilMs = 0;

  function writeFor({ next, filter, format }: Subscription, executedHeight: Height): Write {
    const isShared = filter.account === undefined && filter.filters.length === 0 && filter.after?.height !== next;
    const key = isShared ? `${format.name} ${next} ${executedHeight} ${filter.types} ${filter.fast}` : undefined;
    const known = key === undefined ? undefined : writes.get(key);
    if (known !== undefined) return known;
    const events: ChainEvent[] = [];
    const time = startStep(PACE);
    let characters = 0;
    let height = next;
    while (height <= executedHeight && height < next + HEIGHTS_MAX && characters < CHARACTERS_MAX && (height === next || !time.isOver())) {
      const found = source.eventsAt(height, filter);
      if (found === undefined) break;
      for (const event of found) characters += event.json.length;
      events.push(...found);
      height = Height.next(height);
    }
    const upTo = filter.types.includes("block") ? undefined : Height.previous(height);
    const write = { bytes: events.length === 0 ? undefined : format.encode(events, upTo), next: height };
    // A kept write that made no progress would hold its followers until the next block.
    if (key !== undefined && height > next) writes.set(key, write);
    return write;
  }

  /** Returns true if something was written. */
  function serve(subscription: Subscription, nowMs: number): boolean {
    const { connection } = subscription;
    const { executedHeight, oldestHeight } = heights();
    const silentMs = nowMs - subscription.writtenMs;
    if (!connection.isReady) {
      if (silentMs > SLOW_MS_MAX) leave(subscription, "ended");
      return false;
    }
    if (subscription.next < oldestHeight || subscription.isHeld?.(subscription.next) === false) {
      leave(subscription, "ended");
      return false;
    }
    const { bytes, next } = writeFor(subscription, executedHeight);
    subscription.next = next;
    if (bytes !== undefined) connection.write(bytes);
    else if (silentMs >= SILENCE_MS_MAX) connection.keepAlive(Height.previous(next));
    else return false;
    subscription.writtenMs = nowMs;
    return true;
  }

  function leave(subscription: Subscription, how: "left" | "ended"): void {
    shares.delete(subscription);
    if (subscriptions.delete(subscription) && how === "ended") subscription.connection.end();
  }

  function beginRound(startMs: number): void {
    const height = heights().executedHeight;
    if (height === lastRound.height && startMs - lastRound.startMs < IDLE_ROUND_MS) return;
    lastRound = { height, startMs };
    round = [...subscriptions].values();
  }

  function step(): void {
    timer = undefined;
    const startMs = performance.now();
    const time = startStep(PACE);
    let written = 0;
    if (round === undefined) beginRound(startMs);
    if (round === undefined) return rest(0);
    for (let next = round.next(); ; next = round.next()) {
      if (next.done === true) {
        round = undefined;
        break;
      }
      if (subscriptions.has(next.value) && serve(next.value, performance.now())) written += 1;
      if (time.isOver() || written >= STEP_WRITES_MAX) break;
    }
    afterWrites(() => rest(time.restMs()));
  }

  function rest(restMs: number): void {
    isScheduled = false;
    restsUntilMs = performance.now() + Math.min(REST_MS_MAX, restMs);
    schedule(Math.max(round === undefined ? LOOK_INTERVAL_MS : 0, Math.min(REST_MS_MAX, restMs)));
  }

  function schedule(afterMs: number): void {
    if (subscriptions.size === 0 || isScheduled) return;
    isScheduled = true;
    timer = setTimeout(step, afterMs);
  }

  return {
    get count() {
      return subscriptions.size;
    },
    hasRoomFor: (address) => shares.size < followersMax || shares.replaceableBy(address) !== undefined,
    wake() {
      lastRound = { ...lastRound, height: -1 };
      if (timer === undefined) return;
      clearTimeout(timer);
      timer = setTimeout(step, Math.max(0, restsUntilMs - performance.now()));
    },
    add(follower) {
      const replaced = shares.size >= followersMax ? shares.replaceableBy(follower.address) : undefined;
      if (replaced !== undefined) leave(replaced, "ended");
      const subscription: Subscription = { ...follower, next: follower.from, writtenMs: performance.now() };
      subscriptions.add(subscription);
      shares.add(subscription, follower.address);
      const wake = (): void => {
        if (subscription.next > heights().executedHeight) return;
        lastRound = { ...lastRound, height: -1 };
        schedule(0);
      };
      wake();
      schedule(LOOK_INTERVAL_MS);
      return { wake, leave: () => leave(subscription, "left") };
    },
  };
}

/** A stream hands its bytes to the HTTP server in a promise job, and the server writes to the socket a tick later. That is most of what a write costs. */
function afterWrites(then: () => void): void {
  queueMicrotask(() => nextTick(() => nextTick(then)));
}
