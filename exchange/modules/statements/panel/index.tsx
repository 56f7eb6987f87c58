/** The panel of statements in the dashboard. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({
  name: "Statements",
  group: "Venue",
  pages: ["statements"],
  module: "statements",
  load: () => import("./page.tsx"),
});
