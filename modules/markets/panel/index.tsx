/** The markets' panel of the dashboard. Its page, with the chart library, is loaded when it is first opened. */

import { lazyPanel } from "../../../client/dashboard/lazy_panel.tsx";
import { integerOf, objectOf } from "../../../client/json.ts";

export const panel = lazyPanel({
  name: "Markets",
  group: "Trading",
  pages: ["markets"],
  module: "markets",
  load: () => import("./market.tsx"),
  // The configuration can activate markets too.
  isActive: (status) =>
    (integerOf(status.finalHeight) ?? 0) >= (integerOf(objectOf(status.markets)?.fromHeight) ?? Number.POSITIVE_INFINITY),
});
