/** Keeps data fresh: by the feed while that has all of its topics, and otherwise by polling (PF8). */

import { parseJson } from "../../types/feed/messages.ts";
import type { FeedClient } from "../feed/feed_client.ts";
import { after, whileSeen } from "./attention.ts";

export interface Watched {
  readonly topics: readonly string[];
  /** Gets the JSON of each topic. False asks for one poll, as after a gap. */
  readonly onPushed: (values: readonly unknown[]) => boolean;
  /** The signal is aborted when the result is no longer wanted. False: it has failed. */
  readonly poll: (signal: AbortSignal) => Promise<boolean>;
  readonly everyMs: number;
}

/** The customers' site sets it before it renders. The operators' dashboard has none, and polls. */
export const pageFeed: { current: Pick<FeedClient, "follow" | "suspend"> | undefined } = { current: undefined };

/** Returns a function that ends it. */
export function watch({ topics, onPushed, poll, everyMs }: Watched): () => void {
  const values = new Map<string, unknown>();
  const isPushed = (): boolean => topics.length > 0 && topics.every((topic) => values.has(topic));
  let polling: AbortController | undefined;
  let callOff: (() => void) | undefined;

  async function repeat(signal: AbortSignal): Promise<void> {
    const hasLoaded = await poll(signal);
    if (signal.aborted) return;
    if (hasLoaded && isPushed()) polling = undefined;
    else callOff = after(whileSeen(everyMs), () => void repeat(signal));
  }
  function startPolling(): void {
    if (polling !== undefined) return;
    polling = new AbortController();
    void repeat(polling.signal);
  }
  function stopPolling(): void {
    callOff?.();
    polling?.abort();
    polling = undefined;
  }
  function note(topic: string, text: string | undefined): void {
    if (text === undefined) values.delete(topic);
    else values.set(topic, parseJson(text));
    if (text !== undefined && !isPushed()) return;
    if (isPushed() && onPushed(topics.map((each) => values.get(each)))) stopPolling();
    else startPolling();
  }

  const unfollows = topics.flatMap((topic) => pageFeed.current?.follow(topic, (text) => note(topic, text)) ?? []);
  if (unfollows.length === 0) startPolling();
  return () => {
    for (const unfollow of unfollows) unfollow();
    stopPolling();
  };
}
