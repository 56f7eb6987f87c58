/** Custody's panel of the dashboard. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({
  name: "Custody",
  group: "Venue",
  pages: ["custody"],
  module: "custody",
  load: () => import("./page.tsx"),
});
