/** The oracles' part of a testnet: options, and reporters that follow a random walk or a file. */

import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import type { VenueHooks } from "../../../../testnet/workload.ts";
import { FEED_OPTIONS, type FeedSettings, lendersOf, perpsOf, planFeeds } from "./options.ts";

export const testnet: ModuleTestnet<FeedSettings> & VenueHooks = {
  options: FEED_OPTIONS,
  about: "Reporters send prices to feeds, from a random walk or a file.",
  isStarted: (values) => perpsOf(values) + lendersOf(values) > 0,
  parameters: { reporters: new Uint8Array(0), feeds: "" },
  plan: planFeeds,
  workload: ({ perps }) => ({ options: { feeds: `${Math.max(1, Number(perps) || 0)}` } }),
  venue: () => import("./venue.ts"),
  start: async (settings, context) => (await import("./run.ts")).startFeeds(settings, context),
};
