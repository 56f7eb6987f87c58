/** The markets' panels of the dashboard: the trading screen, opened at a spot market, and the portfolio. Both are loaded on demand. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";
import { integerOf, type JsonObject, objectOf } from "../../../../client/json.ts";

/** The configuration can activate markets too. */
const isActive = (status: JsonObject): boolean =>
  (integerOf(status.finalHeight) ?? 0) >= (integerOf(objectOf(status.markets)?.fromHeight) ?? Number.POSITIVE_INFINITY);

const common = { group: "Trading", module: "markets", isActive } as const;

export const panel = [
  lazyPanel({
    ...common,
    name: "Markets",
    fetchWording: async (call, signal) =>
      (await import("../../../client/dashboard/explorer/market_wording.ts")).fetchMarketWording(call, signal),
    pages: ["markets"],
    load: () => import("../../margin/panel/page.tsx"),
  }),
  lazyPanel({ ...common, name: "Portfolio", pages: ["portfolio"], load: () => import("../../margin/panel/portfolio_page.tsx") }),
];
