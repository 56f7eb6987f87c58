/** The metrics of a node's feed. */

import type { MetricKinds, Reading } from "../rpc/metrics/metric_kinds.ts";
import type { NodeFeed } from "./feed.ts";

export function addFeedMetrics({ gauge, counter }: MetricKinds, feed: NodeFeed | undefined): void {
  if (feed === undefined) return;
  const { fanOut, reads } = feed;
  gauge("page_feed_connections", "Pages and gateways that are connected to the feed.", () => fanOut.size.connections);
  gauge(
    "page_feed_connections_max",
    "The feed's limit of connections, which the limit of open files may lower.",
    () => fanOut.limits.connectionsMax,
  );
  gauge("page_feed_topics", "Topics that the feed's connections follow.", () => fanOut.size.topics);
  gauge(
    "page_feed_held_bytes",
    "Memory of the feed's topics. From three quarters of rpc.feedMb on, it refuses new ones.",
    () => fanOut.size.bytes,
  );
  counter("page_feed_messages", "Messages that the feed has sent.", () => fanOut.totals.messages);
  counter("page_feed_sent_bytes", "Size of the updates that the feed has sent.", () => fanOut.totals.bytes);
  counter(
    "page_feed_dropped_topics",
    "Subscriptions that the feed has refused or ended, so that a page polls.",
    () => fanOut.totals.dropped,
  );
  const counts = (): Reading => Object.entries(reads.counts).map(([kind, count]) => [{ kind }, count]);
  counter("page_feed_reads", "Reads of the feed's topics, by kind: public or account.", counts, ["kind"]);
  const ends = (): Reading => [...fanOut.totals.ends].map(([reason, count]) => [{ reason }, count]);
  counter("page_feed_ends", "Connections of the feed that have ended, by reason: client, malformed, slow or replaced.", ends, ["reason"]);
}
