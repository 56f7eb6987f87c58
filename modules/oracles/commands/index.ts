/** The commands of the oracles. */

import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { addFeedSet } from "./feed_set.ts";
import { addFeeds } from "./feeds.ts";
import { planForm } from "./plan_form.ts";
import { addReporter } from "./reporter.ts";

export const commands: ModuleCommands = {
  planForm,
  planDefaults: () => ({ reporters: "", feeds: "" }),
  add(program, ending) {
    addFeeds(program);
    addFeedSet(program);
    addReporter(program, ending);
  },
  examples: {
    feeds: ["feeds", "feeds BTC/USD", "feeds BTC/USD --prove"],
    feed: ["feed set XAU/USD --decimals 2 --reporters 1,2,3,4 --from 0"],
    "feed set": [
      "feed set XAU/USD --decimals 2 --reporters 1,2,3,4 --from 0",
      "feed set BTC/USD --reporters A,B,C,D --jump-limit 10% --seed-file venue.seed",
    ],
    reporter: [
      "reporter sources.json --check",
      "reporter sources.json --dry-run --duration 5",
      "reporter sources.json --seed-file reporter.seed",
      "reporter sources.json --seed-file reporter.seed --node 10.0.0.1:8080 --other-node 10.0.0.2:8080",
    ],
  },
};
