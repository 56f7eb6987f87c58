/** The panels of perpetuals: the trading screen, opened at a perpetual, and the venue's risk page. Both are loaded on demand. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = [
  lazyPanel({ name: "Perpetuals", group: "Trading", pages: ["perpetuals"], module: "margin", load: () => import("./page.tsx") }),
  lazyPanel({ name: "Risk", group: "Venue", pages: ["risk"], module: "margin", load: () => import("./risk.tsx") }),
];
