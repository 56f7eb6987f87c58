/** The commands of the oracles. */

import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { addFeeds } from "./feeds.ts";
import { addReporter } from "./reporter.ts";

export const commands: ModuleCommands = {
  add(program, ending) {
    addFeeds(program);
    addReporter(program, ending);
  },
  examples: {
    feeds: ["feeds", "feeds BTC/USD", "feeds BTC/USD --prove"],
    reporter: ["reporter sources.json --dry-run --duration 5", "reporter sources.json --seed-file reporter.seed"],
  },
};
