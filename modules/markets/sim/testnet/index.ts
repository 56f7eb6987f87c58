/** The markets' part of a testnet: options, automatic traders, and a check that their money is conserved. */

import type { ModuleTestnet } from "../../../../testnet/module_testnet.ts";
import { MARKET_OPTIONS, type MarketSettings, planMarkets } from "./options.ts";

export const testnet: ModuleTestnet<MarketSettings> = {
  options: MARKET_OPTIONS,
  help: {
    example: "sealstone testnet --markets 2 --duration 30                 # makers and takers trade for real",
  },
  plan: planMarkets,
  workload: () => ({ options: { markets: "2", makers: "1", takers: "2" } }),
  venue: () => import("./venue.ts"),
  start: async (settings, context) => (await import("./run.ts")).startMarkets(settings, context),
  plantBug: async (market) => (await import("./planted_bug.ts")).plantBug(market),
};
