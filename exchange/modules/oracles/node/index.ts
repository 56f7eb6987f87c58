/** The oracles in a node: metrics by which an operator sees a feed go stale. */

import type { NodeModule } from "../../../../node/modules/interface.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import { oracles } from "../api.ts";

interface Lists {
  readonly feeds: InferShape<typeof oracles.queries.feeds.output>["feeds"];
  readonly doubted: InferShape<typeof oracles.queries.doubted.output>["feeds"];
}

export const node: NodeModule = {
  addMetrics({ gauge }, view) {
    function feedsOf<Name extends keyof Lists>(name: Name): Lists[Name] {
      const result = view.core.declared?.active.find(({ api }) => api.id === oracles.id && api.name === oracles.name)?.query(name, {});
      return ((result?.ok === true ? result.output?.feeds : undefined) ?? []) as Lists[Name];
    }
    const byFeed = (read: (feed: Lists["feeds"][number]) => number) => () =>
      feedsOf("feeds").map((feed) => [{ feed: feed.symbol }, read(feed)] as const);
    const secondsOf = (field: "waitedSeconds" | "heldSeconds") => () => {
      const seconds = new Map(feedsOf("doubted").map((each) => [each.feed, each[field]]));
      return byFeed(({ feed }) => seconds.get(feed) ?? 0)();
    };
    gauge("feed_far_jump_seconds", "How long a far jump of a price feed has waited; 0 without one.", secondsOf("waitedSeconds"), ["feed"]);
    gauge("feed_held_seconds", "What is left of the guardian's hold on a price feed.", secondsOf("heldSeconds"), ["feed"]);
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
