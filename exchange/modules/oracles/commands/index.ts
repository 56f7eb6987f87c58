/** The commands of the oracles. */

import { clientOf, succeeded } from "../../../../command/sdk/client.ts";
import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { oracles } from "../api.ts";
import { addFeedDecimals } from "./feed_decimals.ts";
import { addFeedHold } from "./feed_hold.ts";
import { addFeedRemove } from "./feed_remove.ts";
import { addFeedSet } from "./feed_set.ts";
import { addFeeds } from "./feeds.ts";
import { planForm } from "./plan_form.ts";
import { addReporter } from "./reporter.ts";

export const commands: ModuleCommands = {
  planForm,
  planDefaults: () => ({ reporters: "", feeds: "" }),
  async planFeeds({ node }) {
    const listed = succeeded(await clientOf({ node }).use(oracles).oracles.feeds({})).value?.feeds;
    return listed?.map(({ feed, symbol, decimals }) => ({ feed, symbol, decimals }));
  },
  add(program, ending) {
    const feed = program.command("feed").description("list, open and change price feeds, and report prices");
    addFeeds(feed);
    addFeedSet(feed);
    addFeedDecimals(feed);
    addFeedRemove(feed);
    addFeedHold(feed);
    addReporter(feed, ending);
  },
  examples: {
    "feed list": ["feed list", "feed list BTC/USD", "feed list BTC/USD --prove"],
    feed: ["feed list", "feed set XAU/USD --decimals 2 --reporters 1,2,3,4 --from 0"],
    "feed set": [
      "feed set XAU/USD --decimals 2 --reporters 1,2,3,4 --from 0",
      "feed set BTC/USD --reporters A,B,C,D --jump-limit 10% --seed-file venue.seed",
    ],
    "feed decimals": ["feed decimals BTC/USD 4 --from 0"],
    "feed remove": ["feed remove XAU/USD --from 0"],
    "feed hold": ["feed hold BTC/USD 3d --seed-file guardian.seed"],
    "feed report": [
      "feed report --venue venue.yaml --check",
      "feed report sources.json --check",
      "feed report sources.json --dry-run --duration 5",
      "feed report sources.json --seed-file reporter.seed",
      "feed report sources.json --seed-file reporter.seed --node 10.0.0.1:8080 --other-node 10.0.0.2:8080",
    ],
  },
};
