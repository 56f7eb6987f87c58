/** The panel of perpetuals: a page to trade each contract, and the venue's risk page. Both are loaded when it is first opened. */

import { lazyPanel } from "../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({
  name: "Perpetuals",
  group: "Trading",
  pages: ["perpetuals", "risk"],
  module: "margin",
  load: () => import("./page.tsx"),
});
