/** The markets' part of a testnet: options, automatic traders, and a check that their money is conserved. */

import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import type { VenueHooks } from "../../../../testnet/workload.ts";
import { keptMarketsOf, MARKET_OPTIONS, type MarketSettings, planMarkets } from "./options.ts";

export const testnet: ModuleTestnet<MarketSettings> & VenueHooks = {
  options: MARKET_OPTIONS,
  about: "Makers and takers trade on spot markets, and the run checks that money is conserved.",
  isStarted: (_, { kept }) => keptMarketsOf(kept) > 0,
  plan: planMarkets,
  workload: () => ({ options: { markets: "2", makers: "1", takers: "2" } }),
  venue: () => import("./venue.ts"),
  start: async (settings, context) => (await import("./run.ts")).startMarkets(settings, context),
  openProbes: async (context) => (await import("./probes.ts")).openProbes(context),
  plantBug: async (market) => (await import("./planted_bug.ts")).plantBug(market),
};
