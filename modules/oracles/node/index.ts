/** The oracles in a node: metrics by which an operator sees a feed go stale. */

import type { NodeModule } from "../../../node/modules/interface.ts";
import type { InferShape } from "../../../types/schema/index.ts";
import { oracles } from "../api.ts";

type Feed = InferShape<typeof oracles.queries.feeds.output>["feeds"][number];

export const node: NodeModule = {
  addMetrics({ gauge }, view) {
    const byFeed = (read: (feed: Feed) => number) => () => {
      const result = view.core.declared?.active.find(({ api }) => api.id === oracles.id && api.name === oracles.name)?.query("feeds", {});
      const feeds = ((result?.ok === true ? result.output?.feeds : undefined) ?? []) as readonly Feed[];
      return feeds.map((feed) => [{ feed: feed.symbol }, read(feed)] as const);
    };
    gauge(
      "feed_valid",
      "1 while a price feed has a valid index, otherwise 0.",
      byFeed(({ status }) => Number(status === "valid")),
      ["feed"],
    );
    gauge(
      "feed_reporters",
      "Reporters of a price feed whose price is recent.",
      byFeed(({ counted }) => counted),
      ["feed"],
    );
  },
};
