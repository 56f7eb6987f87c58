/** Connects the page's feed to its node while the tab is visible, and keeps the head that it pushes (PF8, PF9). */

import { attention } from "../../../../client/dashboard/attention.ts";
import type { Store } from "../../../../client/dashboard/store.ts";
import { pageFeed } from "../../../../client/dashboard/watch.ts";
import { FeedClient } from "../../../../client/feed/feed_client.ts";
import { HEAD_TOPIC, parseJson } from "../../../../types/feed/messages.ts";
import { encodedCertificate, encodedHeader } from "../../../../types/rpc/values.ts";
import { t } from "../../../../types/schema/index.ts";

export interface PushedHead {
  readonly height: number;
  readonly header: Uint8Array;
  readonly certificate: Uint8Array;
  /** When the height last rose, by `performance.now()`. */
  readonly roseAtMs: number;
}

const PATIENCE_MS = 2_500;
const readHead = t.object({ height: t.u64, header: encodedHeader, certificate: encodedCertificate }).read;

/** The returned function gives undefined while no head is pushed. */
export function openFeed(connection: Store<{ readonly node: string }>): () => PushedHead | undefined {
  const feed = new FeedClient({ patienceMs: PATIENCE_MS });
  pageFeed.current = feed;
  let head: PushedHead | undefined;
  let connected: string | undefined;
  function reconnect(): void {
    const wanted = attention.value === "hidden" ? undefined : connection.value.node;
    if (wanted === connected) return;
    connected = wanted;
    head = undefined;
    feed.useNodes(wanted === undefined ? [] : [wanted]);
  }
  addEventListener("offline", () => feed.suspend());
  addEventListener("online", () => {
    connected = undefined;
    reconnect();
  });
  attention.follow(reconnect);
  connection.follow(reconnect);
  reconnect();
  feed.follow(HEAD_TOPIC, (text) => {
    const next = readHead(parseJson(text));
    head = next && { ...next, roseAtMs: head !== undefined && next.height <= head.height ? head.roseAtMs : performance.now() };
  });
  return () => head;
}
